//! The routes of this service and what their handlers share.

use crate::databases::Databases;
use crate::http::{payment, refund, review, webhook};
use crate::metrics::PaymentMetrics;
use axum::Router;
use axum::extract::FromRef;
use shop_contract::api::PAYMENTS;
use shop_kit_config::Secret;
use shop_kit_http::openapi::{Document, document};
use shop_kit_token::Verifier;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

#[derive(Clone, FromRef)]
pub struct AppState {
    /// The primaries: money is never read from a replica.
    pub databases: Databases,
    pub verifier: Verifier,
    pub webhook_secret: Secret,
    pub stripe_webhook_secret: Option<Secret>,
    pub metrics: PaymentMetrics,
}

pub fn router(state: AppState) -> Router {
    let (routes, document) = described();
    routes.merge(document.routes(PAYMENTS)).with_state(state)
}

/// What `/api/v1/payments/openapi.json` says.
pub fn description() -> Document {
    described().1
}

fn described() -> (Router<AppState>, Document) {
    let (routes, api) = OpenApiRouter::new()
        .routes(routes!(payment::list))
        .routes(routes!(payment::show))
        .routes(routes!(payment::resume))
        .routes(routes!(refund::create))
        .routes(routes!(review::dismiss_warning))
        .routes(routes!(webhook::from_stripe))
        .routes(routes!(webhook::receive))
        .split_for_parts();
    (routes, document("payment", api))
}
