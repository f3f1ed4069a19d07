//! Audience → sizes of the databases; whatever the user writes wins over them.
//! Sources: one shard did 2,800 orders/s at 8 connections on two slow cores (measured), so shards are chosen for memory and
//! failure domains rather than for writes; a quarter of each instance's memory is `shared_buffers`.

use crate::capacity::{ONE_THREAD, YEARS};
use crate::shop::Bytes;
use crate::topology::sizing::{Compute, GI, Tier, compute, volume};
use crate::validation::Context;
use shop_contract::database::{CATALOG, ORDERS, PAYMENTS};

#[derive(Clone, Copy, Debug)]
pub struct Size {
    pub shards: u16,
    /// Standbys beside the primary, per shard.
    pub replicas: u16,
    pub storage: Bytes,
    pub compute: Compute,
    pub max_connections: u32,
    pub poolers: u16,
    pub pooler: Compute,
}

/// Bytes of data. At 100 MiB/s a standby is cloned from that in six hours.
const LARGEST_SHARD: f64 = (2048 * GI) as f64;
/// With one more during a rollout, their full pools fit into `max_connections`: their number never changes a pool.
const MOST_POOLERS: u64 = 8;

/// Of catalog, orders and payments. `shards` are those of orders, where they are written or exist.
pub fn sizes(context: &Context, shards: Option<u16>) -> [Size; 3] {
    let [catalog, mut orders, payments] = table(context.tier);
    let needed = (context.demand.stored(ORDERS, YEARS) / LARGEST_SHARD).ceil() as u16;
    orders.shards = shards.unwrap_or(needed.clamp(orders.shards, 256)).max(1);
    [(CATALOG, catalog), (ORDERS, orders), (PAYMENTS, payments)].map(|(name, least)| for_demand(context, name, least))
}

fn for_demand(context: &Context, name: &str, least: Size) -> Size {
    let audience = &context.spec.audience;
    let is_assumed = audience.orders_per_day.is_none() && audience.products.is_none();
    if context.spec.overcommit && is_assumed {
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
        compute: context.for_peak(name, least.shards, least.compute),
        poolers: least.poolers - 1 + working,
        pooler: pooler(working).with_threads(1),
        ..least
    }
}

pub(super) fn table(tier: Tier) -> [Size; 3] {
    // Shards of orders; then standbys and GiB of catalog, orders and payments.
    let (shards, replicas, gi) = match tier {
        Tier::Tiny => (1, [0, 0, 0], [1, 2, 1]),
        Tier::Small => (2, [1, 1, 1], [2, 5, 2]),
        Tier::Medium => (4, [3, 2, 1], [20, 100, 50]),
        Tier::Large => (16, [4, 2, 2], [80, 400, 200]),
        Tier::Huge => (64, [8, 2, 2], [160, 800, 400]),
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
    [0, 1, 2].map(|database| Size {
        shards: if database == 1 { shards } else { 1 },
        replicas: replicas[database],
        storage: Bytes(gi[database] * GI),
        compute: instance,
        max_connections,
        poolers,
        pooler,
    })
}
