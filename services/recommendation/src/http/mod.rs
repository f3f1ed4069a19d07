//! Handlers, one file per noun of the API.

pub mod analytics;
pub mod click;
pub mod recommendation;
pub mod training;

use axum::http::StatusCode;
use shop_contract::api::Role;
use shop_kit_http::ApiError;

const MERCHANTS: [Role; 2] = [Role::Merchant, Role::Admin];

fn query_error(detail: impl Into<String>) -> ApiError {
    ApiError::new(StatusCode::BAD_REQUEST, "query", detail)
}
