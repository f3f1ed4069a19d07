//! Measures the oldest pending refund, maintains the shards' partitions, and removes rows that are no longer needed. The
//! relay removes old events.

use crate::databases::{Databases, Location};
use crate::metrics::WorkerMetrics;
use crate::store::{account, partition, payment, reference, refund, worker};
use crate::{IDEMPOTENCY, provider};
use jiff::Timestamp;
use shop_kit_postgres::month::{Month, to_create, to_detach};
use shop_kit_postgres::{Pool, StoreError};
use std::time::Duration;

pub const EVERY: Duration = Duration::from_secs(300);

/// Every database is swept, whatever becomes of the others. Without `keep_months`, no month is detached.
pub async fn sweep(databases: &Databases, metrics: &WorkerMetrics, keep_months: Option<u32>) -> Result<(), StoreError> {
    let route = databases.route();
    let ages = route.in_all(|pool| async move { refund::oldest_pending_seconds(&pool).await });
    if let Some(oldest) = ages.await.into_iter().flatten().max() {
        metrics.oldest_pending_refund.set(oldest);
    }
    let swept = route.in_all(|pool| sweep_in(pool, route.location(), keep_months)).await;
    worker::remove_old(&databases.central).await?;
    swept.into_iter().collect()
}

async fn sweep_in(pool: Pool, location: Location, keep_months: Option<u32>) -> Result<(), StoreError> {
    // During the transfer, a payment that had been removed would count as missing and be copied again.
    let is_in_transit = matches!(location, Location::InTransit { .. });
    // Online resharding refuses changes to tables, which must not stop the rest.
    let maintained = match location {
        Location::Central => account::remove_old(&pool).await,
        _ => maintain_partitions(&pool, keep_months.filter(|_| !is_in_transit)).await,
    };
    reference::remove_unused_addresses(&pool).await?;
    payment::remove_old(&pool).await?;
    if !is_in_transit {
        payment::remove_old_tombstones(&pool).await?;
    }
    provider::remove_old(&pool).await?;
    shop_kit_idempotency::purge(&pool, IDEMPOTENCY).await?;
    maintained
}

async fn maintain_partitions(shard: &Pool, keep_months: Option<u32>) -> Result<(), StoreError> {
    let (existing, current) = (partition::list(shard).await?, Month::of(Timestamp::now()));
    for month in to_create(&existing, current) {
        partition::create(shard, month).await?;
    }
    for month in to_detach(&existing, current, keep_months) {
        if partition::detach(shard, month).await? {
            tracing::info!(tier = &**shard.tier(), %month, "the payments of a month were detached");
        }
    }
    Ok(())
}
