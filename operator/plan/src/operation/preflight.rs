//! Pods that test a new template before it takes effect, one for each pod of its StatefulSet: the image must be there
//! and start, and a node that can reach the volume must take the pod and have room for what it requests beyond the old
//! one. A failure here costs nothing.
//! Must not rest on the pod's phase: a service mesh adds containers that do not end.

use super::planned_set::PlannedSet;
use crate::digest::digest_of;
use crate::names;
use crate::object::{Body, Object, Wave};
use crate::observed::Observed;
use crate::pod;
use crate::quantity;
use crate::shop::{Bytes, ValidatedShop};
use crate::volume::{CLAIM, claim_of};
use k8s_openapi::api::core::v1::{Container, PersistentVolumeClaim, Pod};
use serde_json::{Map, Value, json};
use shop_api::rule::RESERVED_LABEL_PREFIXES;

/// The container that runs the test.
const CONTAINER: &str = "preflight";
/// Bytes in which every engine tells its version.
const MEMORY_BYTES: u64 = 256 << 20;
const REQUIRED: &str = "requiredDuringSchedulingIgnoredDuringExecution";
const PREFERRED: &str = "preferredDuringSchedulingIgnoredDuringExecution";

/// The worst one is that of all tests.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Preflight {
    Passed,
    Pending,
    Failed(String),
}

/// The pods to have, and what they have shown so far.
pub(super) fn preflight(shop: &ValidatedShop, set: &PlannedSet, seen: &Observed) -> (Vec<Object>, Preflight) {
    // Also for a member that is away just now: its volume is where it was. Not where the node is lost.
    let members = (0..set.replicas).map(|ordinal| names::pod(&set.rollout.stateful_set, ordinal));
    let tests = members.filter_map(|member| {
        let old = set.pods.iter().copied().find(|pod| pod::name(pod) == member);
        (!old.is_some_and(pod::is_stranded)).then(|| test(shop, set, &member, old, seen))
    });
    let (objects, outcomes): (Vec<Object>, Vec<Preflight>) = tests.unzip();
    (objects, outcomes.into_iter().max().unwrap_or(Preflight::Pending))
}

fn test(
    shop: &ValidatedShop,
    set: &PlannedSet,
    member: &str,
    old: Option<&Pod>,
    seen: &Observed,
) -> (Object, Preflight) {
    let stateful_set = &set.rollout.stateful_set;
    let spec = spec(set, member, old, seen);
    // A pod cannot be changed, so another test has another name.
    let name = names::preflight(stateful_set, &digest_of(&(member, &spec)));
    let mut pods = seen.pods.known().into_iter().flatten();
    let found = pods.find(|candidate| pod::name(candidate) == name);
    let meta = &set.template["metadata"];
    let mut labels = user_defined(&meta["labels"]);
    let ours = names::labels(&shop.name, "preflight", stateful_set);
    labels.extend(ours.into_iter().map(|(key, value)| (key, Value::from(value))));
    let body = json!({
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"name": name, "labels": labels, "annotations": user_defined(&meta["annotations"])},
        "spec": spec,
    });
    let object = Object {
        component: set.object.component.clone(),
        wave: Wave::Work,
        body: Body::Applied(body),
    };
    (object, found.map_or(Preflight::Pending, outcome))
}

fn outcome(found: &Pod) -> Preflight {
    let status = found.status.as_ref();
    let containers = status.and_then(|status| status.container_statuses.as_deref());
    let tested = containers.unwrap_or_default().iter().find(|it| it.name == CONTAINER);
    let end = tested.and_then(|it| it.state.as_ref()?.terminated.as_ref());
    match (end, pod::problem_of(found)) {
        (Some(end), _) if end.exit_code == 0 => Preflight::Passed,
        (Some(end), _) => {
            let words = end.message.as_deref().and_then(pod::last_line);
            let words = words.or_else(|| end.reason.clone()).unwrap_or_default();
            let (name, code) = (pod::name(found), end.exit_code);
            Preflight::Failed(format!("pod {name}: the test ended with exit code {code}: {words}"))
        }
        (None, Some(problem)) => Preflight::Failed(problem),
        (None, None) => Preflight::Pending,
    }
}

/// The labels or annotations of a template that the user wishes for all pods; a cluster may refuse those without.
fn user_defined(all: &Value) -> Map<String, Value> {
    let is_ours = |key: &str| RESERVED_LABEL_PREFIXES.iter().any(|prefix| key.starts_with(prefix));
    let all = all.as_object().into_iter().flatten();
    let users = all.filter(|(key, _)| !is_ours(key));
    users.map(|(key, value)| (key.clone(), value.clone())).collect()
}

fn spec(set: &PlannedSet, member: &str, old: Option<&Pod>, seen: &Observed) -> Value {
    let template = &set.template["spec"];
    let container = &template["containers"][0];
    // By the node's name: its label `kubernetes.io/hostname` may say something else.
    let its_node = |node: &str| json!({"matchFields": [{"key": "metadata.name", "operator": "In", "values": [node]}]});
    let preferred = old.and_then(pod::node).map(its_node);
    let preferred = preferred.map(|preference| json!({"weight": 100, "preference": preference}));
    let mut spec = json!({
        "restartPolicy": "Never",
        "automountServiceAccountToken": false,
        "enableServiceLinks": false,
        "securityContext": template["securityContext"],
        "affinity": {"nodeAffinity": {
            REQUIRED: template["affinity"]["nodeAffinity"][REQUIRED],
            PREFERRED: Vec::from_iter(preferred),
        }},
        // No container mounts it, so it is not touched; but the scheduler goes where it can be reached.
        "volumes": Vec::from_iter(claim(member, seen)),
        "containers": [{
            "name": CONTAINER,
            "image": container["image"],
            "command": set.rollout.preflight,
            "securityContext": container["securityContext"],
            "resources": resources(old, container),
            "terminationMessagePolicy": "FallbackToLogsOnError",
        }],
    });
    // Also the rule that spreads pods: it may refuse a pod the very node on which its volume lies.
    let placed = ["nodeSelector", "tolerations", "topologySpreadConstraints"];
    for kept in placed.into_iter().chain(["priorityClassName", "imagePullSecrets"]) {
        if !template[kept].is_null() {
            spec[kept] = template[kept].clone();
        }
    }
    add_init_containers(&mut spec, template);
    spec
}

/// The test gets the files that init containers provide for the real container.
fn add_init_containers(spec: &mut Value, template: &Value) {
    let list = |value: &Value| value.as_array().cloned().unwrap_or_default();
    let mut containers = list(&template["initContainers"]);
    if containers.is_empty() {
        return;
    }
    let shared = Vec::from_iter(containers.iter().flat_map(|it| list(&it["volumeMounts"])));
    let only_shared = |value: &Value| {
        let is_shared = |item: &Value| shared.iter().any(|mount| mount["name"] == item["name"]);
        Vec::from_iter(list(value).into_iter().filter(is_shared))
    };
    spec["volumes"] = json!([list(&spec["volumes"]), only_shared(&template["volumes"])].concat());
    spec["containers"][0]["volumeMounts"] = json!(only_shared(&template["containers"][0]["volumeMounts"]));
    for container in &mut containers {
        container["resources"] = spec["containers"][0]["resources"].clone();
    }
    spec["initContainers"] = json!(containers);
}

/// The volume of a pod. Not one that has yet to be made: it would be made where the test goes. Not one that somebody
/// deletes: it goes only when no pod names it.
fn claim(member: &str, seen: &Observed) -> Option<Value> {
    let name = claim_of(member);
    let is_it = |claim: &&PersistentVolumeClaim| claim.metadata.name.as_ref() == Some(&name);
    let claim = seen.claims.known()?.iter().find(is_it)?;
    let phase = claim.status.as_ref().and_then(|status| status.phase.as_deref());
    let stays = phase == Some("Bound") && claim.metadata.deletion_timestamp.is_none();
    stays.then(|| json!({"name": CLAIM, "persistentVolumeClaim": {"claimName": name}}))
}

/// It requests what the new container does beyond the old one, which makes room for the rest, and so it goes for the limit
/// of memory. A quota on limits admits no pod without them, and has no room for a second database.
fn resources(old: Option<&Pod>, container: &Value) -> Value {
    let is_it = |running: &&Container| container["name"] == running.name.as_str();
    let spec = old.and_then(|old| old.spec.as_ref());
    let running = spec.and_then(|spec| spec.containers.iter().find(is_it));
    let (old, new) = (
        json!(running.map(|running| &running.resources)),
        &container["resources"],
    );
    let more = |kind: &str, name: &str, read: fn(&str) -> u64| {
        let of = |resources: &Value| resources[kind][name].as_str().map_or(0, read);
        of(new).saturating_sub(of(&old))
    };
    let cpu = more("requests", "cpu", |text| quantity::millicores(text).unwrap_or_default());
    let memory = |kind| more(kind, "memory", |text| quantity::bytes(text).unwrap_or_default().0);
    let mut limits = new["limits"].clone();
    limits["memory"] = json!(Bytes(memory("limits").max(memory("requests")).max(MEMORY_BYTES)).to_string());
    json!({"requests": {"cpu": format!("{cpu}m"), "memory": Bytes(memory("requests")).to_string()}, "limits": limits})
}

#[cfg(test)]
mod tests;
