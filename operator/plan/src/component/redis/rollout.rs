//! What a rollout has to know of the servers: whether one may be missed, which are primaries, and who takes over from each.

use super::tasks::server;
use super::{Member, View};
use super::{object_name, password, view};
use crate::contract::Rollout;
use crate::observed::{Observed, Seen};
use crate::pod;
use crate::shop::ValidatedShop;
use crate::task::Task;

pub fn rollout(shop: &ValidatedShop, seen: &Observed) -> Rollout {
    let (stateful_set, view) = (object_name(&shop.name), view(shop, seen));
    let primaries = |view: &&View| {
        let primaries = view.members.iter().filter(|member| member.primary);
        let failover = |primary: &Member| Some((primary.pod.clone()?, failover(shop, seen, view, primary)));
        primaries.filter_map(failover).collect()
    };
    Rollout {
        preflight: vec![super::pod::PROGRAM.into(), "--version".into()],
        restart_blocker: restart_blocker(&stateful_set, &view),
        fails_to_start: false,
        primaries: view.known().map(primaries),
        stateful_set,
    }
}

fn restart_blocker(stateful_set: &str, view: &Seen<&View>) -> Option<String> {
    match view {
        Seen::Known(view) if view.serving => view.problems.first().cloned(),
        Seen::Known(view) => {
            let problem = view.problems.first().cloned();
            Some(problem.unwrap_or_else(|| format!("{stateful_set} does not serve all slots")))
        }
        Seen::Absent => Some(format!("{stateful_set} has not answered yet")),
        Seen::Unknown(why) => Some(format!("the state of {stateful_set} is unknown: {why}")),
    }
}

/// To a replica of its own.
fn failover(shop: &ValidatedShop, seen: &Observed, view: &View, primary: &Member) -> Option<Task> {
    let follows = |member: &&Member| member.primary_id.as_ref() == Some(&primary.id) && member.linked;
    let replica = view
        .members
        .iter()
        .filter(follows)
        .find_map(|member| member.pod.as_deref())?;
    let pods = pod::of_stateful_set(seen, &object_name(&shop.name));
    let address = |name: &str| {
        pods.iter()
            .find(|pod| pod::name(pod) == name)
            .and_then(|pod| server(pod))
    };
    let task = super::Task::Failover {
        stateful_set: object_name(&shop.name),
        from: address(primary.pod.as_deref()?)?,
        to: address(replica)?,
        password: password(&shop.name),
    };
    Some(task.into())
}
