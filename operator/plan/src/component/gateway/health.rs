//! The health checks, which are answered for any host name and have no rate limit.

use super::config::{fits, seconds};
use super::{cluster, rate_limit, route, telemetry};
use crate::shop::ValidatedShop;
use jiff::SignedDuration;
use serde_json::{Value, json};
use shop_contract::api::{ORDERS, REGION_HEALTH};

/// Where the gateway itself says that it lives.
pub const HEALTH: &str = "/healthz";

const REGION_CLUSTER: &str = "region-health";
/// The order service gives up on its shards sooner than this.
const REGION_TIMEOUT: SignedDuration = SignedDuration::from_secs(3);

pub fn routes(shop: &ValidatedShop) -> Vec<Value> {
    let mut routes = Vec::from_iter([always_passing(HEALTH)].into_iter().chain(of_region(shop)));
    for route in &mut routes {
        route["tracing"] = telemetry::sampled(0);
        route["typed_per_filter_config"] = rate_limit::disabled();
    }
    routes
}

fn always_passing(path: &str) -> Value {
    json!({"match": {"path": path}, "direct_response": {"status": 200, "body": {"inline_string": "ok"}}})
}

/// A shop with one region passes the check, so that it stays in DNS when its standby region is removed. There, a custom
/// service that already has the path keeps it.
pub fn of_region(shop: &ValidatedShop) -> Option<Value> {
    if shop.region.is_none() {
        let mut prefixes = shop.services.iter().flat_map(|service| &service.routes);
        let is_taken = prefixes.any(|prefix| REGION_HEALTH.starts_with(prefix.as_str()));
        return (!is_taken).then(|| always_passing(REGION_HEALTH));
    }
    let headers = Vec::from_iter([fits(":method", "GET|HEAD")].into_iter().chain(route::well_formed()));
    Some(json!({
        "name": REGION_HEALTH,
        "match": {"path": REGION_HEALTH, "headers": headers},
        "route": {"cluster": REGION_CLUSTER, "timeout": seconds(REGION_TIMEOUT)},
    }))
}

/// The pods of the order service with a circuit breaker of their own, so that an overloaded region does not count as lost.
pub fn region_cluster(shop: &ValidatedShop) -> Option<Value> {
    shop.region.as_ref()?;
    let upstreams = cluster::upstreams(shop);
    let orders = upstreams.iter().find(|upstream| upstream.routes.contains(&ORDERS))?;
    let mut cluster = cluster::cluster(shop, orders);
    cluster["name"] = json!(REGION_CLUSTER);
    Some(cluster)
}
