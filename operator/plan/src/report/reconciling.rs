//! `Reconciling` and `Stalled`: whether the operator is still on its way to the spec, and whether it cannot get on.

use super::conditions::Conditions;
use super::ready::{Facts, Ready};
use super::{Running, pod_problems, programmed, rollouts, serves};
use crate::component::external::gate;
use crate::component::gateway::Programming;
use crate::decide::Refused;
use crate::health::State;
use crate::pod;
use shop_api::condition::{CHECKOUT_FAILS, NODE_LOST, RECONCILING, STALLED, VALID};
use shop_api::region::RegionPhase;
use std::collections::{BTreeMap, BTreeSet};

pub fn set(facts: &Facts, ready: &Ready, conditions: &mut Conditions) {
    let stall = stall(facts);
    match &stall {
        Some((reason, message)) => conditions.set(STALLED, "True", reason, message),
        None => conditions.set(STALLED, "False", "NotStalled", ""),
    }
    let blocker = &facts.running.shop.release.upgrade_blocker;
    match (pending(facts, ready, stall.is_some(), conditions), blocker) {
        (Some((reason, message)), _) => conditions.set(RECONCILING, "True", reason, &message),
        // It may be days: nobody who applied this spec should wait for the operator's next release.
        (None, Some(blocker)) => conditions.set(RECONCILING, "False", "UpgradePending", blocker),
        (None, None) => conditions.set(RECONCILING, "False", "Settled", ""),
    }
}

/// A refused spec waits for an edit, whatever the shop is run by meanwhile.
pub fn set_refused(refused: &Refused, conditions: &mut Conditions) {
    let (reason, message) = (refused.reason(), refused.to_string());
    if matches!(refused, Refused::Invalid(_)) {
        conditions.set(VALID, "False", reason, &message);
    }
    conditions.set(STALLED, "True", reason, &message);
    conditions.set(RECONCILING, "False", reason, "waiting for the spec to be corrected");
}

/// An object that the cluster refuses, or a pod that waiting does not help. One whose node is drained, or away for
/// minutes, comes back with it.
fn stall(facts: &Facts) -> Option<(&'static str, String)> {
    let problems = pod_problems(facts.seen, |pod| {
        !pod::waits_for_node(pod) && pod::lost_node(pod).is_none()
    });
    if let Some(refusal) = facts.running.refusal {
        let all: Vec<String> = std::iter::once(refusal.to_owned()).chain(problems).collect();
        return Some(("ObjectRefused", all.join("; ")));
    }
    if !problems.is_empty() {
        return Some(("PodCannotStart", problems.join("; ")));
    }
    if let Some(why) = failed_preflight(facts) {
        return Some(("PreflightFailed", why));
    }
    if let Some(why) = crate::operation::moves::refusal(facts.running.shop) {
        return Some(("MoveRefused", why));
    }
    let region = facts.running.shop.region.as_ref();
    if let Some(fenced) = region.filter(|it| it.phase() == RegionPhase::Fenced) {
        let name = &fenced.own.name;
        return Some((
            "RegionFenced",
            format!("region {name} is fenced: see kubectl shop region status"),
        ));
    }
    if let Programming::Refused(why) = programmed::of(facts) {
        return Some(("ConfigurationRefused", why));
    }
    let pods = facts.seen.pods.known().into_iter().flatten();
    let mut by_cause: BTreeMap<String, BTreeSet<&str>> = BTreeMap::new();
    for pod in pods.filter(|pod| serves(&pod.metadata)) {
        if let Some(cause) = pod::lost_node(pod) {
            by_cause.entry(cause).or_default().insert(pod::name(pod));
        }
    }
    let told = |(cause, pods): (String, BTreeSet<&str>)| format!("{}: {cause}", Vec::from_iter(pods).join(", "));
    let lost = Vec::from_iter(by_cause.into_iter().map(told));
    if !lost.is_empty() {
        return Some((NODE_LOST, lost.join("; ")));
    }
    rollouts::failed(facts.seen).map(|why| ("RolloutFailed", why))
}

/// An external datastore that fails its check with settings that the services do not have yet. A failure with the settings
/// in use is an outage, which only degrades the shop.
fn failed_preflight(facts: &Facts) -> Option<String> {
    let Running { shop, plan, .. } = facts.running;
    let new = shop
        .datastores
        .external
        .iter()
        .filter(|it| gate::admitted(it, shop, facts.seen).is_none());
    let healths = new.filter_map(|it| plan.health.get(&it.component()));
    let failures = Vec::from_iter(
        healths
            .filter(|it| it.state == State::Unavailable)
            .map(|it| it.message.as_str()),
    );
    (!failures.is_empty()).then(|| failures.join("; "))
}

fn pending(facts: &Facts, ready: &Ready, is_stalled: bool, conditions: &Conditions) -> Option<(&'static str, String)> {
    let Running {
        shop,
        plan,
        trouble,
        refusal: _,
    } = facts.running;
    if shop.suspend {
        let left: u32 = plan.health.values().map(|health| health.ready).sum();
        let why = plan.waiting.first().map(|waiting| format!(": {}", waiting.reason));
        return (left > 0).then(|| {
            (
                "Suspending",
                format!("{left} pods are still running{}", why.unwrap_or_default()),
            )
        });
    }
    if let Some(trouble) = trouble {
        return Some(("Retrying", trouble.into()));
    }
    if let Some(waiting) = plan.waiting.first() {
        return Some(("Waiting", format!("{}: {}", waiting.component, waiting.reason)));
    }
    if let Some(reason) = plan.tasks.iter().find_map(|task| Some(task.disruption()?.description)) {
        return Some(("Updating", reason));
    }
    // A stalled rollout can last for days, and must not hold up commands that wait for the shop to settle.
    let rollout = || rollouts::unfinished(plan, facts.seen).filter(|_| !is_stalled);
    if let Some(coming) = facts.first(&[State::Progressing]).or_else(rollout) {
        return Some(("Progressing", coming));
    }
    if shop.is_inactive_region() {
        return None;
    }
    let passed = match facts.seen.synthetic_order.known() {
        Some(order) => order.succeeded && order.generation == shop.generation,
        // A fresh operator: as it was, if the spec is still the one that was tested.
        None => {
            let before = conditions.before(RECONCILING);
            before.is_some_and(|old| old.status == "False" && old.observed_generation == Some(shop.generation))
        }
    };
    let message = || format!("no synthetic order of generation {} has passed yet", shop.generation);
    (!passed && ready.reason != CHECKOUT_FAILS).then(|| ("CheckoutPending", message()))
}
