//! What the gateway measures and traces. Objectives are measured here, because only here is every answer that a customer
//! gets counted once, also when no pod of a service runs. Traces begin here, so here it is decided which are sampled.
//! See docs/decisions/observability.md.

use super::cluster;
use crate::component::observability::{self, Sampling};
use crate::shop::ValidatedShop;
use serde_json::{Value, json};
use shop_contract::port::OTLP_HTTP;
use shop_contract::service::{ALL, INVENTORY, PRODUCT, USER};

pub const CHECKOUT: &str = "/api/v1/orders";
const COLLECTOR: &str = "collector";

/// Envoy's virtual clusters, one name for each journey. The first that matches counts; the rest is called `other`.
pub fn journeys() -> Vec<Value> {
    let journey = |name: &str, method: Option<&str>, path: Value| {
        let method = method.map(|method| json!({"name": ":method", "string_match": {"exact": method}}));
        let path = json!({"name": ":path", "string_match": path});
        json!({"name": name, "headers": Vec::from_iter(method.into_iter().chain([path]))})
    };
    let browsed = [PRODUCT.routes, INVENTORY.routes, &["/api/v1/recommendations"]].concat();
    let built_in = ALL.iter().flat_map(|service| service.routes).copied();
    let read = built_in.filter(|route| !browsed.contains(route)).collect();
    let with_query = format!("{CHECKOUT}?");
    let by_prefix = [
        ("browse", Some("GET"), browsed),
        ("read", Some("GET"), read),
        ("checkout", Some("POST"), vec![with_query.as_str()]),
        ("cart", None, vec!["/api/v1/cart"]),
        ("account", None, USER.routes.to_vec()),
    ];
    let mut journeys = vec![journey("checkout", Some("POST"), json!({"exact": CHECKOUT}))];
    for (name, method, prefixes) in by_prefix {
        journeys.extend(
            prefixes
                .iter()
                .map(|prefix| journey(name, method, json!({"prefix": prefix}))),
        );
    }
    journeys
}

/// A filter of access logs: the shop's fault, also when the client has left before the answer.
pub fn failed() -> Value {
    json!({"or_filter": {"filters": [compare("status_code_filter", "GE", 500), abandoned()]}})
}

fn abandoned() -> Value {
    json!({"and_filter": {"filters": [
        {"response_flag_filter": {"flags": ["DC", "DR"]}},
        compare("status_code_filter", "EQ", 0),
        compare("duration_filter", "GE", observability::collector::ABANDONED_AFTER_MILLIS),
        // Envoy adds it when the request is complete: until then it is the client that is slow.
        {"header_filter": {"header": {"name": "x-envoy-expected-rq-timeout-ms", "present_match": true}}},
    ]}})
}

fn compare(filter: &str, operator: &str, value: u32) -> Value {
    json!({filter: {"comparison": {"op": operator, "value": {"default_value": value}}}})
}

/// An access log that is the counter `envoy_journey_abandoned`: Envoy's own count only what was answered.
pub fn count_abandoned() -> Value {
    let journey = json!({"name": "envoy_virtual_cluster", "value_format": "%VIRTUAL_CLUSTER_NAME%"});
    json!({
        "name": "envoy.access_loggers.stats",
        "filter": abandoned(),
        "typed_config": {
            "@type": "type.googleapis.com/envoy.extensions.access_loggers.stats.v3.Config",
            "stats_scope": {"prefix": "journey"},
            "counters": [{"stat": {"name": "abandoned", "tags": [journey]}, "value_fixed": 1}],
        },
    })
}

fn otlp(shop: &ValidatedShop, signal: &str) -> Value {
    let uri = format!("http://{}:{OTLP_HTTP}/v1/{signal}", observability::collector_host(shop));
    json!({"http_uri": {"uri": uri, "cluster": COLLECTOR, "timeout": "2s"}})
}

/// Envoy exports no span that it did not sample at the beginning. So the collector makes one of this access log.
fn unsampled_failures(shop: &ValidatedShop) -> Value {
    // Envoy notes its decision in the place of the UUID's version.
    let unsampled = json!({"name": "x-request-id", "string_match": {"safe_regex": {"regex": ".{14}4.*"}}});
    let attributes = [
        (observability::collector::DURATION_MILLIS, "%DURATION%"),
        ("guid:x-request-id", "%REQ(X-REQUEST-ID)%"),
        ("http.method", "%REQ(:METHOD)%"),
        ("http.status_code", "%RESPONSE_CODE%"),
        ("response_flags", "%RESPONSE_FLAGS%"),
        ("upstream_cluster", "%UPSTREAM_CLUSTER%"),
    ];
    let attributes = attributes.map(|(key, value)| json!({"key": key, "value": {"string_value": value}}));
    json!({
        "name": "envoy.access_loggers.open_telemetry",
        "filter": {"and_filter": {"filters": [failed(), {"header_filter": {"header": unsampled}}]}},
        "typed_config": {
            "@type": "type.googleapis.com/envoy.extensions.access_loggers.open_telemetry.v3.OpenTelemetryAccessLogConfig",
            "http_service": otlp(shop, "logs"),
            // The collector takes a few of each batch, so that an outage is no flood.
            "buffer_size_bytes": 256 << 10,
            "log_name": "failures",
            "disable_builtin_labels": true,
            "resource_attributes": {"values": [{"key": "service.name", "value": {"string_value": super::NAME}}]},
            "body": {"string_value": "%ROUTE_NAME%"},
            "attributes": {"values": attributes},
        },
    })
}

/// Makes the connection manager begin traces.
pub fn trace(manager: &mut Value, shop: &ValidatedShop, sampling: Sampling) {
    if let Some(logs) = manager["access_log"].as_array_mut() {
        logs.push(unsampled_failures(shop));
    }
    manager["tracing"] = json!({
        "random_sampling": {"value": f64::from(sampling.others) / 100.0},
        "provider": {
            "name": "envoy.tracers.opentelemetry",
            "typed_config": {
                "@type": "type.googleapis.com/envoy.config.trace.v3.OpenTelemetryConfig",
                "service_name": super::NAME,
                "http_service": otlp(shop, "traces"),
            },
        },
    });
    // No client decides what is sampled, or adds spans to somebody else's trace.
    let theirs = ["traceparent", "tracestate", "x-client-trace-id", "x-envoy-force-trace"];
    manager["early_header_mutation_extensions"] = json!([{
        "name": "envoy.http.early_header_mutation.header_mutation",
        "typed_config": {
            "@type": "type.googleapis.com/envoy.extensions.http.early_header_mutation.header_mutation.v3.HeaderMutation",
            "mutations": theirs.map(|header| json!({"remove": header})),
        },
    }]);
}

/// For a route whose requests are sampled otherwise than the rest.
pub fn sampled(of_ten_thousand: u16) -> Value {
    json!({"random_sampling": {"numerator": of_ten_thousand, "denominator": "TEN_THOUSAND"}})
}

/// The gateway starts without it, and drops the spans that it does not take.
pub fn collector(shop: &ValidatedShop) -> Value {
    json!({
        "name": COLLECTOR,
        "type": "STRICT_DNS",
        "dns_lookup_family": "V4_PREFERRED",
        "wait_for_warm_on_init": false,
        "connect_timeout": "1s",
        "load_assignment": cluster::endpoint(COLLECTOR, &observability::collector_host(shop), OTLP_HTTP),
        "circuit_breakers": {"thresholds": [{"max_connections": 8, "max_pending_requests": 32}]},
    })
}
