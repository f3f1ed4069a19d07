//! The nodes and partitions of new and of existing clusters.

use super::*;
use crate::object::Plan;
use crate::plan;
use crate::task::Task;
use serde_json::json;
use shop_contract::env::KAFKA_PARTITIONS;

const HUGE: &str = "audience: {dailyActiveUsers: 20M, ordersPerDay: 10M, products: 500M}";

pub(super) fn both(audience: &str, section: &str) -> String {
    format!("{{{audience}, kafka: {{{section}}}, opensearch: {{{section}}}}}")
}

pub(super) fn world(spec: &str) -> Observed {
    let shop = shop_of(spec);
    let objects = plan(&shop, &empty_world()).unwrap().objects;
    let sets = objects.iter().filter(|it| it.kind() == "StatefulSet");
    let sets = sets.map(|it| serde_json::from_value(it.applied().unwrap().clone()).unwrap());
    Observed {
        stateful_sets: Seen::Known(sets.collect()),
        ..settled(&shop, empty_world())
    }
}

pub(super) fn shop_in(spec: &str, seen: &Observed) -> ValidatedShop {
    validate(&deployment(spec), &inputs(), &ImmutableShape::of(seen).unwrap()).unwrap()
}

fn body<'a>(plan: &'a Plan, kind: &str, engine: &str) -> &'a Value {
    let mut all = plan.objects.iter();
    let found = all.find(|it| it.kind() == kind && it.name() == format!("demo-{engine}"));
    found.unwrap().applied().unwrap()
}

pub(super) fn config(plan: &Plan, engine: &str) -> Value {
    let text = body(plan, "ConfigMap", engine)["data"]["config.json"].as_str();
    text.unwrap().parse().unwrap()
}

pub(super) fn report(seen: &mut Observed, engine: &str, change: impl FnOnce(&mut View)) {
    match datastores(seen).get_mut(&format!("demo-{engine}")) {
        Some(Seen::Known(datastore::View::SelfManaged(view))) => change(view),
        _ => panic!("it has a view"),
    }
}

fn claim(engine: &str, ordinal: u16, annotations: &Value) -> k8s_openapi::api::core::v1::PersistentVolumeClaim {
    let name = format!("data-demo-{engine}-{ordinal}");
    let labels = json!({names::INSTANCE: "demo", names::COMPONENT: engine});
    let metadata = json!({"name": name, "uid": name, "labels": labels, "annotations": annotations});
    let size = json!({"storage": "2Gi"});
    let (spec, status) = (
        json!({"resources": {"requests": size}}),
        json!({"phase": "Bound", "capacity": size}),
    );
    serde_json::from_value(json!({"metadata": metadata, "spec": spec, "status": status})).unwrap()
}

fn only_three_hold_data(engine: &str, view: &mut View) {
    for status in view.values_mut() {
        (status.staying, status.holding) = (Some(3), Some(vec![0, 1, 2]));
        status.excluded = (engine == "opensearch").then(|| [3, 4].map(|it| format!("demo-opensearch-{it}")).into());
    }
}

pub(super) fn of_earlier_image(vacated: &[u16]) -> Status {
    serde_json::from_value(json!({"serves": true, "vacated": vacated})).unwrap()
}

/// Kafka's nodes and partitions, and the nodes of OpenSearch.
fn sizes(shop: &ValidatedShop) -> [u16; 3] {
    let [kafka, search] = [&shop.datastores.kafka, &shop.datastores.opensearch].map(|it| it.as_ref().unwrap());
    [kafka.nodes, kafka.pieces, search.nodes]
}

#[test]
fn a_new_shop_gets_nodes_and_partitions_for_its_audience() {
    for (audience, section, expected) in [
        ("audience: {dailyActiveUsers: 100k}", "", [1, 3, 1]),
        ("audience: {dailyActiveUsers: 1M}", "", [3, 3, 3]),
        ("audience: {dailyActiveUsers: 1M}", "nodes: 5", [5, 6, 5]),
        (
            "audience: {dailyActiveUsers: 10M, ordersPerDay: 5M, products: 500M}",
            "",
            [3, 12, 15],
        ),
        (HUGE, "", [6, 24, 9]),
        (HUGE, "image: 'engine:0.1.0'", [3, 24, 3]),
        (&format!("{HUGE}, failureDomain: Zone"), "", [6, 24, 9]),
    ] {
        assert_eq!(sizes(&shop_of(&both(audience, section))), expected, "{audience}");
    }
    let volumes = |section| {
        let all = shop_of(&both(HUGE, section)).datastores;
        [all.kafka, all.opensearch].map(|it| it.unwrap().storage.size.0 >> 30)
    };
    let ([kafka, search], shared) = (volumes("nodes: 3"), volumes("nodes: 6"));
    // Volumes are whole GiB. A node holds 12 of 24 partitions, or 13 of 25 shards.
    assert!(
        shared[0].abs_diff(kafka / 2) <= 1 && shared[1].abs_diff(search * 13 / 25) <= 1,
        "{shared:?}"
    );
}

#[test]
fn an_existing_stream_keeps_its_partitions_whatever_the_audience() {
    let has_variable = |shop: &ValidatedShop| {
        let all = kafka::environment(shop).unwrap();
        all.into_iter().find(|it| it.name == KAFKA_PARTITIONS)?.value
    };
    let medium = "audience: {dailyActiveUsers: 1M}";
    let seen = world(&both(medium, ""));
    let shop = shop_in(&both(HUGE, ""), &seen);
    assert_eq!((sizes(&shop), has_variable(&shop)), ([3, 3, 3], None));
    assert_eq!(sizes(&shop_in(&both(HUGE, "nodes: 6"), &seen)), [6, 3, 6]);

    let mut seen = world(&both(HUGE, ""));
    let shop = shop_in(&both(medium, ""), &seen);
    assert_eq!((sizes(&shop), has_variable(&shop)), ([6, 24, 9], Some("24".into())));
    let planned = plan(&shop, &seen).unwrap();
    assert_eq!(config(&planned, "kafka")["topics"][0]["partitions"], 24);

    // Only the volumes are left.
    let noted = &body(&planned, "StatefulSet", "kafka")["spec"]["volumeClaimTemplates"][0]["metadata"]["annotations"];
    seen = empty_world();
    for (annotations, audience, partitions) in [(noted, medium, 24), (&json!({}), HUGE, 3)] {
        seen.claims = Seen::Known((0..3).map(|it| claim("kafka", it, annotations)).collect());
        assert_eq!(sizes(&shop_in(&both(audience, ""), &seen))[..2], [3, partitions]);
    }
}

#[test]
fn a_cluster_grows_beyond_three_only_with_an_image_that_can() {
    for engine in ["kafka", "opensearch"] {
        let mut seen = world(&both("audience: {}", "nodes: 3"));
        let shop = shop_in(&both("audience: {}", "nodes: 5"), &seen);
        let grown = plan(&shop, &seen).unwrap();
        report(&mut seen, engine, |view| {
            view.values_mut().last().unwrap().staying = None
        });
        let held = plan(&shop, &seen).unwrap();
        let [after, before] = [&grown, &held].map(|it| &body(it, "StatefulSet", engine)["spec"]);
        assert_eq!([&before["replicas"], &after["replicas"]], [3, 5]);
        assert_eq!(before["template"], after["template"]);
        assert!(held.waiting.iter().any(|it| it.reason.contains("have to restart")));
        if engine == "kafka" {
            assert_eq!(config(&held, engine)["topics"][0].get("replicas"), None);
            assert_eq!(config(&grown, engine)["topics"][0]["replicas"][1], json!([3, 4, 0]));
        }
    }
}

#[test]
fn members_are_removed_only_when_all_others_say_that_they_hold_nothing() {
    for engine in ["kafka", "opensearch"] {
        let five = world(&both("audience: {}", "nodes: 5"));
        let shop = shop_in(&both("audience: {}", "nodes: 3"), &five);
        let replicas = |change: fn(&mut View)| {
            let mut seen = five.clone();
            report(&mut seen, engine, |view| {
                only_three_hold_data(engine, view);
                change(view);
            });
            let planned = plan(&shop, &seen).unwrap();
            let replicas = body(&planned, "StatefulSet", engine)["spec"]["replicas"].clone();
            let config = config(&planned, engine);
            assert_eq!(config["members"].as_array().unwrap().len(), replicas);
            assert_eq!(config["staying"] == 3, replicas == 5);
            replicas
        };
        fn first(view: &mut View) -> &mut Status {
            view.values_mut().next().unwrap()
        }
        assert_eq!(replicas(|_| {}), 3);
        assert_eq!(replicas(|view| drop(view.pop_last())), 3, "it may never have started");
        assert_eq!(replicas(|view| drop(view.pop_first())), 5);
        assert_eq!(replicas(|view| first(view).holding = Some(vec![0, 1, 2, 3])), 5);
        assert_eq!(replicas(|view| first(view).holding = None), 5);
        assert_eq!(replicas(|view| first(view).staying = Some(4)), 5);
        assert_eq!(replicas(|view| first(view).excluded = Some(Vec::new())), 5);
        assert_eq!(replicas(|view| *first(view) = of_earlier_image(&[3, 4])), 3);
        assert_eq!(replicas(|view| *first(view) = of_earlier_image(&[4])), 5);
        assert_eq!(replicas(|view| first(view).serves = false), 5);
        assert_eq!(replicas(|view| first(view).restart_blocker = Some("behind".into())), 5);
    }
}

#[test]
fn the_volume_of_a_removed_broker_is_deleted_only_with_proof() {
    let spec = both("audience: {}", "nodes: 3");
    let mut five = world(&both("audience: {}", "nodes: 5"));
    report(&mut five, "kafka", |view| only_three_hold_data("kafka", view));
    let shrunk = plan(&shop_in(&spec, &five), &five).unwrap();
    let record = &body(&shrunk, "StatefulSet", "kafka")["metadata"]["annotations"][names::FORMER_REPLICAS_ANNOTATION];
    let is_deleted = |record: Option<&str>, blocker: Option<&str>| {
        let mut seen = world(&spec);
        seen.claims = Seen::Known(vec![claim("kafka", 4, &json!({}))]);
        if let (Seen::Known(sets), Some(record)) = (&mut seen.stateful_sets, record) {
            let set = sets
                .iter_mut()
                .find(|it| it.metadata.name.as_deref() == Some("demo-kafka"));
            let annotations = set.unwrap().metadata.annotations.get_or_insert_default();
            annotations.insert(names::FORMER_REPLICAS_ANNOTATION.into(), record.into());
        }
        report(&mut seen, "kafka", |view| {
            view.values_mut()
                .for_each(|it| it.restart_blocker = blocker.map(Into::into))
        });
        let tasks = plan(&shop_in(&spec, &seen), &seen).unwrap().tasks;
        tasks.iter().any(|it| matches!(it, Task::DeleteVolume { .. }))
    };
    assert!(is_deleted(record.as_str(), None));
    assert!(!is_deleted(None, None));
    assert!(!is_deleted(record.as_str(), Some("replicas are not in sync")));
}

#[test]
fn only_one_broker_at_a_time_gives_up_a_lost_volume() {
    let spec = both("audience: {}", "nodes: 6");
    let replaced = |lost: u16| {
        let mut seen = world(&spec);
        let mut pods = Vec::from_iter((0..6).map(|it| pod("demo", "kafka", "kafka", &format!("demo-kafka-{it}"))));
        for ordinal in 6 - lost..6 {
            let pending =
                json!({"conditions": [{"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}]});
            pods[usize::from(ordinal)].status = serde_json::from_value(pending).unwrap();
            let uid = format!("data-demo-kafka-{ordinal}");
            seen.claims_without_node.insert(uid, "gone".into());
        }
        seen.pods = Seen::Known(pods);
        seen.claims = Seen::Known((0..6).map(|it| claim("kafka", it, &json!({}))).collect());
        let tasks = plan(&shop_in(&spec, &seen), &seen).unwrap().tasks;
        tasks.iter().any(|it| matches!(it, Task::ReplaceVolume { .. }))
    };
    assert_eq!([1, 2, 3].map(replaced), [true, false, false]);
}
