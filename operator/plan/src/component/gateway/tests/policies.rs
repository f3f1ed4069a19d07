//! Policies, tokens, and how far a change has come. What Envoy makes of them is in the promise `custom_service`.

use super::super::{Gateway, Programming, authorization, cluster, programming};
use crate::contract::Component;
use crate::datastore::View;
use crate::fixtures::{datastores, empty_world, pod, shop, shop_of};
use crate::health::State;
use crate::observed::{Observed, Seen};
use crate::shop::ValidatedShop;
use serde_json::Value;
use shop_contract::gateway::Report;
use shop_contract::service::ALL;

fn planned(shop: &ValidatedShop, kind: &str) -> Value {
    let objects = Gateway.plan(shop, &empty_world()).unwrap().objects;
    let found = objects.iter().find(|object| object.kind() == kind);
    found.unwrap().applied().unwrap().clone()
}

#[test]
fn routes_and_policies_replace_no_pod() {
    let changed = shop_of(
        "
        gateway: {hostname: a.example, clientAddress: {}, authorization: [{path: /mine}], limits: {idleTimeout: 9s}}
        policies: {rateLimit: {}, services: {order: {timeout: 1s}}}
        services: {mine: {image: a, port: 3000, route: /mine}}",
    );
    assert_eq!(planned(&changed, "Deployment"), planned(&shop(), "Deployment"));
    assert_ne!(planned(&changed, "ConfigMap"), planned(&shop(), "ConfigMap"));
}

#[test]
fn in_a_single_process_a_policy_is_for_the_routes_of_its_service_alone() {
    let shop = shop_of("{audience: {dailyActiveUsers: 1}, policies: {services: {inventory: {timeout: 1s}}}}");
    let [_product, own, _recommendation, rest] = &cluster::upstreams(&shop)[..] else {
        panic!("not four")
    };
    assert_eq!((own.policy.timeout.as_secs(), rest.policy.timeout.as_secs()), (1, 15));
    assert!(own.routes == ["/api/v1/stock"] && !rest.routes.contains(&"/api/v1/stock"));
}

#[test]
fn the_gateway_asks_for_a_token_only_where_the_service_does() {
    for service in ALL {
        let file = format!(
            "{}/../../services/{}/openapi.json",
            env!("CARGO_MANIFEST_DIR"),
            service.name
        );
        let document: Value = serde_json::from_slice(&std::fs::read(file).unwrap()).unwrap();
        let paths = document["paths"].as_object().unwrap().iter();
        for (path, calls) in paths.filter(|(path, _)| authorization::PRIVATE.iter().any(|one| path.starts_with(one))) {
            for (method, call) in calls.as_object().unwrap() {
                let mut ways = call["security"].as_array().into_iter().flatten().peekable();
                let is_needed =
                    ways.peek().is_some() && ways.all(|way| way.as_object().is_some_and(|way| !way.is_empty()));
                assert!(is_needed, "{method} {path}");
            }
        }
    }
}

/// Two ready pods, of which the first has the planned configuration.
fn world(second: Option<Report>) -> Observed {
    let version = planned(&shop(), "ConfigMap")["data"]["version"]
        .as_str()
        .unwrap()
        .into();
    let first = Report {
        version,
        ..Report::default()
    };
    let mut seen = empty_world();
    seen.pods = Seen::Known(["a", "b"].map(|name| pod("demo", "gateway", "gateway", name)).into());
    let reports = [("a".to_owned(), first)]
        .into_iter()
        .chain(second.map(|report| ("b".into(), report)));
    datastores(&mut seen).insert("demo-gateway".into(), Seen::Known(View::Gateway(reports.collect())));
    seen
}

#[test]
fn a_change_is_in_force_when_every_ready_pod_says_so() {
    let of = |seen: &Observed| {
        let plan = Gateway.plan(&shop(), seen).unwrap();
        let state = Gateway.health(&shop(), seen).state;
        (programming(&shop(), &plan.objects, seen), plan.waiting.len(), state)
    };
    assert!(matches!(of(&world(None)), (Programming::Silent(_), 1, State::Ready)));
    let mut behind = world(Some(Report::default()));
    assert!(matches!(of(&behind), (Programming::Pending(_), 1, State::Ready)));
    let refusing = world(Some(Report {
        refusal: Some("no".into()),
        ..Report::default()
    }));
    assert!(matches!(of(&refusing), (Programming::Refused(_), 0, State::Degraded)));
    behind.pods = Seen::Known(vec![pod("demo", "gateway", "gateway", "a")]);
    assert_eq!(of(&behind).0, Programming::Done);
}

#[test]
fn no_answer_to_a_token_is_shared_or_replaced_except_recommendations() {
    let routes = super::super::route::routes(&shop());
    let cache = |route: &Value| {
        let headers = route["request_headers_to_add"].as_array()?;
        let cache = &headers
            .iter()
            .find(|it| it["header"]["key"] == shop_contract::edge::CACHE)?["header"]["value"];
        Some(format!("{} {}", route["name"].as_str()?, cache.as_str()?))
    };
    let expected = [
        // The fast path and the general route.
        "/api/v1/products anonymous",
        "/api/v1/products anonymous",
        "/api/v1/categories anonymous",
        "/api/v1/markets anonymous",
        "/api/v1/recommendations/for-you off",
        "/api/v1/recommendations anonymous",
        "/api/v1/vouchers anonymous",
    ];
    assert_eq!(Vec::from_iter(routes.iter().filter_map(cache)), expected);
}
