//! `/api/v1/analytics/training`: the model, for merchants. Not below `/recommendations`, which the edge cache answers for.

use super::MERCHANTS;
use crate::router::AppState;
use crate::store::model;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use shop_contract::api::recommendation::Training;
use shop_kit_http::ApiError;
use shop_kit_token::Caller;

/// The model behind the recommendations, and how good it is.
#[utoipa::path(
    get,
    path = "/api/v1/analytics/training",
    operation_id = "getTraining",
    tag = "analytics",
    responses((status = 200, description = "The model in use", body = Training)),
    security(("bearer" = []))
)]
pub async fn show(State(state): State<AppState>, caller: Caller) -> Result<Json<Training>, ApiError> {
    caller.require(&MERCHANTS)?;
    if !state.has_stream() {
        return Ok(Json(Training {
            enabled: false,
            pending: false,
            problem: None,
            model: None,
        }));
    }
    Ok(Json(model::state(&state.databases.pool().await?).await?.0))
}

/// Asks for a training now.
#[utoipa::path(
    post,
    path = "/api/v1/analytics/training",
    operation_id = "requestTraining",
    tag = "analytics",
    responses((status = 202, description = "`pending` until it is done; nothing happens unless `enabled`", body = Training)),
    security(("bearer" = []))
)]
pub async fn request(state: State<AppState>, caller: Caller) -> Result<(StatusCode, Json<Training>), ApiError> {
    caller.require(&MERCHANTS)?;
    model::request(&state.databases.pool().await?).await?;
    Ok((StatusCode::ACCEPTED, show(state, caller).await?))
}
