//! The sweep of a shard, which its owner runs every minute. It updates the metrics of orders. When they are due, it also
//! deletes the operator's test orders, old idempotency keys and the data of deleted accounts, and maintains the partitions.

use crate::config::Retention;
use crate::job::partitions::maintain;
use crate::metrics::OrderMetrics;
use crate::store::survey::survey;
use crate::store::{IDEMPOTENCY, erasure, order};
use futures::future::join_all;
use jiff::Timestamp;
use shop_kit_postgres::month::{Month, months_ahead, to_create, to_detach};
use shop_kit_postgres::{Shard, ShardedPool, StoreError};
use shop_kit_wake::{Alarm, Job, Workers};

const SWEEP: Job = Job::new("order.sweep");
/// One round in this many is a full round, starting with the first. A worker then also sweeps the shards of other workers,
/// in case those are broken. Only full rounds try to detach partitions, because one open order can prevent that for weeks.
const FULL_ROUND_EVERY: u64 = 10;

/// Runs the round with this number, counted from 0. The error holds the errors of all shards.
pub async fn sweep_round(
    shards: &ShardedPool,
    workers: &Workers,
    round: u64,
    retention: Retention,
    metrics: &OrderMetrics,
) -> Result<(), String> {
    let is_full = round.is_multiple_of(FULL_ROUND_EVERY);
    let mut shards = shards.all();
    shards.retain(|shard| is_full || Alarm::among(workers, SWEEP.in_shard(Some(shard.index))).is_owner());
    // Alerts use the highest value among the workers, so a worker must not export values that it no longer updates.
    metrics.retain(|index| shards.iter().any(|shard| shard.index == index));
    let (now, months) = (Timestamp::now(), retention.months.filter(|_| is_full));
    let retention = Retention { months, ..retention };
    let swept = join_all(shards.iter().map(|shard| sweep(shard, now, retention, metrics))).await;
    let errors: Vec<String> = swept.iter().flatten().map(StoreError::to_string).collect();
    if errors.is_empty() {
        Ok(())
    } else {
        Err(errors.join("; "))
    }
}

/// Each step that is due runs, even if another one fails.
pub async fn sweep(shard: &Shard, now: Timestamp, retention: Retention, metrics: &OrderMetrics) -> Vec<StoreError> {
    let (pool, current, keep_months) = (&shard.pool, Month::of(now), retention.months);
    let found = match survey(pool).await {
        Ok(found) => found,
        Err(error) => {
            metrics.set_unpaid(shard.index, None);
            metrics.set_months_ahead(shard.index, None);
            return vec![error];
        }
    };
    metrics.set_unpaid(shard.index, Some(&found.unpaid));
    metrics.set_months_ahead(shard.index, Some(months_ahead(&found.months, current)));
    let mut errors = Vec::new();
    if found.has_old_synthetic_orders {
        errors.extend(order::delete_synthetic(pool).await.err());
    }
    if found.has_expired_keys {
        errors.extend(shop_kit_idempotency::purge(pool, IDEMPOTENCY).await.err());
    }
    if found.has_due_erasures {
        errors.extend(erasure::run_due(pool, retention.evidence_days).await.err());
    }
    if !to_create(&found.months, current).is_empty() || !to_detach(&found.months, current, keep_months).is_empty() {
        match maintain(pool, now, keep_months).await {
            Ok(ahead) => metrics.set_months_ahead(shard.index, Some(ahead)),
            Err(error) => errors.push(error),
        }
    }
    errors
}
