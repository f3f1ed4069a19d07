//! Rebuilds a region as the standby: its databases stop, lose their volumes and Patroni's state, and are then cloned like
//! those of a new region. Also records the evidence on which a replaced region does this by itself.
//! See docs/decisions/standby-region.md.

use crate::component::postgres::{self, Shard};
use crate::component::region_link::replication::Regions;
use crate::component::region_link::{redundancy, shards};
use crate::datastore::region::{Settings, name_in_other_region};
use crate::observed::Observed;
use crate::pod;
use crate::shop::ValidatedShop;
use crate::task::Task;
use crate::volume::claim_of;
use k8s_openapi::api::apps::v1::StatefulSet;
use kube::ResourceExt;
use shop_api::region::RegionPhase::{Active, Rebuilding, Standby};

/// What remains to be done before the region can clone the other.
pub struct Step {
    pub message: String,
    pub tasks: Vec<Task>,
}

pub fn is_in_progress(shop: &ValidatedShop) -> bool {
    shop.region.as_ref().is_some_and(|it| it.phase() == Rebuilding)
}

/// The proof that the deletion gate needs for a volume of this StatefulSet.
pub fn may_delete(shop: &ValidatedShop, stateful_set: &str, seen: &Observed) -> Result<(), String> {
    let region = shop.region.as_ref().ok_or("the shop has one region")?;
    if region.request.is_some() && region.request != region.role.request {
        return Err("a new request may cancel the rebuild".into());
    }
    let regions = Regions::of(shop, region, seen);
    if regions.source()?.epoch != regions.own.epoch {
        return Err("the epoch of the other region has changed".into());
    }
    let all = shards(shop);
    if !all.iter().any(|it| it.scope() == stateful_set) {
        return Err("it belongs to no shard that is replicated".into());
    }
    // While one database is running, a cancellation still finds all of them intact.
    all.iter().try_for_each(|it| stopped(it, seen).map(drop))
}

/// The StatefulSet of a shard that is known to have no pods.
fn stopped<'a>(shard: &Shard<'_>, seen: &'a Observed) -> Result<&'a StatefulSet, String> {
    let scope = shard.scope();
    let mut sets = seen.stateful_sets.known().into_iter().flatten();
    let set = sets.find(|it| it.name_any() == scope && it.spec.as_ref().is_some_and(|it| it.replicas == Some(0)));
    let set = set.filter(|_| seen.pods.known().is_some());
    let set = set.ok_or_else(|| format!("waiting for StatefulSet {scope} to scale down"))?;
    match pod::of_stateful_set(seen, &scope).first() {
        Some(it) => {
            let cause = pod::lost_node(it).map(|why| format!(": {why}"));
            Err(format!(
                "waiting for pod {} to stop{}",
                pod::name(it),
                cause.unwrap_or_default()
            ))
        }
        None => Ok(set),
    }
}

/// Returns `None` when nothing of the old databases is left.
pub fn next_step(shop: &ValidatedShop, seen: &Observed) -> Option<Step> {
    let step = |message, tasks| Some(Step { message, tasks });
    let all = shards(shop);
    let sets = match Result::<Vec<_>, _>::from_iter(all.iter().map(|it| stopped(it, seen))) {
        Ok(sets) => sets,
        Err(message) => return step(message, Vec::new()),
    };
    let Some(claims) = seen.claims.known() else {
        return step("waiting for the list of volume claims".into(), Vec::new());
    };
    // This includes the claims that a scale-down has left, which a later scale-up would use.
    let prefixes = Vec::from_iter(all.iter().map(|it| claim_of(&it.scope())));
    let is_of_a_shard = |name: &str| pod::ordinal(name).is_some_and(|(set, _)| prefixes.iter().any(|it| it == set));
    let left = Vec::from_iter(claims.iter().filter(|it| is_of_a_shard(&it.name_any())));
    if let Some(first) = left.first() {
        let undeleted = left.iter().filter(|it| it.metadata.deletion_timestamp.is_none());
        let tasks = undeleted.map(|it| Task::DeleteVolume {
            claim: it.name_any(),
            uid: it.uid().unwrap_or_default(),
        });
        return step(format!("deleting volume {}", first.name_any()), tasks.collect());
    }
    let deletions = all.iter().zip(sets).map(|(shard, set)| delete_state(shard, set));
    let due = Vec::from_iter(deletions.filter_map(|it| seen.due(it)));
    let cause = seen.failure_of(due.first()?).map(|why| format!(": {why}"));
    step(format!("deleting Patroni's state{}", cause.unwrap_or_default()), due)
}

/// With its old state, Patroni would wait for a leader that has the data.
fn delete_state(shard: &Shard<'_>, set: &StatefulSet) -> Task {
    let mut endpoints = vec![shard.scope()];
    endpoints.extend(postgres::names::state(&shard.shop.name, &shard.id));
    let (uid, generation) = (
        set.uid().unwrap_or_default(),
        set.metadata.generation.unwrap_or_default(),
    );
    Task::DeletePatroniState {
        scope: shard.scope(),
        endpoints,
        stop: format!("{uid}/{generation}"),
    }
}

/// The next value of `status.region.protectedEpoch`. A region that has run without the barrier may have acknowledged
/// writes that the other lacks, until the two are in sync again.
pub fn protected_epoch(region: &Settings, regions: &Regions) -> Option<u32> {
    region.synchronous.as_ref().filter(|it| it.rejoins)?;
    match region.phase() {
        Active if redundancy::check(region, regions).is_ok() => Some(region.role.epoch),
        Standby | Rebuilding => None,
        _ => region.role.protected_epoch,
    }
}

/// Whether the primaries are the members that the witness had recorded as in sync. A local failover during the takeover
/// promotes a member that can lack the last commits.
pub fn is_lossless(shop: &ValidatedShop, regions: &Regions, seen: &Observed) -> bool {
    let own = &regions.own;
    let ruling = regions.ruling().filter(|it| it.is_held_by(own));
    shards(shop).iter().all(|shard| {
        let primary = shard.view(seen).known().and_then(|it| it.primary());
        let name = primary.map(|it| name_in_other_region(&own.region, &it.name));
        name.is_some() && ruling.and_then(|it| it.successors.get(&shard.label())) == name.as_ref()
    })
}
