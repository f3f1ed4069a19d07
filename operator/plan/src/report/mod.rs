//! All of it → status. Comes in: the object as it is, what came of this pass, and what was seen. Goes out: the whole status,
//! the same for the same facts, so that an idle shop's status is never written.
//!
//! `Ready` is what the synthetic orders say, and nothing else: it stays true while a part is down that customers can do
//! without (`Degraded` names it), while an update is stuck (`Stalled`), and while a refused spec waits for an edit (`Valid`).
//! `Reconciling` and `Stalled` follow kstatus, which Flux, Argo CD and Helm wait on.
//! See docs/decisions/ready-condition.md.

mod backup;
mod capacity;
mod components;
mod conditions;
pub mod deadline;
mod degraded;
pub mod difference;
mod edit;
mod encrypted;
pub mod explain;
mod operations;
mod payments;
mod policies;
mod programmed;
mod ready;
mod reconciling;
mod redundant;
mod region;
mod rollouts;
mod summary;

use crate::component::{gateway, only_watches};
use crate::decide::Refused;
use crate::object::Plan;
use crate::observed::{Observed, Seen};
use crate::operation::transfer;
use crate::shop::ValidatedShop;
use crate::template;
use crate::transfer::Subject;
use crate::{names, pod};
use conditions::Conditions;
pub use edit::explain_edit;
use jiff::Timestamp;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
pub(crate) use ready::stale_after;
use shop_api::condition::{READY, RECOVERABLE, VALID};
use shop_api::{ShopDeployment, ShopDeploymentStatus};

/// What came of a pass.
#[derive(Clone, Copy, Debug)]
pub struct Outcome<'a> {
    /// Why the spec as it is now is not carried out.
    pub refused: Option<&'a Refused>,
    /// `None`: there is no accepted spec to go on with, and nothing was touched.
    pub running: Option<Running<'a>>,
}

/// What the shop is run by: its spec, or while that is refused the one that was accepted last.
#[derive(Clone, Copy, Debug)]
pub struct Running<'a> {
    pub shop: &'a ValidatedShop,
    pub plan: &'a Plan,
    /// What could not be applied, in words.
    pub trouble: Option<&'a str>,
    /// The part of it that trying again does not mend.
    pub refusal: Option<&'a str>,
}

pub fn report(shop: &ShopDeployment, outcome: Outcome, seen: &Observed, now: Timestamp) -> ShopDeploymentStatus {
    let before = shop.status.clone().unwrap_or_default();
    let informed = before.conditions.is_empty() || !just_started(seen);
    let told = before.observed_generation == shop.metadata.generation;
    if !informed && (told || !matches!(outcome.refused, Some(Refused::Invalid(_)))) {
        return before;
    }
    let mut conditions = Conditions::new(&before.conditions, shop.metadata.generation, now);
    let mut status = ShopDeploymentStatus {
        observed_generation: shop.metadata.generation,
        ..before.clone()
    };
    match outcome.refused {
        Some(refused) => {
            reconciling::set_refused(refused, &mut conditions);
            status.message = refused.summary();
        }
        None => conditions.set(VALID, "True", "SpecAccepted", ""),
    }
    match (outcome.running, outcome.refused) {
        (Some(running), refused) if informed => {
            let facts = ready::Facts {
                running,
                refused,
                seen,
                problems: pod_problems(seen, |_| true),
                now,
            };
            status.message = describe(&facts, &mut conditions);
            components::fill(&mut status, running, seen);
            capacity::fill(&mut status, running);
            backup::fill(&mut status, &mut conditions, shop, running, seen);
            region::fill(&mut status, &mut conditions, running.shop, seen);
            status.payment_transfer = transfer::status(Subject::Payments, running.shop, seen);
            status.stock_transfer = transfer::status(Subject::Stock, running.shop, seen);
            status.content_transfer = transfer::status(Subject::Content, running.shop, seen);
            status.analytics_transfer = transfer::status(Subject::Analytics, running.shop, seen);
            status.operations = operations::of(&status, running, &conditions);
            status.degradations = gateway::degradations(running.shop, seen);
        }
        (None, Some(refused)) if informed => {
            if conditions.before(RECOVERABLE).is_some() {
                conditions.set(
                    RECOVERABLE,
                    "False",
                    refused.reason(),
                    "no restore points are being created",
                );
            }
            if let Some(ready) = ready::without_plan(refused, before.has_sold(), seen, now) {
                conditions.set(READY, ready.status, &ready.reason, &ready.message);
            }
        }
        _ => {}
    }
    status.conditions = conditions.done();
    status.policies = policies::of(shop, outcome.refused, &status, now);
    status
}

/// Sets what can be said of a shop that runs; returns the one line a person reads first.
fn describe(facts: &ready::Facts, conditions: &mut Conditions) -> String {
    let ready = ready::decide(facts, conditions.before(READY));
    // These speak of the spec the shop is run by.
    let newest = conditions.generation.replace(facts.running.shop.generation);
    conditions.set(READY, ready.status, &ready.reason, &ready.message);
    degraded::set(facts, &ready, conditions);
    redundant::set(facts, conditions);
    encrypted::set(facts.running, conditions);
    capacity::set(facts.running, conditions);
    payments::set(facts.running.shop, facts.seen, conditions);
    conditions.generation = newest;
    programmed::set(facts, conditions);
    if facts.refused.is_none() {
        reconciling::set(facts, &ready, conditions);
    }
    summary::of(facts, &ready)
}

/// A process that has not asked its first question knows less than the status it finds: it leaves that as it is.
fn just_started(seen: &Observed) -> bool {
    let unread = matches!(seen.stateful_sets, Seen::Unknown(_))
        || matches!(seen.pods, Seen::Unknown(_))
        || matches!(seen.claims, Seen::Unknown(_))
        || matches!(seen.accepted_spec, Seen::Unknown(_));
    let unasked = matches!(seen.datastores, Seen::Unknown(_));
    unread || (unasked && seen.pods.known().is_some_and(|pods| pods.iter().any(pod::is_ready)))
}

/// Pods that do not come up, or are not even created, in words; of those there are, the ones that `count`.
fn pod_problems(seen: &Observed, count: fn(&Pod) -> bool) -> Vec<String> {
    let pods = seen.pods.known().map(Vec::as_slice).unwrap_or_default();
    let mut problems: Vec<String> = pods
        .iter()
        .filter(|pod| !pod::is_terminating(pod) && !pod::is_replaced(pod) && count(pod) && serves(&pod.metadata))
        .filter_map(pod::problem_of)
        .chain(pod::refusal::all(seen, serves))
        .collect();
    problems.sort();
    problems
}

/// What only watches the shop tells its problems in its own line of the status.
fn serves(object: &ObjectMeta) -> bool {
    let component = template::annotation(object, names::COMPONENT_ANNOTATION);
    let component = component.or_else(|| Some(object.labels.as_ref()?.get(names::COMPONENT)?));
    !component.is_some_and(only_watches)
}

#[cfg(test)]
mod tests;
mod zones;
