//! Audience → sizes of the databases; whatever the user writes wins over them.
//! Sources: one shard did 2,800 orders/s at 8 connections on two slow cores (measured), so shards are chosen for memory and
//! failure domains rather than for writes; a quarter of each instance's memory is `shared_buffers`.

use crate::shop::Bytes;
use crate::topology::sizing::{Compute, GI, Tier, compute, tier, volume};
use shop_api::spec::Audience;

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

/// Of catalog, orders and payments.
pub fn sizes(audience: &Audience) -> [Size; 3] {
    let [mut catalog, mut orders, mut payments] = table(tier(audience));
    // 4 KiB an order with lines, indexes and outbox; kept two years; doubled so that vacuum and backups have room.
    if let Some(count) = audience.orders_per_day {
        let all = count.0.saturating_mul(4096 * 730 * 2);
        orders.storage = orders.storage.max(volume(all / u64::from(orders.shards)));
        payments.storage = payments.storage.max(volume(all / 4));
    }
    if let Some(products) = audience.products {
        catalog.storage = catalog.storage.max(volume(products.0.saturating_mul(8192 * 2)));
    }
    [catalog, orders, payments]
}

fn table(tier: Tier) -> [Size; 3] {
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
    // Requests are also weights. After a failover everybody waits for a new primary that logs them in and plans their
    // statements anew, and for the one thread of each pooler: on a saturated node these go first.
    let at_least = |least: u64, sized: Compute| Compute {
        least_cpu: least.min(sized.cpu),
        ..sized
    };
    let (instance, pooler) = (at_least(50, instance), at_least(15, pooler));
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
