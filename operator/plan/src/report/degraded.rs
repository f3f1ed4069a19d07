//! `Degraded`: which parts do not serve as they should. None of them makes `Ready` false by itself.

use super::conditions::Conditions;
use super::ready::{Facts, Ready};
use crate::component::workload_status::only_rolls_out;
use crate::health::{Health, State};
use crate::object::ComponentId;
use crate::pod;
use shop_api::condition::{CHECKOUT_FAILS, DEGRADED, REGION_INACTIVE, ROLLING_OUT};
use std::collections::BTreeSet;

pub fn set(facts: &Facts, ready: &Ready, conditions: &mut Conditions) {
    // Until the first order parts are merely on their way, unless waiting does not help them.
    let has_sold = ready.status != "False" || [CHECKOUT_FAILS, REGION_INACTIVE].contains(&ready.reason.as_str());
    let is_degraded = |state: State| match state {
        State::Unavailable => true,
        State::Degraded | State::Progressing => has_sold,
        State::Ready | State::Suspended | State::Unknown => false,
    };
    let degraded = named(facts, is_degraded);
    if !degraded.is_empty() {
        let pods = facts.seen.pods.known().into_iter().flatten();
        let nodes = BTreeSet::from_iter(pods.filter_map(pod::silent_node));
        let causes = String::from_iter(nodes.iter().map(|node| format!("node {node} is not ready; ")));
        let mut parts = facts.running.plan.health.values();
        let is_well = parts.all(|part| !is_degraded(part.state) || only_rolls_out(part));
        let reason = if is_well && nodes.is_empty() {
            ROLLING_OUT
        } else {
            "ComponentsDegraded"
        };
        return conditions.set(DEGRADED, "True", reason, &(causes + &degraded));
    }
    let unseen = named(facts, |state| state == State::Unknown);
    if unseen.is_empty() {
        conditions.set(DEGRADED, "False", "AsExpected", "");
    } else {
        conditions.set(DEGRADED, "Unknown", "NotObserved", &unseen);
    }
}

fn named(facts: &Facts, counts: impl Fn(State) -> bool) -> String {
    let words = |(id, health): (&ComponentId, &Health)| {
        let name = format!("{id}: ");
        format!("{name}{}", health.message.trim_start_matches(&name))
    };
    let found = facts
        .running
        .plan
        .health
        .iter()
        .filter(|(_, health)| counts(health.state));
    found.map(words).collect::<Vec<_>>().join("; ")
}
