use super::*;
use crate::fixtures::{empty_world, pod};
use crate::observed::Seen;
use serde_json::{Value, json};

fn set() -> StatefulSet {
    let set = json!({
        "metadata": {
            "name": "demo-orders-0", "uid": "its", "labels": names::labels("demo", "postgres", "orders-0"),
            "annotations": {names::COMPONENT_ANNOTATION: "postgres/orders"},
        },
        "spec": {"replicas": 2, "selector": {}, "template": {}},
    });
    serde_json::from_value(set).expect("a StatefulSet")
}

fn event(second: u32, uid: &str, message: &str) -> Event {
    let event = json!({
        "metadata": {}, "involvedObject": {"uid": uid}, "reason": "FailedCreate", "message": message,
        "lastTimestamp": format!("2026-01-01T00:00:{second:02}Z"),
    });
    serde_json::from_value(event).expect("an Event")
}

/// What is said of `demo-orders-0` while only its first pod exists.
fn told(events: &[Event]) -> Option<String> {
    let (mut sets, pods) = ([set()], [pod("demo", "postgres", "orders-0", "demo-orders-0-0")]);
    add_conditions(&mut sets, &pods, events);
    let seen = Observed {
        stateful_sets: Seen::Known(sets.into()),
        pods: Seen::Known(pods.into()),
        ..empty_world()
    };
    assert!(is_pod_missing(&seen));
    of(&seen, "postgres", "orders-0")
}

#[test]
fn the_last_attempt_to_create_a_missing_pod_counts() {
    let failed = |pod: &str| format!("Create Pod {pod} in StatefulSet demo-orders-0 failed error: no");
    let created = "Create Pod demo-orders-0-1 in StatefulSet demo-orders-0 successful";
    let refused = event(2, "its", &failed("demo-orders-0-1"));
    assert!(told(&[event(1, "its", created), refused.clone()]).is_some());
    for others in [
        vec![],
        vec![refused, event(3, "its", created)],
        vec![event(2, "its", &failed("demo-orders-0-0"))],
        vec![event(2, "that of an earlier one", &failed("demo-orders-0-1"))],
    ] {
        assert_eq!(told(&others), None, "{others:?}");
    }
}

#[test]
fn a_refusal_names_the_rule_and_what_to_change() {
    let table = [
        (
            "exceeded quota: team, requested: pods=1, used: pods=4, limited: pods=4",
            "; raise this ResourceQuota or request less in spec.postgres.orders",
        ),
        (
            "exceeded quota: team, requested: requests.storage=9Gi, used: requests.storage=0",
            "; raise this ResourceQuota or, if the volume does not exist yet, remove \
         spec.postgres.orders.storage.size and then set a smaller size",
        ),
        (
            "failed quota: team: must specify limits.cpu for: postgres",
            "; a LimitRange with defaults adds them",
        ),
        (
            "maximum memory usage per Container is 1Gi, but limit is 2Gi",
            "; change the namespace's LimitRange or the resources in spec.postgres.orders",
        ),
        ("ValidatingAdmissionPolicy 'team' denied request: no", ""),
    ];
    for (rule, way_out) in table {
        let error = format!("pods \"demo-orders-0-1\" is forbidden: {rule}");
        let message = format!("Create Pod demo-orders-0-1 in StatefulSet demo-orders-0 failed error: {error}");
        let wanted = format!("demo-orders-0: its pods are refused: {rule}{way_out}");
        assert_eq!(told(&[event(1, "its", &message)]), Some(wanted));
    }
}

#[test]
fn a_deployment_says_it_itself() {
    let failure = |status: &str| -> Value {
        let message = "admission webhook \"team\" denied the request:\n\nno label";
        json!({"type": "ReplicaFailure", "status": status, "message": message})
    };
    let of = |status: &str| {
        let deployment = json!({"metadata": {"name": "demo-user"}, "status": {"conditions": [failure(status)]}});
        let seen = Observed {
            deployments: Seen::Known(vec![serde_json::from_value(deployment).expect("a Deployment")]),
            ..empty_world()
        };
        all(&seen, |_| true).collect::<Vec<_>>()
    };
    let wanted = "demo-user: its pods are refused: admission webhook \"team\" denied the request: no label";
    assert_eq!(of("True"), [wanted]);
    assert!(of("False").is_empty());
}
