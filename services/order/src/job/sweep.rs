//! Every minute, in every shard: deletes the operator's test orders, old idempotency keys and what deleted accounts left, maintains the partitions and
//! updates the metrics of orders.

use crate::job::partitions::{maintain, months_ahead};
use crate::metrics::OrderMetrics;
use crate::store::{IDEMPOTENCY, account, order};
use futures::future::join_all;
use jiff::Timestamp;
use shop_kit_postgres::{Shard, ShardedPool, StoreError};

/// The error holds those of all shards. `keep_months` is as in [`maintain`].
pub async fn sweep_all_shards(
    shards: &ShardedPool,
    keep_months: Option<u32>,
    metrics: &OrderMetrics,
) -> Result<(), String> {
    metrics.retain(|shard| shards.get(shard).is_some());
    let (shards, now) = (shards.all(), Timestamp::now());
    let swept = join_all(shards.iter().map(|shard| sweep(shard, now, keep_months, metrics))).await;
    let errors: Vec<String> = swept.iter().flatten().map(StoreError::to_string).collect();
    if errors.is_empty() {
        Ok(())
    } else {
        Err(errors.join("; "))
    }
}

/// Each step runs, whatever became of the others.
pub async fn sweep(shard: &Shard, now: Timestamp, keep_months: Option<u32>, metrics: &OrderMetrics) -> Vec<StoreError> {
    let pool = &shard.pool;
    let orders = order::delete_synthetic(pool).await.map(drop);
    let keys = shop_kit_idempotency::purge(pool, IDEMPOTENCY).await.map(drop);
    let erased = account::erase_deleted(pool).await;
    let months = maintain(pool, now, keep_months).await;
    let ahead = match months {
        Ok(ahead) => Some(ahead),
        // That is when it matters.
        Err(_) => months_ahead(pool, now).await.ok(),
    };
    metrics.set_months_ahead(shard.index, ahead);
    let unpaid = order::count_unpaid(pool).await;
    metrics.set_unpaid(shard.index, unpaid.as_ref().ok());
    [orders, keys, erased, months.map(drop), unpaid.map(drop)]
        .into_iter()
        .filter_map(Result::err)
        .collect()
}
