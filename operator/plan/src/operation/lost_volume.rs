//! A member whose local volume went with its node gets a new one. Comes in: a component's StatefulSets, its health, and
//! the claims whose node was deleted. Goes out: at most one task for each StatefulSet.
//!
//! The claim is only given up while the others serve and have the data. See docs/decisions/scheduling.md.

use crate::component::workload_status::existing_replicas;
use crate::component::{self, kafka};
use crate::contract::Rollout;
use crate::health::Health;
use crate::object::ComponentId;
use crate::observed::Observed;
use crate::task::Task;
use crate::volume::Volume;
use crate::{names, pod};
use k8s_openapi::api::core::v1::Pod;
use kube::ResourceExt;

pub fn replace(id: &ComponentId, rollouts: &[Rollout], health: &Health, seen: &Observed) -> Vec<Task> {
    // A cache may need the lost members to serve again.
    let is_cache = component::engine(&id.0).is_some_and(|engine| !engine.keeps_data());
    let next = |rollout: &Rollout| {
        let set = rollout.stateful_set.as_str();
        let pods = pod::of_stateful_set(seen, set);
        let task = pods.iter().find_map(|pod| task(pod, seen))?;
        let serves = health.serves() && seen.datastore(set, Some).known().is_some();
        (is_cache || (serves && others_have_the_data(set, seen))).then_some(task)
    };
    rollouts.iter().filter_map(next).collect()
}

fn task(pod: &Pod, seen: &Observed) -> Option<Task> {
    let Volume { claim, uid, .. } = lasting_volume(pod, seen).filter(|_| pod::is_unschedulable(pod))?;
    Some(Task::ReplaceVolume {
        claim: claim.into(),
        uid: uid.into(),
        node: seen.claims_without_node.get(uid)?.clone(),
    })
}

/// A member that is away for another reason may be the one that was replaced before, and is still being filled.
pub(super) fn others_have_the_data(stateful_set: &str, seen: &Observed) -> bool {
    let pods = pod::of_stateful_set(seen, stateful_set);
    let lost = pods.iter().filter_map(|pod| task(pod, seen)).count();
    let ready = pods.iter().filter(|pod| pod::is_ready(pod));
    let well = ready.filter_map(|pod| lasting_volume(pod, seen)).count();
    // A broker has only some of the partitions, so two of them can have the only current copies of one.
    let is_broker = |pod: &&Pod| pod.labels().get(names::COMPONENT).is_some_and(|it| it == kafka::NAME);
    let spare = if pods.iter().any(is_broker) { well.min(1) } else { well };
    lost <= spare && u32::try_from(lost + well).ok() == existing_replicas(seen, stateful_set)
}

fn lasting_volume<'a>(pod: &Pod, seen: &'a Observed) -> Option<Volume<'a>> {
    Volume::of(seen, pod::name(pod)).filter(|volume| !volume.is_leaving)
}
