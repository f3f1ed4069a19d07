//! Points the routes of a region that is not active at the other region. Pure. See docs/decisions/serving-standby.md.

use serde_json::{Value, json};
use shop_contract::forwarding::{BROWSING, Forwarding, LISTENER, REMOTE};
use std::collections::BTreeSet;

/// A request that has come from the other region is refused where a customer's would be forwarded, so none goes in a circle.
pub fn apply(resources: &mut Value, forwarding: Forwarding) {
    if forwarding == Forwarding::Nothing {
        return;
    }
    let clusters = resources["clusters"].as_array().into_iter().flatten();
    let has_twin: BTreeSet<String> = clusters
        .filter_map(|cluster| Some(cluster["name"].as_str()?.strip_prefix(REMOTE)?.to_owned()))
        .collect();
    for listener in items(resources, "/listeners") {
        let is_forwarded = listener["name"] == LISTENER;
        let routes = items(listener, "/filter_chains")
            .flat_map(|chain| items(chain, "/filters/0/typed_config/route_config/virtual_hosts"))
            .flat_map(|host| items(host, "/routes"));
        for route in routes {
            let is_browsing = route["metadata"]["filter_metadata"][BROWSING].is_object();
            let Some(cluster) = route["route"]["cluster"].as_str().and_then(|it| has_twin.get(it)) else {
                continue;
            };
            if !forwarding.includes(is_browsing) {
                continue;
            }
            if is_forwarded {
                *route = json!({"match": route["match"], "direct_response": {"status": 503}});
            } else {
                route["route"]["cluster"] = json!(format!("{REMOTE}{cluster}"));
            }
        }
    }
}

fn items<'a>(value: &'a mut Value, pointer: &str) -> impl Iterator<Item = &'a mut Value> + use<'a> {
    value
        .pointer_mut(pointer)
        .and_then(Value::as_array_mut)
        .into_iter()
        .flatten()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Where a browsing route, an order and the edge cache lead, for customers and for the other region.
    fn targets(forwarding: Forwarding) -> [String; 2] {
        let routes = json!([
            {"match": {}, "route": {"cluster": "product"}, "metadata": {"filter_metadata": {BROWSING: {}}}},
            {"match": {}, "route": {"cluster": "order"}},
            {"match": {}, "route": {"cluster": "edge"}},
        ]);
        let manager = json!({"route_config": {"virtual_hosts": [{"routes": routes}]}});
        let listener = |name| json!({"name": name, "filter_chains": [{"filters": [{"typed_config": manager}]}]});
        let clusters = ["product", "order", "edge", "remote-product", "remote-order"].map(|it| json!({"name": it}));
        let mut resources = json!({"clusters": clusters, "listeners": [listener("public"), listener(LISTENER)]});
        apply(&mut resources, forwarding);
        [0, 1].map(|listener| {
            let manager = format!("/listeners/{listener}/filter_chains/0/filters/0/typed_config");
            let target = |route: &mut Value| match route["route"]["cluster"].as_str() {
                Some(cluster) => cluster.to_owned(),
                None => route["direct_response"]["status"].to_string(),
            };
            let routes = items(
                &mut resources,
                &format!("{manager}/route_config/virtual_hosts/0/routes"),
            );
            Vec::from_iter(routes.map(target)).join(" ")
        })
    }

    #[test]
    fn a_request_is_forwarded_at_most_once() {
        assert_eq!(targets(Forwarding::Nothing), ["product order edge"; 2]);
        assert_eq!(
            targets(Forwarding::named("OnlyBrowsing")),
            ["remote-product order edge", "503 order edge"]
        );
        assert_eq!(
            targets(Forwarding::AllButBrowsing),
            ["product remote-order edge", "product 503 edge"]
        );
        assert_eq!(
            targets(Forwarding::named("FromALaterRelease")),
            ["remote-product remote-order edge", "503 503 edge"]
        );
    }
}
