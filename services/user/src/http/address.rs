//! `/api/v1/users/me/addresses`: the caller's own; another customer's is answered like one that does not exist.

use super::no_account;
use crate::IDEMPOTENCY;
use crate::router::AppState;
use crate::store::address::{self, MOST, Refused};
use axum::extract::State;
use axum::http::StatusCode;
use axum::response::Response;
use shop_contract::api::address::{Address, PostalAddress};
use shop_contract::api::{Page, USERS};
use shop_kit_http::{ApiError, Json, PageQuery, Path, Query, page};
use shop_kit_idempotency::{IdempotencyKey, Ticket, commit, fingerprint, once};
use shop_kit_token::Caller;
use std::sync::Arc;
use uuid::Uuid;

/// My addresses, oldest first.
#[utoipa::path(
    get,
    context_path = USERS,
    path = "/me/addresses",
    operation_id = "listAddresses",
    tag = "addresses",
    security(("bearer" = [])),
    params(PageQuery),
    responses((status = 200, body = Page<Address>))
)]
pub async fn list(
    State(state): State<AppState>,
    caller: Caller,
    Query(query): Query<PageQuery>,
) -> Result<axum::Json<Page<Address>>, ApiError> {
    let (limit, after) = (query.limit()?, query.position()?);
    let rows = address::list(&state.shards, caller.user, after, limit + 1).await?;
    page(rows, limit, |last| last.id).map(axum::Json)
}

/// Add an address; 20 at most.
#[utoipa::path(
    post,
    context_path = USERS,
    path = "/me/addresses",
    operation_id = "addAddress",
    tag = "addresses",
    security(("bearer" = [])),
    request_body = PostalAddress,
    params(("idempotency-key" = Option<String>, Header, min_length = 1, max_length = 255)),
    responses(
        (status = 201, body = Address, headers(("location" = String))),
        (status = 409, description = "There are 20 addresses")
    )
)]
pub async fn add(
    State(state): State<AppState>,
    caller: Caller,
    IdempotencyKey(key): IdempotencyKey,
    Json(body): Json<PostalAddress>,
) -> Result<Response, ApiError> {
    let new = body.checked("").map_err(ApiError::invalid)?;
    let pool = state.shards.of_user(caller.user)?.pool;
    let print = fingerprint("POST /api/v1/users/me/addresses", &body)?;
    let add =
        move |ticket: Option<Arc<Ticket>>| async move { write(&state, caller.user, &new, ticket.as_deref()).await };
    once(&pool, IDEMPOTENCY, caller.user, key, print, add).await
}

async fn write(
    state: &AppState,
    user: Uuid,
    new: &PostalAddress,
    ticket: Option<&Ticket>,
) -> Result<Response, ApiError> {
    let mut transaction = state.shards.of_user(user)?.pool.begin().await?;
    let added = match address::add(&mut transaction, user, Uuid::now_v7(), new).await? {
        Ok(added) => added,
        Err(Refused::NoAccount) => return Err(no_account()),
        Err(Refused::TooMany) => {
            let detail = format!("there are {MOST} addresses already: remove one first");
            return Err(ApiError::new(StatusCode::CONFLICT, "too-many", detail));
        }
    };
    let location = format!("{USERS}/me/addresses/{}", added.id);
    commit(transaction, ticket, StatusCode::CREATED, Some(&location), &added).await
}

/// One of my addresses.
#[utoipa::path(
    get,
    context_path = USERS,
    path = "/me/addresses/{id}",
    operation_id = "showAddress",
    tag = "addresses",
    security(("bearer" = [])),
    params(("id" = Uuid, Path)),
    responses((status = 200, body = Address))
)]
pub async fn show(
    State(state): State<AppState>,
    caller: Caller,
    Path(id): Path<Uuid>,
) -> Result<axum::Json<Address>, ApiError> {
    let found = address::find(&state.shards, caller.user, id).await?;
    found.map(axum::Json).ok_or_else(|| unknown(id))
}

/// Replace one of my addresses.
#[utoipa::path(
    put,
    context_path = USERS,
    path = "/me/addresses/{id}",
    operation_id = "replaceAddress",
    tag = "addresses",
    security(("bearer" = [])),
    request_body = PostalAddress,
    params(("id" = Uuid, Path)),
    responses((status = 200, body = Address))
)]
pub async fn replace(
    State(state): State<AppState>,
    caller: Caller,
    Path(id): Path<Uuid>,
    Json(body): Json<PostalAddress>,
) -> Result<axum::Json<Address>, ApiError> {
    let new = body.checked("").map_err(ApiError::invalid)?;
    let replaced = address::replace(&state.shards, caller.user, id, &new).await?;
    replaced.map(axum::Json).ok_or_else(|| unknown(id))
}

/// Remove one of my addresses.
#[utoipa::path(
    delete,
    context_path = USERS,
    path = "/me/addresses/{id}",
    operation_id = "removeAddress",
    tag = "addresses",
    security(("bearer" = [])),
    params(("id" = Uuid, Path)),
    responses((status = 204, description = "Removed"))
)]
pub async fn remove(
    State(state): State<AppState>,
    caller: Caller,
    Path(id): Path<Uuid>,
) -> Result<StatusCode, ApiError> {
    if address::remove(&state.shards, caller.user, id).await? {
        return Ok(StatusCode::NO_CONTENT);
    }
    Err(unknown(id))
}

fn unknown(id: Uuid) -> ApiError {
    ApiError::not_found(format!("you have no address {id}"))
}
