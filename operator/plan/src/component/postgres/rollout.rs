//! What a rollout has to know of a shard: whether an instance may be missed, which one is the primary, and who takes over.

use super::handover::is_stopping;
use super::{config, manager, pod};
use crate::contract::Rollout;
use crate::datastore;
use crate::datastore::postgres::{Member, Patroni, View};
use crate::observed::{Observed, Seen};

/// `instances`: how many the StatefulSet is to have. `synchronous`: commits are to wait for a standby.
pub fn rollout(scope: &str, version: u16, instances: u32, synchronous: bool, seen: &Observed) -> Rollout {
    let view = seen.datastore(scope, datastore::View::postgres);
    // An image with another major version has no such folder, and could not open the data.
    let versions = format!(
        "{} --version; {}/postgres --version; {}",
        pod::PROGRAM,
        config::programs(version),
        manager::preflight()
    );
    Rollout {
        stateful_set: scope.into(),
        preflight: vec!["/bin/sh".into(), "-ec".into(), versions],
        restart_blocker: restart_blocker(scope, instances, synchronous, &view),
        fails_to_start: view
            .known()
            .is_some_and(|view| view.members.iter().any(Member::fails_to_start)),
        primaries: view.known().map(|view| {
            let primaries = view.members.iter().filter(|member| member.is_primary());
            let switchover = |primary: &Member| switchover(scope, instances, &primary.name, view, seen);
            primaries
                .map(|primary| (primary.name.clone(), switchover(primary)))
                .collect()
        }),
    }
}

pub(crate) fn restart_blocker(scope: &str, instances: u32, synchronous: bool, view: &Seen<&View>) -> Option<String> {
    let view = match view {
        Seen::Known(view) => view,
        Seen::Absent => return Some(format!("{scope} has not answered yet")),
        Seen::Unknown(why) => return Some(format!("the state of {scope} is unknown: {why}")),
    };
    if view.paused {
        return Some(format!("{scope}: Patroni is paused"));
    }
    if view.primary().is_none() {
        return Some(format!("{scope} has no primary"));
    }
    // A standby that runs without streaming cannot take over from the primary.
    let in_place = |member: &&Member| member.state == if member.is_primary() { "running" } else { "streaming" };
    let in_place = view.members.iter().filter(in_place).count();
    let in_place = u32::try_from(in_place).unwrap_or(u32::MAX);
    if in_place < instances {
        return Some(format!(
            "{scope}: {in_place} of {instances} instances are running or streaming"
        ));
    }
    // Patroni would refuse the switchover.
    (synchronous && instances > 1 && view.in_sync() == 0).then(|| format!("{scope} has no synchronous standby yet"))
}

/// To an instance that stays: right after a scale-down Patroni still lists those that go.
pub fn switchover(scope: &str, instances: u32, from: &str, view: &View, seen: &Observed) -> Option<crate::Task> {
    let stays = |member: &Member| crate::pod::ordinal(&member.name).is_some_and(|(_, ordinal)| ordinal < instances);
    let to = view.successor(|member| member.is_well() && stays(member) && !is_stopping(&member.name, seen))?;
    let task = super::Task::Switchover {
        scope: scope.into(),
        // The primary itself is the first to be asked: only then does it act at once.
        members: Patroni::including_stopping(scope, seen),
        from: from.into(),
        to: to.name.clone(),
    };
    Some(task.into())
}
