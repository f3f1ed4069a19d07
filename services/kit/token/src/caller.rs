//! Who is calling: the extractor that turns `Authorization: Bearer …` into an account and its role, or 401.

use crate::{Verifier, now};
use axum::extract::{FromRef, FromRequestParts};
use axum::http::StatusCode;
use axum::http::header::AUTHORIZATION;
use axum::http::request::Parts;
use shop_contract::api::Role;
use shop_kit_http::{Actor, ApiError};
use uuid::Uuid;

/// The account behind a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Caller {
    pub user: Uuid,
    pub role: Role,
    pub synthetic: bool,
    /// The session its token was made in.
    pub session: Option<Uuid>,
}

/// A caller with a valid token whose session may have ended. It is for a handler that saves a round trip by looking up
/// the session in a statement of its own. That handler must answer with [`session_ended`] if the session is gone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UncheckedCaller {
    pub caller: Caller,
    pub session_to_check: Option<Uuid>,
}

pub fn session_ended() -> ApiError {
    ApiError::unauthorized("the session has ended: log in again")
}

impl Caller {
    /// 403 unless the caller has one of these roles. It is the role of when the token was made.
    pub fn require(&self, roles: &[Role]) -> Result<(), ApiError> {
        if roles.contains(&self.role) {
            return Ok(());
        }
        let allowed = roles.iter().map(ToString::to_string).collect::<Vec<_>>().join(" or ");
        let detail = format!("this takes the role {allowed}; your access token has {}", self.role);
        Err(ApiError::new(StatusCode::FORBIDDEN, "role", detail))
    }
}

impl<S> FromRequestParts<S> for Caller
where
    Verifier: FromRef<S>,
    S: Send + Sync,
{
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        let verifier = Verifier::from_ref(state);
        let unchecked = UncheckedCaller::read(parts, &verifier)?;
        if let (Some(is_logged_in), Some(session)) = (&verifier.is_logged_in, unchecked.session_to_check)
            && !is_logged_in(unchecked.caller.user, session).await?
        {
            return Err(session_ended());
        }
        Ok(unchecked.caller)
    }
}

impl<S> FromRequestParts<S> for UncheckedCaller
where
    Verifier: FromRef<S>,
    S: Send + Sync,
{
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        Self::read(parts, &Verifier::from_ref(state))
    }
}

impl UncheckedCaller {
    fn read(parts: &Parts, verifier: &Verifier) -> Result<Self, ApiError> {
        let header = parts.headers.get(AUTHORIZATION).and_then(|value| value.to_str().ok());
        let header = header.ok_or_else(|| ApiError::unauthorized("send `authorization: Bearer <access token>`"))?;
        let (scheme, token) = header.split_once(' ').unwrap_or_default();
        if !scheme.eq_ignore_ascii_case("bearer") {
            return Err(ApiError::unauthorized("the authorization must be a Bearer token"));
        }
        let claims = verifier.check(token.trim(), now());
        let claims = claims.map_err(|error| ApiError::unauthorized(error.to_string()))?;
        if let Some(actor) = parts.extensions.get::<Actor>() {
            actor.is(claims.sub, claims.role);
        }
        Ok(Self {
            caller: Caller {
                user: claims.sub,
                role: claims.role,
                synthetic: claims.synthetic,
                session: claims.sid,
            },
            // The operator's sessions are shorter than their tokens.
            session_to_check: claims.sid.filter(|_| !claims.synthetic),
        })
    }
}
