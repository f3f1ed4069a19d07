//! How Redis does. While every slot is served it is at worst Degraded, whatever else is wrong.

use super::servers::servers;
use super::{NAME, object_name, view};
use super::{SLOTS, View};
use crate::component::workload_status::{WorkloadStatus, stateless};
use crate::health::{Health, State};
use crate::observed::{Observed, Seen};
use crate::shop::ValidatedShop;

pub fn health(shop: &ValidatedShop, seen: &Observed) -> Health {
    let wanted = servers(shop, seen).count;
    if !shop.datastores.redis.cluster() {
        return stateless(seen, NAME, NAME, &object_name(&shop.name), wanted);
    }
    let pods = match WorkloadStatus::of(seen, NAME, NAME) {
        Ok(pods) => pods,
        Err(why) => return Health::unknown(format!("redis: {why}")),
    };
    let (state, message) = match view(shop, seen) {
        Seen::Known(view) if view.serving => serving(view, &pods, wanted),
        Seen::Known(view) => not_serving(view, &pods, wanted),
        Seen::Unknown(why) if pods.ready > 0 => (State::Unknown, format!("redis: cannot query the cluster: {why}")),
        Seen::Unknown(_) | Seen::Absent => starting(&pods, wanted),
    };
    Health::new(state, message, pods.ready, wanted)
}

fn serving(view: &View, pods: &WorkloadStatus<'_>, wanted: u32) -> (State, String) {
    let degraded = |message: String| (State::Degraded, message);
    if let Some(problem) = pods.problem.as_ref().or(view.problems.first()) {
        return degraded(format!("redis serves, but: {problem}"));
    }
    if pods.ready < wanted {
        return degraded(format!("redis serves with {} of {wanted} servers", pods.ready));
    }
    if !view.is_whole(wanted) {
        let linked = view.members.iter().filter(|member| member.linked).count();
        return degraded(format!(
            "redis serves, but {linked} of {wanted} servers are linked to the cluster"
        ));
    }
    (State::Ready, String::new())
}

fn not_serving(view: &View, pods: &WorkloadStatus<'_>, wanted: u32) -> (State, String) {
    if view.slots_assigned == 0 {
        return starting(pods, wanted);
    }
    let why = pods.problem.as_ref().or(view.problems.first()).cloned();
    let why = why.unwrap_or_else(|| format!("{} of {SLOTS} slots are served", view.slots_assigned));
    (State::Unavailable, format!("redis: {why}"))
}

fn starting(pods: &WorkloadStatus<'_>, wanted: u32) -> (State, String) {
    match &pods.problem {
        Some(problem) => (State::Unavailable, format!("redis: {problem}")),
        None if pods.ready < wanted => {
            let ready = pods.ready;
            (
                State::Progressing,
                format!("redis: {ready} of {wanted} servers are running"),
            )
        }
        None => (State::Progressing, "redis: the cluster is being formed".into()),
    }
}
