//! What each mode runs, what it leaves alone, and what a person is told.

use super::collector::Status;
use super::*;
use crate::component::targets;
use crate::datastore::View;
use crate::fixtures::{datastores, deployment, empty_world, inputs, pod, shop_of};
use crate::object::Object;
use crate::validate::validate;
use crate::validation::ImmutableShape;
use serde_json::{Value, json};
use std::collections::BTreeMap;

const EMBEDDED: &str = "observability: {mode: embedded}";
const EXTERNAL: &str = "observability: {mode: external, traces: {otlp: {endpoint: 'http://tempo:4318/v1/traces'}}}";

/// Of one kind, by name.
fn objects(spec: &str, kind: &str) -> BTreeMap<String, Value> {
    let shop = shop_of(spec);
    let components = crate::component::all(&shop);
    let all = components
        .iter()
        .flat_map(|one| one.plan(&shop, &empty_world()).unwrap().objects);
    let named = |object: Object| (object.name().to_owned(), object.applied().unwrap().clone());
    all.filter(|object| object.kind() == kind).map(named).collect()
}

#[test]
fn no_mode_restarts_a_datastore() {
    let before = objects("{}", "StatefulSet");
    assert_eq!(objects(EXTERNAL, "StatefulSet"), before);
    let mut added = objects(EMBEDDED, "StatefulSet");
    added.retain(|name, set| before.get(name) != Some(set));
    assert!(added.keys().eq(["demo-alertmanager", "demo-logs", "demo-metrics"]));
}

#[test]
fn another_trace_store_restarts_only_the_collector() {
    let (before, mut changed) = (objects(EMBEDDED, "Deployment"), objects(EXTERNAL, "Deployment"));
    changed.retain(|name, one| before.get(name) != Some(one));
    assert!(changed.keys().eq(["demo-collector"]));
    let shop = shop_of(EXTERNAL);
    let config = collector_pod::config(&shop, shop.datastores.observability.as_ref().unwrap());
    assert_eq!(config.otlp.unwrap().endpoint, "http://tempo:4318");
}

#[test]
fn nothing_is_traced_without_a_store_for_traces() {
    for (spec, traced) in [
        ("{}", false),
        ("observability: {mode: external}", false),
        (EXTERNAL, true),
    ] {
        let gateway = objects(spec, "ConfigMap")["demo-gateway"].to_string();
        let service = objects(spec, "Deployment")["demo-order"].to_string();
        assert_eq!(
            [gateway, service].map(|text| text.contains("demo-collector")),
            [traced; 2],
            "{spec}"
        );
    }
}

#[test]
fn the_shop_starts_first() {
    for has_sold in [false, true] {
        let shop = ValidatedShop {
            has_sold,
            ..shop_of(EMBEDDED)
        };
        let plan = crate::plan(&shop, &empty_world()).unwrap();
        crate::check(&plan, &empty_world()).unwrap();
        let mut objects = plan.objects.iter();
        assert_eq!(
            objects.any(|one| (one.kind(), one.name()) == ("StatefulSet", "demo-logs")),
            has_sold
        );
    }
}

#[test]
fn new_receivers_wait_for_no_maintenance_window() {
    let sold = |spec: &str| ValidatedShop {
        has_sold: true,
        next_window: Some("Saturday".into()),
        release: crate::shop::Release {
            version: "old".into(),
            upgrade_blocker: Some("Saturday".into()),
        },
        ..shop_of(spec)
    };
    let before = crate::plan(&sold(EMBEDDED), &empty_world()).unwrap().objects;
    let sets = before.iter().filter(|object| object.kind() == "StatefulSet");
    let seen = Observed {
        stateful_sets: Seen::Known(
            sets.map(|set| serde_json::from_value(json!(set.applied())).unwrap())
                .collect(),
        ),
        pods: Seen::Known(vec![pod("demo", NAME, ALERTMANAGER, "demo-alertmanager-0")]),
        ..empty_world()
    };
    let edited = sold("observability: {mode: embedded, alerts: {heartbeat: {urlSecretRef: {name: a, key: b}}}}");
    let plan = crate::plan(&edited, &seen).unwrap();
    let restarts = |task: &crate::Task| task.key().starts_with("restart_pod demo-alertmanager-0");
    assert!(plan.tasks.iter().any(restarts), "{:?}", plan.waiting);
}

#[test]
fn what_the_collector_complains_of_degrades_it() {
    let shop = shop_of(EXTERNAL);
    let mut seen = Observed {
        pods: Seen::Known(vec![pod("demo", NAME, COLLECTOR, "demo-collector-5d9c-x7k2p")]),
        ..empty_world()
    };
    assert!(targets("demo", &seen).keys().eq(["demo-collector"]));
    let told = Status {
        problems: vec!["no answer".into()],
        ..Status::default()
    };
    datastores(&mut seen).insert("demo-collector".into(), Seen::Known(View::Observability(told)));
    let health = &crate::plan(&shop, &seen).unwrap().health[&"observability/collector".into()];
    assert_eq!((health.state, health.message.as_str()), (State::Degraded, "no answer"));
}

#[test]
fn the_collector_gets_no_password_that_opens_data() {
    let collector = &objects(EMBEDDED, "Deployment")["demo-collector"];
    // Without items a volume has all keys.
    let items = collector["spec"]["template"]["spec"]["volumes"][0]["secret"]["items"]
        .as_array()
        .unwrap();
    assert!(!items.is_empty());
    assert!(
        items
            .iter()
            .all(|item| item["key"].as_str().unwrap().contains("monitor")),
        "{items:?}"
    );
}

#[test]
fn receivers_that_no_alert_can_reach_are_refused() {
    let alerts = "alerts: {receivers: [{name: a, email: {to: a@example.com}}]}";
    for (email, mode, words) in [
        ("null", "embedded", "needs a mail server"),
        ("{host: a, from: a@b, tls: tls, port: 2465}", "embedded", "port 465"),
        ("{host: a, from: a@b}", "external", "need mode embedded"),
    ] {
        let shop = deployment(&format!(
            "{{email: {email}, observability: {{mode: {mode}, {alerts}}}}}"
        ));
        let problems = validate(&shop, &inputs(), &ImmutableShape::default()).unwrap_err();
        assert!(problems[0].rule.contains(words), "{problems:?}");
    }
}

#[test]
fn alerts_link_to_the_users_grafana_and_runbooks() {
    let maps = objects(
        "observability: {mode: embedded, alerts: {dashboardsUrl: 'https://g.example/', runbooksUrl: 'https://r.example/on-call'}}",
        "ConfigMap",
    );
    let rules = maps["demo-metrics"]["data"]["shop.rules"].as_str().unwrap();
    assert!(rules.contains("https://g.example/d/shop-overview") && !rules.contains("localhost"));
    assert!(rules.contains("https://r.example/on-call/ShopNotReady.md") && !rules.contains("/blob/"));
}

#[test]
fn gateways_are_asked_for_every_metric_that_a_rule_or_dashboard_uses() {
    const LABELS: [&str; 4] = [
        "envoy_cluster_name",
        "envoy_http_conn_manager_prefix",
        "envoy_response_code_class",
        "envoy_virtual_cluster",
    ];
    let dashboards = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../dashboards")).unwrap();
    let mut text = include_str!("alerts.yaml").to_owned();
    for path in dashboards.map(|entry| entry.unwrap().path()) {
        if path.extension().is_some_and(|extension| extension == "json") {
            text += &std::fs::read_to_string(path).unwrap().replace("\\n", " ");
        }
    }
    let words = text.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_');
    for name in words.filter(|word| word.starts_with("envoy_") && !LABELS.contains(word)) {
        let matches = |part: &&str| name.contains(&part.replace('.', "_"));
        assert!(metrics::ENVOY_STATISTICS.iter().any(matches), "{name}");
    }
}
