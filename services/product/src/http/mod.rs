//! Handlers, one file per noun of the API; what merchants do to products has a file of its own.

pub mod category;
pub mod changes;
pub mod file;
pub mod list;
pub mod merchant;
pub mod offers;
pub mod picture;
pub mod pricing;
pub mod product;
pub mod removed_vouchers;
pub mod search;
pub(crate) mod values;

use axum::body::Bytes;
use axum::extract::{FromRef, FromRequestParts};
use axum::http::request::Parts;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use serde::Serialize;
use shop_contract::api::Role;
use shop_contract::probe::SYNTHETIC_PRODUCT;
use shop_kit_http::{ApiError, Path};
use shop_kit_token::{Caller, Verifier};
use uuid::Uuid;

pub(crate) const TIER: &str = "service/product";
/// For which browsers and a CDN, which hear of no change, may keep an answer.
const CACHED_SECONDS: u16 = 5;

/// A caller who may change the catalogue. All others are refused before their body is read.
pub struct Merchant(pub Caller);

impl<S> FromRequestParts<S> for Merchant
where
    Verifier: FromRef<S>,
    S: Send + Sync,
{
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        let caller = Caller::from_request_parts(parts, state).await?;
        caller.require(&[Role::Merchant, Role::Admin])?;
        Ok(Self(caller))
    }
}

/// The `{id}` of a path. Only the operator's synthetic orders use the synthetic product: here it does not exist.
pub struct ProductId(pub Uuid);

impl<S: Send + Sync> FromRequestParts<S> for ProductId {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        let Path(id) = Path::<Uuid>::from_request_parts(parts, state).await?;
        if id == SYNTHETIC_PRODUCT {
            return Err(no_product(id));
        }
        Ok(Self(id))
    }
}

/// An answer that is JSON already.
fn json(body: Bytes) -> Response {
    (StatusCode::OK, [(header::CONTENT_TYPE, "application/json")], body).into_response()
}

pub(crate) fn body(of: &impl Serialize) -> Bytes {
    let json = serde_json::to_vec(of).expect("structs of plain values become JSON");
    json.into()
}

fn no_product(id: Uuid) -> ApiError {
    ApiError::not_found(format!("there is no product {id}"))
}

fn query_error(detail: impl Into<String>) -> ApiError {
    ApiError::new(StatusCode::BAD_REQUEST, "query", detail)
}
