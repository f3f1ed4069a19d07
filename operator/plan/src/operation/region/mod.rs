//! A shop with a standby region: which components run here, the tasks of a change of roles, and the next role.
//! A role is acted on only after the status has recorded it. See docs/decisions/standby-region.md.

pub(super) mod rebuild;
mod roles;
#[cfg(test)]
mod tests;

use crate::component::postgres::{self, credentials};
use crate::component::region_link::replication::Regions;
use crate::component::region_link::{self, service_pod};
use crate::component::{rabbitmq, redis, service};
use crate::datastore::postgres::{CAUGHT_UP, FAR_BEHIND};
use crate::datastore::region::{LINK, Leader, Settings, is_promoted_from_standby};
use crate::names;
use crate::object::{ComponentId, Plan, Waiting};
use crate::observed::Observed;
use crate::shop::ValidatedShop;
use crate::task::{SecretRef, Task};
use kube::ResourceExt;
use roles::{Facts, Role};
use shop_api::region::{PeerStatus, RegionPhase, RegionStatus, ReplicationStatus, Request};

fn kind(component: &ComponentId) -> &str {
    component.0.split('/').next().unwrap_or_default()
}

pub fn stops(shop: &ValidatedShop, component: &ComponentId) -> bool {
    why_stopped(shop, component).is_some()
}

pub fn why_stopped(shop: &ValidatedShop, component: &ComponentId) -> Option<&'static str> {
    if shop.region.as_ref().is_some_and(|it| !shop.runs_in(it, component)) {
        return Some("runs only in the active region");
    }
    rebuilds(shop, component).then_some("is stopped while this region is rebuilt")
}

/// Whether a component loses its volumes now.
pub fn rebuilds(shop: &ValidatedShop, component: &ComponentId) -> bool {
    rebuild::is_in_progress(shop) && kind(component) == postgres::NAME
}

/// Whether a component must not start before this region has a role. Patroni would create empty databases.
pub fn defers(shop: &ValidatedShop, component: &ComponentId) -> bool {
    let is_joining = shop
        .region
        .as_ref()
        .is_some_and(|it| it.phase() == RegionPhase::Joining);
    is_joining && kind(component) == postgres::NAME
}

/// Whether either region is changing its role, or a takeover is imminent. Customers are waiting then, so the datastores are polled often.
pub fn is_changing(shop: &ValidatedShop, seen: &Observed) -> bool {
    let view = region_link::view(shop, seen);
    let peer = view.known().and_then(|it| it.peer.as_ref().ok());
    let mut phases = shop.region.iter().map(Settings::phase).chain(peer.map(|it| it.phase));
    let ruling = view.known().and_then(|it| it.ruling());
    let is_in_sync = ruling.is_some_and(|it| it.shards.values().any(|entry| entry.is_in_sync));
    phases.any(RegionPhase::is_changing) || (is_in_sync && peer.is_none())
}

pub fn plan(shop: &ValidatedShop, seen: &Observed, plan: &mut Plan) {
    let Some(region) = shop.region.as_ref().filter(|_| !shop.suspend) else {
        return;
    };
    match region.phase() {
        RegionPhase::Stopping if running(seen).is_none() => plan.tasks.extend(marks(shop, region, seen)),
        RegionPhase::TakingOver | RegionPhase::Promoting => plan.tasks.extend(preparations(shop, region, seen)),
        RegionPhase::Rebuilding => plan
            .tasks
            .extend(rebuild::next_step(shop, seen).into_iter().flat_map(|it| it.tasks)),
        _ => {}
    }
    if region.phase().is_changing() || region.phase() == RegionPhase::Joining {
        let (component, reason) = (LINK.into(), facts(shop, region, seen).next().message);
        plan.waiting.insert(0, Waiting { component, reason });
    }
}

/// Describes a service that may still write.
fn running(seen: &Observed) -> Option<String> {
    let Some(deployments) = seen.deployments.known() else {
        return Some("Deployments that cannot be listed".into());
    };
    let mut services = deployments
        .iter()
        .filter(|it| it.labels().get(names::COMPONENT).is_some_and(|it| it == service::NAME));
    let scaled = services.find(|it| it.spec.as_ref().is_some_and(|it| it.replicas != Some(0)));
    service_pod(seen).or(scaled.map(|it| format!("Deployment {}", it.name_any())))
}

/// A mark is written until the leader shows it, because a local failover can lose it.
fn marks(shop: &ValidatedShop, region: &Settings, seen: &Observed) -> Vec<Task> {
    let (Some(handover), leaders) = (&region.role.handover, Regions::of(shop, region, seen).leaders) else {
        return Vec::new();
    };
    let mut shards = region_link::shards(shop);
    shards.retain(|shard| {
        let leader = leaders.get(&shard.label()).and_then(Option::as_ref);
        leader.is_none_or(|it| it.handover.as_ref() != Some(&handover.id))
    });
    let mark = |shard: &postgres::Shard<'_>| postgres::Task::MarkHandover {
        host: names::host(&shop.namespace, &shard.scope()),
        superuser_password: SecretRef::of(&shop.name, credentials::SUPERUSER),
        id: handover.id.clone(),
    };
    shards.iter().map(|shard| mark(shard).into()).collect()
}

/// The cache and the queues date from this region's last turn, and the queues lack the events that were on their way in
/// the other region.
fn preparations(shop: &ValidatedShop, region: &Settings, seen: &Observed) -> Vec<Task> {
    let is_cancelled_evacuation = region.role.handover.as_ref().is_some_and(|it| it.positions.is_empty());
    if is_cancelled_evacuation {
        return Vec::new();
    }
    let promotion = format!("epoch {}", region.role.epoch);
    let tasks = [rabbitmq::refill(shop, &promotion), redis::flush(shop, seen, &promotion)];
    tasks.into_iter().filter_map(|task| seen.due(task)).collect()
}

fn facts(shop: &ValidatedShop, region: &Settings, seen: &Observed) -> Facts {
    let due = preparations(shop, region, seen);
    let failure = due.iter().find_map(|task| seen.failure_of(task));
    let cause = failure.map(|why| format!(": {why}")).unwrap_or_default();
    let regions = Regions::of(shop, region, seen);
    let step = rebuild::is_in_progress(shop).then(|| rebuild::next_step(shop, seen));
    Facts {
        protected_epoch: rebuild::protected_epoch(region, &regions),
        undeleted: step.flatten().map(|it| it.message),
        regions,
        running: running(seen),
        now: shop.now,
        unprepared: (!due.is_empty()).then(|| format!("emptying the queues and the cache{cause}")),
    }
}

/// The next value of `status.region`.
pub fn advance(shop: &ValidatedShop, region: &Settings, seen: &Observed) -> RegionStatus {
    let (facts, mut status) = (facts(shop, region, seen), region.role.clone());
    let mut role = facts.next();
    // A request waits for a step that is already due, and for the first answers of a new operator process.
    let is_steady = (role.phase, role.epoch) == (status.phase, status.epoch);
    let is_informed = region_link::view(shop, seen).known().is_some();
    let request = region
        .request
        .as_ref()
        .filter(|it| Some(*it) != status.request.as_ref());
    if let Some(text) = request.filter(|_| is_steady && is_informed) {
        status.request = Some(text.clone());
        status.refusal = None;
        match on_request(text, shop, &facts) {
            Ok(requested) => role = requested,
            Err(why) => status.refusal = Some(why),
        }
    }
    if (status.phase, role.phase) == (RegionPhase::Promoting, RegionPhase::Active) {
        status.lossless_epoch = rebuild::is_lossless(shop, &facts.regions, seen).then_some(role.epoch);
    }
    status.protected_epoch = facts.protected_epoch;
    status.promoted_from_standby = is_promoted_from_standby(&status, role.phase);
    let Regions {
        peer, leaders, witness, ..
    } = facts.regions;
    let ruling = witness.ok().map(Option::unwrap_or_default);
    let replication = |(name, leader): (String, _)| {
        let in_sync = ruling.as_ref().map(|it| it.epoch == role.epoch && it.is_in_sync(&name));
        replication(name, leader, in_sync)
    };
    RegionStatus {
        phase: role.phase,
        epoch: role.epoch,
        handover: role.handover,
        message: role.message,
        refusal: role.cancellation.or(status.refusal),
        peer: peer.ok().map(|it| PeerStatus {
            name: it.region,
            phase: it.phase,
            epoch: it.epoch,
        }),
        databases: leaders.into_iter().map(replication).collect(),
        ..status
    }
}

fn on_request(text: &str, shop: &ValidatedShop, facts: &Facts) -> Result<Role, String> {
    let request = Request::parse(text).ok_or("the request must have the form ACTION/UID/EPOCH/ID")?;
    if request.shop_uid != shop.uid || request.epoch != facts.regions.own.epoch {
        return Err("the request was made for another cluster or another epoch".into());
    }
    if shop.suspend {
        return Err("the shop is suspended".into());
    }
    // The epoch keeps the ID unique even if a person uses it again.
    let role = facts.on_request(request.action, &format!("{}-{}", request.epoch, request.id));
    role.map_err(|why| {
        format!(
            "the request to {} was refused: {why}",
            request.action.name().replace("failover", "fail over")
        )
    })
}

fn replication(name: String, leader: Option<Leader>, in_sync: Option<bool>) -> ReplicationStatus {
    let Leader {
        lag_bytes, last_commit, ..
    } = leader.unwrap_or_default();
    let in_words = |bytes| match bytes {
        bytes if bytes < CAUGHT_UP => "< 1 MiB",
        bytes if bytes < FAR_BEHIND => "< 16 MiB",
        _ => "≥ 16 MiB",
    };
    ReplicationStatus {
        name,
        streaming: lag_bytes.is_some(),
        in_sync,
        lag: lag_bytes.map(|bytes| in_words(bytes).into()),
        last_commit,
    }
}
