//! A shop is not settled while a Deployment replaces its pods, although the outdated pods pass the synthetic order.

use super::*;
use crate::fixtures::{evicted, stranded, without_image};
use crate::names::{self, TEMPLATE_ANNOTATION};
use crate::object::{Body, Held, Object, Wave};
use k8s_openapi::api::core::v1::Pod;
use serde_json::{Value, json};

fn workload(digest: &str) -> Value {
    json!({
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": "demo-order", "labels": names::labels("demo", "service", "order")},
        "spec": {"selector": {}, "template": {"metadata": {"annotations": {TEMPLATE_ANNOTATION: digest}}}},
    })
}

fn made_from(digest: &str) -> Pod {
    let mut pod = pod("demo", "service", "order", &format!("demo-order-{digest}"));
    pod.metadata.annotations = Some([(TEMPLATE_ANNOTATION.into(), digest.into())].into());
    pod
}

/// A shop whose plan has the template `new`.
fn shop_with(live: Value, pods: Vec<Pod>, is_held: bool) -> ShopDeployment {
    let mut plan = plan(State::Ready);
    plan.objects.push(Object {
        component: "service/order".into(),
        wave: Wave::Work,
        body: Body::Applied(workload("new")),
    });
    plan.held.extend(is_held.then(|| Held {
        kind: "Deployment".into(),
        name: "demo-order".into(),
        field: "/spec/template".into(),
    }));
    let seen = Observed {
        deployments: Seen::Known(vec![serde_json::from_value(live).unwrap()]),
        pods: Seen::Known(pods),
        ..tested(1, true)
    };
    after(ready_shop(), &plan, &seen, 60)
}

fn reconciling(live: &str, pods: Vec<Pod>, is_held: bool) -> String {
    let shop = shop_with(workload(live), pods, is_held);
    let found = find(&shop, "Reconciling");
    format!("{} {} {}", found.status, found.reason, found.message)
}

const PROGRESSING: &str = "True Progressing demo-order: its pods are being replaced";
const SETTLED: &str = "False Settled ";

#[test]
fn a_rollout_counts_from_the_reconcile_that_applies_it_until_the_last_outdated_pod_stops() {
    let (old, new) = (made_from("old"), made_from("new"));
    for (live, pods, expected) in [
        ("old", vec![old.clone()], PROGRESSING),
        ("new", vec![old.clone()], PROGRESSING),
        ("new", vec![old.clone(), new.clone()], PROGRESSING),
        ("new", vec![stranded(old.clone()), new.clone()], SETTLED),
        ("new", vec![evicted(old.clone(), "ReplicaSet"), new.clone()], SETTLED),
        ("new", vec![new.clone()], SETTLED),
    ] {
        let names = Vec::from_iter(pods.iter().map(|it| it.metadata.name.clone()));
        assert_eq!(reconciling(live, pods, false), expected, "{live}: {names:?}");
    }
}

#[test]
fn a_template_that_waits_for_an_upgrade_is_not_a_rollout() {
    assert_eq!(reconciling("old", vec![made_from("old")], true), SETTLED);
    assert_eq!(reconciling("old", vec![made_from("older")], true), PROGRESSING);
}

#[test]
fn a_rollout_that_cannot_finish_stalls_the_shop_instead() {
    let reasons = |live, new| {
        let shop = shop_with(live, vec![made_from("old"), new], false);
        ["Reconciling", "Stalled"].map(|kind| condition(&shop, kind).1.to_owned())
    };
    let missing = without_image(made_from("new"));
    assert_eq!(reasons(workload("new"), missing), ["Settled", "PodCannotStart"]);

    let mut late = workload("new");
    let exceeded = json!({"type": "Progressing", "status": "False", "reason": "ProgressDeadlineExceeded"});
    late["status"] = json!({"observedGeneration": 2, "conditions": [exceeded]});
    for (generation, expected) in [(2, ["Settled", "RolloutFailed"]), (3, ["Progressing", "NotStalled"])] {
        late["metadata"]["generation"] = json!(generation);
        assert_eq!(reasons(late.clone(), made_from("new")), expected);
    }
}
