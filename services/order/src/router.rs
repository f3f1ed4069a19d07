//! The routes of this service, what their handlers share, and the OpenAPI description.

use crate::config::ApiConfig;
use crate::http::region_health::{self, RegionHealth};
use crate::http::{address, cart, change, export, fulfillment, listing, part, place, read, tax_report};
use crate::outbox_limit::OutboxLimit;
use crate::prices::Prices;
use crate::progress::Progress;
use crate::provider::Provider;
use crate::service_client::ServiceClient;
use crate::stock::Stock;
use crate::store::account::is_logged_in;
use crate::unpaid_limit::UnpaidLimit;
use axum::Router;
use axum::extract::{FromRef, Request, State};
use axum::middleware::map_request_with_state;
use axum::routing::get;
use prometheus::Registry;
use shop_contract::api::{ORDERS, REGION_HEALTH};
use shop_contract::policy::{EXEMPT, ORDER_POLICY, OrderPolicy};
use shop_kit_http::SyntheticKey;
use shop_kit_http::openapi::{Document, document};
use shop_kit_postgres::ShardedPool;
use shop_kit_token::Verifier;
use std::time::Duration;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

/// Idle connections to other services are closed after this time. It is longer than the interval of synthetic orders,
/// so that those need no DNS lookup and no TLS handshake.
const IDLE_TIMEOUT: Duration = Duration::from_secs(150);

#[derive(Clone, FromRef)]
pub struct AppState {
    pub shards: ShardedPool,
    pub prices: Prices,
    pub stock: Stock,
    pub outbox: OutboxLimit,
    pub progress: Progress,
    pub provider: Provider,
    pub region_health: RegionHealth,
    pub verifier: Verifier,
    pub synthetic_key: SyntheticKey,
}

impl AppState {
    /// `timeout` is for one call to another service.
    pub fn new(
        config: &ApiConfig,
        shards: ShardedPool,
        registry: &Registry,
        timeout: Duration,
    ) -> anyhow::Result<Self> {
        let client = shop_kit_tls::http_client(config.tls.as_ref());
        let client = shop_kit_network::http_client(client, &[&config.product_url, &config.inventory_url])
            .pool_idle_timeout(IDLE_TIMEOUT)
            .build()?;
        let service = |tier, url: &str| ServiceClient::new(client.clone(), tier, url, timeout);
        Ok(Self {
            shards: shards.clone(),
            prices: Prices::new(service("service/product", &config.product_url), registry)?,
            stock: Stock::new(service("service/inventory", &config.inventory_url)),
            outbox: OutboxLimit::default(),
            progress: Progress::new(registry)?,
            provider: config.provider,
            region_health: RegionHealth::default(),
            verifier: config
                .verifier
                .clone()
                .checking_sessions(move |user, session| is_logged_in(shards.clone(), user, session)),
            synthetic_key: SyntheticKey::new(config.synthetic_key.expose()),
        })
    }
}

pub fn router(state: AppState) -> Router {
    let (router, document) = described();
    let router = router.route_layer(map_request_with_state(state.clone(), take_policy));
    let router = router.route(REGION_HEALTH, get(region_health::show));
    router.merge(document.routes(ORDERS)).with_state(state)
}

async fn take_policy(State(state): State<AppState>, mut request: Request) -> Request {
    let told = request.headers().get(ORDER_POLICY);
    if let Some(policy) = told.and_then(|told| serde_json::from_slice::<OrderPolicy>(told.as_bytes()).ok()) {
        state.prices.product.breaker.set(policy.product);
        state.stock.inventory.breaker.set(policy.inventory);
        state.outbox.set(policy.max_outbox_events);
        if let Some(most) = policy
            .max_unpaid_orders
            .filter(|_| !request.headers().contains_key(EXEMPT))
        {
            request.extensions_mut().insert(UnpaidLimit(most));
        }
    }
    request
}

/// What `openapi.json` says.
pub fn openapi() -> Document {
    described().1
}

fn described() -> (Router<AppState>, Document) {
    let (router, api) = OpenApiRouter::new()
        .routes(routes!(read::list, place::place))
        .routes(routes!(read::show))
        .routes(routes!(read::history))
        .routes(routes!(listing::list))
        .routes(routes!(export::export))
        .routes(routes!(tax_report::show))
        .routes(routes!(address::correct))
        .routes(routes!(change::cancel))
        .routes(routes!(change::pack))
        .routes(routes!(change::ship))
        .routes(routes!(part::ship))
        .routes(routes!(part::cancel))
        .routes(routes!(part::request_return))
        .routes(routes!(part::receive_return))
        .routes(routes!(part::refuse_return))
        .routes(routes!(change::deliver))
        .routes(routes!(fulfillment::list))
        .routes(routes!(fulfillment::show))
        .routes(routes!(crate::http::evidence::show))
        .routes(routes!(cart::show, cart::clear))
        .routes(routes!(cart::put, cart::remove))
        .split_for_parts();
    (router, document("order", api))
}
