use super::*;
use crate::difference::stamped;
use crate::fixtures;
use crate::object::{Body, ComponentId, Wave};
use crate::validate::validate;
use crate::validation::{ImmutableShape, Shape};
use serde_json::json;

fn set(name: &str, memory: &str, digest: &str) -> Value {
    json!({
        "apiVersion": "apps/v1", "kind": "StatefulSet",
        "metadata": {"name": name, "labels": {names::MANAGED_BY: names::OPERATOR}, "annotations": {names::COMPONENT_ANNOTATION: "postgres/orders"}},
        "spec": {"replicas": 2, "template": {
            "metadata": {"annotations": {names::TEMPLATE_ANNOTATION: digest}},
            "spec": {"containers": [{"name": "postgres", "resources": {"limits": {"memory": memory}}}]},
        }},
    })
}

fn plan(objects: Vec<Value>) -> Plan {
    let object = |body| Object {
        component: ComponentId::from("postgres/orders"),
        wave: Wave::Data,
        body: Body::Applied(body),
    };
    Plan {
        objects: objects.into_iter().map(object).collect(),
        ..Plan::default()
    }
}

#[test]
fn like_changes_are_told_once_with_what_restarts() {
    let wanted = plan(vec![set("demo-orders-0", "2Gi", "b"), set("demo-orders-1", "2Gi", "b")]);
    let before = [set("demo-orders-0", "1Gi", "a"), set("demo-orders-1", "1Gi", "a")];
    let changes = explain(&fixtures::shop(), &wanted, &before).changes;
    insta::assert_snapshot!(String::from_iter(changes.iter().map(ToString::to_string)), @r"
    ~ StatefulSet demo-orders-0, demo-orders-1
        containers[postgres].resources.limits.memory: 1Gi → 2Gi
        restarts 4 pods, one at a time: replicas first, then a switchover per shard (writes pause about a second each)
    ");
}

#[test]
fn a_preflight_is_named_where_an_image_or_resources_change() {
    let single = |memory: &str, digest: &str| {
        let mut set = set("demo-orders-0", memory, digest);
        set["spec"]["replicas"] = json!(1);
        set
    };
    let restarts = |wanted: Value| {
        let explanation = explain(&fixtures::shop(), &plan(vec![wanted]), &[single("1Gi", "a")]);
        explanation.changes[0].restarts.clone().expect("its pod restarts")
    };
    assert_eq!(
        restarts(single("2Gi", "b")),
        "restarts 1 pod, once a preflight pod has tested the new template (unavailable for a few seconds)"
    );
    assert_eq!(
        restarts(single("1Gi", "b")),
        "restarts 1 pod (unavailable for a few seconds)"
    );
}

#[test]
fn a_volume_that_grows_cannot_shrink_again() {
    let mut wanted = plan(vec![]);
    wanted.tasks.push(Task::GrowVolume {
        component: ComponentId::from("postgres/orders"),
        claim: "data-demo-orders-0-0".into(),
        from: "5Gi".into(),
        to: "10Gi".into(),
    });
    let text = explain(&fixtures::shop(), &wanted, &[]).to_string();
    assert!(text.contains("5Gi → 10Gi (cannot be undone)"), "{text}");
}

#[test]
fn what_a_larger_audience_cannot_change_is_named() {
    let shop = fixtures::deployment("audience: {dailyActiveUsers: 200k}");
    let inputs = fixtures::inputs();
    let one_node = Shape {
        replicas: Some(1),
        ..Shape::default()
    };
    let shape = ImmutableShape {
        stateful_sets: [("demo-rabbitmq".to_owned(), one_node)].into(),
        mapped_shards: Some(1),
        ..ImmutableShape::default()
    };
    let existing = validate(&shop, &inputs, &shape).expect("it is valid");
    let told: Vec<String> = kept(&shop, &inputs, &existing).iter().map(Kept::to_string).collect();
    assert_eq!(
        told,
        [
            "spec.postgres.orders.shards: 1 (a new shop has 4)",
            "spec.rabbitmq.nodes: 1 (a new shop has 3)",
        ]
    );
}

#[test]
fn a_quantity_written_otherwise_and_fields_of_others_are_no_change() {
    let mut live = stamped(&set("demo-orders-0", "2Gi", "a"));
    live["spec"]["template"]["spec"]["containers"][0]["resources"]["limits"]["memory"] = json!("2048Mi");
    live["spec"]["podManagementPolicy"] = json!("OrderedReady");
    let explanation = explain(
        &fixtures::shop(),
        &plan(vec![set("demo-orders-0", "2Gi", "a")]),
        &[live],
    );
    assert_eq!((explanation.changes.len(), explanation.unchanged), (0, 1));
}

#[test]
fn what_is_no_longer_planned_is_deleted_unless_kept() {
    let mut wanted = plan(vec![]);
    let before = [set("demo-orders-0", "2Gi", "a")];
    assert_eq!(
        explain(&fixtures::shop(), &wanted, &before).changes[0].verb,
        Verb::Delete
    );
    let mut passwords = before.clone();
    passwords[0]["kind"] = json!("Secret");
    assert!(explain(&fixtures::shop(), &wanted, &passwords).changes.is_empty());
    wanted.keep.push(ComponentId::from("postgres/orders"));
    assert!(explain(&fixtures::shop(), &wanted, &before).changes.is_empty());
}

#[test]
fn long_values_are_told_by_what_differs_in_them() {
    let object = |env: Value, json: &str, text: &str| {
        json!({
            "metadata": {},
            "spec": {"env": env},
            "data": {"patroni.yml": json, "rabbitmq.conf": text},
        })
    };
    let found = object(
        json!([{"name": "A", "value": "1"}, {"name": "B", "value": "2"}, {"name": "C", "value": "3"}]),
        r#"{"ttl": 20, "parameters": {"work_mem": "4MB", "jit": "off"}}"#,
        "a = 1\nb = 2\nc = 3\n",
    );
    let wanted = object(
        json!([{"name": "D", "valueFrom": {"x": 1}}, {"name": "C", "value": "4"}, {"name": "A", "value": "1"}]),
        r#"{"parameters": {"work_mem": "8MB", "jit": "off"}}"#,
        "a = 1\nc = 5\n",
    );
    let told: Vec<String> = fields(&wanted, &found)
        .iter()
        .map(|field| format!("{}: {} → {}", field.label(), field.from, field.to))
        .collect();
    assert_eq!(
        told,
        [
            "data.patroni.yml.parameters.work_mem: 4MB → 8MB",
            "data.patroni.yml.ttl: 20 → nothing",
            "data.rabbitmq.conf: b = 2 → c = 5",
            "data.rabbitmq.conf: c = 3 → nothing",
            r#"env[D]: nothing → {"name":"D","valueFrom":{"x":1}}"#,
            "env[C].value: 3 → 4",
            "env[B]: 2 → nothing",
        ]
    );
    assert!(fields(&wanted, &stamped(&wanted)).is_empty());
}

#[test]
fn what_is_written_is_shown_beside_what_the_audience_gives_and_what_it_costs() {
    let sizing = |spec| {
        let (shop, world) = (fixtures::deployment(spec), fixtures::empty_world());
        let planned = crate::decide::planned(fixtures::shop_of(spec), &world).unwrap();
        Sizing::of(&shop, &fixtures::inputs(), &planned)
    };
    let changed = Sizing {
        before: Some(sizing("{}").capacity),
        ..sizing(
            "{services: {order: {replicas: 9}}, postgres: {payments: {replicas: 0}, orders: {replicas: 2, storage: {size: 100Mi}}}}",
        )
    };
    insta::assert_snapshot!(changed.to_string());
    for (before, spec, warning) in [
        (
            None,
            "postgres: {orders: {replicas: 0}}",
            "second pod remains for orders",
        ),
        (None, "overcommit: true", "CPU is not checked"),
        (
            None,
            "services: {user: {autoscaling: {behavior: {scaleUp: {selectPolicy: Disabled}}}}}",
            "user does not scale up",
        ),
        (
            None,
            "audience: {peakRequestsPerSecond: 2k}",
            "daily users alone it would be small",
        ),
        (
            None,
            "audience: {peakRequestsPerSecond: 1, ordersPerDay: 90k}",
            "more checkouts than requests",
        ),
        (
            changed.before,
            "audience: {dailyActiveUsers: 10k}",
            "no pod remains for ",
        ),
    ] {
        let told = Sizing { before, ..sizing(spec) }.to_string();
        assert!(told.contains(warning), "{told}");
    }
}

#[test]
fn a_fixed_number_that_is_left_to_an_autoscaler_is_named() {
    let of = |spec| json!({"kind": "Deployment", "metadata": {"name": "demo-order"}, "spec": spec});
    let told = fields(&of(json!({})), &stamped(&of(json!({"replicas": 3}))));
    assert_eq!(
        [&told[0].label(), &told[0].from, &told[0].to],
        ["replicas", "3", "autoscaled"]
    );
}
