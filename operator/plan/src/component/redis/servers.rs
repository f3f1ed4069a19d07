//! How many servers a cluster has now. Kubernetes removes the highest ordinal first, primary or not: so fewer are wished
//! for only once all primaries are among those that stay. Until then the others fail over, one after the other, each to a
//! server that stays.
//! See docs/decisions/scale-down.md and docs/resizing.md.

use super::tasks::server;
use super::{Member, SLOTS, View};
use super::{NAME, object_name, password, view};
use crate::component::leftover::{Leftover, leftovers};
use crate::component::workload_status::{WorkloadStatus, existing_replicas};
use crate::observed::Observed;
use crate::pod;
use crate::shop::ValidatedShop;
use crate::task::Task;
use crate::template;

/// The servers to have now, and what has to happen before there can be fewer.
#[derive(Debug, Default, PartialEq)]
pub struct Servers {
    pub count: u32,
    pub failover: Option<Task>,
    pub waiting: Option<String>,
}

pub fn servers(shop: &ValidatedShop, seen: &Observed) -> Servers {
    let redis = &shop.datastores.redis;
    let wanted = redis.servers();
    let present = existing_replicas(seen, &object_name(&shop.name)).unwrap_or(wanted);
    if present < wanted
        && let Some(Leftover { pod, .. }) = removed(shop, seen).first()
    {
        return Servers {
            count: present,
            waiting: Some(format!(
                "redis: scale-up is waiting until the old volume of {pod} is deleted"
            )),
            failover: None,
        };
    }
    if !redis.cluster() || present <= wanted {
        return Servers {
            count: wanted,
            ..Servers::default()
        };
    }
    shrink(shop, seen, present).unwrap_or_else(|why| Servers {
        count: present,
        waiting: Some(format!("redis: scale-down is waiting: {why}")),
        failover: None,
    })
}

/// Only a StatefulSet that is there tells which servers were removed.
pub fn removed(shop: &ValidatedShop, seen: &Observed) -> Vec<Leftover> {
    let set = object_name(&shop.name);
    match template::live(seen, &set).and(existing_replicas(seen, &set)) {
        Some(present) => leftovers(seen, &set, present, shop.datastores.redis.servers()),
        None => Vec::new(),
    }
}

/// While the slots are not spread evenly over as many primaries as are wanted.
pub fn progress(shop: &ValidatedShop, seen: &Observed) -> Option<String> {
    let (view, shards) = (view(shop, seen), shop.datastores.redis.shards);
    let view = view.known().filter(|view| view.serving)?;
    let mut held = Vec::from_iter(view.members.iter().map(|member| member.slots));
    held.sort_unstable();
    let share = SLOTS.div_ceil(shards.max(1));
    let kept = held.iter().rev().take(shards.into()).map(|slots| share.min(*slots));
    let left = held.iter().copied().map(u32::from).sum::<u32>() - kept.map(u32::from).sum::<u32>();
    (left > 0).then(|| format!("redis: {left} slots remain to be moved for {shards} shards"))
}

/// `Err` says why nobody may go.
fn shrink(shop: &ValidatedShop, seen: &Observed, present: u32) -> Result<Servers, String> {
    let wanted = shop.datastores.redis.servers();
    let view = view(shop, seen);
    let view = view.known().ok_or("the primaries are unknown")?;
    if view.slots_assigned > 0 && !view.serving {
        return Err("not every slot is served".into());
    }
    if view.shards() > usize::from(shop.datastores.redis.shards) {
        return Err(format!("{} primaries still hold slots", view.shards()));
    }
    let Some((primary, successor)) = next(view, wanted)? else {
        return Ok(Servers {
            count: wanted,
            ..Servers::default()
        });
    };
    if let Some(problem) = view.problems.first() {
        return Err(problem.clone());
    }
    let status = WorkloadStatus::of(seen, NAME, NAME)?;
    let address = |name: &str| {
        let ready = status
            .pods
            .iter()
            .find(|pod| pod::name(pod) == name && pod::is_ready(pod));
        ready
            .and_then(|pod| server(pod))
            .ok_or_else(|| format!("pod {name} is not ready"))
    };
    let failover = super::Task::Failover {
        stateful_set: object_name(&shop.name),
        from: address(primary)?,
        to: address(successor)?,
        password: password(&shop.name),
    };
    Ok(Servers {
        count: present,
        waiting: Some(format!(
            "redis: failing over from {primary} to {successor} before removing {primary}"
        )),
        failover: Some(failover.into()),
    })
}

/// A primary that is to go, and who takes over; `None` when all primaries stay. First those with a replica that stays: where
/// every replica is to go too, one of another primary copies from this one first.
fn next(view: &View, wanted: u32) -> Result<Option<(&str, &str)>, String> {
    let goes = |member: &&Member| member.slots > 0 && !stays(member, wanted);
    let primaries: Vec<&Member> = view.members.iter().filter(goes).collect();
    let Some(first) = primaries.first() else {
        return Ok(None);
    };
    let able = |member: &&Member| member.slots == 0 && member.linked && stays(member, wanted);
    let successors = || view.members.iter().filter(able);
    let own = primaries.iter().find_map(|primary| {
        let successor = successors().find(|member| member.primary_id.as_ref() == Some(&primary.id))?;
        Some((*primary, successor))
    });
    let (primary, successor) = own
        .or_else(|| Some((*first, successors().next()?)))
        .ok_or("no remaining server can take over")?;
    let pair = primary.pod.as_deref().zip(successor.pod.as_deref());
    pair.map(Some)
        .ok_or_else(|| format!("primary {:.8} is not a running pod", primary.id))
}

fn stays(member: &Member, wanted: u32) -> bool {
    let ordinal = member.pod.as_deref().and_then(pod::ordinal);
    ordinal.is_some_and(|(_, ordinal)| ordinal < wanted)
}
