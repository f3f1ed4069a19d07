//! The volumes of a broker with three nodes: they grow, its StatefulSet follows, and a person is told what is wrong.

use super::*;
use crate::component::rabbitmq;
use crate::datastore::View;
use crate::fixtures::{datastores, deployment, empty_world, inputs, pod};
use crate::object::{Object, Plan};
use crate::observed::{Seen, TaskOutcome};
use crate::validate::validate;
use crate::validation::ImmutableShape;

const SET: &str = "demo-rabbitmq";
const LARGER: &str = "rabbitmq: {storage: {size: 20Gi}}";

/// The plan of a spec for what there is.
fn planned(spec: &str, seen: &Observed) -> Plan {
    let shape = ImmutableShape::of(seen).expect("all is known");
    let shop = validate(&deployment(spec), &inputs(), &shape).expect("it is valid");
    crate::plan(&shop, seen).expect("it can be planned")
}

fn set(plan: &Plan) -> &Object {
    let is_it = |object: &&Object| (object.kind(), object.name()) == ("StatefulSet", SET);
    plan.objects.iter().find(is_it).expect("it is planned")
}

/// What later members get.
fn template(plan: &Plan) -> String {
    let size = set(plan).applied().and_then(|set| set.pointer(TEMPLATE));
    size.and_then(Value::as_str).expect("a size").to_owned()
}

/// How many claims are to grow.
fn growing(plan: &Plan) -> usize {
    let grows = |task: &&Task| matches!(task, Task::GrowVolume { .. });
    plan.tasks.iter().filter(grows).count()
}

/// The StatefulSet was made with 5Gi. Each claim asks for the first size of its pair and has the second.
fn world(volumes: &[(&str, &str)]) -> Observed {
    let made = planned("rabbitmq: {storage: {size: 5Gi}}", &empty_world());
    let claim = |(ordinal, (request, capacity)): (usize, &(&str, &str))| {
        let claim = json!({
            "metadata": {"name": format!("data-{SET}-{ordinal}")},
            "spec": {"storageClassName": "fast", "resources": {"requests": {"storage": request}}},
            "status": {"phase": "Bound", "capacity": {"storage": capacity}},
        });
        serde_json::from_value(claim).expect("a claim")
    };
    Observed {
        claims: Seen::Known(volumes.iter().enumerate().map(claim).collect()),
        ..after(&made)
    }
}

/// The StatefulSet of a plan exists.
fn after(plan: &Plan) -> Observed {
    let set = set(plan).applied().expect("a whole object").clone();
    Observed {
        stateful_sets: Seen::Known(vec![serde_json::from_value(set).expect("a StatefulSet")]),
        ..empty_world()
    }
}

/// How the broker is said to do, if nothing else is to be said of it.
fn told(seen: &Observed) -> (State, String) {
    let mut part = ComponentPlan {
        objects: vec![set(&planned(LARGER, seen)).clone()],
        ..ComponentPlan::default()
    };
    let mut health = Health::new(State::Ready, "", 3, 3);
    plan(&"rabbitmq".into(), &mut part, &mut health, false, seen);
    (health.state, health.message)
}

#[test]
fn volumes_grow_before_their_stateful_set_is_replaced() {
    let grown = |spec: &str, request: &str, capacity: &str| {
        let volume = (request, capacity);
        // The last one was left by a pod that is gone.
        let plan = planned(spec, &world(&[volume, volume, volume, ("1Gi", "1Gi")]));
        (growing(&plan), template(&plan))
    };
    assert_eq!(grown(LARGER, "5Gi", "5Gi"), (3, "5Gi".into()));
    assert_eq!(grown(LARGER, "20Gi", "5Gi"), (0, "5Gi".into()));
    assert_eq!(grown(LARGER, "20Gi", "20Gi"), (0, "20Gi".into()));
    // If the operator ended in between, what is pending would be forgotten.
    for pending in [
        "{suspend: true, rabbitmq: {storage: {size: 20Gi}}}",
        "rabbitmq: {image: new, storage: {size: 20Gi}}",
    ] {
        assert_eq!(grown(pending, "20Gi", "20Gi"), (0, "5Gi".into()), "{pending}");
    }
}

/// The request is in the template that would go.
#[test]
fn a_restart_that_somebody_asked_for_comes_first() {
    let mut seen = world(&[("20Gi", "20Gi"); 3]);
    if let Seen::Known(sets) = &mut seen.stateful_sets {
        let template = &mut sets[0].spec.as_mut().expect("a spec").template;
        let annotations = &mut template.metadata.as_mut().expect("metadata").annotations;
        let annotations = annotations.get_or_insert_default();
        annotations.insert(names::RESTARTED_ANNOTATION.into(), "noon".into());
    }
    let mut node = pod("demo", "rabbitmq", "rabbitmq", "demo-rabbitmq-0");
    seen.pods = Seen::Known(vec![node.clone()]);
    assert_eq!(template(&planned(LARGER, &seen)), "5Gi");
    let annotations = node.metadata.annotations.get_or_insert_default();
    annotations.insert(names::RESTARTED_ANNOTATION.into(), "noon".into());
    seen.pods = Seen::Known(vec![node]);
    assert_eq!(template(&planned(LARGER, &seen)), "20Gi");
}

#[test]
fn later_members_get_what_somebody_gave_the_others() {
    let seen = world(&[("5Gi", "5Gi"), ("50Gi", "50Gi"), ("5Gi", "5Gi")]);
    for spec in ["{}", "rabbitmq: {storage: {size: 5Gi}}"] {
        let first = planned(spec, &seen);
        assert_eq!((growing(&first), template(&first)), (0, "50Gi".into()));
        // The spec is as valid as before, and nothing is left to do.
        let replaced = Observed {
            claims: seen.claims.clone(),
            ..after(&first)
        };
        let then = planned(spec, &replaced);
        assert_eq!((growing(&then), template(&then)), (0, "50Gi".into()));
        let away = Observed {
            stateful_sets: Seen::Known(vec![]),
            ..seen.clone()
        };
        assert_eq!(template(&planned(spec, &away)), "50Gi");
    }
}

#[test]
fn a_class_that_cannot_expand_is_told_with_the_way_out() {
    let mut seen = world(&[("5Gi", "5Gi"), ("20Gi", "20Gi"), ("20Gi", "20Gi")]);
    let grows = "volume data-demo-rabbitmq-0 grows from 5Gi to 20Gi";
    assert_eq!(told(&seen), (State::Ready, grows.into()));
    let outcome = TaskOutcome {
        succeeded: false,
        message: "the storageclass that provisions the pvc must support resize".into(),
        digest: String::new(),
    };
    seen.done.insert("grow_volume data-demo-rabbitmq-0".into(), outcome);
    let stays = "spec.rabbitmq.storage.size: volume data-demo-rabbitmq-0 stays at 5Gi: StorageClass fast does not \
                 allow expansion; set its allowVolumeExpansion or remove the field";
    assert_eq!(told(&seen), (State::Degraded, stays.into()));
    assert_eq!(growing(&planned("{}", &seen)), 0, "the field was taken out");
}

/// Of three volumes the first was asked to grow to this size, and cannot.
fn stuck_at(request: &str) -> Observed {
    let mut seen = world(&[(request, "5Gi"), ("20Gi", "20Gi"), ("20Gi", "20Gi")]);
    if let Seen::Known(claims) = &mut seen.claims {
        let error = json!([{"type": "ControllerResizeError", "status": "True", "message": "too large for its disk"}]);
        claims[0].status.as_mut().expect("a status").conditions = serde_json::from_value(error).expect("conditions");
    }
    seen
}

#[test]
fn a_volume_that_cannot_grow_any_more_is_told() {
    let stays = "spec.rabbitmq.storage.size: volume data-demo-rabbitmq-0 stays at 5Gi: too large for its disk; \
                 to request less, remove the field and then set a smaller size";
    assert_eq!(told(&stuck_at("20Gi")), (State::Degraded, stays.into()));
}

#[test]
fn a_size_that_the_storage_cannot_deliver_can_be_corrected() {
    let plan = planned(LARGER, &stuck_at("500Gi"));
    let sizes = plan.tasks.iter().filter_map(|task| match task {
        Task::GrowVolume { from, to, .. } => Some((from.as_str(), to.as_str())),
        _ => None,
    });
    assert_eq!(sizes.collect::<Vec<_>>(), [("500Gi", "20Gi")]);
}

/// Such as while a quota refuses the claims.
#[test]
fn a_size_can_be_lowered_until_the_first_volume_is_made() {
    let mut seen = after(&planned(LARGER, &empty_world()));
    if let Seen::Known(sets) = &mut seen.stateful_sets {
        sets[0].metadata.uid = Some("its".into());
    }
    assert_eq!(template(&planned("{}", &seen)), "20Gi", "the field was taken out");
    assert_eq!(template(&planned("rabbitmq: {storage: {size: 5Gi}}", &seen)), "5Gi");
}

#[test]
fn the_fullest_volume_is_told_in_steps() {
    let with = |size: &str, gigabytes: [u64; 2]| {
        let mut seen = world(&[(size, size); 3]);
        let node = |ordinal: usize| format!("rabbit@{SET}-{ordinal}.demo-rabbitmq-pods.default.svc");
        let free = gigabytes.into_iter().enumerate();
        let view = rabbitmq::View {
            free_space: free.map(|(ordinal, free)| (node(ordinal), free << 30)).collect(),
            ..rabbitmq::View::default()
        };
        datastores(&mut seen).insert(SET.into(), Seen::Known(View::RabbitMq(view)));
        told(&seen)
    };
    assert_eq!(with("20Gi", [3, 3]), (State::Ready, String::new()));
    assert_eq!(with("2Ti", [20, 20]), (State::Ready, String::new()), "enough room");
    let low = "volume data-demo-rabbitmq-1 has less than 10 % free: raise spec.rabbitmq.storage.size";
    assert_eq!(with("20Gi", [2, 1]), (State::Degraded, low.into()));
}

#[test]
fn a_claim_that_was_deleted_under_its_pod_is_told() {
    let mut seen = world(&[("20Gi", "20Gi")]);
    seen.pods = Seen::Known(vec![pod("demo", "rabbitmq", "rabbitmq", "demo-rabbitmq-0")]);
    assert_eq!(told(&seen).0, State::Ready);
    if let Seen::Known(claims) = &mut seen.claims {
        claims[0].metadata.deletion_timestamp = Some(inputs().now.into());
    }
    let (state, words) = told(&seen);
    assert!(
        state == State::Degraded && words.contains("data-demo-rabbitmq-0 was deleted"),
        "{words}"
    );
}
