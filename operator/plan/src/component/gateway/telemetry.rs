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

/// Makes the connection manager begin traces.
pub fn trace(manager: &mut Value, shop: &ValidatedShop, sampling: Sampling) {
    let uri = format!("http://{}:{OTLP_HTTP}/v1/traces", observability::collector_host(shop));
    manager["tracing"] = json!({
        "random_sampling": {"value": f64::from(sampling.others) / 100.0},
        "provider": {
            "name": "envoy.tracers.opentelemetry",
            "typed_config": {
                "@type": "type.googleapis.com/envoy.config.trace.v3.OpenTelemetryConfig",
                "service_name": super::NAME,
                "http_service": {"http_uri": {"uri": uri, "cluster": COLLECTOR, "timeout": "2s"}},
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
