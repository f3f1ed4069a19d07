//! Whose request it is. Services get that one address in the usual headers. See docs/gateway.md.

use super::{authorization, rate_limit};
use crate::shop::ValidatedShop;
use serde_json::{Value, json};
use shop_contract::{edge, policy};

const TYPES: &str = "type.googleapis.com/envoy.extensions";
/// What Envoy removes only while it takes itself for the edge. With the id a client could have all its requests traced.
const NOT_FROM_CLIENTS: [&str; 5] = [
    "x-request-id",
    "x-envoy-decorator-operation",
    "x-envoy-downstream-service-cluster",
    "x-envoy-downstream-service-node",
    "x-envoy-original-path",
];

/// Azure Application Gateway appends `192.0.2.1:51234`, which Envoy cannot read. This removes the port of the last entry.
const WITHOUT_PORT: &str =
    r"%CEL(re.extract(request.headers['x-forwarded-for'], r'^(.*?)(?:(\.\d+):\d+|\[([^\[\]]+)\]:\d+)?$', r'\1\2\3'))%";

/// What the gateway finds out or says itself.
const OWN: [&str; 7] = [
    edge::FILLS,
    policy::LATENCY_TARGET,
    policy::ORDER_POLICY,
    authorization::USER,
    authorization::ROLE,
    policy::EXEMPT,
    rate_limit::UNANSWERED,
];

pub fn find(manager: &mut Value, shop: &ValidatedShop) {
    let set = |key| {
        let header = json!({"key": key, "value": "%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%"});
        json!({"header": header, "append_action": "OVERWRITE_IF_EXISTS_OR_ADD"})
    };
    let routes = &mut manager["route_config"];
    routes["request_headers_to_add"] = json!(["x-forwarded-for", "x-real-ip"].map(set));
    routes["request_headers_to_remove"] = json!(["forwarded", "x-envoy-external-address"]);

    let trusted = shop.gateway.trusted_proxies.iter();
    let mut cidrs =
        Vec::from_iter(trusted.map(|(first, length)| json!({"address_prefix": first, "prefix_len": length})));
    manager["use_remote_address"] = json!(cidrs.is_empty());
    let removed = NOT_FROM_CLIENTS
        .iter()
        .filter(|_| !cidrs.is_empty())
        .chain(&OWN)
        .chain(&edge::POLICY);
    let mut mutations = Vec::from_iter(removed.map(|header| json!({"remove": header})));
    if !cidrs.is_empty() {
        let header = json!({"key": "x-forwarded-for", "value": WITHOUT_PORT});
        mutations.push(json!({"append": {"header": header, "append_action": "OVERWRITE_IF_EXISTS"}}));
    }
    manager["early_header_mutation_extensions"] = json!([{
        "name": "envoy.http.early_header_mutation.header_mutation",
        "typed_config": {
            "@type": format!("{TYPES}.http.early_header_mutation.header_mutation.v3.HeaderMutation"),
            "mutations": mutations,
        },
    }]);
    if cidrs.is_empty() {
        return;
    }
    // Envoy leaves out networks that it cannot use, as those of IPv6 on a kernel without it, and with none believes everybody.
    cidrs.push(json!({"address_prefix": "255.255.255.255", "prefix_len": 32}));
    manager["original_ip_detection_extensions"] = json!([{
        "name": "envoy.http.original_ip_detection.xff",
        "typed_config": {
            "@type": format!("{TYPES}.http.original_ip_detection.xff.v3.XffConfig"),
            "xff_trusted_cidrs": {"cidrs": cidrs},
        },
    }]);
}

/// A format of Envoy: the address, and of IPv6 its /64, all of which is one subscriber's.
pub fn subscriber(shop: &ValidatedShop) -> String {
    // A proxy may write one of IPv4 as `::ffff:192.0.2.1`, and all of these are in one /64.
    let mapped =
        r"%CEL(source.address.startsWith('[::ffff:') ? re.extract(source.address, r'([\d.]+)\]', r'\1') : '')%";
    let has_proxy = !shop.gateway.trusted_proxies.is_empty() || proxy_protocol(shop).is_some();
    format!(
        "%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT(64)%{}",
        if has_proxy { mapped } else { "" }
    )
}

/// A filter of listeners, which has to be the first.
pub fn proxy_protocol(shop: &ValidatedShop) -> Option<Value> {
    let wanted = shop.spec.gateway.client_address.as_ref();
    wanted.filter(|wanted| wanted.proxy_protocol).map(|_| {
        json!({
            "name": "envoy.filters.listener.proxy_protocol",
            "typed_config": {
                "@type": format!("{TYPES}.filters.listener.proxy_protocol.v3.ProxyProtocol"),
                // The kubelet, the operator and other pods do not speak it.
                "allow_requests_without_proxy_protocol": true,
            },
        })
    })
}
