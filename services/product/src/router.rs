//! The routes of this service and what their handlers share.

use crate::cache::Cache;
use crate::content::Content;
use crate::http::{
    category, changes, file, list, merchant, offers, picture, pricing, product, removed_vouchers, search,
};
use crate::offer_source::OfferSource;
use crate::picture::bucket::Bucket;
use crate::search::Search;
use crate::search::engine::Engine;
use axum::Router;
use axum::extract::FromRef;
use axum::routing::get;
use shop_contract::api::picture::PICTURES;
use shop_contract::api::{OFFERS, PRODUCTS};
use shop_contract::edge::PRODUCT_CHANGES;
use shop_kit_http::openapi::{Document, document};
use shop_kit_postgres::{Pool, Reads};
use shop_kit_token::Verifier;
use std::sync::Arc;
use tokio::sync::Semaphore;
use tokio_util::sync::CancellationToken;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

#[derive(Clone, FromRef)]
pub struct AppState {
    /// The primary: for writes, and for reads that must not lag.
    pub catalog: Pool,
    /// For what may lag. Prices that are charged never come from there.
    pub reads: Reads,
    pub content: Content,
    pub offers: OfferSource,
    pub cache: Cache,
    pub changes: changes::ChangeFeed,
    /// Turns to read a product while Redis is down.
    pub uncached: Arc<Semaphore>,
    pub search: Arc<dyn Search>,
    pub engine: Option<Arc<Engine>>,
    pub pictures: Option<Arc<Bucket>>,
    pub verifier: Verifier,
    pub stop: CancellationToken,
}

pub fn router(state: AppState) -> Router {
    let (routes, document) = described();
    let routes = routes
        .route(PRODUCT_CHANGES, get(changes::follow))
        .route(&format!("{PICTURES}/{{name}}/{{file}}"), get(picture::file))
        .route(shop_contract::api::REMOVED_VOUCHERS, get(removed_vouchers::list))
        .route(OFFERS, get(offers::show));
    routes.merge(document.routes(PRODUCTS)).with_state(state)
}

/// What `/api/v1/products/openapi.json` says.
pub fn description() -> Document {
    described().1
}

fn described() -> (Router<AppState>, Document) {
    let (routes, api) = OpenApiRouter::new()
        .routes(routes!(list::list, merchant::create))
        .routes(routes!(product::show, merchant::change, merchant::remove))
        .routes(routes!(merchant::set_price))
        .routes(routes!(picture::begin))
        .routes(routes!(picture::complete))
        .routes(routes!(picture::show))
        .routes(routes!(category::list))
        .routes(routes!(category::put, category::remove))
        .routes(routes!(list::suggest))
        .routes(routes!(search::synonyms, search::put_synonyms))
        .routes(routes!(search::index))
        .routes(routes!(search::rebuild))
        .routes(routes!(merchant::list))
        .routes(routes!(merchant::revisions))
        .routes(routes!(file::import::create, file::import::list))
        .routes(routes!(file::import::begin_upload))
        .routes(routes!(file::import::put_part))
        .routes(routes!(file::import::show))
        .routes(routes!(file::import::cancel))
        .routes(routes!(file::export))
        .routes(routes!(pricing::markets))
        .routes(routes!(pricing::tax_classes))
        .routes(routes!(pricing::put_market, pricing::remove_market))
        .routes(routes!(pricing::vouchers))
        .routes(routes!(pricing::put_voucher, pricing::remove_voucher))
        .split_for_parts();
    (routes, document("product", api))
}
