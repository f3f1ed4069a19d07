//! How RabbitMQ does: it serves while a majority of its nodes runs and its topology is there.

use super::View;
use super::tasks::{majority, task};
use super::{NAME, view};
use crate::component::workload_status::WorkloadStatus;
use crate::health::{Health, State};
use crate::observed::{Observed, Seen};
use crate::shop::ValidatedShop;

pub fn health(shop: &ValidatedShop, seen: &Observed) -> Health {
    let wanted = u32::from(shop.datastores.rabbitmq.nodes);
    let pods = match WorkloadStatus::of(seen, NAME, NAME) {
        Ok(pods) => pods,
        Err(why) => return Health::unknown(format!("rabbitmq: {why}")),
    };
    let view = view(shop, seen);
    let (state, message) = match &view {
        _ if pods.ready < needed(shop, view.known().copied()) => without_majority(&pods, &view, wanted),
        Seen::Known(view) => with_majority(shop, seen, view, &pods),
        Seen::Unknown(why) => (State::Unknown, format!("its management API cannot be queried: {why}")),
        Seen::Absent => (State::Progressing, "its management API does not answer yet".into()),
    };
    let message = if message.is_empty() {
        message
    } else {
        format!("rabbitmq: {message}")
    };
    Health::new(state, message, pods.ready, wanted)
}

/// Nodes that have no replicas yet, or none any more, do not count for the majority.
fn needed(shop: &ValidatedShop, view: Option<&View>) -> u32 {
    let replicas = view.and_then(|view| view.replicas).unwrap_or(u16::MAX);
    majority(shop).min(u32::from(replicas) / 2 + 1)
}

fn without_majority(pods: &WorkloadStatus<'_>, view: &Seen<&View>, wanted: u32) -> (State, String) {
    let counted = format!("{} of {wanted} nodes are running", pods.ready);
    if let Some(problem) = &pods.problem {
        return (State::Unavailable, format!("{counted}: {problem}"));
    }
    // A node that answers has been in a cluster, so this is no first start.
    let answers = view
        .known()
        .is_some_and(|view| view.running_nodes.len() > pods.ready as usize);
    (
        if answers {
            State::Unavailable
        } else {
            State::Progressing
        },
        counted,
    )
}

fn with_majority(shop: &ValidatedShop, seen: &Observed, view: &View, pods: &WorkloadStatus<'_>) -> (State, String) {
    let (wanted, ready, running) = (shop.datastores.rabbitmq.nodes, pods.ready, view.running_nodes.len());
    let in_cluster = format!("{running} of {wanted} nodes are in the cluster, {ready} pods are ready");
    if running < needed(shop, Some(view)) as usize {
        return (State::Progressing, in_cluster);
    }
    if let Some(missing) = view.missing.first() {
        return match seen.failure_of(&task(shop)) {
            Some(failure) => (
                State::Unavailable,
                format!("{missing} is missing and could not be created: {failure}"),
            ),
            None => (State::Progressing, format!("{missing} is missing and being created")),
        };
    }
    if let Some(queue) = view.leaderless.first() {
        return (State::Unavailable, format!("queue {queue} has no leader"));
    }
    if let Some(alarm) = view.alarms.first() {
        return (
            State::Degraded,
            format!("{alarm}, so no node accepts messages and orders are delayed"),
        );
    }
    if let Some(problem) = &pods.problem {
        return (State::Degraded, problem.clone());
    }
    if ready < u32::from(wanted) || running < usize::from(wanted) {
        return (State::Degraded, in_cluster);
    }
    match view.under_replicated.first() {
        Some(queue) => (State::Degraded, queue.clone()),
        None => (State::Ready, String::new()),
    }
}
