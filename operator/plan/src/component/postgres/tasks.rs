//! Work on one shard: its settings in Patroni, once it has a primary its database with the role that owns it, and a new
//! copy for a standby that cannot catch up.

use super::Task;
use super::parameters::SLOT_LIMIT;
use super::{Shard, config, credentials};
use crate::component::workload_status::{WorkloadStatus, services_exist};
use crate::contract::ComponentPlan;
use crate::datastore::postgres::Patroni;
use crate::names;
use crate::object::Waiting;
use crate::observed::Observed;
use crate::passwords::Round;
use crate::pod;
use crate::shop::Bytes;
use crate::task::SecretRef;
use crate::volume::Volume;
use std::collections::BTreeMap;

pub fn add(shard: &Shard<'_>, seen: &Observed, plan: &mut ComponentPlan) {
    if shard.shop.suspend {
        return;
    }
    let members = Patroni::all(&shard.scope(), seen);
    // While it is left behind it may be asked for again.
    let again = reinitialize(shard, &members, seen).map(crate::Task::from);
    plan.tasks.extend(again);
    let settings = (takes_settings(shard, seen) && !members.is_empty()).then(|| settings(shard, members, seen));
    let database = match require_ready_primary(shard, seen) {
        Ok(()) => (!shard.shop.is_inactive_region()).then(|| database(shard, seen)),
        Err(reason) => {
            plan.waiting.push(Waiting {
                component: shard.component.clone(),
                reason,
            });
            None
        }
    };
    let tasks = settings.into_iter().chain(database);
    plan.tasks.extend(tasks.filter_map(|task| seen.due(task.into())));
}

/// A Patroni that answers takes settings whether its Postgres runs or not: a setting with which it does not start could not
/// be corrected otherwise. Only before the shard has served for the first time there is nothing to change yet: Patroni
/// begins with its file.
fn takes_settings(shard: &Shard<'_>, seen: &Observed) -> bool {
    let view = shard.view(seen);
    let view = view.known();
    view.is_some_and(|view| view.primary().is_some() || (!view.members.is_empty() && services_exist(seen)))
}

/// Whether a ready member is the primary; says why not.
fn require_ready_primary(shard: &Shard<'_>, seen: &Observed) -> Result<(), String> {
    let waits = |why: &str| format!("{}: {why}", shard.words());
    let status = WorkloadStatus::of(seen, super::NAME, &shard.label()).map_err(|why| waits(&why))?;
    let view = shard.view(seen);
    let primary = view.known().and_then(|view| view.primary());
    let ready = status
        .pods
        .iter()
        .any(|pod| pod::is_ready(pod) && primary.is_some_and(|primary| primary.name == pod::name(pod)));
    ready
        .then_some(())
        .ok_or_else(|| waits(&super::health::why_no_ready_primary(&status)))
}

fn settings(shard: &Shard<'_>, members: Vec<Patroni>, seen: &Observed) -> Task {
    let dynamic = config::dynamic(shard, memory(shard, seen), disk(shard, seen));
    let mut config = serde_json::to_value(dynamic).expect("plain data are JSON");
    if is_nearly_full(shard, seen) {
        config["postgresql"]["parameters"][config::READ_ONLY] = "on".into();
    }
    // A consumer that loses its slot copies again, whereas a full volume stops the shard's customers from buying.
    let is_short = free_percent(shard, seen).is_some_and(|free| free < config::SPACE_FOR_A_MOVE);
    let has_logical_slots = shard.is_moving() || !shard.database.slots.is_empty();
    if is_short && has_logical_slots && !shard.database.parameters.contains_key(SLOT_LIMIT) {
        config["postgresql"]["parameters"][SLOT_LIMIT] = "128MB".into();
    }
    config[config::MEMBER_ZONES] = zones(shard, seen);
    Task::EnsureConfig {
        scope: shard.scope(),
        members,
        config,
        found: shard.view(seen).known().map(|view| view.settings.clone()),
    }
}

/// Patroni keeps the zone of a member that is left out, so a pod that is being replaced changes nothing.
fn zones(shard: &Shard<'_>, seen: &Observed) -> serde_json::Value {
    let has_choice = shard.shop.spec.spans_zones() && shard.database.replicas > 1;
    let pods = pod::of_stateful_set(seen, &shard.scope()).into_iter();
    let zones = BTreeMap::from_iter(pods.filter_map(|it| Some((pod::name(it), pod::zone(it)?))));
    serde_json::json!(has_choice.then_some(zones))
}

/// Postgres does not survive a full volume, so it stops writing before, and until there is room again. Whoever makes
/// room can write all the same: `set default_transaction_read_only = off`.
fn is_nearly_full(shard: &Shard<'_>, seen: &Observed) -> bool {
    let view = shard.view(seen);
    let Some(view) = view.known() else { return false };
    let needed = if view.read_only {
        config::ENOUGH_SPACE
    } else {
        config::LEAST_SPACE
    };
    free_percent(shard, seen).map_or(view.read_only, |free| free < needed)
}

/// Of the primary's volume.
fn free_percent(shard: &Shard<'_>, seen: &Observed) -> Option<u64> {
    let view = *shard.view(seen).known()?;
    let (pod, bytes) = view.free_space()?;
    Some(Volume::of(seen, pod)?.free_percent(bytes))
}

/// All members get the same settings at once, so these have to fit the smallest: a pod that waits for its restart still
/// has the memory it had.
fn memory(shard: &Shard<'_>, seen: &Observed) -> Bytes {
    let pods = pod::of_stateful_set(seen, &shard.scope()).into_iter();
    pods.filter_map(super::floor::memory_of)
        .fold(shard.database.memory, Ord::min)
}

/// A volume that cannot grow, or has not yet, is as large as it is.
fn disk(shard: &Shard<'_>, seen: &Observed) -> Bytes {
    let pods = pod::of_stateful_set(seen, &shard.scope()).into_iter();
    let volumes = pods.filter_map(|pod| Volume::of(seen, pod::name(pod)));
    volumes
        .map(|volume| volume.size())
        .fold(shard.database.storage.size, Ord::min)
}

fn reinitialize(shard: &Shard<'_>, members: &[Patroni], seen: &Observed) -> Option<Task> {
    let view = shard.view(seen);
    let behind = view.known()?.left_behind()?;
    Some(Task::Reinitialize {
        scope: shard.scope(),
        host: names::host(&shard.shop.namespace, &shard.scope()),
        superuser_password: SecretRef::of(&shard.shop.name, credentials::SUPERUSER),
        standby: members.iter().find(|member| member.pod == behind.name)?.clone(),
    })
}

pub fn database(shard: &Shard<'_>, seen: &Observed) -> Task {
    let primary = shard
        .view(seen)
        .known()
        .and_then(|view| Some(view.primary()?.name.clone()));
    let (shop, database) = (shard.shop, &shard.id.database);
    Task::EnsureDatabase {
        scope: shard.scope(),
        host: names::host(&shop.namespace, &shard.scope()),
        superuser_password: SecretRef::of(&shop.name, credentials::SUPERUSER),
        database: database.clone(),
        password: SecretRef::of(&shop.name, credentials::of_database(database)),
        max_connections: shard.database.max_connections,
        monitor_password: SecretRef::of(&shop.name, credentials::MONITOR),
        step: shop.password_step,
        primary: primary.filter(|_| shop.password_step.round() != Round::DropFormer),
    }
}
