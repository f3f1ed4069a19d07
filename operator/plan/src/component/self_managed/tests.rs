mod instructions;
mod sizes;

use super::*;
use crate::component::{self, kafka};
use crate::datastore;
use crate::fixtures::{datastores, deployment, empty_world, inputs, pod, settled, shop_of};
use crate::operation::synthetic_order::is_on_order_path;
use crate::validate::validate;
use crate::validation::{ImmutableShape, Shape};

/// Of the only engine in this spec, whose three pods are ready.
fn planned(name: &str, section: &str, change: impl FnOnce(&mut View)) -> (ComponentPlan, Health) {
    let more = if name == kafka::NAME { "" } else { "kafka: {}," };
    let shop = shop_of(&format!("{{{more} {name}: {{nodes: 3, {section}}}}}"));
    assert!(!is_on_order_path(&name.into(), &shop));
    let mut seen = settled(&shop, empty_world());
    seen.pods = Seen::Known(
        (0..3)
            .map(|it| pod("demo", name, name, &format!("demo-{name}-{it}")))
            .collect(),
    );
    let Some(Seen::Known(datastore::View::SelfManaged(view))) = datastores(&mut seen).get_mut(&format!("demo-{name}"))
    else {
        panic!("it has a view")
    };
    change(view);
    let component = component::all(&shop).into_iter().find(|it| it.id().0 == name).unwrap();
    (component.plan(&shop, &seen).unwrap(), component.health(&shop, &seen))
}

fn object<'a>(plan: &'a ComponentPlan, kind: &str) -> &'a Value {
    plan.objects
        .iter()
        .find(|it| it.kind() == kind)
        .unwrap()
        .applied()
        .unwrap()
}

#[test]
fn no_member_is_taken_while_one_is_behind_or_silent() {
    let may_go = |change: fn(&mut View)| {
        let (plan, _) = planned("kafka", "", change);
        (
            plan.rollouts[0].restart_blocker.is_none(),
            object(&plan, "PodDisruptionBudget")["spec"]["maxUnavailable"] == 1,
        )
    };
    assert_eq!(may_go(|_| {}), (true, true));
    assert_eq!(
        may_go(|view| view.get_mut("demo-kafka-1").unwrap().restart_blocker = Some("behind".into())),
        (false, false)
    );
    assert_eq!(may_go(|view| drop(view.pop_last())), (false, true));
}

#[test]
fn the_status_says_who_searches() {
    assert_eq!(planned("opensearch", "", |_| {}).1.state, State::Ready);
    assert_eq!(planned("opensearch", "", View::clear).1.state, State::Unknown);
    let lost = Status {
        problem: Some("no index".into()),
        ..Status::default()
    };
    let (_, health) = planned("opensearch", "", |view| {
        view.values_mut().for_each(|it| *it = lost.clone())
    });
    assert!(!health.serves());
    assert_eq!(
        health.message,
        "pod demo-opensearch-0: no index; meanwhile PostgreSQL answers searches"
    );
}

#[test]
fn subscribers_and_retention_restart_nothing_and_topics_fit_the_volume() {
    let (before, _) = planned("kafka", "", |_| {});
    let (after, _) = planned(
        "kafka",
        "retentionDays: 2, subscribers: [{name: erp, topics: [shop.orders]}]",
        |_| {},
    );
    assert_eq!(object(&before, "StatefulSet"), object(&after, "StatefulSet"));
    let config: Value = object(&after, "ConfigMap")["data"]["config.json"]
        .as_str()
        .unwrap()
        .parse()
        .unwrap();
    assert_eq!(config["users"][1]["write"], serde_json::json!([]));
    let sum = |key: &str| -> u64 {
        config["topics"]
            .as_array()
            .unwrap()
            .iter()
            .map(|it| it["config"][key].as_str().unwrap().parse::<u64>().unwrap())
            .sum()
    };
    let percent = 3 * (sum("retention.bytes") + sum("segment.bytes")) * 100 / (2 << 30);
    assert!((50..70).contains(&percent), "{percent}");
}

#[test]
fn what_could_not_run_is_refused() {
    let three = Shape {
        replicas: Some(3),
        ..Shape::default()
    };
    let shape = ImmutableShape {
        claims: [("demo-kafka".into(), three)].into(),
        ..ImmutableShape::default()
    };
    for (spec, field) in [
        ("opensearch: {}", "spec.opensearch"),
        ("kafka: {nodes: 1}", "spec.kafka.nodes"),
        ("kafka: {nodes: 0}", "spec.kafka.nodes"),
        ("kafka: {nodes: 2}", "spec.kafka.nodes"),
        ("{kafka: {}, opensearch: {nodes: 49}}", "spec.opensearch.nodes"),
        (
            "kafka: {resources: {limits: {memory: 256Mi}}}",
            "spec.kafka.resources.limits.memory",
        ),
        (
            "kafka: {subscribers: [{name: shop, topics: [shop.orders]}]}",
            "spec.kafka.subscribers[0].name",
        ),
        (
            "kafka: {subscribers: [{name: erp, topics: ['*']}]}",
            "spec.kafka.subscribers[0].topics",
        ),
        (
            "{kafka: {}, services: {kafka: {image: a, port: 3000}}}",
            "spec.services.kafka",
        ),
    ] {
        let problems = validate(&deployment(spec), &inputs(), &shape).unwrap_err();
        assert_eq!(Vec::from_iter(problems.iter().map(|it| &it.field)), [field]);
    }
    let kept = validate(
        &deployment("{kafka: {}, services: {kafka-bridge: {image: a, port: 3000}}}"),
        &inputs(),
        &shape,
    )
    .unwrap();
    assert_eq!(kept.datastores.kafka.unwrap().nodes, 3);
}
