//! A primary whose pod is being stopped, by a drain or by a person: another member takes over while the pod still runs. One
//! database of the shop after the other, because customers notice several at once more than one; and only when the
//! services' pods that were stopped with it have successors, because until then the nodes are busy.
//! Without the operator each primary hands over by itself after a while, in its `preStop` hook.

use super::rollout::switchover;
use crate::observed::{Observed, Seen};
use crate::pod;
use crate::task::Task;
use k8s_openapi::api::core::v1::Pod;

/// The switchover of this shard, when it is its turn.
pub fn handover(scope: &str, seen: &Observed) -> Option<Task> {
    if services_are_moving(seen) {
        return None;
    }
    let databases = seen.datastores.known()?.iter();
    let databases = databases.filter_map(|(scope, view)| Some((scope, view.known()?.postgres()?)));
    let mut first = None;
    for (scope, view) in databases {
        // One is at it, or has to be helped first.
        let primary = &view.primary()?.name;
        if first.is_none() && is_stopping(primary, seen) {
            let task = switchover(scope, u32::MAX, primary, view, seen);
            first = task.filter(|task| !was_refused(task, seen)).map(|task| (scope, task));
        }
    }
    first.filter(|(next, _)| *next == scope).map(|(_, task)| task)
}

/// By Patroni, which knows better who may take over. Others need not wait for that.
fn was_refused(task: &Task, seen: &Observed) -> bool {
    let outcome = seen.done.get(&task.key());
    outcome.is_some_and(|outcome| !outcome.succeeded && outcome.digest == task.digest())
}

/// One that cannot run is not waited for.
fn services_are_moving(seen: &Observed) -> bool {
    let comes = |pod: &Pod| !pod::is_ready(pod) && pod::problem_of(pod).is_none() && !pod::is_replaced(pod);
    let mut pods = seen.pods.known().into_iter().flatten();
    pods.any(|pod| pod::is_of_deployment(pod) && !pod::is_stranded(pod) && (pod::is_terminating(pod) || comes(pod)))
}

pub fn is_stopping(pod: &str, seen: &Observed) -> bool {
    let pods = match &seen.pods {
        Seen::Known(pods) => pods.as_slice(),
        Seen::Absent | Seen::Unknown(_) => &[],
    };
    pods.iter()
        .any(|found| pod::name(found) == pod && pod::is_terminating(found))
}
