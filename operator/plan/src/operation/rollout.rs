//! Which pod of a datastore may be restarted now, and when a changed template takes effect. Comes in: a component's
//! planned StatefulSets and what was seen. Goes out: at most one step. StatefulSets are `OnDelete`, so nothing restarts
//! unless it is decided here, and a pod always comes back from the live template.
//!
//! The rules: a template goes live when it is its StatefulSet's turn and a preflight has passed. Then pods restart one
//! at a time: replicas first, then a switchover, then the former primary; only while everything else in the component
//! is known to be well, and no member of another datastore is away. After a replaced pod fails to come up, nothing more
//! is touched, nor any other database of its engine. What cannot run as it is waits neither for its turn nor for others
//! to be well, nor for a maintenance window; a pod that only waits for its node does.
//! See docs/decisions/rolling-restarts.md.

use super::planned_set::{PlannedSet, Role};
use super::preflight::{self, Preflight};
use crate::arbiter::Operation;
use crate::contract::Rollout;
use crate::object::{ComponentId, Object};
use crate::observed::Observed;
use crate::shop::ValidatedShop;
use crate::task::Task;
use crate::template;
use crate::{component, names, pod};
use jiff::{SignedDuration, Timestamp};
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::Pod;

/// So long a member that is not ready holds up restarts in other datastores. A clone may take hours.
const AWAY_AT_MOST: SignedDuration = SignedDuration::from_mins(5);
/// So long after its grace period a pod that is still there is not stopping, but held, such as by a finalizer.
const OVERDUE_AFTER: SignedDuration = SignedDuration::from_secs(10);

/// These begin the messages of waits that may take days.
const IN_THE_WINDOW: &str = "pods are restarted in the maintenance window";
const AFTER_THE_MOVE: &str = "pods are restarted when a move has ended";

/// The next step of a component; at most one.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Step {
    pub tasks: Vec<Task>,
    pub objects: Vec<Object>,
    pub waiting: Option<String>,
    /// The StatefulSet whose planned template takes effect now.
    pub goes_live: Option<String>,
    /// Some pod has not its template, or is not ready.
    pub unfinished: bool,
    /// Some pod has yet to restart.
    pub is_restart_due: bool,
}

/// Whom a component has to let go first.
#[derive(Clone, Copy, Debug, Default)]
pub struct Turn<'a> {
    /// A component of its engine that is to finish.
    pub before: Option<&'a ComponentId>,
    /// What is being taken from the shop already, in words.
    pub disruption: Option<&'a str>,
    /// An operation during which only broken pods and those that somebody asked for are restarted.
    pub blocker: Option<&'a Operation>,
}

/// Whether a message is that of restarts which may wait for days.
pub fn is_deferred(message: &str) -> bool {
    [IN_THE_WINDOW, AFTER_THE_MOVE].iter().any(|it| message.contains(it))
}

fn deferral(shop: &ValidatedShop, turn: Turn) -> Option<String> {
    let after_the_move = turn.blocker.map(|other| {
        format!("{AFTER_THE_MOVE}: they wait for {other}, which spec.postgres.moves.undoWindow can shorten")
    });
    after_the_move.or_else(|| Some(format!("{IN_THE_WINDOW} of {}", shop.next_window.as_ref()?)))
}

/// A member of any datastore that is on its way out or back. Not one for which waiting does not help, or has not helped.
pub fn member_away(seen: &Observed, now: Timestamp) -> Option<String> {
    let serves = |set: &&StatefulSet| {
        !template::annotation(&set.metadata, names::COMPONENT_ANNOTATION).is_some_and(component::only_watches)
    };
    let mut members = seen.stateful_sets.known()?.iter().filter(serves).flat_map(|set| {
        let replicas = set.spec.as_ref().and_then(|spec| spec.replicas).unwrap_or_default();
        let name = set.metadata.name.as_deref().unwrap_or_default();
        (0..replicas.unsigned_abs()).map(move |ordinal| names::pod(name, ordinal))
    });
    let pods = seen.pods.known()?;
    let is_late = |pod: &Pod| pod::ready_changed_at(pod).is_some_and(|since| now.duration_since(since) > AWAY_AT_MOST);
    let is_held = |pod: &Pod| pod::grace_ends_at(pod).is_some_and(|end| now.duration_since(end) > OVERDUE_AFTER);
    members.find_map(|member| {
        let state = match pods.iter().find(|pod| pod::name(pod) == member) {
            None if pod::refusal::all(seen, |_| true).next().is_some() => return None,
            None => "does not exist yet",
            Some(pod) if pod::is_ready(pod) || pod::is_stranded(pod) || is_held(pod) => return None,
            Some(pod) if pod::is_terminating(pod) => "is stopping",
            Some(pod) if pod::problem_of(pod).is_none() && !is_late(pod) => "is not ready yet",
            Some(_) => return None,
        };
        Some(format!("pod {member} {state}"))
    })
}

/// The times after which [`member_away`] no longer waits for a pod.
pub fn deadlines(seen: &Observed) -> Vec<Timestamp> {
    let pods = seen.pods.known().into_iter().flatten();
    let mut all = Vec::new();
    for pod in pods.filter(|pod| component::is_of_datastore(pod) && !pod::is_ready(pod)) {
        all.extend(pod::ready_changed_at(pod).and_then(|since| since.checked_add(AWAY_AT_MOST).ok()));
        all.extend(pod::grace_ends_at(pod).and_then(|end| end.checked_add(OVERDUE_AFTER).ok()));
    }
    all
}

pub fn next_step(shop: &ValidatedShop, rollouts: &[Rollout], objects: &[Object], turn: Turn, seen: &Observed) -> Step {
    let planned = |rollout| PlannedSet::of(shop, rollout, objects, seen);
    let sets: Vec<PlannedSet> = rollouts.iter().filter_map(planned).collect();
    if !sets.iter().any(|set| set.is_changed() || set.is_outdated()) {
        return Step {
            unfinished: !sets.iter().all(PlannedSet::is_ready),
            ..Step::default()
        };
    }
    // Other databases need not wait for one that waits for a maintenance window itself.
    let goes_on = deferral(shop, turn).is_none() || sets.iter().any(PlannedSet::is_restart_requested);
    Step {
        unfinished: goes_on || !sets.iter().all(PlannedSet::is_ready),
        is_restart_due: true,
        ..step_of(shop, &sets, turn, seen)
    }
}

fn step_of(shop: &ValidatedShop, sets: &[PlannedSet], turn: Turn, seen: &Observed) -> Step {
    let (Turn { before, disruption, .. }, deferral) = (turn, deferral(shop, turn));
    if let Some(broken) = sets.iter().find_map(PlannedSet::broken) {
        return restart(broken, "it is broken and its template has changed");
    }
    // A pod that does not get ready may need the new template for it, or was only evicted from its node.
    let is_its_turn = before.is_none() && deferral.is_none();
    let ahead = |set: &&PlannedSet| set.is_proven() || set.is_stuck() || (is_its_turn && !set.is_ready());
    if let Some(set) = sets.iter().filter(|set| set.is_changed()).find(ahead) {
        return set.change(shop, seen);
    }
    let may_restart = |set: &&PlannedSet| deferral.is_none() || set.is_restart_requested();
    let outdated = sets.iter().filter(may_restart).find(|set| set.is_outdated());
    if let (None, Some(why)) = (outdated, deferral) {
        return wait(why);
    }
    if let Some(before) = before {
        return wait(format!(
            "pods are restarted after those of {before} have restarted and are ready"
        ));
    }
    if let Some(why) = sets.iter().find_map(PlannedSet::restart_blocker) {
        return wait(why);
    }
    if let Some(set) = outdated {
        return match disruption {
            Some(other) => wait(format!("one restart at a time: {other}")),
            None => set.restart_next(),
        };
    }
    match sets.iter().find(|set| set.is_changed()) {
        Some(set) => set.change(shop, seen),
        None => Step::default(),
    }
}

impl PlannedSet<'_> {
    /// Puts the planned template into effect once it has passed a preflight, or if another pod runs with it.
    fn change(&self, shop: &ValidatedShop, seen: &Observed) -> Step {
        let set = &self.rollout.stateful_set;
        let (objects, outcome) = if self.is_proven() {
            (Vec::new(), Preflight::Passed)
        } else {
            preflight::preflight(shop, self, seen)
        };
        let step = match outcome {
            Preflight::Passed => Step {
                goes_live: Some(set.clone()),
                ..wait(format!("{set} is about to restart with its new template"))
            },
            Preflight::Pending => wait(format!("testing the change in a separate pod before restarting {set}")),
            Preflight::Failed(why) => wait(format!("{why}; {set} keeps running as it is")),
        };
        Step { objects, ..step }
    }

    /// The step on a set whose pods are all ready.
    fn restart_next(&self) -> Step {
        let outdated = || self.pods.iter().rev().copied().filter(|pod| self.outdated(pod));
        if let Some(replica) = outdated().find(|pod| self.role(pod) == Role::Replica) {
            return restart(replica, "its template has changed");
        }
        let Some(last) = outdated().next() else {
            return Step::default();
        };
        let primaries = self.rollout.primaries.as_ref();
        if let Some(Some(switchover)) = primaries.and_then(|primaries| primaries.get(pod::name(last))) {
            return Step {
                tasks: vec![switchover.clone()],
                ..Step::default()
            };
        }
        if self.replicas > 1 && self.role(last) == Role::Unknown {
            return wait(format!("whether pod {} is the primary is unknown", pod::name(last)));
        }
        restart(last, "its template has changed")
    }
}

fn restart(restarted: &Pod, reason: &str) -> Step {
    let (pod, uid) = (pod::name(restarted).to_owned(), pod::uid(restarted).to_owned());
    Step {
        tasks: vec![Task::RestartPod {
            pod,
            uid,
            reason: reason.into(),
        }],
        ..Step::default()
    }
}

fn wait(why: String) -> Step {
    Step {
        waiting: Some(why),
        ..Step::default()
    }
}
