//! Pods that the API server refuses to create, because of a quota, a LimitRange, Pod Security or an admission webhook.
//! A Deployment has a condition that says so. A StatefulSet has only events, and gets that condition from them here.
//! Comes in: workloads and events. Goes out: why, and what to change.

use crate::names;
use crate::names::ALL_IN_ONE;
use crate::observed::Observed;
use crate::volume::size_field;
use k8s_openapi::api::apps::v1::{StatefulSet, StatefulSetCondition};
use k8s_openapi::api::core::v1::{Event, Pod};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;

const REPLICA_FAILURE: &str = "ReplicaFailure";
/// Conditions are read on one line.
const LONGEST: usize = 240;

/// Whether a StatefulSet has fewer pods than it should have.
pub fn is_pod_missing(seen: &Observed) -> bool {
    let (Some(sets), Some(pods)) = (seen.stateful_sets.known(), seen.pods.known()) else {
        return false;
    };
    sets.iter().any(|set| missing(set, pods).next().is_some())
}

/// To each StatefulSet whose pods are refused. `events`: those about the StatefulSets of the namespace.
pub fn add_conditions(sets: &mut [StatefulSet], pods: &[Pod], events: &[Event]) {
    for set in sets {
        let refusal = missing(set, pods).find_map(|pod| last_refusal(set, &pod, events));
        if let Some(message) = refusal {
            let conditions = &mut set.status.get_or_insert_default().conditions;
            conditions.get_or_insert_default().push(StatefulSetCondition {
                type_: REPLICA_FAILURE.into(),
                status: "True".into(),
                message: Some(message),
                ..StatefulSetCondition::default()
            });
        }
    }
}

/// The pods it should have and has not.
fn missing(set: &StatefulSet, pods: &[Pod]) -> impl Iterator<Item = String> {
    let name = set.metadata.name.as_deref().unwrap_or_default();
    let replicas = set.spec.as_ref().and_then(|spec| spec.replicas);
    let replicas = replicas.and_then(|count| u32::try_from(count).ok()).unwrap_or_default();
    let wanted = (0..replicas).map(move |ordinal| names::pod(name, ordinal));
    wanted.filter(move |wanted| !pods.iter().any(|pod| super::name(pod) == wanted))
}

/// Why the last attempt to create a pod failed. One that succeeded is an event too.
fn last_refusal(set: &StatefulSet, pod: &str, events: &[Event]) -> Option<String> {
    // `FailedCreate` or `SuccessfulCreate`.
    let is_creation = |event: &Event| event.reason.as_deref().is_some_and(|reason| reason.ends_with("Create"));
    let its = format!(" Pod {pod} in ");
    let is_attempt = |event: &&Event| {
        let message = event.message.as_deref().unwrap_or_default();
        event.involved_object.uid == set.metadata.uid && is_creation(event) && message.contains(&its)
    };
    let last = events
        .iter()
        .filter(is_attempt)
        .max_by_key(|event| event.last_timestamp.clone())?;
    let (_, error) = last.message.as_deref()?.split_once(" failed error: ")?;
    Some(error.to_owned())
}

/// Why the pods with these `component` and `name` labels are refused.
pub fn of(seen: &Observed, component: &str, name: &str) -> Option<String> {
    let has = |workload: &ObjectMeta, key: &str, value: &str| {
        let labels = workload.labels.as_ref();
        labels.is_some_and(|labels| labels.get(key).is_some_and(|label| label == value))
    };
    let mut all = failures(seen);
    let (workload, error) =
        all.find(|(workload, _)| has(workload, names::COMPONENT, component) && has(workload, names::NAME, name))?;
    Some(explain(workload, error))
}

/// The same of every workload that `counts`.
pub fn all(seen: &Observed, counts: fn(&ObjectMeta) -> bool) -> impl Iterator<Item = String> {
    failures(seen)
        .filter(move |(workload, _)| counts(workload))
        .map(|(workload, error)| explain(workload, error))
}

fn failures(seen: &Observed) -> impl Iterator<Item = (&ObjectMeta, &str)> {
    let is_failure = |kind: &str, status: &str| kind == REPLICA_FAILURE && status == "True";
    let deployments = seen.deployments.known().into_iter().flatten().filter_map(move |one| {
        let mut conditions = one.status.as_ref()?.conditions.iter().flatten();
        let failure = conditions.find(|condition| is_failure(&condition.type_, &condition.status))?;
        Some((&one.metadata, failure.message.as_deref()?))
    });
    let sets = seen.stateful_sets.known().into_iter().flatten().filter_map(move |one| {
        let mut conditions = one.status.as_ref()?.conditions.iter().flatten();
        let failure = conditions.find(|condition| is_failure(&condition.type_, &condition.status))?;
        Some((&one.metadata, failure.message.as_deref()?))
    });
    deployments.chain(sets)
}

/// The API server's words without the name of the pod, which is another one at each attempt, and what to change.
fn explain(workload: &ObjectMeta, error: &str) -> String {
    let name = workload.name.as_deref().unwrap_or_default();
    let beginnings = [" is forbidden: ", " is invalid: "];
    let rule = beginnings
        .into_iter()
        .find_map(|begin| Some(error.split_once(begin)?.1));
    // Some webhooks answer with several lines.
    let words: Vec<&str> = rule.unwrap_or(error).split_whitespace().collect();
    let words: String = words.join(" ").chars().take(LONGEST).collect();
    let component = workload.annotations.as_ref();
    let component = component.and_then(|all| all.get(names::COMPONENT_ANNOTATION));
    let way_out = way_out(&words, component.map_or("", String::as_str));
    format!("{name}: its pods are refused: {words}{way_out}")
}

/// Webhooks and policies name themselves.
fn way_out(rule: &str, component: &str) -> String {
    let (section, size) = (section(component), size_field(&component.into()));
    let ways = [
        ("must specify", "a LimitRange with defaults adds them".to_owned()),
        (
            "requests.storage=",
            format!(
                "raise this ResourceQuota or, if the volume does not exist yet, remove {size} and then set a \
                 smaller size"
            ),
        ),
        (
            "exceeded quota",
            format!("raise this ResourceQuota or request less in {section}"),
        ),
        (
            " usage per ",
            format!("change the namespace's LimitRange or the resources in {section}"),
        ),
        (
            "violates PodSecurity",
            "see the namespace's label pod-security.kubernetes.io/enforce".to_owned(),
        ),
        (
            "no PriorityClass",
            "create it or change pods.priorityClassName".to_owned(),
        ),
    ];
    let found = ways.into_iter().find(|(words, _)| rule.contains(*words));
    found.map_or_else(String::new, |(_, way)| format!("; {way}"))
}

/// The section of the spec by which a component is sized.
fn section(component: &str) -> String {
    match component.split_once('/') {
        // It has none of its own.
        Some((_, ALL_IN_ONE)) => "spec".into(),
        Some(("service", name)) => format!("spec.services.{name}"),
        Some((engine, name)) => format!("spec.{engine}.{name}"),
        None => format!("spec.{component}"),
    }
}

#[cfg(test)]
mod tests;
