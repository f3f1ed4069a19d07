//! What the gateway measures and traces. Objectives are measured here, because only here is every answer that a customer
//! gets counted once, also when no pod of a service runs. Traces begin here, so here it is decided which are sampled.
//! See docs/decisions/observability.md.

use super::health::HEALTH;
use super::{cluster, config};
use crate::component::observability::{self, Sampling, collector, sampling};
use crate::shop::{Service, ValidatedShop};
use serde_json::{Value, json};
use shop_contract::api::REGION_HEALTH;
use shop_contract::api::recommendation::CLICK_REPORTS;
use shop_contract::degradation::{DEGRADED, Degradation};
use shop_contract::gateway::Endpoints;
use shop_contract::port::OTLP_HTTP;
use shop_contract::request_id::SAMPLED;
use shop_contract::service::{ALL, INVENTORY, PRODUCT, USER};

pub const CHECKOUT: &str = "/api/v1/orders";
const COLLECTOR: &str = "collector";
const TRACEPARENT_FILTER: &str = "traceparent";
/// Of ten thousand requests.
const LOGGED_WHEN_SHED: u16 = 100;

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
        // No journey, but so many that they would hide the failures of `other`.
        ("files", Some("POST"), vec![CLICK_REPORTS]),
        ("files", None, vec![REGION_HEALTH]),
        (
            "files",
            Some("GET"),
            vec![
                "/pictures/",
                "/assets/",
                "/storefront.json",
                "/manifest.webmanifest",
                "/sw.js",
            ],
        ),
    ];
    let mut journeys = vec![journey("checkout", Some("POST"), json!({"exact": CHECKOUT}))];
    for (name, method, prefixes) in by_prefix {
        journeys.extend(
            prefixes
                .iter()
                .map(|prefix| journey(name, method, json!({"prefix": prefix}))),
        );
    }
    journeys.push(json!({"name": "files", "headers": [{"name": "accept", "string_match": {"prefix": "text/html"}}]}));
    journeys
}

/// A filter of access logs: the shop's fault, also when the client has left before the answer. It passes only a sample of
/// the requests that admission control has shed, because logging them all would add to the overload.
pub fn failed() -> Value {
    let overloaded = Degradation::Overloaded;
    let not_shed = format!("!('{DEGRADED}' in response.headers) || response.headers['{DEGRADED}'] != '{overloaded}'");
    let drawn = json!({"runtime_filter": {"runtime_key": "shop.shed", "percent_sampled": fraction(LOGGED_WHEN_SHED)}});
    let error = json!({"and_filter": {"filters": [
        compare("status_code_filter", "GE", 500),
        {"or_filter": {"filters": [drawn, expression(&not_shed)]}},
    ]}});
    json!({"or_filter": {"filters": [error, abandoned()]}})
}

fn expression(cel: &str) -> Value {
    json!({"extension_filter": {
        "name": "envoy.access_loggers.extension_filters.cel",
        "typed_config": {
            "@type": "type.googleapis.com/envoy.extensions.access_loggers.filters.cel.v3.ExpressionFilter",
            "expression": cel,
        },
    }})
}

fn abandoned() -> Value {
    json!({"and_filter": {"filters": [
        {"response_flag_filter": {"flags": ["DC", "DR"]}},
        compare("status_code_filter", "EQ", 0),
        compare("duration_filter", "GE", collector::ABANDONED_AFTER_MILLIS),
        // Envoy adds it when the request is complete: until then it is the client that is slow.
        {"header_filter": {"header": {"name": "x-envoy-expected-rq-timeout-ms", "present_match": true}}},
    ]}})
}

fn compare(filter: &str, operator: &str, value: u32) -> Value {
    json!({filter: {"comparison": {"op": operator, "value": {"default_value": value}}}})
}

/// An access log that is the counter `envoy_journey_abandoned`: Envoy's own count only what was answered.
pub fn count_abandoned() -> Value {
    counter(
        ("journey", "abandoned"),
        abandoned(),
        &[("envoy_virtual_cluster", "%VIRTUAL_CLUSTER_NAME%")],
    )
}

/// An access log that is the counter `envoy_shop_degraded`. A custom service cannot add values to its label.
pub fn count_degraded() -> Value {
    let known = Degradation::ALL
        .map(|degradation| format!("'{degradation}'"))
        .join(", ");
    let is_degraded = expression(&format!(
        "'{DEGRADED}' in response.headers && response.headers['{DEGRADED}'] in [{known}]"
    ));
    let tags = [
        ("tier", "%UPSTREAM_CLUSTER%"),
        ("reason", &format!("%RESP({DEGRADED})%")),
    ];
    counter(("shop", "degraded"), is_degraded, &tags)
}

/// An access log that is the counter `envoy_shop_clients`: a tenth of the requests to which the rate limit applies, by
/// whether the client's address is private. The agent warns if nearly all are, because these are then a proxy's.
pub fn count_clients(limited: [Value; 2]) -> Value {
    let sample = json!({"runtime_filter": {
        "runtime_key": "shop.clients",
        "percent_sampled": {"numerator": 10},
        "use_independent_randomness": true,
    }});
    let matchers = limited
        .into_iter()
        .chain([config::not(config::fits(":path", &format!("{HEALTH}|{REGION_HEALTH}")))]);
    let matchers = matchers.map(|header| json!({"header_filter": {"header": header}}));
    let filter = json!({"and_filter": {"filters": Vec::from_iter([sample].into_iter().chain(matchers))}});
    let private =
        r"^(\[::ffff:)?(10|192\.168|172\.(1[6-9]|2\d|3[01])|100\.(6[4-9]|[7-9]\d|1[01]\d|12[0-7]))\.|^\[f[cd]";
    let origin = format!("%CEL(source.address.matches(r'{private}') ? 'private' : 'public')%");
    counter(("shop", "clients"), filter, &[("origin", &origin)])
}

fn counter((prefix, name): (&str, &str), filter: Value, tags: &[(&str, &str)]) -> Value {
    let tags = Vec::from_iter(
        tags.iter()
            .map(|(name, value)| json!({"name": name, "value_format": value})),
    );
    json!({
        "name": "envoy.access_loggers.stats",
        "filter": filter,
        "typed_config": {
            "@type": "type.googleapis.com/envoy.extensions.access_loggers.stats.v3.Config",
            "stats_scope": {"prefix": prefix},
            "counters": [{"stat": {"name": name, "tags": tags}, "value_fixed": 1}],
        },
    })
}

/// A filter of access logs. The regular expression decides; what comes before spares most requests its cost.
fn is_sampled(sampling: Sampling) -> Value {
    let header =
        |name: &str, matcher: Value| json!({"header_filter": {"header": {"name": name, "string_match": matcher}}});
    // It draws by the request's id, as sampling does.
    let drawn =
        json!({"runtime_filter": {"runtime_key": "shop.sampled", "percent_sampled": fraction(sampling.others)}});
    json!({"and_filter": {"filters": [
        {"or_filter": {"filters": [drawn, header(":path", json!({"prefix": CHECKOUT}))]}},
        header("x-request-id", json!({"safe_regex": {"regex": format!(".{{14}}{SAMPLED}.*")}})),
    ]}})
}

fn fraction(of_ten_thousand: u16) -> Value {
    json!({"numerator": of_ten_thousand, "denominator": "TEN_THOUSAND"})
}

/// An access log of the requests that are sampled or have failed. The collector makes a span of each.
fn spans(shop: &ValidatedShop, sampling: Sampling) -> Value {
    // The first is missing without an answer.
    let duration = "%COMMON_DURATION(DS_RX_BEG:DS_TX_END:us)% %DURATION%000";
    let attributes = [
        (collector::DURATION_MICROS, duration),
        (collector::REQUEST_ID, "%REQ(X-REQUEST-ID)%"),
        (collector::METHOD, "%REQ(:METHOD)%"),
        (collector::ROUTE, "%ROUTE_NAME%"),
        (collector::STATUS_CODE, "%RESPONSE_CODE%"),
        ("response_flags", "%RESPONSE_FLAGS%"),
        ("tier", "%UPSTREAM_CLUSTER%"),
    ];
    let attributes = attributes.map(|(key, value)| json!({"key": key, "value": {"string_value": value}}));
    let uri = format!("http://{}:{OTLP_HTTP}/v1/logs", observability::collector_host(shop));
    json!({
        "name": "envoy.access_loggers.open_telemetry",
        "filter": {"or_filter": {"filters": [failed(), is_sampled(sampling)]}},
        "typed_config": {
            "@type": "type.googleapis.com/envoy.extensions.access_loggers.open_telemetry.v3.OpenTelemetryAccessLogConfig",
            "http_service": {"http_uri": {"uri": uri, "cluster": COLLECTOR, "timeout": "2s"}},
            // The collector takes a few failures of each batch, so that an outage is no flood.
            "buffer_size_bytes": 256 << 10,
            "log_name": "spans",
            "disable_builtin_labels": true,
            "resource_attributes": {"values": [{"key": "service.name", "value": {"string_value": super::NAME}}]},
            "attributes": {"values": attributes},
        },
    })
}

/// Makes the connection manager begin traces. It has no tracer, which would build a span for every request: it only notes
/// in the request's id whether that is sampled. See docs/decisions/traces.md.
pub fn trace(manager: &mut Value, shop: &ValidatedShop, sampling: Sampling) {
    manager["tracing"] = json!({
        "random_sampling": {"value": f64::from(sampling.others) / 100.0},
        "client_sampling": {"value": 0},
    });
    if let Some(logs) = manager["access_log"].as_array_mut() {
        logs[0]["typed_config"]["log_format"]["json_format"]["trace_id"] =
            json!(r"%CEL(re.extract(request.id, r'(\w+)-(\w+)-(\w+)-(\w+)-(\w+)', r'\1\2\3\4\5'))%");
        logs.push(spans(shop, sampling));
    }
    let is_needed = shop.services.iter().any(|service| gets_traceparent(shop, service));
    if let Some(filters) = manager["http_filters"].as_array_mut().filter(|_| is_needed) {
        filters.insert(0, traceparent_filter());
    }
}

/// Built-in services read the request's id.
fn gets_traceparent(shop: &ValidatedShop, service: &Service) -> bool {
    service.built_in.is_none() && sampling(shop).is_some()
}

/// Writes what `shop_contract::request_id` reads.
fn traceparent_filter() -> Value {
    let script = format!(
        r#"function envoy_on_request(request)
  local id = request:headers():get("x-request-id"):gsub("-", "")
  local flags = id:sub(13, 13) == "{SAMPLED}" and "01" or "00"
  request:headers():replace("traceparent", table.concat({{"00", id, id:sub(17), flags}}, "-"))
  request:headers():remove("tracestate")
end"#
    );
    json!({
        "name": TRACEPARENT_FILTER,
        "disabled": true,
        "typed_config": {
            "@type": "type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua",
            "default_source_code": {"inline_string": script},
        },
    })
}

/// A route that hands the trace on as its service understands it.
pub fn propagating(mut route: Value, shop: &ValidatedShop, service: &Service) -> Value {
    if gets_traceparent(shop, service) {
        route["typed_per_filter_config"] = json!({TRACEPARENT_FILTER: config::filter_on()});
    }
    route
}

/// For a route whose requests are sampled otherwise than the rest.
pub fn sampled(of_ten_thousand: u16) -> Value {
    json!({"random_sampling": fraction(of_ten_thousand), "client_sampling": fraction(0)})
}

/// The gateway starts without it, and drops the spans that it does not take.
pub fn collector(shop: &ValidatedShop) -> Value {
    let name = &observability::object_name(&shop.name, observability::COLLECTOR);
    json!({
        "name": COLLECTOR,
        "type": "EDS",
        "eds_cluster_config": cluster::from_agent(Endpoints::Service { name, port: OTLP_HTTP }),
        "connect_timeout": "1s",
        "circuit_breakers": {"thresholds": [{"max_connections": 8, "max_pending_requests": 32}]},
    })
}
