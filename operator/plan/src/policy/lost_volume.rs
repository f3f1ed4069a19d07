//! A member whose local volume went with its node gets a new one. Comes in: a component's StatefulSets, its health, and
//! the claims whose node was deleted. Goes out: at most one task for each StatefulSet.
//!
//! The claim is only given up while the others serve and have the data. See docs/decisions/scheduling.md.

use crate::component::workload_status::existing_replicas;
use crate::component::{Volume, claim_of};
use crate::contract::Rollout;
use crate::health::Health;
use crate::observed::Observed;
use crate::pod;
use crate::task::Task;
use k8s_openapi::api::core::v1::Pod;

pub fn replace(rollouts: &[Rollout], health: &Health, seen: &Observed) -> Vec<Task> {
    let sets = rollouts.iter().filter(|_| health.serves());
    sets.filter_map(|rollout| next(&rollout.stateful_set, seen)).collect()
}

fn next(stateful_set: &str, seen: &Observed) -> Option<Task> {
    seen.datastore(stateful_set, Some).known()?;
    let pods = pod::of_stateful_set(seen, stateful_set).into_iter();
    if u32::try_from(pods.len()).ok() != existing_replicas(seen, stateful_set) {
        return None;
    }
    let has_data =
        |pod: &&Pod| pod::is_ready(pod) && Volume::of(seen, pod::name(pod)).is_some_and(|volume| !volume.is_leaving);
    let (well, away): (Vec<&Pod>, Vec<&Pod>) = pods.partition(has_data);
    let task = |pod: &&Pod| {
        let claim = claim_of(pod::name(pod));
        let uid = Volume::of(seen, pod::name(pod))
            .filter(|volume| !volume.is_leaving)?
            .uid;
        let node = seen
            .claims_without_node
            .get(uid)
            .filter(|_| pod::is_unschedulable(pod))?;
        Some(Task::ReplaceVolume {
            stateful_set: stateful_set.into(),
            claim,
            uid: uid.into(),
            node: node.clone(),
        })
    };
    // One that is away for another reason may be the previous one, still being filled.
    let tasks: Vec<Task> = away.iter().map(task).collect::<Option<_>>()?;
    tasks.into_iter().next().filter(|_| away.len() <= well.len())
}
