//! Whether customers can buy: the verdict of the last synthetic order, and before the first one what is still missing.

use super::Running;
use crate::decide::Refused;
use crate::health::State;
use crate::object::ComponentId;
use crate::observed::{Observed, Seen, SyntheticOrder};
use crate::operation::synthetic_order::{INTERVAL, is_on_order_path};
use crate::task::SYNTHETIC_ORDER;
use jiff::Timestamp;
use shop_api::condition::{CHECKOUT_FAILS, Condition, REGION_INACTIVE, SUSPENDED};
use std::time::Duration;

/// A synthetic order that is older says nothing of now. Three intervals, so that a slow one or two change nothing.
const STALE_AFTER: Duration = INTERVAL.saturating_mul(3);

pub struct Facts<'a> {
    pub running: Running<'a>,
    pub refused: Option<&'a Refused>,
    pub seen: &'a Observed,
    /// Pods that will not come up by waiting, in words.
    pub problems: Vec<String>,
    pub now: Timestamp,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Ready {
    pub status: &'static str,
    pub reason: String,
    pub message: String,
}

impl Facts<'_> {
    /// What a person has to look at first. Pods often miss what the API server refused, so that comes before them.
    pub fn cause(&self) -> Option<&str> {
        let problem = self.problems.first().map(String::as_str);
        self.running.refusal.or(problem)
    }

    /// What the first component in one of these states says of itself; its message names the object.
    pub fn first(&self, states: &[State]) -> Option<String> {
        self.first_of(states, |_| true)
    }

    /// What a component says of itself that an order needs and that does not serve.
    pub fn outage(&self) -> Option<String> {
        let unavailable = self.first_on_order_path(State::Unavailable);
        unavailable.or_else(|| self.first_on_order_path(State::Progressing))
    }

    /// The first in this state, of those an order passes.
    fn first_on_order_path(&self, state: State) -> Option<String> {
        self.first_of(&[state], |id| is_on_order_path(id, self.running.shop))
    }

    fn first_of(&self, states: &[State], counts: impl Fn(&ComponentId) -> bool) -> Option<String> {
        let mut health = self.running.plan.health.iter();
        let found = health.find(|(id, health)| states.contains(&health.state) && counts(id))?;
        Some(match found {
            (id, health) if health.message.is_empty() => id.to_string(),
            (_, health) => health.message.clone(),
        })
    }
}

pub fn decide(facts: &Facts, before: Option<&Condition>) -> Ready {
    let shop = facts.running.shop;
    if shop.suspend {
        return no(SUSPENDED, "every workload is scaled to zero; the data is kept".into());
    }
    if let Some(region) = shop.region.as_ref().filter(|_| shop.is_inactive_region()) {
        let effect = if region.runs_gateway() {
            "takes no orders itself"
        } else {
            "serves no customers"
        };
        let message = format!("region {} is {:?}, and {effect}", region.own.name, region.phase());
        return no(REGION_INACTIVE, message);
    }
    match &facts.seen.synthetic_order {
        // One of before the shop was resumed says nothing of how it is now, whatever came of it.
        Seen::Known(order) if !shop.has_sold && order.generation != shop.generation => starting(facts),
        Seen::Known(order) if is_old(order, facts.now) => unknown(format!("no synthetic order since {}", order.at)),
        Seen::Known(order) if !order.succeeded => no(CHECKOUT_FAILS, failure(facts, order)),
        Seen::Known(_) => Ready {
            status: "True",
            reason: "CheckoutSucceeds".into(),
            message: "a synthetic order was paid and confirmed in every shard".into(),
        },
        Seen::Absent | Seen::Unknown(_) if shop.has_sold => not_tested_yet(facts.seen, before),
        _ => starting(facts),
    }
}

/// There is nothing the shop could be run and tested by: only a recent order vouches for it, and then all stays as it was.
pub fn without_plan(refused: &Refused, has_sold: bool, seen: &Observed, now: Timestamp) -> Option<Ready> {
    if !has_sold {
        return Some(no(refused.reason(), refused.to_string()));
    }
    match &seen.synthetic_order {
        Seen::Known(order) if !is_old(order, now) => None,
        _ => Some(unknown(format!("no synthetic order can be placed: {refused}"))),
    }
}

fn no(reason: &str, message: String) -> Ready {
    Ready {
        status: "False",
        reason: reason.into(),
        message,
    }
}

fn unknown(message: String) -> Ready {
    Ready {
        status: "Unknown",
        reason: "NotObserved".into(),
        message,
    }
}

fn is_old(order: &SyntheticOrder, now: Timestamp) -> bool {
    let at: Option<Timestamp> = order.at.parse().ok();
    at.is_some_and(|at| now.duration_since(at).unsigned_abs() > STALE_AFTER)
}

/// The time after which the last synthetic order no longer decides the `Ready` condition.
pub fn stale_after(seen: &Observed) -> Option<Timestamp> {
    let at: Timestamp = seen.synthetic_order.known()?.at.parse().ok()?;
    at.checked_add(STALE_AFTER).ok()
}

fn failure(facts: &Facts, order: &SyntheticOrder) -> String {
    let part = order.tier.as_deref().unwrap_or("an unknown component");
    let down = facts.outage().map_or(String::new(), |down| format!("; {down}"));
    format!("a synthetic order fails at {part}: {}{down}", order.message)
}

/// A process that has not placed any order yet knows no better than the status it finds, unless it tried in vain.
fn not_tested_yet(seen: &Observed, before: Option<&Condition>) -> Ready {
    if let Some(tried) = seen.done.get(SYNTHETIC_ORDER).filter(|tried| !tried.succeeded) {
        return unknown(format!("no synthetic order can be placed: {}", tried.message));
    }
    let Some(before) = before else {
        return unknown("no synthetic order was placed yet".into());
    };
    let status = ["True", "False"].into_iter().find(|status| before.status == *status);
    Ready {
        status: status.unwrap_or("Unknown"),
        reason: before.reason.clone(),
        message: before.message.clone(),
    }
}

/// Nobody can have bought yet: says what an order would still miss.
fn starting(facts: &Facts) -> Ready {
    let cause = facts.cause().map_or(String::new(), |cause| format!("; {cause}"));
    if let Some(down) = facts.first_on_order_path(State::Unavailable) {
        return no("ComponentUnavailable", format!("{down}{cause}"));
    }
    if let Some(coming) = facts.first_on_order_path(State::Progressing) {
        let reason = if facts.problems.is_empty() {
            "Progressing"
        } else {
            "PodCannotStart"
        };
        return no(reason, format!("{coming}{cause}"));
    }
    no("CheckoutPending", "the first synthetic order is in progress".into())
}
