//! The fast path, compression and the cost of an idle gateway.

use super::super::authorization::{ROLES, TOKENS};
use super::super::compression::GZIP;
use super::super::{config, pod, route};
use crate::fixtures::shop_of;
use serde_json::Value;

fn routes_with(spec: &str, filter: &str) -> Vec<Value> {
    let mut routes = route::routes(&shop_of(spec));
    routes.retain(|route| route["typed_per_filter_config"][filter].is_object());
    routes
}

#[test]
fn only_requests_without_a_token_or_a_rule_skip_authorization() {
    let with_rule = |path: &str| format!("gateway: {{authorization: [{{path: {path}, methods: [DELETE]}}]}}");
    for filter in [TOKENS, ROLES] {
        let [route] = &routes_with(&with_rule("/api/v1/categories"), filter)[..] else {
            panic!("exactly one route must skip {filter}")
        };
        let token = &route["match"]["headers"][1];
        assert_eq!(token["name"], "authorization");
        assert_eq!(token["present_match"], false);
        for path in ["/api", "/api/v1/products", "/api/v1/Products/0190"] {
            assert!(routes_with(&with_rule(path), filter).is_empty(), "{path}");
        }
    }
}

#[test]
fn envoy_compresses_only_the_catalogue_and_only_where_the_edge_cache_does_not() {
    let compressed = |spec: &str| {
        let describe = |route: &Value| {
            let [name, cluster] = [&route["name"], &route["route"]["cluster"]].map(|text| text.as_str().unwrap());
            format!("{name} {cluster}")
        };
        Vec::from_iter(routes_with(spec, GZIP).iter().map(describe))
    };
    let expected = [
        "/api/v1/products service/product",
        "/api/v1/categories service/product",
        "/api/v1/markets service/product",
        "/api/v1/recommendations/for-you edge/recommendation",
        "/api/v1/recommendations service/recommendation",
    ];
    assert_eq!(
        compressed("services: {mine: {image: a, port: 3000, route: /mine}}"),
        expected
    );
    let uncached = compressed("policies: {services: {product: {cache: false}, recommendation: {cache: false}}}");
    for route in [expected[0], "/api/v1/recommendations edge/recommendation"] {
        assert!(uncached.iter().any(|found| found == route), "{route}: {uncached:?}");
    }
}

#[test]
fn the_number_of_workers_follows_the_cpu() {
    for (resources, workers) in [
        ("requests: {cpu: 20m}", 1),
        ("requests: {cpu: 250m}", 1),
        ("requests: {cpu: 500m}", 2),
        ("requests: {cpu: 1}, limits: {cpu: 1}", 1),
        ("requests: {cpu: 8}", 2),
        ("requests: {cpu: 20m}, limits: {cpu: 2}", 2),
    ] {
        let shop = shop_of(&format!("gateway: {{resources: {{{resources}}}}}"));
        assert_eq!(pod::workers(&shop.gateway.resources), workers, "{resources}");
    }
}

#[test]
fn no_cluster_polls_dns() {
    let shop = shop_of("{observability: {mode: embedded}, storage: {buckets: [abc], pictureBucket: abc}}");
    for cluster in config::resources(&shop)["clusters"].as_array().unwrap() {
        assert!(cluster["type"] == "EDS" || cluster["type"] == "STATIC", "{cluster}");
    }
}
