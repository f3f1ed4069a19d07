//! Volumes that grow, and volumes that are nearly full. Comes in: a component's planned StatefulSets, each with the
//! size that is asked for, and what was seen of its volumes. Goes out: a task for each claim that is smaller, the claim
//! template for later members, and what a person should know.
//!
//! The API server lets nobody change a claim template, so a StatefulSet that gets another one is replaced while its
//! pods run on. That waits until every volume has grown and nothing else about the StatefulSet is pending.
//! See docs/decisions/volumes.md.

use crate::contract::ComponentPlan;
use crate::health::{Health, State};
use crate::names;
use crate::object::{Body, ComponentId, Object, Waiting, Wave};
use crate::observed::Observed;
use crate::pod;
use crate::quantity;
use crate::shop::Bytes;
use crate::task::Task;
use crate::template;
use crate::volume::Volume;
use crate::volume::size_field;
use k8s_openapi::api::core::v1::{Pod, PodTemplateSpec};
use serde_json::{Value, json};

/// Percent of free space below which it is told, in steps: the status of an idle shop must not change.
const LOW: [u64; 3] = [5, 10, 15];
/// Where a planned StatefulSet has the size for later members.
const TEMPLATE: &str = "/spec/volumeClaimTemplates/0/spec/resources/requests/storage";
/// Part of what the API server answers where the StorageClass lacks `allowVolumeExpansion`.
const NOT_EXPANDABLE: &str = "must support resize";

/// What a person should know.
#[derive(Default)]
struct Notices {
    /// Waiting does not help.
    wrong: Vec<String>,
    growing: Vec<String>,
}

/// Adds to a component's plan and to its health.
pub fn plan(id: &ComponentId, part: &mut ComponentPlan, health: &mut Health, suspended: bool, seen: &Observed) {
    let mut notices = Notices::default();
    for object in &mut part.objects {
        if let Body::Applied(set) = &mut object.body
            && let Some(asked) = asked(set)
        {
            let volumes = volumes(set, seen);
            set_template(set, asked, &volumes, suspended, seen);
            notices.wrong.extend(low_space(id, name(set), seen));
            notices.wrong.extend(deleted_claim(name(set), seen));
            let smaller = volumes.iter().filter(|volume| volume.size() < asked);
            let tasks = smaller.filter_map(|volume| grow(id, volume, asked, seen, &mut notices));
            part.tasks.extend(tasks);
        }
    }
    forbid_eviction(part, seen);
    if !suspended {
        tell(id, notices, part, health);
    }
}

/// The size that is asked for the volumes of a StatefulSet; `None` for any other object.
fn asked(set: &Value) -> Option<Bytes> {
    let size = set["metadata"]["annotations"][names::VOLUME_SIZE_ANNOTATION].as_str()?;
    quantity::bytes(size).ok()
}

fn name(set: &Value) -> &str {
    set["metadata"]["name"].as_str().unwrap_or_default()
}

/// Of the members that are wished for. Those that were left by others stay as they are.
fn volumes<'a>(set: &Value, seen: &'a Observed) -> Vec<Volume<'a>> {
    let replicas = set["spec"]["replicas"].as_u64().unwrap_or_default();
    let members = (0..u32::try_from(replicas).unwrap_or_default()).map(|ordinal| names::pod(name(set), ordinal));
    let volumes = members.filter_map(|pod| Volume::of(seen, &pod));
    volumes.filter(|volume| !volume.is_leaving).collect()
}

/// Later members get what is asked for, or what the others have if that is more.
fn set_template(set: &mut Value, asked: Bytes, volumes: &[Volume], suspended: bool, seen: &Observed) {
    let live = template::live(seen, name(set));
    let planned = template::digest(&set["spec"]["template"]);
    let is_pending = live.is_some_and(|live| !template::is_live(live, planned) || is_restarting(live, name(set), seen));
    let Some(size) = set.pointer_mut(TEMPLATE) else { return };
    let planned = size.as_str().and_then(|size| quantity::bytes(size).ok());
    let largest = volumes.iter().map(Volume::size).max();
    // Where the StatefulSet is away, its volumes tell what it had.
    let before = if live.is_some() { planned } else { largest.or(planned) };
    let has_grown = volumes.iter().all(|volume| volume.size() >= asked);
    let wanted = if has_grown && !is_pending && !suspended {
        // Where no volume was made yet, it may be lowered.
        before.filter(|_| !volumes.is_empty()).max(largest).max(Some(asked))
    } else {
        before
    };
    if let Some(wanted) = wanted.filter(|wanted| Some(*wanted) != planned) {
        *size = json!(wanted.to_string());
    }
}

/// Somebody asked for a restart that some pod has not had. The request is in the live template, and would go with it.
fn is_restarting(live: &PodTemplateSpec, stateful_set: &str, seen: &Observed) -> bool {
    let requested = |meta| template::annotation(meta, names::RESTARTED_ANNOTATION);
    let wanted = live.metadata.as_ref().and_then(requested);
    let mut pods = pod::of_stateful_set(seen, stateful_set).into_iter();
    wanted.is_some() && pods.any(|pod| requested(&pod.metadata) != wanted)
}

/// The task that asks for a larger volume, unless that was done.
fn grow(id: &ComponentId, volume: &Volume, asked: Bytes, seen: &Observed, notices: &mut Notices) -> Option<Task> {
    let Volume { claim, request, .. } = volume;
    let mut words = format!("volume {claim} grows from {} to {asked}", volume.size());
    // A request that the storage cannot fulfil may be lowered, as long as it stays above what is there.
    let is_corrected = volume.requested > asked && volume.resize_error.is_some();
    if volume.requested >= asked && !is_corrected {
        if volume.file_system_pending {
            words += "; a storage driver that cannot do that online waits for a restart of its pod";
        }
        match volume.resize_error {
            Some(why) => notices.wrong.push(refused(id, volume, why)),
            None => notices.growing.push(words),
        }
        return None;
    }
    let task = Task::GrowVolume {
        component: id.clone(),
        claim: (*claim).into(),
        from: (*request).into(),
        to: asked.to_string(),
    };
    match seen.failure_of(&task) {
        Some(why) => notices.wrong.push(refused(id, volume, why)),
        None => notices.growing.push(words),
    }
    Some(task)
}

fn refused(id: &ComponentId, volume: &Volume, why: &str) -> String {
    let Volume { claim, class_name, .. } = volume;
    let why = if why.contains(NOT_EXPANDABLE) {
        let way_out = "set its allowVolumeExpansion or remove the field";
        format!("StorageClass {class_name} does not allow expansion; {way_out}")
    } else {
        format!("{why}; to request less, remove the field and then set a smaller size")
    };
    format!("{}: volume {claim} stays at {}: {why}", size_field(id), volume.size())
}

/// Kubernetes accepts the deletion of a claim that is in use, and carries it out when its pod ends, perhaps months later.
fn deleted_claim(stateful_set: &str, seen: &Observed) -> Option<String> {
    let pods = pod::of_stateful_set(seen, stateful_set).into_iter();
    pods.filter(|pod| !pod::is_terminating(pod)).find_map(|pod| {
        let pod = pod::name(pod);
        let Volume { claim, .. } = Volume::of(seen, pod).filter(|volume| volume.is_leaving)?;
        Some(format!(
            "volume {claim} was deleted and will be lost when pod {pod} terminates: delete that pod while another \
             member has the data; if none has it, see runbooks/ShopDegraded.md first"
        ))
    })
}

/// Why no pod of a StatefulSet may end: the claims of all that run were deleted, so their data would go with them.
pub fn last_copy(stateful_set: &str, seen: &Observed) -> Option<String> {
    let pods = pod::of_stateful_set(seen, stateful_set);
    let is_leaving = |pod: &&Pod| Volume::of(seen, pod::name(pod)).is_some_and(|volume| volume.is_leaving);
    let is_kept = pods.iter().any(|pod| pod::is_ready(pod) && !is_leaving(pod));
    deleted_claim(stateful_set, seen).filter(|_| !is_kept)
}

/// Keeps drains and autoscalers away from the last copy, in place of the StatefulSet's usual budget.
fn forbid_eviction(part: &mut ComponentPlan, seen: &Observed) {
    let is_at_risk = |object: &&Object| object.kind() == "StatefulSet" && last_copy(object.name(), seen).is_some();
    let budget = |object: &Object| {
        let set = object.applied()?;
        let budget = json!({
            "apiVersion": "policy/v1",
            "kind": "PodDisruptionBudget",
            "metadata": set["metadata"],
            "spec": {"maxUnavailable": 0, "selector": set["spec"]["selector"]},
        });
        Some(Object {
            component: object.component.clone(),
            wave: Wave::Network,
            body: Body::Applied(budget),
        })
    };
    for budget in Vec::from_iter(part.objects.iter().filter(is_at_risk).filter_map(budget)) {
        let replaced = (budget.kind(), budget.name());
        part.objects.retain(|object| (object.kind(), object.name()) != replaced);
        part.objects.push(budget);
    }
}

/// The fullest volume of a StatefulSet.
fn low_space(id: &ComponentId, stateful_set: &str, seen: &Observed) -> Option<String> {
    let view = seen.datastore(stateful_set, Some);
    let free = view.known()?.free_space().into_iter();
    let free = free.filter_map(|(pod, bytes)| {
        let volume = Volume::of(seen, pod)?;
        Some((volume.free_percent(bytes), volume.claim))
    });
    let (percent, claim) = free.min()?;
    let step = LOW.into_iter().find(|step| percent < *step)?;
    Some(format!(
        "volume {claim} has less than {step} % free: raise {}",
        size_field(id)
    ))
}

/// A component that grows is well all the same.
fn tell(id: &ComponentId, notices: Notices, part: &mut ComponentPlan, health: &mut Health) {
    let Notices { wrong, growing } = notices;
    if !wrong.is_empty() && health.state == State::Ready {
        health.state = State::Degraded;
    }
    for words in wrong.first().into_iter().chain(growing.first()) {
        if !health.message.is_empty() {
            health.message += "; ";
        }
        health.message += words;
    }
    part.waiting.extend(growing.into_iter().next().map(|reason| Waiting {
        component: id.clone(),
        reason,
    }));
}

#[cfg(test)]
mod tests;
