//! By which names the shop is called. With `spec.gateway.hostname` any other name finds nothing here but the health, by
//! which the kubelet and load balancers ask at an address.

use super::{config, health, route, telemetry};
use crate::names;
use crate::shop::ValidatedShop;
use serde_json::{Value, json};
use shop_api::spec::GatewayServiceType;
use std::collections::BTreeSet;

pub fn route_config(shop: &ValidatedShop) -> Value {
    match &shop.gateway.hostnames[..] {
        [] => of_hosts(vec![own(shop, json!(["*"]))]),
        // What has no route is answered with 404.
        hostnames => by_name(shop, hostnames, health::routes(shop)),
    }
}

/// Only those inside the cluster are served. With 308 a client keeps its method.
pub fn redirecting(shop: &ValidatedShop) -> Value {
    let is_at_node = shop.gateway.service_type == GatewayServiceType::NodePort;
    let port = shop.spec.gateway.tls.node_port.filter(|_| is_at_node);
    let mut redirect = json!({"https_redirect": true, "response_code": "PERMANENT_REDIRECT"});
    if let Some(port) = port {
        redirect["port_redirect"] = json!(port);
    }
    let any_body = json!({config::BUFFER: config::filter_off()});
    let redirect = json!({"match": {"prefix": "/"}, "redirect": redirect, "typed_per_filter_config": any_body});
    by_name(shop, &[], [health::routes(shop), vec![redirect]].concat())
}

fn own(shop: &ValidatedShop, domains: Value) -> Value {
    let mut host = json!({"name": "shop", "domains": domains, "virtual_clusters": telemetry::journeys()});
    host["routes"] = route::routes(shop).into();
    host
}

fn of_hosts(hosts: Vec<Value>) -> Value {
    Value::from_iter([("name", json!("shop")), ("virtual_hosts", hosts.into())])
}

fn by_name(shop: &ValidatedShop, hostnames: &[String], for_others: Vec<Value>) -> Value {
    // The cluster's domain is not known here.
    let in_domain = format!("{}.*", names::host(&shop.namespace, &names::gateway(&shop.name)));
    // A set, because Envoy refuses a name that is there twice.
    let domains = BTreeSet::from_iter(
        service_names(shop)
            .into_iter()
            .chain([in_domain])
            .chain(hostnames.iter().cloned()),
    );
    let others = json!({"name": "others", "domains": ["*"], "routes": for_others});
    let mut config = of_hosts(vec![own(shop, json!(domains)), others]);
    // `shop.example.com:30080` is the same name.
    config["ignore_port_in_host_matching"] = json!(true);
    config
}

/// Of a request in HTTP/1.0 that names none. Never the Service's, which would spare it the redirect.
pub fn default_name(shop: &ValidatedShop) -> &str {
    shop.gateway.hostnames.first().map_or("unnamed.invalid", String::as_str)
}

/// By which the synthetic order and other pods come.
pub fn service_names(shop: &ValidatedShop) -> [String; 3] {
    let service = names::gateway(&shop.name);
    [
        names::host(&shop.namespace, &service),
        format!("{service}.{}", shop.namespace),
        service,
    ]
}
