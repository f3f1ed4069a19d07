//! Which path goes to which service, and what may be tried again. A request that may have been acted upon is repeated
//! only when it is a GET or a checkout with an `Idempotency-Key`; one that never reached a service always may be.

use super::cluster;
use super::telemetry::{self, CHECKOUT};
use crate::component::observability::sampling;
use crate::shop::{Service, ValidatedShop};
use serde_json::{Value, json};
use shop_contract::api::INTERNAL;

/// Where the gateway itself says that it lives.
pub const HEALTH: &str = "/healthz";
const TIMEOUT: &str = "15s";
const NOT_SENT: &str = "connect-failure,refused-stream";
/// While one of two pods is on a lost node, every second attempt to connect fails.
const RETRIES: u32 = 5;

pub fn routes(shop: &ValidatedShop) -> Vec<Value> {
    // Before every prefix, so that none can let it in.
    let internal = json!({
        "match": {"path_separated_prefix": INTERNAL},
        "direct_response": {"status": 404},
    });
    let mut prefixes: Vec<(&str, &Service)> = Vec::new();
    for service in &shop.services {
        prefixes.extend(service.routes.iter().map(|route| (route.as_str(), service)));
    }
    // Envoy takes the first match: the longest prefix has to come first.
    prefixes.sort_by(|(a, _), (b, _)| b.len().cmp(&a.len()).then(a.cmp(b)));
    let both = |(prefix, service)| {
        [get(prefix, service), other(prefix, service)].map(|route| telemetry::propagating(route, shop, service))
    };
    [health(), internal]
        .into_iter()
        .chain(checkouts(shop))
        .chain(prefixes.into_iter().flat_map(both))
        .collect()
}

pub fn health() -> Value {
    json!({
        "match": {"path": HEALTH},
        "direct_response": {"status": 200, "body": {"inline_string": "ok"}},
        "tracing": telemetry::sampled(0),
    })
}

/// Routes of their own, because checkouts are sampled at a rate of their own, and take effect once under a key.
fn checkouts(shop: &ValidatedShop) -> Vec<Value> {
    let is_its = |service: &&Service| service.routes.iter().any(|route| route == CHECKOUT);
    let Some(service) = shop.services.iter().find(is_its) else {
        return Vec::new();
    };
    let is_post = json!({"name": ":method", "string_match": {"exact": "POST"}});
    let has = |header| json!({"name": header, "present_match": true});
    let checkout = |headers: Value, retry_on| {
        let mut route = route(matches(CHECKOUT), service, retry_on);
        route["match"] = json!({"path": CHECKOUT, "headers": headers});
        route["route"]["priority"] = "HIGH".into();
        if let Some(sampling) = sampling(shop) {
            route["tracing"] = telemetry::sampled(sampling.checkouts);
        }
        telemetry::propagating(route, shop, service)
    };
    let with_key = json!([is_post, has("authorization"), has("idempotency-key")]);
    vec![
        checkout(with_key, &format!("{NOT_SENT},reset")),
        checkout(json!([is_post, has("authorization")]), NOT_SENT),
    ]
}

fn get(prefix: &str, service: &Service) -> Value {
    let mut when = matches(prefix);
    // One word, no pattern: every request is held against this for every prefix.
    when["headers"] = json!([{"name": ":method", "string_match": {"exact": "GET"}}]);
    route(when, service, &format!("{NOT_SENT},reset,retriable-status-codes"))
}

fn other(prefix: &str, service: &Service) -> Value {
    route(matches(prefix), service, NOT_SENT)
}

/// The prefix itself and what lies below it: `/api/v1/users`, not `/api/v1/users-of-old`.
fn matches(prefix: &str) -> Value {
    match prefix.trim_end_matches('/') {
        "" => json!({"prefix": "/"}),
        prefix => json!({"path_separated_prefix": prefix}),
    }
}

fn route(when: Value, service: &Service, retry_on: &str) -> Value {
    // For its log lines and its spans.
    let name = when["path_separated_prefix"].as_str().unwrap_or("/");
    json!({
        "name": name,
        "match": when,
        "route": {
            "cluster": cluster::name(service),
            "timeout": TIMEOUT,
            "retry_policy": {
                "retry_on": retry_on,
                "num_retries": RETRIES,
                "retriable_status_codes": [503],
                "retry_back_off": {"base_interval": "0.05s", "max_interval": "0.1s"},
            },
        },
    })
}
