//! How many instances a shard has now. Kubernetes removes the highest ordinal first, primary or not: so fewer are wished
//! for only once the primary is among those that stay and they have caught up. Until then the primary switches over, each
//! time to somebody below, and whoever is above it goes.
//! See docs/decisions/scale-down.md.

use super::settings::MOST_STANDBYS;
use super::{Shard, config};
use crate::component::workload_status::{WorkloadStatus, existing_replicas};
use crate::datastore::postgres::{Member, Patroni, View};
use crate::names;
use crate::observed::Observed;
use crate::pod;
use crate::task::Task;
use crate::template;
use crate::volume::Volume;
use k8s_openapi::api::core::v1::Pod;

/// The instances to have now, and what has to happen before there can be fewer.
#[derive(Debug, Default, PartialEq)]
pub struct Instances {
    pub count: u32,
    pub switchover: Option<Task>,
    pub waiting: Option<String>,
}

pub fn instances(shard: &Shard<'_>, seen: &Observed) -> Instances {
    let wanted = 1 + u32::from(shard.database.replicas);
    match existing_replicas(seen, &shard.scope()) {
        // Made again over the volumes of a larger shop, any of which may have the newest data.
        former if !shard.shop.has_sold && template::live(seen, &shard.scope()).is_none() => Instances {
            count: wanted.max(kept_volumes(shard, seen)).max(former.unwrap_or_default()),
            ..Instances::default()
        },
        Some(present) if present > wanted => shrink(shard, seen, present, wanted).unwrap_or_else(|why| Instances {
            count: present,
            waiting: Some(format!("{}: scale-down is waiting: {why}", shard.words())),
            switchover: None,
        }),
        Some(_) | None => Instances {
            count: wanted,
            ..Instances::default()
        },
    }
}

/// How many instances it takes for each volume to have its pod.
fn kept_volumes(shard: &Shard<'_>, seen: &Observed) -> u32 {
    let has_volume = |ordinal: &u32| Volume::of(seen, &names::pod(&shard.scope(), *ordinal)).is_some();
    (0..=u32::from(MOST_STANDBYS))
        .rfind(has_volume)
        .map_or(0, |last| last + 1)
}

/// `Err` says why nobody may go.
fn shrink(shard: &Shard<'_>, seen: &Observed, present: u32, wanted: u32) -> Result<Instances, String> {
    let unknown = "the primary is unknown";
    let view = shard.view(seen);
    let view = view.known().ok_or(unknown)?;
    let primary = view.primary().ok_or("no primary yet")?;
    let ordinal = ordinal(&primary.name).ok_or(unknown)?;
    let status = WorkloadStatus::of(seen, super::NAME, &shard.label())?;
    let count = wanted.max(ordinal + 1);
    if count < present {
        for stays in (0..count).filter(|stays| *stays != ordinal) {
            caught_up(view, &names::pod(&shard.scope(), stays))?;
        }
        none_promoted_from(count, &status)?;
        return Ok(Instances {
            count,
            ..Instances::default()
        });
    }
    let may = |member: &Member| {
        member.is_caught_up() && self::ordinal(&member.name).is_some_and(|successor| successor < ordinal)
    };
    let to = view.successor(may);
    let to = to.ok_or("the instance to remove is the primary, and no standby has caught up to take over")?;
    let (from, to) = (primary.name.clone(), to.name.clone());
    Ok(Instances {
        count: present,
        waiting: Some(format!(
            "{}: switching over from {from} to {to} before removing {from}",
            shard.words()
        )),
        switchover: Some(Task::from(super::Task::Switchover {
            scope: shard.scope(),
            members: Patroni::all(&shard.scope(), seen),
            from,
            to,
        })),
    })
}

fn ordinal(pod: &str) -> Option<u32> {
    pod::ordinal(pod).map(|(_, ordinal)| ordinal)
}

fn caught_up(view: &View, pod: &str) -> Result<(), String> {
    match view.members.iter().find(|member| member.name == pod) {
        Some(member) if member.is_caught_up() => Ok(()),
        Some(member) => Err(format!("{pod} has not caught up ({})", member.state)),
        None => Err(format!("{pod} is not running")),
    }
}

/// Patroni marks its pod at once; what was asked of it last may be older than a failover.
fn none_promoted_from(count: u32, status: &WorkloadStatus<'_>) -> Result<(), String> {
    let promoted = |pod: &&&Pod| {
        let is_primary = pod::label(pod, config::ROLE_LABEL) == Some("primary");
        is_primary && ordinal(pod::name(pod)).is_none_or(|ordinal| ordinal >= count)
    };
    match status.pods.iter().find(promoted) {
        Some(primary) => Err(format!("{} was just promoted", pod::name(primary))),
        None => Ok(()),
    }
}
