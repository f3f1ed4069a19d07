//! What a plan would change, for people and for machines, before anything is done. Comes in: the plan and the objects as
//! they are (of the cluster, or of another plan). Goes out: which objects change, in which fields, and which pods restart
//! and why. Only fields the plan writes are compared; what others added to an object is not the operator's.

mod field;
mod kept;
mod print;
mod sizing;

use crate::component;
use crate::decide::Planned;
use crate::names;
use crate::object::{Object, Plan};
use crate::observed::Observed;
use crate::operation::held_templates;
use crate::operation::migrate_from_single_process::retired;
use crate::shop::ValidatedShop;
use crate::task::Task;
use field::{Field, fields};
pub use kept::{Kept, kept};
use serde::Serialize;
use serde_json::Value;
pub use sizing::Sizing;
use std::collections::BTreeMap;

#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Explanation {
    /// `namespace/name`.
    pub shop: String,
    pub changes: Vec<Change>,
    pub unchanged: usize,
    #[serde(flatten)]
    pub sizing: Sizing,
}

/// Objects of one kind and component that change alike.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Change {
    pub verb: Verb,
    pub kind: String,
    pub component: String,
    pub names: Vec<String>,
    pub fields: Vec<Field>,
    /// Which pods restart, how and why; absent when none does.
    pub restarts: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Verb {
    Create,
    Change,
    Delete,
}

/// With what a pass puts off until something else serves: new services, the gateway's turn to them, and the end of the old ones.
pub fn to_its_end(Planned { shop, plan }: &Planned, seen: &Observed) -> Plan {
    let unhindered = Observed {
        deployments: Observed::nothing().deployments,
        ..seen.clone()
    };
    let mut later = crate::plan(shop, &unhindered).unwrap_or_default().objects;
    later.retain(|it| {
        !plan
            .objects
            .iter()
            .any(|now| (now.kind(), now.name()) == (it.kind(), it.name()))
    });
    let mut plan = plan.clone();
    plan.objects.append(&mut later);
    plan.keep.retain(|id| retired(shop).all(|gone| gone != *id));
    plan
}

pub fn explain(shop: &ValidatedShop, plan: &Plan, before: &[Value]) -> Explanation {
    let live: BTreeMap<(&str, &str), &Value> = before.iter().map(|object| (key(object), object)).collect();
    let mut explanation = Explanation::default();
    let mut restarted: Vec<u64> = Vec::new();
    // Pods among the objects only test a new template.
    for object in plan.objects.iter().filter(|object| object.kind() != "Pod") {
        let found = live.get(&(object.kind(), object.name()));
        match (object.applied(), found) {
            (None, Some(_)) => explanation.unchanged += 1,
            (_, None) => merge(
                &mut explanation.changes,
                &mut restarted,
                change(object, Verb::Create, vec![]),
                0,
            ),
            (Some(body), Some(found)) => {
                let autoscaler = live.get(&("HorizontalPodAutoscaler", object.name()));
                let (fields, mut pods) = compare(
                    body,
                    found,
                    autoscaler.and_then(|it| it["spec"]["minReplicas"].as_u64()),
                );
                if shop.suspend || found["spec"]["replicas"] == 0 {
                    pods = held_templates::restarts_after_resuming(plan, object).into();
                }
                if fields.is_empty() {
                    explanation.unchanged += 1;
                } else {
                    merge(
                        &mut explanation.changes,
                        &mut restarted,
                        change(object, Verb::Change, fields),
                        pods,
                    );
                }
            }
        }
    }
    for name in plan.secrets().filter(|name| !live.contains_key(&("Secret", *name))) {
        let secret = serde_json::json!({"kind": "Secret", "metadata": {"name": name}});
        let creation = Change {
            verb: Verb::Create,
            component: component::PREREQUISITES.into(),
            ..deletion(&secret)
        };
        merge(&mut explanation.changes, &mut restarted, creation, 0);
    }
    for growth in plan.tasks.iter().filter_map(growth) {
        merge(&mut explanation.changes, &mut restarted, growth, 0);
    }
    for gone in before.iter().filter(|object| is_gone(object, plan)) {
        merge(&mut explanation.changes, &mut restarted, deletion(gone), 0);
    }
    for (change, pods) in explanation.changes.iter_mut().zip(restarted) {
        change.restarts = restarts(change, pods).map(|restarts| match &shop.next_window {
            Some(opens) if change.kind == "StatefulSet" && !component::only_watches(&change.component) => {
                format!("{restarts}; not before the maintenance window of {opens}")
            }
            _ if shop.suspend => format!("{restarts}; once the shop has resumed as it was"),
            _ => restarts,
        });
    }
    explanation.shop = format!("{}/{}", shop.namespace, shop.name);
    explanation.sizing.capacity = plan.capacity.clone();
    explanation
}

fn key(object: &Value) -> (&str, &str) {
    (
        object["kind"].as_str().unwrap_or_default(),
        object["metadata"]["name"].as_str().unwrap_or_default(),
    )
}

fn change(object: &Object, verb: Verb, fields: Vec<Field>) -> Change {
    let names = vec![object.name().to_owned()];
    Change {
        verb,
        kind: object.kind().into(),
        component: object.component.0.clone(),
        names,
        fields,
        restarts: None,
    }
}

fn deletion(object: &Value) -> Change {
    let (kind, name) = key(object);
    let component = object["metadata"]["annotations"][names::COMPONENT_ANNOTATION]
        .as_str()
        .unwrap_or_default();
    let names = vec![name.to_owned()];
    Change {
        verb: Verb::Delete,
        kind: kind.into(),
        component: component.into(),
        names,
        fields: vec![],
        restarts: None,
    }
}

/// A claim belongs to its StatefulSet, so it is no object of the plan.
fn growth(task: &Task) -> Option<Change> {
    let Task::GrowVolume {
        component,
        claim,
        from,
        to,
    } = task
    else {
        return None;
    };
    let size = Field {
        path: "spec.resources.requests.storage".into(),
        from: from.clone(),
        to: to.clone(),
    };
    Some(Change {
        verb: Verb::Change,
        kind: "PersistentVolumeClaim".into(),
        component: component.0.clone(),
        names: vec![claim.clone()],
        fields: vec![size],
        restarts: None,
    })
}

/// Fields that differ, and how many pods restart for it.
fn compare(body: &Value, found: &Value, autoscaled: Option<u64>) -> (Vec<Field>, u64) {
    let digest =
        |object: &Value| object["spec"]["template"]["metadata"]["annotations"][names::TEMPLATE_ANNOTATION].clone();
    let replaced = !digest(body).is_null() && digest(body) != digest(found);
    let pods = found["spec"]["replicas"]
        .as_u64()
        .or(autoscaled)
        .or(body["spec"]["replicas"].as_u64())
        .unwrap_or(1)
        // Those that go are not restarted, and nobody hands over to them.
        .min(body["spec"]["replicas"].as_u64().unwrap_or(u64::MAX));
    (fields(body, found), if replaced { pods } else { 0 })
}

/// Alike: the same kind and component, and the same fields with the same values.
fn merge(changes: &mut Vec<Change>, restarted: &mut Vec<u64>, change: Change, pods: u64) {
    let alike = |other: &Change| {
        (other.verb, &other.kind, &other.component, &other.fields)
            == (change.verb, &change.kind, &change.component, &change.fields)
    };
    match changes.iter().position(alike) {
        Some(at) => {
            changes[at].names.extend(change.names);
            restarted[at] += pods;
        }
        None => {
            changes.push(change);
            restarted.push(pods);
        }
    }
}

fn is_gone(object: &Value, plan: &Plan) -> bool {
    let (kind, name) = key(object);
    let managed = object["metadata"]["labels"][names::MANAGED_BY] == names::OPERATOR;
    let component = object["metadata"]["annotations"][names::COMPONENT_ANNOTATION].as_str();
    let kept = component.is_none_or(|component| plan.keep.iter().any(|keep| keep.0 == component));
    let planned = plan
        .objects
        .iter()
        .any(|object| (object.kind(), object.name()) == (kind, name));
    managed && !kept && !planned && !matches!(kind, "Pod" | "PersistentVolumeClaim" | "Secret")
}

fn restarts(change: &Change, pods: u64) -> Option<String> {
    let each = if pods == 1 {
        "1 pod".to_owned()
    } else {
        format!("{pods} pods, one at a time")
    };
    let sets = u64::try_from(change.names.len()).unwrap_or(u64::MAX);
    match change.kind.as_str() {
        _ if pods == 0 => None,
        "Deployment" if pods == 1 => Some("replaces 1 pod, the new one first".into()),
        "Deployment" => Some(format!("replaces {pods} pods gradually, new ones first")),
        _ if pods <= sets => {
            let tested = if changes_image_or_resources(change) {
                ", once a preflight pod has tested the new template"
            } else {
                ""
            };
            Some(format!("restarts {each}{tested} (unavailable for a few seconds)"))
        }
        _ => {
            let order =
                component::engine(&change.component).map_or("one after another", |engine| engine.restart_order());
            Some(format!("restarts {each}: {order}"))
        }
    }
}

/// Where a new template may fail to start, so that its test is worth a word.
fn changes_image_or_resources(change: &Change) -> bool {
    let mut steps = change.fields.iter().flat_map(|field| field.path.split('.'));
    steps.any(|step| matches!(step, "image" | "resources"))
}

#[cfg(test)]
mod tests;
