use super::*;
use crate::decide;
use crate::digest::digest_of;
use crate::fixtures::{self, deployment, empty_world, inputs};
use crate::inputs::Inputs;
use crate::observed::{Seen, SyntheticOrder};
use crate::passwords::{Passwords, Step};
use jiff::SignedDuration;
use k8s_openapi::api::core::v1::Pod;
use serde_json::{from_value, json};

const TINY: &str = "audience: {dailyActiveUsers: 10k}";

/// The next deadlines, in seconds from the start. Each is found by a reconcile just after the previous one.
fn seconds(object: &ShopDeployment, seen: &Observed, count: usize) -> Vec<i64> {
    let (start, mut found) = (inputs().now, Vec::new());
    let mut shop = decide::validated(object, &inputs(), seen).unwrap();
    while found.len() < count
        && let Some(deadline) = next(object, &shop, seen)
    {
        found.push(deadline.duration_since(start).as_secs());
        shop.now = deadline + SignedDuration::from_millis(1);
    }
    found
}

fn with_new_pod(mut pod: Pod) -> Observed {
    pod.metadata.creation_timestamp = Some(inputs().now.into());
    Observed {
        pods: Seen::Known(vec![pod]),
        ..empty_world()
    }
}

#[test]
fn a_shop_whose_datastores_never_answer_has_one_deadline_and_the_same_plan_until_then() {
    let object = deployment(TINY);
    let seen = with_new_pod(fixtures::pod("demo", "redis", "redis", "demo-redis-0"));
    assert_eq!(seconds(&object, &seen, 9), [900]);
    let [first, before, after] = [0, 899, 901].map(|seconds| {
        let now = inputs().now + SignedDuration::from_secs(seconds);
        let shop = decide::validated(&object, &Inputs { now, ..inputs() }, &seen).unwrap();
        decide::planned(shop, &seen).unwrap()
    });
    assert!(!first.plan.waiting.is_empty() && !has_operation_in_progress(&object, &first, &seen));
    let [first, before, after] = [first, before, after].map(|planned| digest_of(&planned.plan));
    assert!(first == before && first != after);
}

#[test]
fn a_pod_that_is_not_ready_has_deadlines() {
    let pod = fixtures::without_image(fixtures::pod("demo", "redis", "redis", "demo-redis-0"));
    assert_eq!(seconds(&deployment(TINY), &with_new_pod(pod), 9), [120, 300, 900]);
}

#[test]
fn a_maintenance_window_has_deadlines_when_it_opens_and_closes() {
    // The fixture's clock shows 16:00 UTC.
    let object = deployment("maintenanceWindows: [{start: '17:00', duration: 1h, timeZone: UTC}]");
    assert_eq!(seconds(&object, &empty_world(), 3), [3600, 7200, 90_000]);
}

#[test]
fn a_password_rotation_and_a_synthetic_order_have_deadlines() {
    let passwords = Passwords {
        step: Step(1),
        updated: inputs().now,
        ..Passwords::default()
    };
    let order = SyntheticOrder {
        at: inputs().now.to_string(),
        generation: 1,
        succeeded: true,
        tier: None,
        message: String::new(),
    };
    let seen = Observed {
        passwords: Seen::Known(passwords),
        synthetic_order: Seen::Known(order),
        ..empty_world()
    };
    assert_eq!(seconds(&deployment(TINY), &seen, 9), [120, 180, 1200]);
}

#[test]
fn restore_points_are_due_every_two_minutes() {
    let store = "store: {endpoint: 'https://s3.example.com', secretRef: {name: s3}}";
    let object = deployment(&format!(
        "backup: {{bucket: copies, keySecretRef: {{name: key}}, {store}}}"
    ));
    let found = seconds(&object, &empty_world(), 2);
    assert!(found[0] <= 120 && found[1] == found[0] + 120, "{found:?}");
}

#[test]
fn an_autoscaler_has_deadlines_and_a_raised_minimum_is_an_operation() {
    let (object, now) = (deployment(TINY), inputs().now);
    let state = json!({"floor": {"pods": 3}, "hold": {"Until": now + SignedDuration::from_secs(7)}});
    let inactive = json!({"type": "ScalingActive", "status": "False", "lastTransitionTime": now});
    let annotations = json!({(crate::names::AUTOSCALING_ANNOTATION): state.to_string()});
    let autoscaler = json!({
        "metadata": {"name": "demo-other", "annotations": annotations},
        "status": {"desiredReplicas": 3, "conditions": [inactive]},
    });
    let seen = Observed {
        autoscalers: Seen::Known(vec![from_value(autoscaler).unwrap()]),
        ..empty_world()
    };
    assert_eq!(seconds(&object, &seen, 9), [7, 300]);
    let planned = decide::planned(decide::validated(&object, &inputs(), &seen).unwrap(), &seen).unwrap();
    assert!(has_operation_in_progress(&object, &planned, &seen));
}
