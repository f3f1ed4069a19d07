//! The routes of this service, what their handlers share, and the OpenAPI description.

use crate::batcher::ReservationBatcher;
use crate::databases::Databases;
use crate::http::{change, count, reservation, stock};
use axum::Router;
use axum::extract::FromRef;
use axum::routing::{delete, post};
use shop_contract::api::{RESERVATIONS, STOCK};
use shop_kit_http::openapi::{Document, document};
use shop_kit_postgres::Reads;
use shop_kit_token::Verifier;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

#[derive(Clone, FromRef)]
pub struct AppState {
    pub databases: Databases,
    /// For customers' reads of the catalogue, which may lag behind.
    pub reads: Reads,
    pub batcher: ReservationBatcher,
    pub verifier: Verifier,
}

pub fn router(state: AppState) -> Router {
    let (router, document) = described();
    let internal = Router::new()
        .route(RESERVATIONS, post(reservation::reserve))
        .route(&format!("{RESERVATIONS}/{{order_id}}"), delete(reservation::release));
    router.merge(document.routes(STOCK)).merge(internal).with_state(state)
}

/// What `openapi.json` says: the routes the gateway sends here.
pub fn openapi() -> Document {
    described().1
}

fn described() -> (Router<AppState>, Document) {
    let (router, api) = OpenApiRouter::new()
        .routes(routes!(stock::list))
        .routes(routes!(stock::show))
        .routes(routes!(stock::movements))
        .routes(routes!(change::restock))
        .routes(routes!(change::adjust))
        .routes(routes!(count::put))
        .split_for_parts();
    (router, document("inventory", api))
}
