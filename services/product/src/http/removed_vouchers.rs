//! `GET /internal/v1/removed-vouchers?cursor=`, for the order service: the IDs of vouchers whose uses can be deleted. Every
//! page that has items also has a cursor, with which the caller can later ask for further removals.

use crate::router::AppState;
use crate::store::pricing;
use axum::Json;
use axum::extract::State;
use serde::Deserialize;
use shop_contract::api::Page;
use shop_kit_http::{ApiError, Query};
use uuid::Uuid;

const PAGE_SIZE: i64 = 1_000;

#[derive(Deserialize)]
pub struct After {
    #[serde(default)]
    cursor: i64,
}

pub async fn list(State(state): State<AppState>, Query(after): Query<After>) -> Result<Json<Page<Uuid>>, ApiError> {
    let removed = pricing::removed_vouchers(&state.catalog, after.cursor, PAGE_SIZE).await?;
    Ok(Json(Page {
        next_cursor: removed.last().map(|(number, _)| number.to_string()),
        items: removed.into_iter().map(|(_, id)| id).collect(),
    }))
}
