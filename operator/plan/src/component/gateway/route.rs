//! Which path goes to which service, and what may be tried again. A request that may have been acted upon is repeated
//! only when it is a GET or a checkout with an `Idempotency-Key`; one that never reached a service always may be.

use super::cluster::{self, Upstream};
use super::config::{BUFFER, seconds};
use super::config::{filter_off, fits, not};
use super::telemetry::{self, CHECKOUT};
use super::{compression, edge, fast_path, health, pictures, region, service_policy, storefront};
use crate::component::observability::sampling;
use crate::shop::ValidatedShop;
use jiff::SignedDuration;
use serde_json::{Value, json};
use shop_contract::api::picture::PICTURES;
use shop_contract::api::{INTERNAL, PRODUCT_IMPORTS, PRODUCTS};
use std::cmp::Reverse;

/// A pattern for the characters of a path with its query.
pub const VALID_PATH: &str = "[!$-;=?-~]*";
const NOT_SENT: &str = "connect-failure,refused-stream";
/// Of a request, unless its answer may take longer.
pub const LONGEST_SILENCE: SignedDuration = SignedDuration::from_secs(30);
/// The time in which the product service must answer after it has received a whole product file.
const IMPORT_TIMEOUT: SignedDuration = SignedDuration::from_secs(120);

pub fn routes(shop: &ValidatedShop) -> Vec<Value> {
    // Before every prefix, so that none can let it in.
    let internal = json!({
        "match": {"path_separated_prefix": INTERNAL},
        "direct_response": {"status": 404},
    });
    let upstreams = cluster::upstreams(shop);
    let all = |(prefix, upstream): (_, &Upstream<'_>)| {
        let cached = edge::routes(shop, prefix, upstream).into_iter();
        let cached = cached.map(|route| telemetry::propagating(route, shop, upstream.service));
        let mut read = get(prefix, upstream);
        compression::enable(&mut read, prefix, upstream);
        let reads = region::browsing(&read, shop, upstream).into_iter().chain([read]);
        let direct = reads.chain([other(prefix, upstream)]);
        let direct = direct.map(|route| completed(route, shop, upstream));
        Vec::from_iter(cached.chain(direct).map(|route| match upstream.service.built_in {
            Some(_) => route,
            None => with_large_body(route, shop),
        }))
    };
    let [bad_path, bad_host, bad_length] = malformed();
    health::routes(shop)
        .into_iter()
        .chain([internal, bad_host])
        .chain(fast_path::route(shop, &upstreams))
        .chain([bad_path, bad_length])
        .chain(checkouts(shop, &upstreams))
        .chain(imports(shop, &upstreams))
        .chain(pictures::routes(shop))
        .chain(prefixes(&upstreams).into_iter().flat_map(all))
        .chain(storefront::routes(shop))
        .collect()
}

/// The routes for the requests that the other region's gateway has forwarded. That gateway repeats failed reads itself.
pub fn of_other_region(shop: &ValidatedShop) -> Vec<Value> {
    let (upstreams, pictures) = (cluster::upstreams(shop), pictures::upstream(shop));
    let mut routes = checkouts(shop, &upstreams);
    routes.extend(imports(shop, &upstreams));
    let pictures = pictures.iter().map(|upstream| (PICTURES, upstream));
    for (prefix, upstream) in pictures.chain(prefixes(&upstreams)) {
        let mut read = other(prefix, upstream);
        read["match"]["headers"] = json!([fits(":method", "GET|HEAD")]);
        routes.extend(region::browsing(&read, shop, upstream));
        routes.push(other(prefix, upstream));
    }
    routes
}

/// Envoy tries one after the other: a prefix has to come before those above it, and most requests are for products.
fn prefixes<'a, 'b>(upstreams: &'a [Upstream<'b>]) -> Vec<(&'b str, &'a Upstream<'b>)> {
    let mut prefixes = Vec::new();
    for upstream in upstreams {
        prefixes.extend(upstream.routes.iter().map(|route| (*route, upstream)));
    }
    prefixes.sort_by_key(|(prefix, _)| {
        (
            Reverse(prefix.split_terminator('/').count()),
            *prefix != PRODUCTS,
            *prefix,
        )
    });
    prefixes
}

/// Matchers that every forwarded request must satisfy. An HTTP/2 server answers any other request by resetting the stream,
/// for which its pod would be ejected.
pub fn well_formed() -> [Value; 3] {
    [
        (":path", VALID_PATH),
        (
            ":authority",
            r"(?:[\w.-]+|\[(?:[[:xdigit:]]*:){2,7}[[:xdigit:].]*\])(?::\d*)?",
        ),
        ("content-length", r"\d{0,19}"),
    ]
    .map(|(name, valid)| fits(name, valid))
}

fn malformed() -> [Value; 3] {
    well_formed()
        .map(|valid| json!({"match": {"prefix": "/", "headers": [not(valid)]}, "direct_response": {"status": 400}}))
}

/// Only custom services have a use for more than the filter's own limit.
fn with_large_body(mut route: Value, shop: &ValidatedShop) -> Value {
    route["typed_per_filter_config"][BUFFER] = json!({
        "@type": "type.googleapis.com/envoy.extensions.filters.http.buffer.v3.BufferPerRoute",
        "buffer": {"max_request_bytes": shop.gateway.max_request_body.0},
    });
    route
}

/// A product file is streamed to the service, which enforces its own size limit. The route has no latency target, because
/// the time of an upload says nothing about the load of the service.
fn imports(shop: &ValidatedShop, upstreams: &[Upstream<'_>]) -> Option<Value> {
    let upstream = upstreams.iter().find(|upstream| upstream.routes.contains(&PRODUCTS))?;
    let mut route = other(PRODUCTS, upstream);
    route["match"] = matches(PRODUCT_IMPORTS);
    route["match"]["headers"] = json!([fits(":method", "POST|PUT")]);
    let timeout = upstream.policy.timeout.max(IMPORT_TIMEOUT);
    route["route"]["timeout"] = json!(seconds(timeout));
    route["route"]["idle_timeout"] = json!(seconds(timeout + SignedDuration::from_secs(1)));
    route["typed_per_filter_config"][BUFFER] = filter_off();
    Some(telemetry::propagating(route, shop, upstream.service))
}

/// With what its service has to be told.
fn completed(mut route: Value, shop: &ValidatedShop, upstream: &Upstream<'_>) -> Value {
    service_policy::tell(&mut route, shop, upstream);
    telemetry::propagating(route, shop, upstream.service)
}

/// Adds a header to the requests of a route.
pub fn set_header(route: &mut Value, name: &str, value: &str) {
    // Envoy reads `%` as the beginning of a variable.
    let header = json!({"header": {"key": name, "value": value.replace('%', "%%")}});
    match route["request_headers_to_add"].as_array_mut() {
        Some(headers) => headers.push(header),
        None => route["request_headers_to_add"] = json!([header]),
    }
}

/// Routes of their own, because checkouts are sampled at a rate of their own, and take effect once under a key.
fn checkouts(shop: &ValidatedShop, upstreams: &[Upstream<'_>]) -> Vec<Value> {
    let Some(upstream) = upstreams.iter().find(|upstream| upstream.routes.contains(&CHECKOUT)) else {
        return Vec::new();
    };
    let is_post = json!({"name": ":method", "string_match": {"exact": "POST"}});
    let has = |header| json!({"name": header, "present_match": true});
    let checkout = |headers: Value, retry_on| {
        let mut route = route(matches(CHECKOUT), upstream, retry_on);
        route["match"] = json!({"path": CHECKOUT, "headers": headers});
        route["route"]["priority"] = "HIGH".into();
        if let Some(sampling) = sampling(shop) {
            route["tracing"] = telemetry::sampled(sampling.checkouts);
        }
        completed(route, shop, upstream)
    };
    let with_key = json!([is_post, has("authorization"), has("idempotency-key")]);
    vec![
        checkout(with_key, &format!("{NOT_SENT},reset")),
        checkout(json!([is_post, has("authorization")]), NOT_SENT),
    ]
}

pub fn get(prefix: &str, upstream: &Upstream<'_>) -> Value {
    let mut when = matches(prefix);
    // One word, no pattern: every request is held against this for every prefix.
    when["headers"] = json!([{"name": ":method", "string_match": {"exact": "GET"}}]);
    let mut route = route(when, upstream, &format!("{NOT_SENT},reset,retriable-status-codes"));
    if let Some(timeout) = upstream.policy.per_try_timeout {
        route["route"]["retry_policy"]["per_try_timeout"] = json!(seconds(timeout));
    }
    route
}

fn other(prefix: &str, upstream: &Upstream<'_>) -> Value {
    route(matches(prefix), upstream, NOT_SENT)
}

/// The prefix itself and what lies below it: `/api/v1/users`, not `/api/v1/users-of-old`.
fn matches(prefix: &str) -> Value {
    match prefix.trim_end_matches('/') {
        "" => json!({"prefix": "/"}),
        prefix => json!({"path_separated_prefix": prefix}),
    }
}

fn route(when: Value, upstream: &Upstream<'_>, retry_on: &str) -> Value {
    // For its log lines and its spans.
    let name = when["path_separated_prefix"].as_str().unwrap_or("/");
    let policy = &upstream.policy;
    let other_pod = json!({
        "name": "envoy.retry_host_predicates.previous_hosts",
        "typed_config": {"@type": "type.googleapis.com/envoy.extensions.retry.host.previous_hosts.v3.PreviousHostsPredicate"},
    });
    json!({
        "name": name,
        "match": when,
        "route": {
            "cluster": upstream.cluster(),
            "timeout": seconds(policy.timeout),
            "idle_timeout": seconds(LONGEST_SILENCE.max(policy.timeout + SignedDuration::from_secs(1))),
            "retry_policy": {
                "retry_on": retry_on,
                "num_retries": policy.retries,
                "retriable_status_codes": [503],
                "retry_back_off": {"base_interval": seconds(policy.backoff), "max_interval": seconds(policy.backoff * 2)},
                "retry_host_predicate": [other_pod],
                "host_selection_retry_max_attempts": 5,
            },
        },
    })
}
