//! The standbys and the memory that a database keeps when the audience is lowered, the volumes that it keeps when an
//! expansion is reverted, the shards that it was restored with, and whether it was added later. They are recorded with the
//! accepted spec, so the record and the edit take effect in one write.
//! See docs/decisions/immutable-fields.md.

use super::size::{Size, memory_for_data, table};
use super::{CONTAINER, Database, restored_shards};
use crate::capacity::Demand;
use crate::datastore::postgres::{Floor, Floors, MemoryBasis};
use crate::observed::Observed;
use crate::shop::{Bytes, ValidatedShop};
use crate::topology::sizing::tier;
use crate::validation::ImmutableShape;
use crate::{pod, quantity};
use k8s_openapi::api::core::v1::Pod;
use shop_api::{ShopDeployment, spec};

const MAX_FORMER_SIZES: usize = 32;

/// What was recorded, and what the edit since the accepted spec would take away. Nothing is kept that a database never
/// had, so a mistaken increase can be reverted.
pub fn of(shop: &ShopDeployment, shape: &ImmutableShape, seen: &Observed) -> Floors {
    let accepted = seen.accepted_spec.known();
    let Some(accepted) = accepted.filter(|it| shop.metadata.uid.as_ref() == Some(&it.shop)) else {
        return Floors::new();
    };
    let mut floors = accepted.floors.clone();
    for (name, section) in shop.spec.postgres.databases() {
        let prefix = format!("{}-{name}-", shop.metadata.name.as_deref().unwrap_or_default());
        let sets = shape
            .stateful_sets
            .keys()
            .chain(shape.claims.keys())
            .filter(|it| it.starts_with(&prefix));
        let volumes = Vec::from_iter(sets.filter_map(|it| shape.volume(it)).map(|it| it.size));
        let former = accepted.spec.postgres.databases().find(|(it, _)| *it == name);
        let written = [former.map(|(_, it)| it), Some(section)];
        let sizes = written.map(|it| quantity::bytes(&it?.storage.size.as_ref()?.0).ok());
        let floor = floors.entry(name.into()).or_default();
        record_expansion(floor, sizes, &volumes);
        let memory = memory_for_former_data(name, &prefix, [&accepted.spec, &shop.spec], shape, seen);
        floor.memory_bytes = floor.memory_bytes.max(memory.map(|it| it.0));
        let created = shape.stateful_sets.keys().filter(|it| it.starts_with(&prefix)).count();
        floor.restored_shards = restored_shards::reported(shop, name, created, seen).or(floor.restored_shards);
    }
    let before = tier(&accepted.spec.audience);
    if before <= tier(&shop.spec.audience) {
        return floors;
    }
    for (name, _) in accepted.spec.postgres.databases() {
        let size = table(before, name);
        let prefix = format!("{}-{name}-", shop.metadata.name.as_deref().unwrap_or_default());
        let sets = || shape.stateful_sets.iter().filter(|(set, _)| set.starts_with(&prefix));
        let standbys = sets().filter_map(|(_, it)| it.replicas?.checked_sub(1)).max();
        let pods = sets().flat_map(|(set, _)| pod::of_stateful_set(seen, set));
        let memory = pods.filter(|it| !pod::is_unschedulable(it)).filter_map(memory_of).max();
        // A suspended shop has no pods to ask.
        let has_data = shape.bytes.keys().any(|it| it.starts_with(&prefix)) || accepted.spec.suspend;
        let memory = memory.or(has_data.then_some(size.compute.memory_limit));
        let floor = floors.entry(name.into()).or_default();
        floor.standbys = floor.standbys.max(standbys.map(|it| it.min(size.replicas)));
        floor.memory_bytes = floor
            .memory_bytes
            .max(memory.map(|it| it.min(size.compute.memory_limit).0));
    }
    floors
}

/// The memory that a database has had for the data of the audience `before`, if the audience `now` needs less.
fn memory_for_former_data(
    name: &str,
    prefix: &str,
    [before, now]: [&spec::ShopDeploymentSpec; 2],
    shape: &ImmutableShape,
    seen: &Observed,
) -> Option<Bytes> {
    if before.audience == now.audience {
        return None;
    }
    let sets = shape.stateful_sets.iter();
    let sets =
        Vec::from_iter(sets.filter(|(set, it)| set.starts_with(prefix) && it.memory_basis == Some(MemoryBasis::Data)));
    // During a move, the old servers count.
    let firsts = Vec::from_iter(sets.iter().map(|(_, it)| it.layout.map_or(0, |it| it.first)));
    let oldest = firsts.iter().min()?;
    let shards = u16::try_from(firsts.iter().filter(|it| *it == oldest).count()).ok()?;
    let [sized, needed] = [before, now].map(|spec| {
        let demand = Demand::of_spec(spec, |_| false);
        let least = table(tier(&spec.audience), name).compute.memory_limit;
        memory_for_data(&demand, name, shards, least)
    });
    let pods = sets.iter().flat_map(|(set, _)| pod::of_stateful_set(seen, set));
    let running = pods.filter(|it| pod::node(it).is_some()).filter_map(memory_of).max();
    // A suspended shop has no pods to ask.
    let has_volumes = sets
        .iter()
        .any(|(_, it)| it.volume.as_ref().is_some_and(|it| !it.claimed));
    let had = running.or((before.suspend && has_volumes).then_some(sized))?;
    (sized > needed).then_some(had.min(sized))
}

/// An edit to the size that some `volumes` have already undoes a move, and expands nothing.
fn record_expansion(floor: &mut Floor, [before, now]: [Option<Bytes>; 2], volumes: &[Bytes]) {
    let (sizes, Some(&largest)) = (&mut floor.former_volume_bytes, volumes.iter().max()) else {
        return;
    };
    let expanded_to = now.filter(|it| !volumes.contains(it));
    let before = before.filter(|it| expanded_to > Some(*it) && !sizes.contains(&it.0));
    sizes.extend(before.map(|it| it.0));
    sizes.retain(|it| Bytes(*it) < largest.max(now.unwrap_or_default()));
    sizes.drain(..sizes.len().saturating_sub(MAX_FORMER_SIZES));
}

/// What the database server in a pod may use.
pub(super) fn memory_of(pod: &Pod) -> Option<Bytes> {
    let containers = &pod.spec.as_ref()?.containers;
    let resources = containers.iter().find(|it| it.name == CONTAINER)?.resources.as_ref()?;
    let mut given = [&resources.limits, &resources.requests].into_iter().flatten();
    quantity::bytes(&given.find_map(|it| it.get("memory"))?.0).ok()
}

/// Raises the defaults to a floor, and returns the part of the floor that still has an effect.
pub(super) fn raise(floor: Floor, size: &mut Size, written: &spec::Database) -> Floor {
    let resources = &written.resources;
    let has_memory = resources.limits.memory.is_some() || resources.requests.memory.is_some();
    let floor = Floor {
        standbys: floor
            .standbys
            .filter(|it| *it > size.replicas && written.replicas.is_none()),
        memory_bytes: floor
            .memory_bytes
            .filter(|it| *it > size.compute.memory_limit.0 && !has_memory),
        ..floor
    };
    size.replicas = floor.standbys.unwrap_or(size.replicas);
    if let Some(memory) = floor.memory_bytes.map(Bytes) {
        (size.compute.memory, size.compute.memory_limit) = (memory, memory);
    }
    floor
}

/// The record for the accepted spec, unless nothing is kept.
pub fn record(shop: &ValidatedShop) -> Option<String> {
    let keeps = |it: &&Database| it.floor != Floor::default();
    let databases = shop.datastores.databases.iter().filter(keeps);
    let floors = Floors::from_iter(databases.map(|it| (it.name.clone(), it.floor.clone())));
    (!floors.is_empty()).then(|| serde_json::json!(floors).to_string())
}

#[cfg(test)]
mod tests;
