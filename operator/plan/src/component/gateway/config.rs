//! Envoy's configuration: the bootstrap, with which a pod starts, and the resources, which change while it runs. JSON, built
//! as values.

use super::{
    authorization, client_address, cluster, compression, cors, edge, health, host, overload, pictures, rate_limit,
    region, reply, route, storefront, telemetry, tls,
};
use crate::component::observability::sampling;
use crate::shop::ValidatedShop;
use jiff::SignedDuration;
use serde_json::{Value, json};
use shop_contract::api::MAX_BODY_BYTES;
use shop_contract::degradation::DEGRADED;
use shop_contract::gateway::{LONGEST_POLL, REPORT};
use shop_contract::port::{GATEWAY, GATEWAY_ADMIN, GATEWAY_AGENT, GATEWAY_TLS, SERVICE_ADMIN};
use shop_contract::probe::METRICS;

pub const BOOTSTRAP: &str = "bootstrap.json";
/// The filter that takes a body in.
pub const BUFFER: &str = "buffer";
/// Also the size up to which the body of a request is kept for another attempt.
const CONNECTION_BUFFER: u32 = 1 << 20;
const CONNECTION_MANAGER: &str =
    "type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager";
/// Clusters within the pod: Envoy's own admin interface, and the agent.
const ADMIN: &str = "admin";
const AGENT: &str = "agent";

/// As in a static configuration; the agent takes them apart.
pub fn resources(shop: &ValidatedShop) -> Value {
    let upstreams = cluster::upstreams(shop).into_iter();
    let services = upstreams.map(|upstream| cluster::cluster(shop, &upstream));
    let services = services.chain(health::region_cluster(shop));
    let services = Vec::from_iter(services.chain(edge::changes_cluster(shop)));
    let remote = region::clusters(shop, &services);
    let collector = sampling(shop).map(|_| telemetry::collector(shop));
    let listeners = [
        Some(http(shop)),
        shop.is_encrypted.then(|| https(shop)),
        rate_limit::listener(shop),
        Some(edge::origin(shop)),
        region::listener(shop),
    ];
    let clusters = services
        .into_iter()
        .chain(remote)
        .chain(collector)
        .chain(pictures::store(shop))
        .chain(storefront::cluster(shop))
        .chain(rate_limit::cluster(shop))
        .chain(edge::clusters(shop));
    Value::from_iter([
        ("clusters", Value::from_iter(clusters)),
        ("listeners", listeners.into_iter().flatten().collect()),
    ])
}

/// Where Envoy asks for what changes.
pub fn agent() -> Value {
    json!({"api_config_source": {
        "api_type": "REST",
        "cluster_names": [AGENT],
        "refresh_delay": "0.2s",
        "request_timeout": format!("{}s", LONGEST_POLL.as_secs() + 10),
    }})
}

pub fn seconds(duration: SignedDuration) -> String {
    format!("{:.3}s", duration.as_secs_f64())
}

pub fn bootstrap(shop: &ValidatedShop) -> Value {
    let local = |name, port| json!({"name": name, "type": "STATIC", "load_assignment": cluster::endpoint(name, "127.0.0.1", port)});
    // No listener opens without its routes and filters, however long they take.
    let mut agent = agent();
    agent["initial_fetch_timeout"] = json!("0s");
    // The watchdogs only count stalls. With the default of 0.2 s, they wake every thread ten times a second.
    let watchdog = json!({"miss_timeout": "2s", "megamiss_timeout": "10s"});
    json!({
        "node": {"id": format!("{}-gateway", shop.name), "cluster": shop.name},
        "admin": {"address": {"socket_address": {"address": "127.0.0.1", "port_value": GATEWAY_ADMIN}}},
        "static_resources": {"listeners": [metrics()], "clusters": [local(ADMIN, GATEWAY_ADMIN), local(AGENT, GATEWAY_AGENT)]},
        "dynamic_resources": {"cds_config": agent, "lds_config": agent},
        "layered_runtime": {"layers": [{"name": "shop", "static_layer": {
            // Else Envoy refuses the pattern of a long origin or path.
            "re2.max_program_size.error_level": 10_000,
            "envoy.reloadable_features.enable_formatter_for_ratelimit_action_descriptor_value": true,
        }}]},
        "watchdogs": {"main_thread_watchdog": watchdog, "worker_watchdog": watchdog},
        // Only histograms and the server's own gauges wait for a flush.
        "stats_flush_interval": "10s",
        "overload_manager": overload::manager(shop.gateway.memory),
    })
}

fn http(shop: &ValidatedShop) -> Value {
    let routes = if shop.gateway.redirects {
        host::redirecting
    } else {
        host::route_config
    };
    public(shop, "public", GATEWAY, routes(shop))
}

fn https(shop: &ValidatedShop) -> Value {
    let mut listener = public(shop, "public-tls", GATEWAY_TLS, host::route_config(shop));
    tls::serve(&mut listener, &host::service_names(shop));
    listener
}

/// Both have the same statistics.
fn public(shop: &ValidatedShop, name: &str, port: u16, routes: Value) -> Value {
    let mut manager = connection_manager(shop);
    manager["route_config"] = routes;
    if shop.spec.storefront.is_some() {
        manager["route_config"]["max_direct_response_body_size_bytes"] = json!(storefront::MAX_SETTINGS_BYTES);
    }
    client_address::find(&mut manager, shop);
    rate_limit::apply(&mut manager, shop);
    if let Some(cors) = &shop.spec.gateway.cors {
        cors::allow(&mut manager, cors);
    }
    if let Some(sampling) = sampling(shop) {
        telemetry::trace(&mut manager, shop, sampling);
    }
    let mut listener = listener(name, port, manager);
    listener["per_connection_buffer_limit_bytes"] = json!(CONNECTION_BUFFER);
    listener["listener_filters"] = Value::from_iter(client_address::proxy_protocol(shop));
    listener
}

/// Of all that Envoy's admin interface and the agent can do, others may only read the metrics and the report. It also
/// answers the liveness probe.
fn metrics() -> Value {
    let routes = json!([
        {"match": {"path": METRICS}, "route": {"cluster": ADMIN, "prefix_rewrite": "/stats/prometheus"}},
        {"match": {"path": REPORT}, "route": {"cluster": AGENT}},
        {"match": {"path": health::HEALTH}, "direct_response": {"status": 200}},
    ]);
    let mut listener = inner("metrics", SERVICE_ADMIN, None, routes);
    // Neither takes connections from the other.
    listener["ignore_global_conn_limit"] = json!(true);
    listener["bypass_overload_manager"] = json!(true);
    listener
}

/// A listener that customers do not reach.
pub fn inner(name: &str, port: u16, filter: Option<Value>, routes: Value) -> Value {
    let manager = json!({
        "@type": CONNECTION_MANAGER,
        "stat_prefix": name,
        "http_filters": Vec::from_iter(filter.into_iter().chain([router()])),
        "route_config": {"virtual_hosts": [{"name": name, "domains": ["*"], "routes": routes}]},
    });
    listener(name, port, manager)
}

fn listener(name: &str, port: u16, connection_manager: Value) -> Value {
    let mut listener = json!({
        "name": name,
        // One socket for IPv4 and IPv6.
        "address": {"socket_address": {"address": "::", "ipv4_compat": true, "port_value": port}},
        "filter_chains": [{"filters": [{"name": "envoy.filters.network.http_connection_manager"}]}],
    });
    // Routes are most of a plan, and `json!` would copy them.
    listener["filter_chains"][0]["filters"][0]["typed_config"] = connection_manager;
    listener
}

fn connection_manager(shop: &ValidatedShop) -> Value {
    let gateway = &shop.gateway;
    json!({
        "@type": CONNECTION_MANAGER,
        "stat_prefix": "public",
        "always_set_request_id_in_response": true,
        "normalize_path": true,
        "merge_slashes": true,
        "path_with_escaped_slashes_action": "REJECT_REQUEST",
        // A built-in service refuses 16 KiB with 431, but for twice as much it ends a connection that customers share.
        "max_request_headers_kb": 24,
        "request_headers_timeout": "10s",
        "request_timeout": seconds(gateway.request_received_timeout),
        "stream_idle_timeout": seconds(route::LONGEST_SILENCE),
        "common_http_protocol_options": {
            "idle_timeout": seconds(gateway.idle_timeout),
            // Long-lived connections move to new pods now and then.
            "max_connection_duration": "300s",
            // Some servers read `X_Real_IP` as `X-Real-IP`.
            "headers_with_underscores_action": "DROP_HEADER",
        },
        // Which nginx speaks to its upstreams by default, and many health checks do.
        "http_protocol_options": {"accept_http_10": true, "default_host_for_http_10": host::default_name(shop)},
        "http2_protocol_options": {"max_concurrent_streams": 100},
        // An old connection ends with an answer that says so. Closed while idle, it may have a request on its way.
        "http1_safe_max_connection_duration": true,
        "access_log": [access_log(), telemetry::count_abandoned(), telemetry::count_degraded()],
        "local_reply_config": reply::local_replies(),
        "http_filters": [
            authorization::tokens(shop),
            authorization::roles(shop),
            filter(BUFFER, "buffer.v3.Buffer", json!({"max_request_bytes": MAX_BODY_BYTES})),
            compression::filter(),
            router(),
        ],
    })
}

/// One name is one filter, with the same settings in every listener.
pub fn filter(name: &str, message: &str, mut settings: Value) -> Value {
    settings["@type"] = json!(format!("type.googleapis.com/envoy.extensions.filters.http.{message}"));
    json!({"name": name, "typed_config": settings})
}

/// Of a route that skips a filter.
pub fn filter_off() -> Value {
    json!({"@type": "type.googleapis.com/envoy.config.route.v3.FilterConfig", "disabled": true})
}

/// For a route that uses a filter that is disabled by default.
pub fn filter_on() -> Value {
    json!({"@type": "type.googleapis.com/envoy.config.route.v3.FilterConfig", "config": {}})
}

/// Matches a request by one of its headers.
pub fn fits(header: &str, regex: &str) -> Value {
    json!({"name": header, "string_match": {"safe_regex": {"regex": regex}}, "treat_missing_header_as_empty": true})
}

pub fn not(mut matcher: Value) -> Value {
    matcher["invert_match"] = json!(true);
    matcher
}

fn router() -> Value {
    filter("router", "router.v3.Router", json!({}))
}

/// One JSON line for each request that [`telemetry::failed`] selects.
pub fn access_log() -> Value {
    json!({
        "name": "envoy.access_loggers.stdout",
        "filter": telemetry::failed(),
        "typed_config": {
            "@type": "type.googleapis.com/envoy.extensions.access_loggers.stream.v3.StdoutAccessLog",
            "log_format": {"json_format": {
                "time": "%START_TIME%",
                "level": "error",
                "message": "%REQ(:METHOD)% %ROUTE_NAME% answered %RESPONSE_CODE%",
                "method": "%REQ(:METHOD)%",
                // Not the path, which may hold a mail address.
                "route": "%ROUTE_NAME%",
                "status": "%RESPONSE_CODE%",
                "detail": "%RESPONSE_CODE_DETAILS%",
                "flags": "%RESPONSE_FLAGS%",
                "degraded": format!("%RESP({DEGRADED})%"),
                "milliseconds": "%DURATION%",
                "tier": "%UPSTREAM_CLUSTER%",
                "request_id": "%REQ(X-REQUEST-ID)%",
            }},
        },
    })
}
