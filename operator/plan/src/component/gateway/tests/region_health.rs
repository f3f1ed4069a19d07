//! The health check of a region.

use super::*;
use crate::shop::ValidatedShop;
use shop_contract::api::REGION_HEALTH;

const NAMED: &str = "gateway: {hostname: shop.example.com}";
const TWO_REGIONS: &str = "multiRegion: {regions: [{name: east, address: 192.0.2.1}, {name: west, address: 192.0.2.2}], \
    preferredRegion: east, replication: Asynchronous, link: {secretRef: {name: link}}}";

/// The route, which must be the same for the shop's own host name and for all others.
fn found(shop: &ValidatedShop) -> Option<Value> {
    let of_host = |host: &Value| {
        let mut routes = host["routes"].as_array().unwrap().iter();
        routes.find(|it| it["match"]["path"] == REGION_HEALTH).cloned()
    };
    let [own, others] = &Vec::from_iter(virtual_hosts(shop).1.iter().map(of_host))[..] else {
        panic!("expected two virtual hosts")
    };
    assert_eq!(own, others);
    own.clone()
}

#[test]
fn with_two_regions_the_order_service_answers_it_through_a_cluster_of_its_own() {
    let mut object = crate::fixtures::deployment(&format!("{TWO_REGIONS}\n{NAMED}"));
    object.metadata.uid = None;
    let shop = crate::decide::validated(&object, &crate::fixtures::inputs(), &empty_world()).unwrap();
    let (found, all) = (found(&shop).unwrap(), configuration(&shop));
    let endpoints = |name: &Value| {
        let mut clusters = all["clusters"].as_array().unwrap().iter();
        clusters.find(|it| it["name"] == *name).unwrap()["eds_cluster_config"].clone()
    };
    assert_ne!(found["route"]["cluster"], "service/order");
    assert_eq!(
        endpoints(&found["route"]["cluster"]),
        endpoints(&json!("service/order"))
    );
    assert_eq!(found["typed_per_filter_config"], super::super::rate_limit::disabled());
    // It comes before the routes that refuse malformed requests.
    assert!(
        found["match"]["headers"]
            .as_array()
            .unwrap()
            .ends_with(&route::well_formed())
    );
}

#[test]
fn with_one_region_it_passes_unless_a_custom_service_has_the_path() {
    assert_eq!(found(&shop_of(NAMED)).unwrap()["direct_response"]["status"], 200);
    let custom = format!("{NAMED}\nservices: {{mine: {{image: a, port: 3000, route: /healthz/region}}}}");
    assert_eq!(found(&shop_of(&custom)), None);
}
