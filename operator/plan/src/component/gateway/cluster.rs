//! One upstream cluster of Envoy per service. Its name is the tier's name, so that an answer Envoy gives itself can say
//! which tier was at fault.
//! See docs/decisions/gateway.md.

use crate::names;
use crate::shop::{Service, ValidatedShop};
use serde_json::{Value, json};
use shop_contract::port::GATEWAY_ADMIN;

/// Requests at once on one connection. Few, so that connections grow with the load: the Service's address spreads
/// connections over the pods, not requests.
const MAX_STREAMS: u32 = 16;

/// For so long a pod's kernel may leave data unacknowledged: as in `shop_kit_network`.
const PEER_LOST_MILLISECONDS: u32 = 2500;

/// Envoy's own admin interface.
pub const ADMIN: &str = "admin";

pub fn admin() -> Value {
    json!({"name": ADMIN, "type": "STATIC", "load_assignment": endpoint(ADMIN, "127.0.0.1", GATEWAY_ADMIN)})
}

/// The one address of a cluster.
pub fn endpoint(cluster: &str, host: &str, port: u16) -> Value {
    let address = json!({"socket_address": {"address": host, "port_value": port}});
    json!({"cluster_name": cluster, "endpoints": [{"lb_endpoints": [{"endpoint": {"address": address}}]}]})
}

pub fn name(service: &Service) -> String {
    format!("service/{}", service.name)
}

pub fn cluster(shop: &ValidatedShop, service: &Service) -> Value {
    let host = names::host(&shop.namespace, &names::service(&shop.name, &service.name));
    // Checkouts count apart: repeated reads must not use up their retries.
    let thresholds = ["DEFAULT", "HIGH"].map(|priority| {
        json!({
            "priority": priority,
            "max_connections": 512,
            "max_pending_requests": 256,
            "max_requests": 1024,
            "max_retries": 16,
        })
    });
    let mut cluster = json!({
        "name": name(service),
        "type": "STRICT_DNS",
        "dns_lookup_family": "V4_PREFERRED",
        // The Service leads to the pods of a lost node until Kubernetes has given that up: the next attempt may fare better.
        "connect_timeout": "0.5s",
        "load_assignment": endpoint(&name(service), &host, service.port),
        "circuit_breakers": {"thresholds": thresholds},
        "outlier_detection": {
            "consecutive_5xx": 10,
            "consecutive_gateway_failure": 5,
            "enforcing_consecutive_gateway_failure": 100,
            "interval": "5s",
            "base_ejection_time": "10s",
            "max_ejection_percent": 50,
        },
        "upstream_connection_options": {
            "tcp_keepalive": {"keepalive_probes": 3, "keepalive_time": 1, "keepalive_interval": 1},
        },
        "upstream_bind_config": {"socket_options": [
            {"description": "TCP_USER_TIMEOUT", "level": 6, "name": 18, "int_value": PEER_LOST_MILLISECONDS},
        ]},
        "typed_extension_protocol_options": {
            "envoy.extensions.upstreams.http.v3.HttpProtocolOptions": {
                "@type": "type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions",
                // A connection stays with the pod it was opened to, so it ends now and then: new pods get their share.
                "common_http_protocol_options": {"idle_timeout": "30s", "max_connection_duration": "60s"},
                "explicit_http_config": protocol(service),
            },
        },
    });
    if shop.scheme_of(service) == "https" {
        cluster["transport_socket"] = super::tls::upstream(&host, service.built_in.map_or("http/1.1", |_| "h2"));
    }
    cluster
}

/// Built-in services speak HTTP/2: many requests travel in one packet, which halves what a small read costs. A
/// custom service may not.
fn protocol(service: &Service) -> Value {
    match service.built_in {
        Some(_) => json!({"http2_protocol_options": {
            "max_concurrent_streams": MAX_STREAMS,
            // A process that hangs is noticed before the clients' patience ends, and one that is busy keeps its connections.
            "connection_keepalive": {"interval": "2s", "timeout": "6s"},
        }}),
        None => json!({"http_protocol_options": {}}),
    }
}
