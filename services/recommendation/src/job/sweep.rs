//! Removes the weakest pairs of products that gained new ones, days that no longer count for best sellers, and old rows of
//! the inbox, of refunds, of views and of events that were set aside.

use crate::store::{pairs, refunds, sales};
use shop_kit_postgres::{Pool, StoreError, purge};
use std::time::Duration;
use uuid::Uuid;

pub const PRUNE_EVERY: Duration = Duration::from_secs(60);
pub const SWEEP_EVERY: Duration = Duration::from_secs(600);
/// Products pruned by one statement.
const BATCH: usize = 200;

/// After an error the remaining products are pruned when they gain the next pair.
pub async fn prune(pool: &Pool, unpruned: Vec<Uuid>) -> Result<(), StoreError> {
    for products in unpruned.chunks(BATCH) {
        pairs::prune(pool, products).await?;
    }
    Ok(())
}

pub async fn sweep(pool: &Pool) -> Result<(), StoreError> {
    sales::remove_old(pool).await?;
    // Reconciliation may send an event again for some days.
    purge(pool, "recommendation_inbox", "handled_at < now() - interval '30 days'").await?;
    purge(pool, "recommendation_viewed", "viewed_at < now() - interval '30 days'").await?;
    purge(pool, "recommendation_set_aside", "at < now() - interval '30 days'").await?;
    refunds::remove_old(pool).await
}
