//! Audience → sizes of the databases; whatever the user writes wins over them.
//! Shards follow from the stored data and the CPU at the peak, and memory from the working set. See docs/capacity.md.

use super::backup;
use crate::capacity::{Demand, ONE_THREAD, TARGET_PERCENT, YEARS, part};
use crate::datastore::postgres::MemoryBasis;
use crate::shop::Bytes;
use crate::topology::sizing::{Compute, GI, Tier, compute, volume};
use crate::validation::{Context, Shape};
use shop_contract::database::{CONTENT, INVENTORY, KNOWN, ORDERS};
use std::collections::BTreeMap;

#[derive(Clone, Copy, Debug)]
pub struct Size {
    pub shards: u16,
    /// Standbys beside the primary, per shard.
    pub replicas: u16,
    pub storage: Bytes,
    pub compute: Compute,
    pub memory_basis: MemoryBasis,
    pub max_connections: u32,
    pub poolers: u16,
    pub pooler: Compute,
}

/// Bytes of data. At 100 MiB/s a standby is cloned from that in six hours.
pub const LARGEST_SHARD: f64 = (2048 * GI) as f64;
/// The millicores that the primary of a new shard requests at most, so that it can still be given several times as many.
const BUSIEST_SHARD: f64 = 8000.0;
/// The GiB of memory that a database is given. The steps are wide, so that a slightly larger audience restarts nothing, and
/// the last is what a common node of 256 GiB has left for one pod.
const MEMORY_STEPS: [u64; 15] = [1, 2, 3, 4, 6, 8, 12, 16, 24, 32, 48, 64, 96, 128, 192];
/// The share of its memory in which a server caches data, in `shared_buffers` and in the kernel.
const CACHE_SHARE: f64 = 0.75;
/// With one more during a rollout, their full pools fit into `max_connections`: their number never changes a pool.
pub const MOST_POOLERS: u64 = 8;

/// The size of a database. `shards` are given where they are written or exist.
pub fn size(context: &Context, name: &str, shards: Option<u16>) -> Size {
    let mut least = table(context.tier, name);
    let needed = || needed_shards(&context.demand, name).max(least.shards);
    least.shards = shards.unwrap_or_else(needed).clamp(1, most_shards(name));
    with_memory(context, name, for_demand(context, name, least))
}

pub fn most_shards(name: &str) -> u16 {
    match name {
        ORDERS => 256,
        INVENTORY | CONTENT => 32,
        _ => 1,
    }
}

/// The demand, divided among the shards of `orders` for which the other components are sized. The shards that a shop really
/// has do not count, so that resharding restarts no other component.
pub fn with_planned_shards(demand: Demand, tier: Tier) -> Demand {
    // Large shops of 0.1.0 have this many shards, and each of them fills its own batches.
    let least = match tier {
        Tier::Tiny | Tier::Small | Tier::Medium => table(tier, ORDERS).shards,
        Tier::Large => 16,
        Tier::Huge => 64,
    };
    demand.with_order_shards(needed_shards(&demand, ORDERS).clamp(least, most_shards(ORDERS)))
}

fn needed_shards(demand: &Demand, name: &str) -> u16 {
    let for_data = demand.stored(name, YEARS) / LARGEST_SHARD;
    let work = demand.cpu(part::of_database(name)).unwrap_or_default();
    let is_enough = |shards: &u16| {
        let load = match name {
            ORDERS => demand.with_order_shards(*shards).peak,
            _ => demand.peak,
        };
        load.times(work) * 100.0 / f64::from(TARGET_PERCENT) <= BUSIEST_SHARD * f64::from(*shards)
    };
    let for_cpu = (1..most_shards(name)).find(is_enough).unwrap_or(most_shards(name));
    for_cpu.max(for_data.ceil() as u16)
}

/// The memory with which each of so many shards caches its working set: `least`, if that is enough.
pub(super) fn memory_for_data(demand: &Demand, name: &str, shards: u16, least: Bytes) -> Bytes {
    let needed = demand.working_set(name) / f64::from(shards.max(1)) / CACHE_SHARE;
    let [smaller @ .., largest] = MEMORY_STEPS.map(|it| it * GI);
    let mut choices = [least.0].into_iter().chain(smaller);
    Bytes(choices.find(|it| *it as f64 >= needed).unwrap_or(largest))
}

fn with_memory(context: &Context, name: &str, mut size: Size) -> Size {
    size.memory_basis = memory_basis(context, name);
    let memory = memory_for_data(&context.demand, name, size.shards, size.compute.memory_limit);
    if size.memory_basis == MemoryBasis::Data && memory > size.compute.memory_limit {
        (size.compute.memory, size.compute.memory_limit) = (memory, memory);
    }
    size
}

/// Only a database that starts empty is sized by its data. An existing one would restart for it, and a restored one might not
/// fit on the nodes that were enough for its source.
fn memory_basis(context: &Context, name: &str) -> MemoryBasis {
    let (shape, prefix) = (context.shape, format!("{}-{name}-", context.shop));
    // `None` without any, and `Some(None)` if they have no annotation.
    let recorded = |all: &BTreeMap<String, Shape>| {
        let own = all.iter().filter(|(set, _)| set.starts_with(&prefix));
        own.map(|(_, it)| it.memory_basis).max()
    };
    let (sets, claims) = (recorded(&shape.stateful_sets), recorded(&shape.claims));
    let exists = sets.or(claims).is_some();
    let is_published = shape.mapped_shards.is_some() || context.status.and_then(|it| it.shard_map_generation) > Some(0);
    // Its backup path may yet turn out to hold a shop that is to be restored.
    let may_be_restored = !is_published && backup::has_external_store(context.spec);
    match sets.flatten().or(claims.flatten()) {
        Some(decided @ (MemoryBasis::Size | MemoryBasis::Data)) => decided,
        None if exists => MemoryBasis::Size,
        _ if shape.is_being_added(name) => MemoryBasis::Data,
        _ if context.spec.restore_from.is_some() => MemoryBasis::Size,
        _ if may_be_restored && (exists || shape.is_live) => MemoryBasis::Undecided,
        _ => MemoryBasis::Data,
    }
}

fn for_demand(context: &Context, name: &str, least: Size) -> Size {
    if context.is_only_tried_out() {
        return least;
    }
    let stored = context.demand.stored(name, YEARS) / f64::from(least.shards);
    let pooler = |pods: u16| {
        context.for_peak(
            &format!("{name}-pooler"),
            least.shards.saturating_mul(pods),
            least.pooler,
        )
    };
    // With the spare one an even number, and with the standby an odd number of voters.
    let working = pooler(1).cpu.div_ceil(ONE_THREAD).min(MOST_POOLERS - 1) as u16 | 1;
    Size {
        storage: least.storage.max(volume((2.0 * stored) as u64)),
        compute: context.for_peak(part::of_database(name), least.shards, least.compute),
        poolers: least.poolers - 1 + working,
        pooler: pooler(working).with_threads(1),
        ..least
    }
}

pub(super) fn table(tier: Tier, name: &str) -> Size {
    // The least shards of orders; then standbys and GiB of catalog, orders, payments, inventory, content and analytics.
    let (shards, replicas, gi): (_, [_; KNOWN.len()], [_; KNOWN.len()]) = match tier {
        Tier::Tiny => (1, [0, 0, 0, 0, 0, 0], [1, 2, 1, 1, 1, 1]),
        Tier::Small => (2, [1, 1, 1, 1, 1, 1], [2, 5, 2, 2, 2, 2]),
        Tier::Medium => (4, [3, 2, 1, 2, 2, 1], [20, 100, 50, 20, 20, 20]),
        Tier::Large => (4, [4, 2, 2, 2, 2, 2], [80, 400, 200, 80, 80, 80]),
        Tier::Huge => (4, [8, 2, 2, 2, 2, 2], [160, 800, 400, 160, 160, 160]),
    };
    let scale = tier.scale();
    let (instance, pooler) = match tier {
        Tier::Tiny => (compute(25, 160, 384), compute(10, 16, 64)),
        Tier::Small => (compute(250, 1024, 1024), compute(50, 64, 64)),
        Tier::Medium | Tier::Large | Tier::Huge => {
            (compute(500 * scale, 2048 * scale, 2048 * scale), compute(100, 64, 256))
        }
    };
    // After a failover everybody waits for a new primary that logs them in and plans their statements anew, and for the one
    // thread of each pooler.
    let (instance, pooler) = (instance.at_least(50), pooler.at_least(20));
    let (max_connections, poolers) = match tier {
        Tier::Tiny => (100, 1),
        Tier::Small => (100, 2),
        Tier::Medium | Tier::Large | Tier::Huge => (400, 2),
    };
    let database = KNOWN
        .iter()
        .position(|it| *it == name)
        .expect("a shop has only known databases");
    Size {
        shards: if name == ORDERS { shards } else { 1 },
        replicas: replicas[database],
        storage: Bytes(gi[database] * GI),
        compute: instance,
        memory_basis: MemoryBasis::Size,
        max_connections,
        poolers,
        pooler,
    }
}
