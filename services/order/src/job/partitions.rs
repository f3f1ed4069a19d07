//! Maintains the monthly partitions of a shard: creates those of the coming months and detaches old ones.

use crate::store::partition;
use jiff::Timestamp;
use shop_kit_postgres::month::{Month, months_ahead, to_create, to_detach};
use shop_kit_postgres::{Pool, StoreError};

/// Detaches nothing without `keep`, the number of full months that stay. Returns how many of the coming months have
/// partitions, without a gap.
pub async fn maintain(pool: &Pool, now: Timestamp, keep: Option<u32>) -> Result<i32, StoreError> {
    let (current, tier) = (Month::of(now), &**pool.tier());
    let existing = partition::list(pool).await?;
    for month in to_create(&existing, current) {
        partition::create(pool, month).await?;
        tracing::info!(tier, %month, "partitions created");
    }
    for month in to_detach(&existing, current, keep) {
        if partition::detach(pool, month).await? {
            tracing::info!(tier, %month, "partitions detached; their tables stay");
        } else {
            tracing::warn!(tier, %month, "partitions not detached: an order in them is open");
        }
    }
    Ok(months_ahead(&partition::list(pool).await?, current))
}
