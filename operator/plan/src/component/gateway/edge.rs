//! The way through the edge cache: from a public listener to Varnish in the same pod, and with a miss back to the listener
//! `origin`, whose routes lead to the services. Without Varnish a request goes straight there.
//! See docs/decisions/edge-cache.md.

use super::cluster::{self, Upstream};
use super::config::{self, seconds};
use super::route::{self, set_header};
use super::{compression, health, region, reply, service_policy};
use crate::shop::{Bytes, ValidatedShop};
use jiff::SignedDuration;
use serde_json::{Value, json};
use shop_api::spec::DegradeMode;
use shop_contract::api::{ANALYTICS, BEST_SELLERS, FOR_YOU, RECOMMENDATIONS};
use shop_contract::edge::{ANONYMOUS, CACHE, DEFAULT, FALLBACK, MAX_STALE, MODE, POLICY, PRODUCT_CHANGES, SERVICE};
use shop_contract::port::GATEWAY_ORIGIN;
use shop_contract::service::PRODUCT;

/// A cluster of its own: among customers' requests, a stream that never ends would make its pod look busy.
const CHANGES: &str = "product-changes";
const LOOPBACK: &str = "127.0.0.1";
/// The abstract Unix socket on which `images/gateway/shop-edge` listens.
const SOCKET: &str = "@shop-edge";
/// Of a request in Varnish, with its threads and a share of the rest.
const REQUEST_MEMORY: Bytes = Bytes(256 << 10);

/// Of the pod's memory: for Varnish with its threads and its index.
pub fn memory(pod: Bytes) -> Bytes {
    Bytes(pod.0 / 3)
}

/// Of that: for the answers themselves, and as much again for pictures.
pub fn storage(pod: Bytes) -> Bytes {
    Bytes(pod.0 / 16)
}

/// They come before the service's own.
pub fn routes(shop: &ValidatedShop, prefix: &str, upstream: &Upstream<'_>) -> Vec<Value> {
    let caches = match (upstream.service.built_in, prefix) {
        (None, _) => vec![(prefix, "on")],
        (_, ANALYTICS) => Vec::new(),
        (_, RECOMMENDATIONS) => vec![(FOR_YOU, "off"), (prefix, ANONYMOUS)],
        _ => vec![(prefix, ANONYMOUS)],
    };
    Vec::from_iter(
        caches
            .into_iter()
            .filter_map(|(prefix, cache)| through_cache(shop, prefix, upstream, cache)),
    )
}

/// Matches a request that does not ask to bypass the cache.
pub fn accepts_cached() -> Value {
    json!({
        "name": "cache-control",
        "string_match": {"contains": "no-cache"},
        "invert_match": true,
        "treat_missing_header_as_empty": true,
    })
}

fn through_cache(shop: &ValidatedShop, prefix: &str, upstream: &Upstream<'_>, cache: &str) -> Option<Value> {
    let (policy, mut route) = (upstream.policy.edge.as_ref()?, route::get(prefix, upstream));
    let reads = json!({"name": ":method", "string_match": {"safe_regex": {"regex": "GET|HEAD"}}});
    route["match"]["headers"] = json!([reads, accepts_cached()]);
    // A request may wait for another's miss first, and has to get its degraded answer after its own.
    let timeout = seconds(upstream.policy.timeout * 2 + SignedDuration::from_secs(2));
    let past_the_cache = json!({
        "name": "envoy.retry_priorities.previous_priorities",
        "typed_config": {
            "@type": "type.googleapis.com/envoy.extensions.retry.priority.previous_priorities.v3.PreviousPrioritiesConfig",
            "update_frequency": 1,
        },
    });
    route["route"] = json!({
        "cluster": name(upstream),
        "timeout": timeout,
        "idle_timeout": seconds(route::LONGEST_SILENCE + upstream.policy.timeout * 2),
        "retry_policy": {"retry_on": "connect-failure,reset", "retry_priority": past_the_cache},
    });
    set_header(&mut route, SERVICE, upstream.name);
    let cache = if policy.is_cached { cache } else { "off" };
    set_header(&mut route, CACHE, cache);
    // Varnish compresses the responses on the other routes.
    if cache != ANONYMOUS {
        compression::enable(&mut route, prefix, upstream);
    }
    set_header(&mut route, MAX_STALE, &seconds(policy.max_staleness));
    if matches!(policy.mode, DegradeMode::Default | DegradeMode::Omit) {
        set_header(&mut route, MODE, &format!("{:?}", policy.mode));
    }
    if policy.mode == DegradeMode::Default {
        // Only `recommendation` may have no body.
        set_header(&mut route, DEFAULT, policy.body.as_deref().unwrap_or(r#"{"items":[]}"#));
        let mut rules = shop.spec.gateway.authorization.iter().flatten();
        if policy.body.is_none() && policy.is_cached && !rules.any(|rule| rule.path.eq_ignore_ascii_case(BEST_SELLERS))
        {
            set_header(&mut route, FALLBACK, BEST_SELLERS);
        }
    }
    Some(route)
}

fn name(upstream: &Upstream<'_>) -> String {
    format!("edge/{}", upstream.name)
}

fn upstreams(shop: &ValidatedShop) -> impl Iterator<Item = Upstream<'_>> {
    cluster::upstreams(shop)
        .into_iter()
        .filter(|upstream| upstream.policy.edge.is_some())
}

fn catalogue(shop: &ValidatedShop) -> Option<Upstream<'_>> {
    upstreams(shop).find(|upstream| upstream.name == PRODUCT.name)
}

pub fn clusters(shop: &ValidatedShop) -> impl Iterator<Item = Value> {
    upstreams(shop).map(|upstream| cache(shop, &upstream))
}

pub fn changes_cluster(shop: &ValidatedShop) -> Option<Value> {
    let mut changes = cluster::cluster(shop, &catalogue(shop)?);
    (changes["name"], changes["outlier_detection"]) = (json!(CHANGES), Value::Null);
    Some(changes)
}

/// The route by which an agent learns what to purge. It always leads to the active region.
pub fn changes(shop: &ValidatedShop) -> Option<Value> {
    catalogue(shop)?;
    // No customer's request comes without it.
    let of_agent = json!({"name": SERVICE, "present_match": false});
    let when = json!({"path": PRODUCT_CHANGES, "headers": [of_agent]});
    Some(json!({"match": when, "route": {"cluster": CHANGES, "timeout": "0s"}}))
}

/// One for each service, so that one that hangs takes neither the others' connections nor all of Varnish's memory.
fn cache(shop: &ValidatedShop, upstream: &Upstream<'_>) -> Value {
    let (name, share) = (&name(upstream), if upstream.name == PRODUCT.name { 1 } else { 4 });
    let connections = memory(shop.gateway.memory).0 / REQUEST_MEMORY.0 / share;
    let varnish = json!({"lb_endpoints": [{"endpoint": {"address": {"pipe": {"path": SOCKET}}}}]});
    let mut origin = cluster::endpoint(name, LOOPBACK, GATEWAY_ORIGIN)["endpoints"][0].take();
    origin["priority"] = json!(1);
    origin["lb_endpoints"][0]["endpoint"]["health_check_config"] = json!({"disable_active_health_check": true});
    json!({
        "name": name,
        "type": "STATIC",
        "load_assignment": {"cluster_name": name, "endpoints": [varnish, origin]},
        "health_checks": [{
            "http_health_check": {"host": "edge", "path": health::HEALTH},
            "timeout": "2s",
            "interval": "2s",
            "no_traffic_interval": "5s",
            "healthy_threshold": 1,
            "unhealthy_threshold": 2,
        }],
        "close_connections_on_host_health_failure": true,
        "circuit_breakers": {"thresholds": [{"max_connections": connections, "max_retries": 1024}]},
        "typed_extension_protocol_options": cluster::http_options(json!({
            "common_http_protocol_options": {"idle_timeout": "30s"},
            "explicit_http_config": {"http_protocol_options": {}},
        })),
    })
}

pub fn origin(shop: &ValidatedShop) -> Value {
    let to_service = |upstream: Upstream<'_>| {
        let mut route = route::get("/", &upstream);
        route["match"]["headers"] = json!([{"name": SERVICE, "string_match": {"exact": upstream.name}}]);
        route["name"] = json!(upstream.name);
        service_policy::tell(&mut route, shop, &upstream);
        region::browsing(&route, shop, &upstream).into_iter().chain([route])
    };
    // To all services: when a cache is switched on or off, the listeners do not change at one instant.
    let routes = cluster::upstreams(shop).into_iter().flat_map(to_service);
    let routes = routes.chain(changes(shop));
    let mut listener = config::inner("origin", GATEWAY_ORIGIN, None, routes.collect());
    listener["address"] = json!({"socket_address": {"address": LOOPBACK, "port_value": GATEWAY_ORIGIN}});
    // What the public listeners have let in is finished.
    listener["ignore_global_conn_limit"] = json!(true);
    listener["drain_type"] = json!("MODIFY_ONLY");
    let manager = &mut listener["filter_chains"][0]["filters"][0]["typed_config"];
    // Why a service has failed is known only here.
    let mut log = config::access_log();
    let of_customer = json!({"header_filter": {"header": {"name": "x-real-ip", "present_match": true}}});
    log["filter"] = json!({"and_filter": {"filters": [log["filter"], of_customer]}});
    manager["access_log"] = json!([log]);
    // Those that a public listener admits, and its own.
    manager["common_http_protocol_options"] = json!({"max_headers_count": 128});
    manager["local_reply_config"] = reply::local_replies();
    manager["route_config"]["request_headers_to_remove"] = json!(POLICY);
    listener
}
