//! Routes: order, retries, and answers of the gateway's own.

mod policies;
mod rate_limits;
mod reads;
mod region_health;

use super::{Gateway, config, health, route};
use crate::contract::Component;
use crate::fixtures::{empty_world, shop, shop_of};
use crate::object::Body;
use serde_json::{Value, json};
use shop_contract::api::{INTERNAL, RESERVATIONS};
use shop_contract::service::ALL;

fn configuration(shop: &crate::shop::ValidatedShop) -> Value {
    config::resources(shop)
}

fn is_edge(cluster: &Value) -> bool {
    cluster.as_str().is_some_and(|name| name.starts_with("edge/"))
}

#[test]
fn every_route_has_its_cluster_and_longer_prefixes_come_first() {
    let shop = shop_of(
        "services: {a: {image: a, port: 3000, route: /api/v1/a}, b: {image: b, port: 3000, route: /api/v1/a/b}}",
    );
    let routes = route::routes(&shop);
    let prefixes: Vec<&str> = routes
        .iter()
        .filter(|route| !is_edge(&route["route"]["cluster"]))
        .filter_map(|route| route["match"]["path_separated_prefix"].as_str())
        .collect();
    for prefix in ALL.iter().flat_map(|service| service.routes) {
        assert_eq!(prefixes.iter().filter(|found| *found == prefix).count(), 2, "{prefix}");
    }
    let place = |prefix| prefixes.iter().position(|found| *found == prefix).unwrap();
    assert!(place("/api/v1/a/b") < place("/api/v1/a"));
    let all = configuration(&shop);
    let clusters = all["clusters"].as_array().unwrap();
    for target in routes.iter().filter_map(|route| route["route"]["cluster"].as_str()) {
        assert!(clusters.iter().any(|cluster| cluster["name"] == target), "{target}");
    }
}

#[test]
fn a_custom_service_is_spoken_to_in_tls_if_it_says_so() {
    let protocols = |rest: &str, tls: bool| {
        let shop = shop_of(&format!(
            "{{{rest} services: {{mine: {{image: a, port: 3000, tls: {tls}}}}}}}"
        ));
        let cluster = super::cluster::cluster(&shop, super::cluster::upstreams(&shop).last().unwrap());
        cluster["transport_socket"]["typed_config"]["common_tls_context"]["alpn_protocols"].to_string()
    };
    assert_eq!(protocols("", true), r#"["http/1.1"]"#);
    assert_eq!(protocols("", false), "null");
    assert_eq!(protocols("tls: {enabled: false},", true), "null");
}

#[test]
fn only_the_shop_s_own_services_are_spoken_to_in_http_2() {
    let shop = shop_of("services: {mine: {image: 'registry.example/mine:1', port: 3000, route: /api/v1/mine}}");
    let all = configuration(&shop);
    let clusters = all["clusters"].as_array().unwrap();
    let options = "envoy.extensions.upstreams.http.v3.HttpProtocolOptions";
    for cluster in clusters {
        let protocol = &cluster["typed_extension_protocol_options"][options]["explicit_http_config"];
        let own = cluster["name"] == "service/mine" || is_edge(&cluster["name"]);
        assert_eq!(protocol["http_protocol_options"].is_object(), own, "{cluster}");
        assert_eq!(protocol["http2_protocol_options"].is_object(), !own, "{cluster}");
    }
}

#[test]
fn nothing_internal_is_let_in() {
    assert!(RESERVATIONS.starts_with(&format!("{INTERNAL}/")));
    let routes = route::routes(&shop());
    let first = routes
        .iter()
        .find(|route| route["match"]["path_separated_prefix"] == INTERNAL)
        .unwrap();
    assert_eq!(first["direct_response"]["status"], 404);
    let with_cluster = |route: &&Value| route["route"].is_object();
    let internal = routes.iter().position(|route| route == first);
    assert!(internal < routes.iter().position(|route| with_cluster(&route)));
}

#[test]
fn only_a_get_or_a_checkout_with_a_key_is_tried_again_after_it_was_sent() {
    for route in route::routes(&shop()).iter().filter(|route| route["route"].is_object()) {
        let retries = route["route"]["retry_policy"]["retry_on"].as_str().unwrap();
        let reads = [json!({"exact": "GET"}), json!({"safe_regex": {"regex": "GET|HEAD"}})];
        let get = reads
            .map(|it| json!({"name": ":method", "string_match": it}))
            .contains(&route["match"]["headers"][0]);
        let has_key = route["match"]["headers"][2]["name"] == "idempotency-key";
        assert_eq!(retries.contains("reset"), get || has_key, "{route}");
    }
}

#[test]
fn of_built_in_routes_only_an_import_may_be_large() {
    let routes = route::routes(&shop_of("gateway: {limits: {maxRequestBody: 2Mi}}"));
    let buffer = |route: &Value| route["typed_per_filter_config"][config::BUFFER].clone();
    assert!(routes.iter().all(|route| buffer(route)["buffer"].is_null()));
    let is_import = |route: &&Value| route["match"]["path_separated_prefix"] == "/api/v1/products/imports";
    let import = routes.iter().find(is_import).unwrap();
    assert_eq!(buffer(import), config::filter_off());
    assert_eq!(
        import["route"]["timeout"],
        config::seconds(jiff::SignedDuration::from_secs(120))
    );
    let only_merchants = &super::authorization::roles(&shop())["typed_config"]["rules"]["policies"]["imports"];
    assert!(
        only_merchants["principals"][0]["not_id"]
            .to_string()
            .contains("merchant")
    );
}

#[test]
fn a_down_tier_is_named() {
    let replies = super::reply::local_replies();
    let mappers = replies["mappers"].as_array().unwrap();
    let of = |status: u64| {
        let is =
            |mapper: &&Value| mapper["filter"]["status_code_filter"]["comparison"]["value"]["default_value"] == status;
        mappers.iter().find(is).unwrap()["body_format_override"].clone()
    };
    assert_eq!(of(503)["json_format"]["tier"], "%UPSTREAM_CLUSTER%");
    assert!(of(404)["json_format"]["tier"].is_null());
    assert_eq!(of(404)["content_type"], "application/problem+json");
}

fn virtual_hosts(shop: &crate::shop::ValidatedShop) -> (Value, Vec<Value>) {
    let listener = configuration(shop)["listeners"][0].clone();
    let routes = listener["filter_chains"][0]["filters"][0]["typed_config"]["route_config"].clone();
    let hosts = routes["virtual_hosts"].as_array().unwrap().clone();
    (routes, hosts)
}

/// The admin interface can also end the gateway.
#[test]
fn others_reach_nothing_of_the_admin_interface_but_the_metrics() {
    let listener = &config::bootstrap(&shop())["static_resources"]["listeners"][0];
    assert_eq!(listener["address"]["socket_address"]["port_value"], 8081);
    let manager = &listener["filter_chains"][0]["filters"][0]["typed_config"];
    let host = &manager["route_config"]["virtual_hosts"][0];
    assert_eq!(
        host["routes"],
        json!([
            {"match": {"path": "/metrics"}, "route": {"cluster": "admin", "prefix_rewrite": "/stats/prometheus"}},
            {"match": {"path": "/configuration"}, "route": {"cluster": "agent"}},
            {"match": {"path": "/healthz"}, "direct_response": {"status": 200}},
        ])
    );
    let public = configuration(&shop()).to_string();
    assert!(!public.contains(r#""cluster":"admin""#), "{public}");
}

#[test]
fn without_a_hostname_every_name_is_answered() {
    let (routes, hosts) = virtual_hosts(&shop());
    assert_eq!((hosts.len(), &hosts[0]["domains"]), (1, &json!(["*"])));
    assert!(routes["ignore_port_in_host_matching"].is_null());
}

#[test]
fn other_names_than_the_hostname_find_nothing_but_the_health() {
    let shop = shop_of("gateway: {hostname: shop.example.com, aliases: [www.example.com]}");
    let (routes, hosts) = virtual_hosts(&shop);
    assert_eq!(routes["ignore_port_in_host_matching"], true);
    let [shop, others] = &hosts[..] else {
        panic!("{hosts:?}")
    };
    let inside = [
        "demo-gateway",
        "demo-gateway.default",
        "demo-gateway.default.svc",
        "demo-gateway.default.svc.*",
    ];
    for name in inside.iter().chain(&["shop.example.com", "www.example.com"]) {
        assert!(shop["domains"].as_array().unwrap().contains(&json!(name)), "{name}");
    }
    assert!(shop["routes"].as_array().unwrap().len() > 2);
    assert_eq!(others["domains"], json!(["*"]));
    let routes = others["routes"].as_array().unwrap();
    assert_eq!(routes.len(), 2, "what has no route is answered with 404");
    assert_eq!(routes[0]["match"]["path"], health::HEALTH);
}

#[test]
fn a_hostname_that_is_the_gateways_own_name_is_named_once() {
    // Envoy refuses a name that is there twice.
    let (_, hosts) = virtual_hosts(&shop_of("gateway: {hostname: demo-gateway.default}"));
    let domains = hosts[0]["domains"].as_array().unwrap();
    let found = domains.iter().filter(|name| **name == "demo-gateway.default");
    assert_eq!(found.count(), 1, "{domains:?}");
}

fn service(shop: &crate::shop::ValidatedShop) -> Value {
    let plan = Gateway.plan(shop, &empty_world()).unwrap();
    let service = plan.objects.into_iter().find_map(|object| match object.body {
        Body::Applied(body) if body["kind"] == "Service" => Some(body),
        Body::Applied(_) | Body::Generated { .. } => None,
    });
    service.unwrap()
}

#[test]
fn the_service_opens_the_port_asked_for() {
    let service = service(&shop_of(
        "gateway: {serviceType: NodePort, nodePort: 30080, externalTrafficPolicy: Local}",
    ));
    assert_eq!(service["spec"]["externalTrafficPolicy"], "Local");
    assert_eq!(service["spec"]["type"], "NodePort");
    assert_eq!(service["spec"]["ports"][0]["nodePort"], 30080);
}

#[test]
fn a_load_balancer_is_told_what_the_user_says_of_it() {
    let internal = "networking.gke.io/load-balancer-type";
    let shop = shop_of(&format!(
        "gateway: {{serviceType: LoadBalancer, serviceAnnotations: {{{internal}: Internal}}, serviceLabels: {{team: a}}}}"
    ));
    let meta = service(&shop)["metadata"].clone();
    assert_eq!(meta["annotations"][internal], "Internal");
    assert_eq!(meta["labels"]["team"], "a");
    assert_eq!(meta["labels"][crate::names::COMPONENT], "gateway");
}

#[test]
fn customers_come_by_both_address_families_on_request() {
    let of = |policy: &str| {
        let shop = shop_of(&format!("gateway: {{{policy}}}"));
        (service(&shop)["spec"]["ipFamilyPolicy"].clone(), configuration(&shop))
    };
    let ((one, listens), (both, as_before)) = (of(""), of("ipFamilyPolicy: PreferDualStack"));
    assert_eq!((one, both), (json!("SingleStack"), json!("PreferDualStack")));
    assert_eq!(listens, as_before, "no pod is replaced");
    // The agent looks for it.
    let address = json!({"address": "::", "ipv4_compat": true, "port_value": 8080});
    let listener = &listens["listeners"][0];
    assert_eq!(listener["address"]["socket_address"], address);
}

#[test]
fn no_proxy_is_believed_unless_it_is_named() {
    let listener = &configuration(&shop())["listeners"][0];
    let manager = &listener["filter_chains"][0]["filters"][0]["typed_config"];
    assert_eq!(manager["use_remote_address"], true);
    assert_eq!(listener["listener_filters"], json!([]));
}

#[test]
fn the_proxy_protocol_comes_before_the_handshake() {
    let all = configuration(&shop_of("gateway: {clientAddress: {proxyProtocol: true}}"));
    let filters = &all["listeners"][1]["listener_filters"];
    assert_eq!(filters[0]["name"], "envoy.filters.listener.proxy_protocol");
    assert_eq!(filters[1]["name"], "envoy.filters.listener.tls_inspector");
}

#[test]
fn the_files_for_the_most_services_fit_into_a_config_map() {
    let service = |number| format!("s{number}: {{image: a, port: 8080, route: /s{number}}}");
    let spec = format!("services: {{{}}}", Vec::from_iter((0..32).map(service)).join(", "));
    let plan = crate::plan(&crate::fixtures::shop_of(&spec), &crate::fixtures::empty_world()).unwrap();
    let sizes = plan
        .objects
        .iter()
        .filter_map(|it| Some(it.applied()?.to_string().len()));
    let largest = sizes.max().unwrap();
    assert!(
        largest < 1 << 19,
        "{largest} bytes leave little of 1 MiB for rules and policies"
    );
}

#[test]
fn the_storefront_is_told_whether_payments_are_tests() {
    for (payment, is_test) in [
        ("null", true),
        ("{provider: test, publishableKey: pk_live_a}", true),
        ("{provider: stripe, publishableKey: pk_test_a}", true),
        ("{provider: stripe, publishableKey: pk_live_a}", false),
    ] {
        let routes = super::storefront::routes(&shop_of(&format!("{{storefront: {{}}, payment: {payment}}}")));
        let body = routes[0]["direct_response"]["body"]["inline_string"].as_str().unwrap();
        let settings: Value = serde_json::from_str(body).unwrap();
        assert_eq!(settings["testPayments"], is_test, "{payment}");
    }
}
