//! `spec.backup.restoreTo`: the point is loaded beside the data; once that is confirmed, the services stop, queues and cache are
//! emptied, and each database switches. A phase is acted on only after it is in the status, so a new operator goes on with it.
//! See docs/decisions/restore-in-place.md.

use super::backup::{self, Pending, shards};
use crate::component::postgres::{NAME, Shard, Task, credentials};
use crate::component::workload_status::services_exist;
use crate::component::{gateway, rabbitmq, redis, service};
use crate::datastore::postgres::backup::RestoreReport as Report;
use crate::object::{ComponentId, Plan, Waiting};
use crate::observed::Observed;
use crate::shop::ValidatedShop;
use crate::task::SecretRef;
use crate::{digest, names, pod};
use kube::ResourceExt;
use shop_api::backup::{CONFIRM_ANNOTATION, Phase, RestoreStatus};
use shop_api::condition::RESTORING;

/// Whoever writes, or remembers what was read.
const STOPPED: [&str; 2] = [service::NAME, gateway::NAME];
const ID_LENGTH: usize = 8;
const PARTLY_RESTORED: &str = "an interrupted restore switched only some databases, so the shop stays closed: set \
    spec.backup.restoreTo to restore all of them";
const CANNOT_EMPTY: &str = "this is retried. The restore discards the queues and the cache, so if RabbitMQ or Redis \
    cannot be repaired, delete all of its volume claims and pods";

fn report<'a>(shard: &Shard<'_>, seen: &'a Observed) -> Option<&'a Report> {
    shard.view(seen).known()?.backup.as_ref()?.restore.as_ref()
}

/// Also the confirmation: one that an old manifest brings back fits no later request.
fn id(shop: &ValidatedShop, it: &RestoreStatus) -> String {
    digest::digest_of(&(&shop.uid, &it.point, it.generation))[..ID_LENGTH].into()
}

fn is_live(shard: &Shard<'_>, id: &str, seen: &Observed) -> bool {
    report(shard, seen).is_some_and(|it| it.live.as_deref() == Some(id))
}

/// The ID of the restore that the data comes from. Any other comment on the schema, such as the default one, is no ID.
fn restored_by(report: &Report) -> Option<&str> {
    let is_id = |it: &&str| it.len() == ID_LENGTH && it.bytes().all(|byte| byte.is_ascii_hexdigit());
    report.live.as_deref().filter(is_id)
}

/// Whether a database with a load lacks a restore that another has switched to. The databases tell this even without a
/// status, and also after a later request has replaced the load.
fn is_half_switched(shop: &ValidatedShop, seen: &Observed) -> bool {
    if shop.spec.backup.is_none() {
        return false;
    }
    let shards = shards(shop);
    let reports = Vec::from_iter(shards.iter().filter_map(|it| Some((it, report(it, seen)?))));
    let is_behind = |shard: &Shard<'_>, own: &Report, other: &Report| {
        // The servers of a move or of an added database may be younger than the other's restore. So may a shard that
        // was replaced, and a shop that has sold since must not close for an unconfirmed request.
        let is_comparable =
            !(shop.has_sold && services_exist(seen)) && (shard.database.is_original() || restored_by(own).is_some());
        other.live == own.loaded || (is_comparable && restored_by(other).is_some_and(|it| Some(it) != restored_by(own)))
    };
    let mut waiting = reports
        .iter()
        .filter(|(_, it)| it.loaded.is_some() && it.loaded != it.live);
    waiting.any(|(shard, own)| reports.iter().any(|(_, other)| is_behind(shard, own, other)))
}

pub fn is_closed(shop: &ValidatedShop, seen: &Observed) -> bool {
    let is_closed =
        |it: &RestoreStatus| it.is_partly_restored || matches!(it.phase, Phase::Stopping | Phase::Switching);
    shop.restore.as_ref().is_some_and(is_closed) || is_half_switched(shop, seen)
}

pub fn stops(shop: &ValidatedShop, component: &ComponentId, seen: &Observed) -> bool {
    let kind = component.0.split('/').next();
    let stays_stopped = || are_stopped(&STOPPED, seen) == Some(true) && awaited_database(shop, seen).is_some();
    kind.is_some_and(|kind| STOPPED.contains(&kind)) && (is_closed(shop, seen) || stays_stopped())
}

/// Whether all Deployments of these kinds have no replicas. `None`: none is known.
fn are_stopped(kinds: &[&str], seen: &Observed) -> Option<bool> {
    let deployments = seen.deployments.known().into_iter().flatten();
    let own = deployments.filter(|it| {
        it.labels()
            .get(names::COMPONENT)
            .is_some_and(|it| kinds.contains(&it.as_str()))
    });
    own.map(|it| it.spec.as_ref().is_some_and(|it| it.replicas == Some(0)))
        .min()
}

/// A database that keeps the services from starting, because it has not answered and may disagree with the others.
/// Every database loads a restore point before any switches, so one that has never seen a restore rules this out.
pub fn awaited_database(shop: &ValidatedShop, seen: &Observed) -> Option<String> {
    let is_restored = shop.restore.as_ref().is_some_and(|it| it.phase == Phase::Done);
    let has_started = are_stopped(&[service::NAME], seen) == Some(false);
    if shop.spec.backup.is_none() || is_restored || has_started || seen.is_offline() {
        return None;
    }
    let has_primary = |shard: &Shard<'_>| shard.view(seen).known().is_some_and(|it| it.primary().is_some());
    let has_restore = |it: &&Report| it.loaded.is_some() || restored_by(it).is_some();
    let shards = shards(shop);
    let reports = Vec::from_iter(shards.iter().filter_map(|it| report(it, seen)));
    // If primaries run and none has reported, they may have no backup agent, and then they have no restore either.
    let may_disagree = if reports.is_empty() {
        !shards.iter().any(has_primary)
    } else {
        reports.iter().all(has_restore)
    };
    let silent = shards.iter().find(|it| may_disagree && report(it, seen).is_none());
    silent.map(Shard::words)
}

/// After its first synthetic order, even a failed one, a shop is taken to have its data. That order therefore waits while
/// the shop may still need a restore. A new shop whose databases do not start gets it, so that its alerts begin.
pub fn delays_first_order(shop: &ValidatedShop, seen: &Observed) -> bool {
    let may_have_data = || services_exist(seen) || shards(shop).iter().any(|it| report(it, seen).is_some());
    let is_awaited = || awaited_database(shop, seen).is_some() && may_have_data();
    !shop.has_sold && (backup::creation::is_refused(shop, seen) || is_awaited())
}

/// In words.
fn still_running(seen: &Observed) -> Option<String> {
    let (Some(pods), Some(deployments)) = (seen.pods.known(), seen.deployments.known()) else {
        return Some("cannot determine which pods are still running".into());
    };
    let pods = pods.iter().filter(|it| !pod::is_replaced(it) && !pod::is_stranded(it));
    let deployments = deployments
        .iter()
        .filter(|it| it.spec.as_ref().is_some_and(|it| it.replicas != Some(0)));
    let mut all = pods.map(|it| &it.metadata).chain(deployments.map(|it| &it.metadata));
    all.find_map(|it| {
        let kind = it.labels.as_ref()?.get(names::COMPONENT)?;
        let name = it.name.as_ref().filter(|_| STOPPED.contains(&kind.as_str()))?;
        Some(format!("{name} is being stopped"))
    })
}

/// So that going back can be undone. One try: customers wait.
fn last_point(shop: &ValidatedShop, seen: &Observed) -> Option<crate::Task> {
    // A point of databases that disagree must never be offered as the way back.
    shop.restore.as_ref().filter(|it| !it.is_partly_restored)?;
    backup::due_point(shop, seen).filter(|task| seen.done.get(&task.key()).is_none_or(|it| it.digest != task.digest()))
}

/// What has to succeed before the first database switches.
fn emptying(shop: &ValidatedShop, id: &str, seen: &Observed) -> Vec<crate::Task> {
    if shards(shop).iter().any(|it| is_live(it, id, seen)) {
        return Vec::new();
    }
    let purge = match shop.datastores.external(rabbitmq::NAME) {
        Some(broker) => crate::datastore::external::Task::Purge(broker.clone(), id.into()).into(),
        None => rabbitmq::purge(shop, id),
    };
    // In an external Redis, the keys get a new prefix instead.
    let flush = shop
        .datastores
        .external(redis::NAME)
        .is_none()
        .then(|| redis::flush(shop, seen, id));
    [purge]
        .into_iter()
        .chain(flush)
        .filter_map(|task| seen.due(task))
        .collect()
}

fn task(shard: &Shard<'_>, order: &str) -> crate::Task {
    Task::Restore {
        host: names::host(&shard.shop.namespace, &shard.scope()),
        superuser_password: SecretRef::of(&shard.shop.name, credentials::SUPERUSER),
        order: order.into(),
    }
    .into()
}

pub fn plan(shop: &ValidatedShop, seen: &Observed, plan: &mut Plan) {
    if shop.suspend || shop.spec.backup.is_none() {
        return;
    }
    let orders = |order: &str, is_meant: fn(&Report) -> bool| {
        let lacks_it = |shard: &&Shard<'_>| report(shard, seen).is_some_and(|it| it.order != order && is_meant(it));
        Vec::from_iter(shards(shop).iter().filter(lacks_it).map(|shard| task(shard, order)))
    };
    if is_closed(shop, seen) {
        let reason = match shop.restore.as_ref().filter(|it| !it.point.is_empty()) {
            Some(it) => format!("the shop is closed while it is restored to {}", it.point),
            None => PARTLY_RESTORED.into(),
        };
        let component = NAME.into();
        plan.waiting.insert(0, Waiting { component, reason });
    } else if let Some(database) = awaited_database(shop, seen) {
        let reason = format!(
            "the services start when {database} has reported that no restore was interrupted; to start them without \
             that, remove spec.backup"
        );
        let component = NAME.into();
        plan.waiting.push(Waiting { component, reason });
    }
    // An earlier load is the only evidence of an interrupted switch, so it stays until the status has recorded that.
    let may_replace_load = shop.restore.as_ref().is_some_and(|it| it.is_partly_restored)
        || (shards(shop).iter().all(|it| report(it, seen).is_some()) && !is_half_switched(shop, seen));
    let Some(it @ RestoreStatus { point, phase, .. }) = &shop.restore else {
        if may_replace_load {
            plan.tasks
                .extend(orders("discard", |it| it.loaded.is_some() || !it.order.is_empty()));
        }
        return;
    };
    let id = id(shop, it);
    plan.tasks.extend(match phase {
        Phase::Loading if point.is_empty() => Vec::new(),
        Phase::Loading if may_replace_load => orders(&format!("load {point} {id}"), |_| true),
        Phase::Loading => orders(&format!("load {point} {id}"), |it| it.loaded.is_none()),
        Phase::Done => Vec::new(),
        _ if still_running(seen).is_some() => Vec::new(),
        Phase::Stopping => Vec::from_iter(last_point(shop, seen)),
        Phase::Switching => Some(emptying(shop, &id, seen))
            .filter(|tasks| !tasks.is_empty())
            .unwrap_or_else(|| orders(&format!("switch {point} {id}"), |_| true)),
    });
}

/// The next status, and unless it is done what it waits for. `confirmed` is the annotation.
pub fn advance(
    shop: &ValidatedShop,
    confirmed: Option<&str>,
    plan: &Plan,
    seen: &Observed,
) -> Option<(RestoreStatus, Option<Pending>)> {
    let wanted = shop.spec.backup.as_ref().and_then(|it| it.restore_to.as_ref());
    let is_partly_restored =
        shop.restore.as_ref().is_some_and(|it| it.is_partly_restored) || is_half_switched(shop, seen);
    let mut it = match shop.restore.clone() {
        // Any database may have switched, or may still do so, so the shop stays closed until the new restore is done.
        Some(it) if wanted.is_some_and(|point| *point != it.point) && has_failing_switch(shop, &it, seen) => {
            RestoreStatus {
                point: wanted?.clone(),
                generation: shop.generation,
                is_partly_restored: true,
                last_point: it.last_point,
                ..RestoreStatus::default()
            }
        }
        Some(it) if it.phase == Phase::Switching || Some(&it.point) == wanted => it,
        _ if wanted.is_none() && is_partly_restored => {
            let it = RestoreStatus {
                is_partly_restored,
                ..RestoreStatus::default()
            };
            return Some((it, Some(("PartlyRestored".into(), PARTLY_RESTORED.into()))));
        }
        _ => RestoreStatus {
            point: wanted?.clone(),
            generation: shop.generation,
            ..RestoreStatus::default()
        },
    };
    if it.phase == Phase::Done && is_partly_restored {
        // A failover to an asynchronous standby has lost the switch of one database.
        it.phase = Phase::Switching;
    }
    it.is_partly_restored |= is_partly_restored && it.phase != Phase::Switching;
    it.confirmation = None;
    let (id, mut left) = (id(shop, &it), shards(shop));
    left.retain(|shard| !is_live(shard, &id, seen));
    if left.is_empty() {
        (it.phase, it.is_partly_restored) = (Phase::Done, false);
    }
    let is_unloaded = |shard: &Shard<'_>| report(shard, seen).is_some_and(|it| it.loaded.as_ref() != Some(&id));
    if it.phase == Phase::Stopping && (confirmed != Some(&id) || left.iter().any(is_unloaded)) {
        it.phase = Phase::Loading;
    }
    let busy = |words: String| (RESTORING.to_owned(), words);
    let pending = match it.phase {
        Phase::Done => None,
        _ if shop.suspend => Some(busy("the shop is suspended".into())),
        Phase::Loading => {
            left.retain(|shard| report(shard, seen).is_none_or(|it| it.loaded.as_ref() != Some(&id)));
            let broker = plan.health.get(&rabbitmq::NAME.into()).filter(|it| !it.serves());
            let pending = waiting_for(&left, &id, "loading the restore point next to the live data", seen);
            let pending = pending.or(broker.map(|it| busy(it.message.clone())));
            Some(pending.unwrap_or_else(|| {
                if confirmed == Some(&id) {
                    it.phase = Phase::Stopping;
                    return busy("the services are being stopped".into());
                }
                let (point, name, namespace) = (&it.point, &shop.name, &shop.namespace);
                let how = format!("kubectl annotate --overwrite -n {namespace} shop {name} {CONFIRM_ANNOTATION}={id}");
                it.confirmation = Some(id);
                (
                    "AwaitingConfirmation".into(),
                    format!("{point} is loaded. To close the shop and discard all changes since that point: {how}"),
                )
            }))
        }
        Phase::Stopping => {
            let point = || last_point(shop, seen).map(|_| "creating a final restore point".into());
            left.retain(|shard| report(shard, seen).is_none());
            let pending = still_running(seen).or_else(point).map(busy);
            pending.or(waiting_for(&left, &id, "", seen)).or_else(|| {
                let task = backup::task(shop);
                let made = seen
                    .done
                    .get(&task.key())
                    .filter(|it| it.succeeded && it.digest == task.digest());
                it.phase = Phase::Switching;
                if !it.is_partly_restored {
                    it.last_point = made.map(|it| it.message.clone());
                }
                Some(busy("queues and cache are being emptied".into()))
            })
        }
        Phase::Switching => {
            let failure = emptying(shop, &id, seen).iter().find_map(|task| seen.failure_of(task));
            let pending = still_running(seen)
                .or(failure.map(|why| format!("{why}; {CANNOT_EMPTY}")))
                .map(busy);
            let mut pending = pending.or(waiting_for(&left, &id, "switching to the restored data", seen));
            if let Some((_, message)) = pending.as_mut().filter(|_| has_failing_switch(shop, &it, seen)) {
                message.push_str("; the switch is retried, or you can set spec.backup.restoreTo to another point");
                message.extend(
                    it.last_point
                        .iter()
                        .filter(|last| **last != it.point)
                        .map(|it| format!(", such as {it}, which undoes this restore")),
                );
            }
            pending
        }
    };
    Some((it, pending))
}

fn has_failing_switch(shop: &ValidatedShop, restore: &RestoreStatus, seen: &Observed) -> bool {
    let order = format!("switch {} {}", restore.point, id(shop, restore));
    let fails = |it: &Report| it.order == order && it.problem.is_some();
    restore.phase == Phase::Switching && shards(shop).iter().filter_map(|it| report(it, seen)).any(fails)
}

fn waiting_for(shards: &[Shard<'_>], id: &str, doing: &str, seen: &Observed) -> Option<Pending> {
    let problems = shards.iter().filter_map(|shard| {
        let (reason, why) = match report(shard, seen) {
            None => (
                RESTORING,
                "its primary does not answer in time, or has yet to restart with spec.backup or this release",
            ),
            Some(it) if !it.order.ends_with(id) => (RESTORING, seen.failure_of(&task(shard, ""))?),
            Some(it) => it.problem.as_ref().map(|(reason, why)| (&**reason, &**why))?,
        };
        Some((reason.into(), format!("{}: {why}", shard.words())))
    });
    // An error comes before a database that is only slow.
    let problem = problems.min_by_key(|(reason, _): &Pending| reason == RESTORING);
    problem.or_else(|| Some((RESTORING.into(), format!("{} is {doing}", shards.first()?.words()))))
}

/// The message of `Restored` when it is done.
pub fn summary(shop: &ValidatedShop, it: &RestoreStatus, seen: &Observed) -> String {
    let shards = shards(shop);
    let undo = it
        .last_point
        .as_ref()
        .map_or("no final restore point could be created".into(), |it| {
            format!("restoring the point {it} undoes this")
        });
    let warnings = shards.iter().filter_map(|shard| report(shard, seen)?.warning.as_ref());
    format!(
        "the shop was restored to {}, and {undo}; each database keeps its previous data in the schema \
         shop_former_{}{}. Do not ship orders until you have reviewed the payments and refunds made since that \
         point: runbooks/ShopReconciliationViolation.md",
        it.point,
        id(shop, it),
        String::from_iter(warnings.map(|it| format!("; {it}")))
    )
}

#[cfg(test)]
mod tests;
