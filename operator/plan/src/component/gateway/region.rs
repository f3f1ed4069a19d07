//! What a gateway needs in a shop with a serving standby: clusters that lead through the link to the other region, a
//! listener for that region's requests, and marks on the routes that a standby can answer. The configuration is the same
//! in every role, and the agent chooses the cluster of each route. See docs/decisions/serving-standby.md.

use super::cluster::{self, Upstream};
use super::config::{self, fits};
use super::{NAME, edge, health, pictures, reply, route, tls};
use crate::component::common_objects::{Owner, port};
use crate::component::region_link;
use crate::contract::{Caller, Listener};
use crate::names;
use crate::object::Object;
use crate::shop::ValidatedShop;
use serde_json::{Value, json};
use shop_contract::api::picture::PICTURES;
use shop_contract::api::{CATEGORIES, INTERNAL, PRODUCTS, RECOMMENDATIONS, STOCK};
use shop_contract::forwarding::{BROWSING, LISTENER, REMOTE};
use shop_contract::gateway::Endpoints;
use shop_contract::port::{GATEWAY_REGION, LINK_GATEWAY};

/// No GET request under these prefixes writes to a database.
const BROWSED: [&str; 6] = [
    PRODUCTS,
    CATEGORIES,
    "/api/v1/markets",
    STOCK,
    RECOMMENDATIONS,
    PICTURES,
];
/// A new connection costs several round trips between the regions, so each carries many requests and is kept for long.
const MAX_STREAMS: u32 = 100;
const CONNECTION_LIFETIME: &str = "300s";

/// The name of the Service through which the link reaches the gateway.
pub fn region_service(shop: &str) -> String {
    format!("{}-region", names::gateway(shop))
}

pub fn service(owner: &Owner<'_>) -> Option<Object> {
    let service = || owner.internal_service(&region_service(&owner.shop.name), vec![port(LISTENER, GATEWAY_REGION)]);
    owner.shop.has_serving_standby().then(service)
}

pub fn callers(shop: &ValidatedShop) -> Option<Listener> {
    let listener = || Listener::new(NAME, GATEWAY_REGION, [Caller::RegionLink]);
    shop.has_serving_standby().then(listener)
}

/// A marked copy of a route of reads, for those that may be slightly out of date. It must precede the route. A client that
/// sends a token or `Cache-Control: no-cache` may be looking for its own write.
pub fn browsing(read: &Value, shop: &ValidatedShop, upstream: &Upstream<'_>) -> Option<Value> {
    let is_browsed = upstream.name == pictures::NAME || upstream.routes.iter().any(|it| BROWSED.contains(it));
    let has_prefix = read["match"]["path_separated_prefix"].as_str();
    let applies =
        is_browsed && upstream.service.built_in.is_some() && has_prefix.is_none_or(|it| BROWSED.contains(&it));
    if !shop.has_serving_standby() || !applies {
        return None;
    }
    let mut route = read.clone();
    route["match"]["headers"].as_array_mut()?.extend([
        json!({"name": "authorization", "present_match": false}),
        edge::accepts_cached(),
        fits(":path", &format!("(?:{})(?:[/?].*)?", BROWSED.join("|"))),
    ]);
    route["metadata"] = json!({"filter_metadata": {BROWSING: {}}});
    Some(route)
}

/// A twin of each cluster that leads to services.
pub fn clusters(shop: &ValidatedShop, local: &[Value]) -> Vec<Value> {
    let twin = |local: &Value| {
        let name = format!("{REMOTE}{}", local["name"].as_str().unwrap_or_default());
        let (service, port) = (&region_link::object_name(&shop.name), LINK_GATEWAY);
        let http = json!({
            "common_http_protocol_options": {
                "idle_timeout": CONNECTION_LIFETIME,
                "max_connection_duration": CONNECTION_LIFETIME,
            },
            "explicit_http_config": {"http2_protocol_options": {
                "max_concurrent_streams": MAX_STREAMS,
                // Only a ping that the other gateway answers reveals a cut between the links.
                "connection_keepalive": {"interval": "2s", "timeout": "4s"},
            }},
        });
        let mut cluster = cluster::of_pods(&name, Endpoints::Pods { service, port }, http);
        cluster["connect_timeout"] = json!("2s");
        cluster["circuit_breakers"] = local["circuit_breakers"].clone();
        cluster["transport_socket"] = tls::upstream(&region_link::host(&shop.namespace, &shop.name), "h2");
        cluster
    };
    local.iter().filter(|_| shop.has_serving_standby()).map(twin).collect()
}

/// The other region's gateway has already checked these requests, counted them and added their headers.
pub fn listener(shop: &ValidatedShop) -> Option<Value> {
    if !shop.has_serving_standby() {
        return None;
    }
    let internal = json!({"match": {"path_separated_prefix": INTERNAL}, "direct_response": {"status": 404}});
    let routes = health::of_region(shop).into_iter().chain(edge::changes(shop));
    let mut routes = Vec::from_iter(routes.chain([internal]).chain(route::of_other_region(shop)));
    for route in routes.iter_mut().filter_map(Value::as_object_mut) {
        for key in ["request_headers_to_add", "typed_per_filter_config", "tracing"] {
            route.remove(key);
        }
    }
    let mut listener = config::inner(LISTENER, GATEWAY_REGION, None, routes.into());
    let chain = &mut listener["filter_chains"][0];
    chain["transport_socket"] = tls::only_from(&region_link::host(&shop.namespace, &shop.name));
    let manager = &mut chain["filters"][0]["typed_config"];
    manager["common_http_protocol_options"] = json!({"max_headers_count": 128});
    manager["local_reply_config"] = reply::local_replies();
    Some(listener)
}
