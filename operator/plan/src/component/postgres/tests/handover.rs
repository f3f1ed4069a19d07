//! Who hands over when pods of several databases are stopped.

use super::super::handover::handover;
use super::super::health::why_no_ready_primary;
use super::{View, set_view};
use crate::component::postgres::Task;
use crate::component::workload_status::WorkloadStatus;
use crate::datastore::DatastoreTask;
use crate::fixtures::{datastores, empty_world, pod, stranded, without_image};
use crate::observed::{Observed, Seen, TaskOutcome};
use k8s_openapi::api::core::v1::Pod;
use serde_json::json;

/// Two databases with a standby each; these pods are being stopped.
fn stopping(pods: &[&str]) -> Observed {
    let mut seen = empty_world();
    for scope in ["demo-orders-0", "demo-orders-1"] {
        set_view(&mut seen, scope, View::healthy(scope, 2, 0));
    }
    let stopped = pods.iter().map(|name| {
        let mut pod = pod("demo", "postgres", "orders", name);
        pod.metadata.deletion_timestamp = Some(serde_json::from_str("\"2026-01-01T00:00:00Z\"").unwrap());
        pod
    });
    seen.pods = Seen::Known(stopped.collect());
    seen
}

fn to(scope: &str, seen: &Observed) -> Option<String> {
    match handover(scope, seen)? {
        crate::Task::Datastore(DatastoreTask::Postgres(Task::Switchover { members, from, to, .. })) => {
            let asked = members.iter().any(|member| member.pod == from);
            assert!(asked, "only then does it act at once");
            Some(to)
        }
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_primary_that_waits_to_hand_over_is_not_called_missing() {
    for (role, words) in [
        ("primary", "demo-orders-0-0 is terminating"),
        ("replica", "no primary yet"),
    ] {
        let mut seen = stopping(&["demo-orders-0-0"]);
        if let Seen::Known(pods) = &mut seen.pods {
            pods[0]
                .metadata
                .labels
                .get_or_insert_default()
                .insert("role".into(), role.into());
        }
        let told = why_no_ready_primary(&WorkloadStatus::of(&seen, "postgres", "orders").unwrap());
        assert!(told.contains(words), "{told}");
    }
}

#[test]
fn primaries_hand_over_one_after_the_other() {
    let mut seen = stopping(&["demo-orders-0-0", "demo-orders-1-0"]);
    assert_eq!(to("demo-orders-0", &seen).as_deref(), Some("demo-orders-0-1"));
    assert_eq!(to("demo-orders-1", &seen), None);
    // While the first one is at it, it has no primary.
    let mut between = View::healthy("demo-orders-0", 2, 0);
    between.members[0].state = "stopping".into();
    set_view(&mut seen, "demo-orders-0", between);
    assert_eq!(to("demo-orders-1", &seen), None);
    set_view(&mut seen, "demo-orders-0", View::healthy("demo-orders-0", 2, 1));
    assert_eq!(to("demo-orders-0", &seen), None);
    assert_eq!(to("demo-orders-1", &seen).as_deref(), Some("demo-orders-1-1"));
}

#[test]
fn nobody_hands_over_while_services_move() {
    let mut seen = stopping(&["demo-orders-0-0"]);
    let mut service = pod("demo", "service", "order", "demo-order-6c4f-x2v5k");
    let owner = json!([{"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "x", "uid": "x", "controller": true}]);
    service.metadata.owner_references = serde_json::from_value(owner).unwrap();
    let set = |seen: &mut Observed, service: &Pod| match &mut seen.pods {
        Seen::Known(pods) => {
            pods.truncate(1);
            pods.push(service.clone());
        }
        other => panic!("{other:?}"),
    };
    set(&mut seen, &service);
    assert_ne!(to("demo-orders-0", &seen), None);
    service.status.as_mut().unwrap().conditions = None;
    set(&mut seen, &service);
    assert_eq!(to("demo-orders-0", &seen), None);
    // That may take for ever.
    set(&mut seen, &stranded(service.clone()));
    assert_ne!(to("demo-orders-0", &seen), None);
    set(&mut seen, &without_image(service));
    assert_ne!(to("demo-orders-0", &seen), None);
}

#[test]
fn who_cannot_hand_over_holds_up_nobody() {
    let seen = stopping(&["demo-orders-0-0", "demo-orders-0-1", "demo-orders-1-0"]);
    assert_eq!(to("demo-orders-0", &seen), None);
    assert_eq!(to("demo-orders-1", &seen).as_deref(), Some("demo-orders-1-1"));
}

#[test]
fn who_was_refused_holds_up_nobody() {
    let mut seen = stopping(&["demo-orders-0-0", "demo-orders-1-0"]);
    let refused = handover("demo-orders-0", &seen).unwrap();
    let outcome = TaskOutcome {
        succeeded: false,
        message: "no good candidates".into(),
        digest: refused.digest(),
    };
    seen.done.insert(refused.key(), outcome);
    assert_eq!(to("demo-orders-0", &seen), None);
    assert_eq!(to("demo-orders-1", &seen).as_deref(), Some("demo-orders-1-1"));
}

#[test]
fn nobody_hands_over_without_need_or_knowledge() {
    let mut seen = stopping(&["demo-orders-0-1"]);
    assert_eq!(to("demo-orders-0", &seen), None);
    seen = stopping(&["demo-orders-0-0"]);
    datastores(&mut seen).insert("demo-orders-0".into(), Seen::Unknown("no answer".into()));
    assert_eq!(to("demo-orders-0", &seen), None);
}
