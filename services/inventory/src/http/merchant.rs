//! The extractor for callers who may see and change the exact stock.

use crate::router::AppState;
use crate::store::session;
use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use shop_contract::api::Role;
use shop_kit_http::ApiError;
use shop_kit_token::{Caller, UncheckedCaller, session_ended};

/// A merchant or an admin whose session has not ended. Other callers are refused without a database query.
pub struct Merchant(pub Caller);

impl FromRequestParts<AppState> for Merchant {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &AppState) -> Result<Self, ApiError> {
        let unchecked = UncheckedCaller::from_request_parts(parts, state).await?;
        unchecked.caller.require(&[Role::Merchant, Role::Admin])?;
        match unchecked.session_to_check {
            Some(id) if session::has_ended(&state.databases.catalog, id).await? => Err(session_ended()),
            _ => Ok(Self(unchecked.caller)),
        }
    }
}
