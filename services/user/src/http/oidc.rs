//! `/api/v1/sessions/oidc`: staff log in at the company's identity provider.

use super::NO_STORE;
use super::login::begin_session;
use crate::account;
use crate::email::Email;
use crate::oidc::Oidc;
use crate::password::ELSEWHERE;
use crate::router::AppState;
use crate::store::user::{self, NewUser};
use axum::extract::State;
use axum::http::HeaderMap;
use axum::response::{IntoResponse, Response};
use shop_contract::api::SESSIONS;
use shop_contract::api::user::{OidcCode, OidcRequest, SessionTokens};
use shop_kit_http::{ApiError, Json};

/// The shop does not learn that somebody has left the company, so the provider is asked again after a working day.
const SESSION_HOURS: i32 = 10;

/// Begin a log-in of staff.
#[utoipa::path(
    post, context_path = SESSIONS, path = "/oidc", operation_id = "beginOidc", tag = "sessions",
    responses(
        (status = 200, body = OidcRequest),
        (status = 404, description = "The shop has no `spec.staffLogin`"),
        (status = 424, description = "The identity provider fails")
    )
)]
pub async fn begin(State(state): State<AppState>) -> Result<impl IntoResponse, ApiError> {
    Ok((NO_STORE, axum::Json(provider(&state)?.begin().await?)))
}

/// Finish it with the code that the browser has brought back.
#[utoipa::path(
    post, context_path = SESSIONS, path = "/oidc/confirmation", operation_id = "finishOidc", tag = "sessions",
    request_body = OidcCode,
    responses(
        (status = 200, body = SessionTokens),
        (status = 401, description = "The code is not valid"),
        (status = 403, description = "In none of the groups, without an address, locked or deleted"),
        (status = 404, description = "The shop has no `spec.staffLogin`"),
        (status = 424, description = "The identity provider fails")
    )
)]
pub async fn finish(
    State(state): State<AppState>,
    headers: HeaderMap,
    Json(body): Json<OidcCode>,
) -> Result<Response, ApiError> {
    let person = provider(&state)?.finish(&body).await?;
    if person.role.is_some() {
        let email =
            &Email::parse(&person.email).map_err(|rule| ApiError::forbidden(format!("the claim `email` {rule}")))?;
        let name = &account::name(&person.name).unwrap_or(person.email);
        let new = NewUser {
            id: person.id,
            email,
            name,
            password_hash: ELSEWHERE,
            synthetic: false,
        };
        let mut transaction = state.shards.of_user(new.id)?.pool.begin().await?;
        user::insert(&mut transaction, &new).await?;
        transaction.commit().await?;
    }
    // Who is in no group any more loses the role, and with it all sessions.
    if !user::set_role(&state.shards, person.id, person.role.unwrap_or_default()).await? || person.role.is_none() {
        return Err(ApiError::forbidden(
            "you are in no group of `spec.staffLogin.roles`, or your account was deleted",
        ));
    }
    begin_session(
        &state,
        &headers,
        user::find(&state.shards, person.id).await?,
        Some(SESSION_HOURS),
    )
    .await
}

fn provider(state: &AppState) -> Result<&Oidc, ApiError> {
    state
        .oidc
        .as_ref()
        .ok_or_else(|| ApiError::not_found("this shop has no `spec.staffLogin`"))
}
