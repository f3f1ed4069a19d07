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
        let header = parts.headers.get(AUTHORIZATION).and_then(|value| value.to_str().ok());
        let header = header.ok_or_else(|| ApiError::unauthorized("send `authorization: Bearer <access token>`"))?;
        let (scheme, token) = header.split_once(' ').unwrap_or_default();
        if !scheme.eq_ignore_ascii_case("bearer") {
            return Err(ApiError::unauthorized("the authorization must be a Bearer token"));
        }
        let verifier = Verifier::from_ref(state);
        let claims = verifier.check(token.trim(), now());
        let claims = claims.map_err(|error| ApiError::unauthorized(error.to_string()))?;
        if let Some(actor) = parts.extensions.get::<Actor>() {
            actor.is(claims.sub, claims.role);
        }
        // The operator's sessions are shorter than their tokens.
        if let (Some(is_logged_in), Some(session), false) = (&verifier.is_logged_in, claims.sid, claims.synthetic)
            && !is_logged_in(claims.sub, session).await?
        {
            return Err(ApiError::unauthorized("the session has ended: log in again"));
        }
        Ok(Self {
            user: claims.sub,
            role: claims.role,
            synthetic: claims.synthetic,
            session: claims.sid,
        })
    }
}
