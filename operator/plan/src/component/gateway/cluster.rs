//! One upstream cluster of Envoy per service. Its name is the tier's name, so that an answer Envoy gives itself can say
//! which tier was at fault.
//! See docs/decisions/gateway.md.

use super::config::{self, seconds};
use crate::names;
use crate::names::ALL_IN_ONE;
use crate::shop::{Service, ServicePolicy, ValidatedShop};
use serde_json::{Value, json};
use shop_contract::gateway::Endpoints;
use shop_contract::service::ALL;

/// Requests at once on one connection.
const MAX_STREAMS: u32 = 16;

/// For so long a pod's kernel may leave data unacknowledged: as in `shop_kit_network`.
const PEER_LOST_MILLISECONDS: u32 = 2500;

const HTTP_OPTIONS: &str = "envoy.extensions.upstreams.http.v3.HttpProtocolOptions";

/// Routes that share a policy, and the service that answers them.
pub struct Upstream<'a> {
    /// Of its policy.
    pub name: &'a str,
    pub service: &'a Service,
    pub routes: Vec<&'a str>,
    pub policy: ServicePolicy,
}

impl Upstream<'_> {
    pub fn cluster(&self) -> String {
        format!("service/{}", self.name)
    }
}

/// One for each service. Where all built-in ones are one process, those with a policy of their own are apart from the rest.
pub fn upstreams(shop: &ValidatedShop) -> Vec<Upstream<'_>> {
    let (gateway, mut upstreams) = (&shop.gateway, Vec::new());
    let has_own_policy =
        |name| gateway.policies.contains_key(name) || gateway.policy(name) != gateway.policy(ALL_IN_ONE);
    for service in &shop.services {
        let upstream = |name, routes| Upstream {
            name,
            service,
            routes,
            policy: gateway.policy(name),
        };
        let mut routes = Vec::from_iter(service.routes.iter().map(String::as_str));
        for part in ALL
            .iter()
            .filter(|part| service.name == ALL_IN_ONE && has_own_policy(part.name))
        {
            routes.retain(|route| !part.routes.contains(route));
            upstreams.push(upstream(part.name, part.routes.to_vec()));
        }
        upstreams.push(upstream(&service.name, routes));
    }
    upstreams.extend(super::pictures::upstream(shop));
    upstreams
}

/// The one address of a cluster.
pub fn endpoint(cluster: &str, host: &str, port: u16) -> Value {
    let address = json!({"socket_address": {"address": host, "port_value": port}});
    json!({"cluster_name": cluster, "endpoints": [{"lb_endpoints": [{"endpoint": {"address": address}}]}]})
}

pub fn http_options(mut http: Value) -> Value {
    http["@type"] = json!(format!("type.googleapis.com/{HTTP_OPTIONS}"));
    json!({HTTP_OPTIONS: http})
}

/// Makes Envoy ask the agent for a cluster's endpoints.
pub fn from_agent(endpoints: Endpoints<'_>) -> Value {
    json!({"service_name": endpoints.to_string(), "eds_config": config::agent()})
}

/// A cluster of the pods that the agent names.
pub fn of_pods(name: &str, endpoints: Endpoints<'_>, http: Value) -> Value {
    json!({
        "name": name,
        "type": "EDS",
        "eds_cluster_config": from_agent(endpoints),
        // The pods of a lost node are named until Kubernetes has given that up: the next attempt may fare better.
        "connect_timeout": "0.5s",
        "upstream_connection_options": {
            "tcp_keepalive": {"keepalive_probes": 3, "keepalive_time": 1, "keepalive_interval": 1},
        },
        "upstream_bind_config": {"socket_options": [
            {"description": "TCP_USER_TIMEOUT", "level": 6, "name": 18, "int_value": PEER_LOST_MILLISECONDS},
        ]},
        "typed_extension_protocol_options": http_options(http),
    })
}

pub fn cluster(shop: &ValidatedShop, upstream: &Upstream<'_>) -> Value {
    let Upstream { service, policy, .. } = upstream;
    let (name, port) = (&names::service(&shop.name, &service.name), service.port);
    let http = json!({
        // At the Service's own address a connection stays with one pod, so it ends now and then: new pods get their share.
        "common_http_protocol_options": {"idle_timeout": "30s", "max_connection_duration": "60s"},
        "explicit_http_config": protocol(service),
        "outlier_detection": {"error_matcher": own_fault(service)},
    });
    let mut cluster = of_pods(&upstream.cluster(), Endpoints::Service { name, port }, http);
    cluster["lb_policy"] = json!("LEAST_REQUEST");
    // A new pod has no connections to its datastores yet, and its node may be busy starting others.
    cluster["least_request_lb_config"] = json!({"slow_start_config": {"slow_start_window": "30s"}});
    cluster["circuit_breakers"] = circuit_breakers(policy);
    cluster["outlier_detection"] = outlier_detection(policy);
    cluster["common_lb_config"] = json!({"healthy_panic_threshold": {"value": policy.panic_threshold}});
    if shop.scheme_of(service) == "https" {
        let protocol = service.built_in.map_or("http/1.1", |_| "h2");
        cluster["transport_socket"] = super::tls::upstream(&names::host(&shop.namespace, name), protocol);
    }
    cluster
}

/// Checkouts count apart: repeated reads must not use up their retries.
fn circuit_breakers(policy: &ServicePolicy) -> Value {
    let thresholds = ["DEFAULT", "HIGH"].map(|priority| {
        json!({
            "priority": priority,
            "max_connections": policy.max_connections,
            "max_pending_requests": policy.max_pending_requests,
            "max_requests": policy.max_parallel_requests,
            "retry_budget": {
                "budget_percent": {"value": policy.retry_budget_percent},
                "min_retry_concurrency": policy.min_concurrent_retries,
            },
        })
    });
    json!({"thresholds": thresholds})
}

fn outlier_detection(policy: &ServicePolicy) -> Value {
    json!({
        "consecutive_5xx": policy.consecutive_errors,
        "enforcing_success_rate": 0,
        "interval": "1s",
        "base_ejection_time": seconds(policy.base_ejection_time),
        // With a cap, a pod that has long recovered could keep a dead one from being ejected. The panic threshold guards instead.
        "max_ejection_percent": 100,
    })
}

/// With 503 and 504 a built-in service tells of its datastores, which its other pods share.
fn own_fault(service: &Service) -> Value {
    let end = service.built_in.map_or(600, |_| 503);
    json!({"http_response_headers_match": {"headers": [{"name": ":status", "range_match": {"start": 500, "end": end}}]}})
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
