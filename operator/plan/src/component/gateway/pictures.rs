//! The ways of pictures: from `product` through the edge cache, and uploads into the shop's own store.

use super::cluster::{self, Upstream};
use super::config::{BUFFER, filter_off, fits};
use super::{edge, rate_limit, route, tls};
use crate::component::storage;
use crate::names;
use crate::shop::{EdgePolicy, ValidatedShop};
use jiff::SignedDuration;
use serde_json::{Value, json};
use shop_api::spec::DegradeMode;
use shop_contract::api::PRODUCTS;
use shop_contract::api::picture::{PICTURES, UPLOAD_FOLDER, UPLOADS};
use shop_contract::gateway::Endpoints;
use shop_contract::port::STORAGE;

/// As in `images/gateway/edge.vcl`.
pub const NAME: &str = "pictures";

/// The pods of `product` once more, so that a store that hangs takes none of the catalogue's connections.
pub fn upstream(shop: &ValidatedShop) -> Option<Upstream<'_>> {
    shop.spec.storage.as_ref()?.picture_bucket.as_ref()?;
    let service = shop
        .services
        .iter()
        .find(|it| it.routes.iter().any(|route| route == PRODUCTS))?;
    let mut policy = shop.gateway.policy(NAME);
    policy.latency_target = None;
    policy.edge = Some(EdgePolicy {
        is_cached: true,
        mode: DegradeMode::StaleCache,
        max_staleness: SignedDuration::from_hours(24),
        body: None,
    });
    Some(Upstream {
        name: NAME,
        service,
        routes: Vec::new(),
        policy,
    })
}

pub fn routes(shop: &ValidatedShop) -> Vec<Value> {
    let Some(upstream) = upstream(shop) else {
        return Vec::new();
    };
    let mut routes = edge::routes(shop, PICTURES, &upstream);
    // A page has dozens, so they are not counted. In return no header and no spelling gets a client past the cache.
    for route in &mut routes {
        let file = format!(r"{PICTURES}/[0-9a-f]+/\d+\.[a-z]+(?:\?.*)?");
        route["match"]["headers"] = json!([fits(":method", "GET|HEAD"), fits(":path", &file)]);
        route["typed_per_filter_config"] = rate_limit::disabled();
    }
    routes.extend(uploads(shop));
    routes
}

fn own_bucket(shop: &ValidatedShop) -> Option<(&str, String)> {
    let bucket = shop
        .spec
        .storage
        .as_ref()
        .filter(|it| it.external.is_none())?
        .picture_bucket
        .as_ref()?;
    Some((bucket, names::host(&shop.namespace, &storage::object_name(&shop.name))))
}

/// Only merchants get here, see `authorization::roles`. The store checks the signature, which is for its own name and path.
fn uploads(shop: &ValidatedShop) -> Option<Value> {
    let (bucket, host) = own_bucket(shop)?;
    let headers = [
        fits(":method", "PUT"),
        fits(":path", &format!(r"{UPLOADS}/[0-9a-f-]+\?.*")),
        fits("content-length", r"1?\d{1,7}"),
    ];
    Some(json!({
        "name": UPLOADS,
        "match": {"prefix": UPLOADS, "headers": headers},
        "route": {
            "cluster": storage::NAME,
            "prefix_rewrite": format!("/{bucket}/{UPLOAD_FOLDER}"),
            "host_rewrite_literal": names::host_port(&host, STORAGE),
            "timeout": super::config::seconds(route::LONGEST_SILENCE),
        },
        "request_headers_to_remove": ["authorization", "origin"],
        "typed_per_filter_config": {BUFFER: filter_off()},
    }))
}

pub fn store(shop: &ValidatedShop) -> Option<Value> {
    let (_, host) = own_bucket(shop)?;
    let name = &storage::object_name(&shop.name);
    let mut store = json!({
        "name": storage::NAME,
        "type": "EDS",
        "eds_cluster_config": cluster::from_agent(Endpoints::Service { name, port: STORAGE }),
        "connect_timeout": "3s",
        "circuit_breakers": {"thresholds": [{"max_connections": 16, "max_pending_requests": 16}]},
        // The store may refuse an upload before it has read it, and would take the rest for the next request.
        "typed_extension_protocol_options": cluster::http_options(json!({
            "common_http_protocol_options": {"max_requests_per_connection": 1},
            "explicit_http_config": {"http_protocol_options": {}},
        })),
    });
    if shop.is_encrypted {
        store["transport_socket"] = tls::upstream(&host, "http/1.1");
    }
    Some(store)
}
