//! Shops and worlds for tests: builders with chained verbs, nothing that decides.

use crate::component;
use crate::datastore::View;
use crate::inputs::{Images, Inputs};
use crate::names;
use crate::object::Object;
use crate::observed::{Observed, Seen};
use crate::shop::ValidatedShop;
use crate::validate::validate;
use crate::validation::ImmutableShape;
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::Pod;
use serde_json::json;
use shop_api::{ShopDeployment, ShopDeploymentSpec};
use std::collections::BTreeMap;

pub fn inputs() -> Inputs {
    Inputs {
        images: Images::named(|name| format!("registry.example/{name}:1")),
        image_pull_secrets: vec![],
        version: "0.1.0".into(),
        operator_namespace: "shop-system".into(),
        region: None,
        prices: crate::capacity::Prices::built_in(),
        now: jiff::Timestamp::from_second(1_764_000_000).expect("a second in 2025"),
    }
}

/// A `ShopDeployment` demo in namespace default, generation 1, with this spec in YAML.
pub fn deployment(spec: &str) -> ShopDeployment {
    let spec: ShopDeploymentSpec = serde_saphyr::from_str(spec).expect("the test's spec is YAML of the known layout");
    let mut shop = ShopDeployment::new("demo", spec);
    shop.metadata.namespace = Some("default".into());
    shop.metadata.uid = Some("0c4e0000-0000-4000-8000-000000000001".into());
    shop.metadata.generation = Some(1);
    shop
}

/// The validated shop of a spec in YAML.
pub fn shop_of(spec: &str) -> ValidatedShop {
    match validate(&deployment(spec), &inputs(), &ImmutableShape::default()) {
        Ok(shop) => shop,
        Err(problems) => panic!("the test's spec is invalid: {problems:?}"),
    }
}

/// The default (small) shop.
pub fn shop() -> ValidatedShop {
    shop_of("{}")
}

/// One of everything.
pub fn tiny_shop() -> ValidatedShop {
    shop_of("audience: {dailyActiveUsers: 10k}")
}

/// Every watch is complete and nothing exists.
pub fn empty_world() -> Observed {
    Observed {
        stateful_sets: Seen::Known(vec![]),
        deployments: Seen::Known(vec![]),
        autoscalers: Seen::Known(vec![]),
        pods: Seen::Known(vec![]),
        claims: Seen::Known(vec![]),
        claims_without_node: BTreeMap::new(),
        passwords: Seen::Absent,
        certificates: Seen::Absent,
        shard_map: Seen::Absent,
        accepted_spec: Seen::Absent,
        obstacle: None,
        moves: BTreeMap::new(),
        others: vec![],
        datastores: Seen::Known(BTreeMap::new()),
        synthetic_order: Seen::Absent,
        held_before: Default::default(),
        contested: Default::default(),
        done: BTreeMap::new(),
    }
}

/// Nothing could be looked at.
pub fn unknown_world() -> Observed {
    fn unknown<T>() -> Seen<T> {
        Seen::Unknown("the test looks away".into())
    }
    Observed {
        stateful_sets: unknown(),
        deployments: unknown(),
        autoscalers: unknown(),
        pods: unknown(),
        claims: unknown(),
        passwords: unknown(),
        certificates: unknown(),
        shard_map: unknown(),
        accepted_spec: unknown(),
        datastores: unknown(),
        synthetic_order: unknown(),
        ..empty_world()
    }
}

/// A pod of `<shop>-<name>` with the operator's labels, scheduled and ready.
pub fn pod(shop: &str, component: &str, name: &str, pod: &str) -> Pod {
    let mut labels = names::labels(shop, component, name);
    labels.insert(names::TLS_LABEL.into(), "true".into());
    serde_json::from_value(json!({
        "metadata": {"name": pod, "uid": format!("uid-{pod}"), "labels": labels, "annotations": {}},
        "spec": {"nodeName": "node1", "containers": [{"name": "main", "ports": [{"name": "patroni", "containerPort": 8008}]}]},
        "status": {"phase": "Running", "podIP": "10.0.0.1", "conditions": [
            {"type": "PodScheduled", "status": "True"}, {"type": "Ready", "status": "True"},
        ]},
    }))
    .expect("the fixture is a pod")
}

/// The same pod, waiting for an image that does not exist.
pub fn without_image(mut pod: Pod) -> Pod {
    pod.status = serde_json::from_value(json!({
        "phase": "Pending",
        "podIP": "10.0.0.1",
        "conditions": [{"type": "PodScheduled", "status": "True"}, {"type": "Ready", "status": "False"}],
        "containerStatuses": [{
            "name": "main", "image": "registry.example/none:1", "imageID": "", "ready": false, "restartCount": 0,
            "state": {"waiting": {"reason": "ImagePullBackOff", "message": "not found"}},
        }],
    }))
    .expect("the fixture is a pod's status");
    pod
}

/// What an eviction leaves of a pod: it has ended, and `controller` (a kind) makes another.
pub fn evicted(mut pod: Pod, controller: &str) -> Pod {
    pod.metadata.owner_references = serde_json::from_value(json!([
        {"apiVersion": "apps/v1", "kind": controller, "name": "its", "uid": "its", "controller": true},
    ]))
    .expect("the fixture is an owner");
    pod.status = serde_json::from_value(json!({
        "phase": "Failed", "reason": "Evicted", "message": "The node was low on resource: memory.",
    }))
    .expect("the fixture is a pod's status");
    pod
}

/// The same pod after Kubernetes has given up waiting for its node.
pub fn stranded(mut pod: Pod) -> Pod {
    pod.metadata.deletion_timestamp = serde_json::from_value(json!("2025-11-24T16:00:00Z")).expect("a time");
    let given_up = json!({"type": "DisruptionTarget", "status": "True", "reason": "DeletionByTaintManager"});
    pod.status = serde_json::from_value(json!({"conditions": [given_up]})).expect("the fixture is a pod's status");
    pod
}

/// What the datastores say, by StatefulSet, to be changed by a test.
pub fn datastores(seen: &mut Observed) -> &mut BTreeMap<String, Seen<View>> {
    match &mut seen.datastores {
        Seen::Known(datastores) => datastores,
        Seen::Absent | Seen::Unknown(_) => panic!("the world knows its datastores"),
    }
}

/// Every datastore of a shop as it is when all is well.
pub fn settled(shop: &ValidatedShop, mut seen: Observed) -> Observed {
    let components = component::all(shop);
    let plans = components.iter().map(|component| component.plan(shop, &empty_world()));
    let objects: Vec<Object> = plans.flat_map(|plan| plan.expect("a plan").objects).collect();
    let sets = objects.iter().filter(|object| object.kind() == "StatefulSet");
    let sets: Vec<StatefulSet> = sets
        .filter_map(Object::applied)
        .map(|set| serde_json::from_value(set.clone()).expect("a StatefulSet"))
        .collect();
    seen.datastores = Seen::Known(component::if_healthy(&sets));
    seen
}

pub fn requesting(mut pod: Pod, container: &str, cpu: &str) -> Pod {
    let containers = serde_json::json!([{"name": container, "resources": {"requests": {"cpu": cpu}}}]);
    pod.spec.get_or_insert_default().containers = serde_json::from_value(containers).expect("containers");
    pod
}
