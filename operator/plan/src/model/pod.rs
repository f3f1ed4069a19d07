//! Reads pods: which belong to what, whether one is ready, and in plain words what is wrong with it.
//! Must not decide what to do about it.

pub mod refusal;

use crate::names;
use crate::observed::{Observed, Seen};
use k8s_openapi::api::core::v1::{ContainerStatus, Pod, PodStatus};

/// Why a container waits whose image cannot be pulled.
const NO_IMAGE: [&str; 4] = [
    "ErrImagePull",
    "ImagePullBackOff",
    "InvalidImageName",
    "ErrImageNeverPull",
];
/// How the scheduler names nodes that are cordoned or lost.
const AWAY: [&str; 2] = ["were unschedulable", "{node.kubernetes.io/"];
/// How it names nodes from which a pod's volume cannot be reached, before and since Kubernetes 1.33.
const VOLUME_ELSEWHERE: [&str; 2] = ["volume node affinity conflict", "PersistentVolume's node affinity"];
/// How it names a node that is there and refuses.
const NO_ROOM: [&str; 5] = [
    "Insufficient",
    "Too many",
    "taint",
    "spread constraints",
    "Pod's node affinity",
];

/// Pods with these `component` and `name` labels that are not [`is_replaced`], in order of their names.
pub fn pods_of<'a>(seen: &'a Observed, component: &str, name: &str) -> Seen<Vec<&'a Pod>> {
    let has = |pod: &Pod, key: &str, value: &str| label(pod, key) == Some(value);
    match &seen.pods {
        Seen::Absent => Seen::Absent,
        Seen::Unknown(why) => Seen::Unknown(why.clone()),
        Seen::Known(pods) => {
            let of =
                |pod: &&Pod| has(pod, names::COMPONENT, component) && has(pod, names::NAME, name) && !is_replaced(pod);
            let mut found: Vec<&Pod> = pods.iter().filter(of).collect();
            found.sort_by(|a, b| sort_key(a).cmp(&sort_key(b)));
            Seen::Known(found)
        }
    }
}

/// The same of a planned workload.
pub fn of_workload<'a>(seen: &'a Observed, workload: &serde_json::Value) -> Seen<Vec<&'a Pod>> {
    let label = |key: &str| workload["metadata"]["labels"][key].as_str().unwrap_or_default();
    pods_of(seen, label(names::COMPONENT), label(names::NAME))
}

/// The pods of a StatefulSet there are, in order.
pub fn of_stateful_set<'a>(seen: &'a Observed, stateful_set: &str) -> Vec<&'a Pod> {
    let of = |pod: &&Pod| ordinal(name(pod)).is_some_and(|(set, _)| set == stateful_set);
    let mut found: Vec<&Pod> = seen.pods.known().into_iter().flatten().filter(of).collect();
    found.sort_by(|a, b| sort_key(a).cmp(&sort_key(b)));
    found
}

pub fn label<'a>(pod: &'a Pod, key: &str) -> Option<&'a str> {
    Some(pod.metadata.labels.as_ref()?.get(key)?.as_str())
}

/// `demo-orders-0-10` → StatefulSet `demo-orders-0`, ordinal 10; `None` for a pod of a Deployment.
pub fn ordinal(pod: &str) -> Option<(&str, u32)> {
    let (stateful_set, ordinal) = pod.rsplit_once('-')?;
    Some((stateful_set, ordinal.parse().ok()?))
}

pub fn name(pod: &Pod) -> &str {
    pod.metadata.name.as_deref().unwrap_or_default()
}
pub fn uid(pod: &Pod) -> &str {
    pod.metadata.uid.as_deref().unwrap_or_default()
}
pub fn ip(pod: &Pod) -> Option<&str> {
    pod.status.as_ref()?.pod_ip.as_deref().filter(|ip| !ip.is_empty())
}
/// The port a container of it has under this name.
pub fn port(pod: &Pod, name: &str) -> Option<u16> {
    let containers = &pod.spec.as_ref()?.containers;
    let mut ports = containers
        .iter()
        .filter_map(|container| container.ports.as_ref())
        .flatten();
    let found = ports.find(|port| port.name.as_deref() == Some(name))?;
    u16::try_from(found.container_port).ok()
}

pub fn node(pod: &Pod) -> Option<&str> {
    pod.spec.as_ref()?.node_name.as_deref()
}
/// The zone of its node. The controller adds the label to the pods that it observes if Kubernetes has not.
pub fn zone(pod: &Pod) -> Option<&str> {
    label(pod, names::ZONE_LABEL).filter(|zone| !zone.is_empty())
}
pub fn is_terminating(pod: &Pod) -> bool {
    pod.metadata.deletion_timestamp.is_some()
}
/// Of a pod that is terminating: when its containers are killed at the latest.
pub fn grace_ends_at(pod: &Pod) -> Option<jiff::Timestamp> {
    Some(pod.metadata.deletion_timestamp.as_ref()?.0)
}

pub fn is_fenced(pod: &Pod) -> bool {
    let annotations = pod.metadata.annotations.as_ref();
    annotations.is_some_and(|all| all.contains_key(names::FENCED_ANNOTATION))
}

/// It has ended and another was made in its place: Kubernetes leaves an evicted pod of a Deployment lying about. A pod of a
/// StatefulSet keeps its name, so it has no successor while it is there.
pub fn is_replaced(pod: &Pod) -> bool {
    let phase = pod.status.as_ref().and_then(|status| status.phase.as_deref());
    is_of_deployment(pod) && matches!(phase, Some("Failed" | "Succeeded"))
}

pub fn is_of_deployment(pod: &Pod) -> bool {
    let mut owners = pod.metadata.owner_references.iter().flatten();
    owners.any(|owner| owner.controller == Some(true) && owner.kind == "ReplicaSet")
}

/// `orders-0-10` after `orders-0-9`; pods of a Deployment by name.
fn sort_key(pod: &Pod) -> (&str, u32) {
    ordinal(name(pod)).unwrap_or((name(pod), 0))
}

/// Ready, and not on its way out.
pub fn is_ready(pod: &Pod) -> bool {
    !is_terminating(pod) && condition(pod, "Ready").is_some_and(|(status, _)| status == "True")
}

/// When it last became ready, or stopped being so.
pub fn ready_changed_at(pod: &Pod) -> Option<jiff::Timestamp> {
    let mut conditions = pod.status.iter().flat_map(|status| status.conditions.iter().flatten());
    let ready = conditions.find(|condition| condition.type_ == "Ready");
    let changed = ready.and_then(|ready| ready.last_transition_time.as_ref());
    Some(changed.or(pod.metadata.creation_timestamp.as_ref())?.0)
}

fn condition<'a>(pod: &'a Pod, kind: &str) -> Option<(&'a str, &'a str)> {
    let conditions = pod.status.as_ref()?.conditions.as_ref()?;
    let found = conditions.iter().find(|condition| condition.type_ == kind)?;
    Some((&found.status, found.message.as_deref().unwrap_or_default()))
}

pub fn is_unschedulable(pod: &Pod) -> bool {
    condition(pod, "PodScheduled").is_some_and(|(status, _)| status == "False")
}

/// The scheduler has found a node that suits it in everything but a topology spread constraint.
pub fn is_over_spread_limit(pod: &Pod) -> bool {
    let is_refused = |message: &str| {
        message.matches("spread constraints").count() > message.matches("(missing required label)").count()
    };
    condition(pod, "PodScheduled").is_some_and(|(status, message)| status == "False" && is_refused(message))
}

/// Whether it cannot be scheduled, and may be once a node is back.
pub fn waits_for_node(pod: &Pod) -> bool {
    let is_away = |message: &str| AWAY.iter().any(|words| message.contains(*words));
    condition(pod, "PodScheduled").is_some_and(|(status, message)| status == "False" && is_away(message))
}

/// Kubernetes has given up waiting for its node. It stays until that is back or is deleted.
pub fn is_stranded(pod: &Pod) -> bool {
    let mut conditions = pod.status.iter().flat_map(|status| status.conditions.iter().flatten());
    is_terminating(pod) && conditions.any(|condition| condition.reason.as_deref() == Some("DeletionByTaintManager"))
}

/// Its node, if that has fallen silent: Kubernetes then marks the pod as not ready, and leaves the kubelet's last word.
pub fn silent_node(pod: &Pod) -> Option<&str> {
    let is = |kind, wanted| condition(pod, kind).is_some_and(|(status, _)| status == wanted);
    let has_gates = pod.spec.as_ref().is_some_and(|spec| spec.readiness_gates.is_some());
    node(pod).filter(|_| is("Ready", "False") && is("ContainersReady", "True") && !has_gates)
}

/// Of a datastore's pod whose node is lost: what a person can do about it. First the node holds the pod, and once that is
/// deleted a local volume still holds its successor.
pub fn lost_node(pod: &Pod) -> Option<String> {
    if is_stranded(pod) && !is_of_deployment(pod) {
        let node = node(pod)?;
        return Some(format!(
            "node {node} is lost; if it is permanently gone: kubectl delete node {node}"
        ));
    }
    let (_, why) = condition(pod, "PodScheduled").filter(|(status, _)| *status == "False")?;
    let says = |words: &[&str]| words.iter().any(|words| why.contains(words));
    (says(&VOLUME_ELSEWHERE) && !says(&AWAY) && !says(&NO_ROOM) && ordinal(name(pod)).is_some()).then(|| {
        "no node has its volume; if its node was deleted, a new volume is created a minute after a spare node is \
         available; if this persists, add a node or see runbooks/ShopStalled.md"
            .into()
    })
}

/// Whether none of these is ready, and an image cannot be pulled.
pub fn all_lack_image(pods: &[&Pod]) -> bool {
    !pods.iter().any(|pod| is_ready(pod)) && pods.iter().any(|pod| lacks_image(pod))
}

fn lacks_image(pod: &Pod) -> bool {
    let reason = |container: &ContainerStatus| container.state.as_ref()?.waiting.as_ref()?.reason.clone();
    let mut reasons = pod.status.iter().flat_map(containers).filter_map(reason);
    reasons.any(|reason| NO_IMAGE.contains(&reason.as_str()))
}

fn containers(status: &PodStatus) -> impl Iterator<Item = &ContainerStatus> {
    let statuses = status.init_container_statuses.iter();
    statuses.chain(&status.container_statuses).flatten()
}

/// Why a pod will not become ready by waiting, in words that name it: an image that cannot be pulled, a crash loop,
/// no node that fits. `None` for a pod that is fine or merely starting.
pub fn problem_of(pod: &Pod) -> Option<String> {
    let name = name(pod);
    if let Some(("False", message)) = condition(pod, "PodScheduled") {
        let why = lost_node(pod).unwrap_or_else(|| short(message));
        return Some(format!("pod {name} cannot be scheduled: {why}"));
    }
    let status = pod.status.as_ref()?;
    if status.phase.as_deref() == Some("Failed") {
        let log =
            containers(status).find_map(|container| container.state.as_ref()?.terminated.as_ref()?.message.as_deref());
        if let Some(words) = log.and_then(last_line) {
            return Some(format!("pod {name}{FAILED_WITH}{words}"));
        }
        let why = status.message.as_deref().or(status.reason.as_deref()).map(short);
        return Some(format!("pod {name} failed: {}", why.as_deref().unwrap_or("it ended")));
    }
    if is_fenced(pod) {
        return Some(format!(
            "pod {name} is fenced; to start it, run kubectl shop fence --lift {name}"
        ));
    }
    let problem = containers(status).find_map(container_problem)?;
    Some(format!("pod {name}: {problem}"))
}

const FAILED_WITH: &str = " failed, and wrote: ";
const RESTARTS: &str = " restarts): ";

/// Of a text that may quote a problem: up to where the end of a container's log begins, if it has one.
pub fn before_last_words(text: &str) -> Option<&str> {
    let ends = [FAILED_WITH, RESTARTS].map(|mark| Some(text.find(mark)? + mark.len()));
    Some(&text[..ends.into_iter().flatten().min()?])
}

fn container_problem(container: &ContainerStatus) -> Option<String> {
    let waiting = container.state.as_ref()?.waiting.as_ref()?;
    let message = waiting.message.as_deref().unwrap_or_default();
    match waiting.reason.as_deref()? {
        reason if NO_IMAGE.contains(&reason) => Some(format!("image {} cannot be pulled", container.image)),
        "CrashLoopBackOff" => {
            let end = container.last_state.as_ref().and_then(|last| last.terminated.as_ref());
            let code = end.map_or(String::new(), |end| format!(" with exit code {}", end.exit_code));
            let words = end.and_then(|end| end.message.as_deref()).and_then(last_line);
            let words =
                words.unwrap_or_else(|| format!("see kubectl logs -c {} --previous for the cause", container.name));
            Some(format!(
                "container {} keeps crashing{code} ({}{RESTARTS}{words}",
                container.name, container.restart_count
            ))
        }
        "CreateContainerConfigError" | "CreateContainerError" | "RunContainerError" => {
            Some(format!("container {} cannot start: {}", container.name, short(message)))
        }
        _ => None,
    }
}

/// The end of a log, on one line.
pub fn last_line(log: &str) -> Option<String> {
    let line = log.lines().map(str::trim).rfind(|line| !line.is_empty())?;
    // Services log JSON.
    let logged: Option<serde_json::Value> = serde_json::from_str(line).ok();
    let message = logged.as_ref().and_then(|logged| logged["message"].as_str());
    Some(message.unwrap_or(line).chars().take(160).collect())
}

/// The first sentence, at most 160 characters: conditions are read on one line.
fn short(message: &str) -> String {
    let line = message.lines().next().unwrap_or_default();
    // The scheduler goes on to say that it cannot preempt either.
    let line = line.split(" preemption:").next().unwrap_or_default();
    line.chars().take(160).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn told(last: &serde_json::Value) -> String {
        let status = json!({"containerStatuses": [{"name": "order", "image": "i", "imageID": "", "ready": false,
            "restartCount": 4, "state": {"waiting": {"reason": "CrashLoopBackOff"}}, "lastState": {"terminated": last}}]});
        let pod = json!({"metadata": {"name": "demo-order-x"}, "status": status});
        problem_of(&serde_json::from_value(pod).expect("a pod")).expect("it does not run")
    }

    #[test]
    fn a_crash_loop_is_told_with_the_last_words() {
        let begin = "pod demo-order-x: container order keeps crashing with exit code";
        for (log, words) in [
            (
                "one\nSHOP_ORDERS_PASSWORD is not set\n\n",
                "SHOP_ORDERS_PASSWORD is not set",
            ),
            (r#"{"level":"ERROR","message":"no room"}"#, "no room"),
        ] {
            let last = json!({"exitCode": 1, "message": log});
            assert_eq!(told(&last), format!("{begin} 1 (4 restarts): {words}"));
        }
        let silent = format!("{begin} 0 (4 restarts): see kubectl logs -c order --previous for the cause");
        assert_eq!(told(&json!({"exitCode": 0})), silent);
        let long = told(&json!({"exitCode": 1, "message": "x".repeat(500)}));
        assert!(long.ends_with(&"x".repeat(160)) && !long.ends_with(&"x".repeat(161)));
    }

    #[test]
    fn a_pod_that_failed_is_told_with_the_last_words() {
        let told = |status: serde_json::Value| {
            let pod = json!({"metadata": {"name": "x"}, "status": status});
            problem_of(&serde_json::from_value(pod).expect("a pod"))
        };
        let ended = json!({"terminated": {"exitCode": 127, "message": "/usr/bin/patroni: not found\n"}});
        let container =
            json!({"name": "test", "image": "i", "imageID": "", "ready": false, "restartCount": 0, "state": ended});
        let failed = json!({"phase": "Failed", "containerStatuses": [container]});
        assert_eq!(
            told(failed).unwrap(),
            "pod x failed, and wrote: /usr/bin/patroni: not found"
        );
        assert_eq!(
            told(json!({"phase": "Failed", "reason": "Evicted"})).unwrap(),
            "pod x failed: Evicted"
        );
        assert_eq!(told(json!({"phase": "Failed"})).unwrap(), "pod x failed: it ended");
    }
}
