//! Compares the catalogue's table `stock_availability` with the shards. They differ after either side has lost commits in a
//! failover. A product that differs is only queued to be sent again, so one that changes during the comparison does no harm.

use crate::databases::Databases;
use crate::store::comparison::{self, Page};
use shop_kit_postgres::{Pool, Shard, ShardedPool, StoreError};
use shop_kit_wake::{Alarm, Job};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use uuid::Uuid;

const COMPARISON: Job = Job::new("inventory.comparison");
const BATCH: usize = 2_000;
const BETWEEN_BATCHES: Duration = Duration::from_secs(5);
const BETWEEN_PASSES: Duration = Duration::from_secs(600);

/// Runs until it is dropped. It does nothing until the transfer has finished.
pub async fn compare_availability(databases: &Databases) {
    let shards = databases.wait_for_shards().await;
    let alarm = Alarm::new(COMPARISON);
    loop {
        let mut delay = BETWEEN_BATCHES;
        if alarm.is_owner() {
            match compare_batch(&databases.catalog, shards, BATCH).await {
                Ok(true) => {}
                Ok(false) => delay = BETWEEN_PASSES,
                Err(error) => {
                    tracing::warn!("the catalogue's availability will be compared with the stock later: {error}");
                    delay = BETWEEN_PASSES;
                }
            }
        }
        tokio::time::sleep(delay).await;
    }
}

/// Compares the next products, reading at most `limit` from each database. Returns whether the pass has more of them.
pub async fn compare_batch(catalog: &Pool, shards: &ShardedPool, limit: usize) -> Result<bool, StoreError> {
    let Some(after) = comparison::position(catalog).await? else {
        return Ok(false);
    };
    // A full page says nothing about the products after its last one.
    let end_of = |page: &Page| page.get(limit - 1).map(|(product, _)| *product);
    let in_catalog = comparison::in_catalog(catalog, after, limit).await?;
    let through = end_of(&in_catalog).unwrap_or(Uuid::max());
    let read = |Shard { pool, .. }| async move { comparison::in_shard(&pool, after, through, limit).await };
    let in_shards = shards.read_all(read).await.into_iter();
    let in_shards = in_shards.collect::<Result<Vec<Page>, StoreError>>()?;
    let last = in_shards.iter().chain([&in_catalog]).filter_map(end_of).min();
    let mut wrong = differences(in_shards.concat(), in_catalog);
    wrong.retain(|product| last.is_none_or(|last| *product <= last));
    for (shard, products) in shards.group_by_id(wrong, |product| *product)? {
        comparison::send_again(&shard.pool, &products).await?;
    }
    comparison::set_position(catalog, last.unwrap_or_default()).await?;
    Ok(last.is_some())
}

/// A product without a row in the catalogue always differs, because search would fall back on the old tables for it.
fn differences(in_shards: Page, in_catalog: Page) -> BTreeSet<Uuid> {
    let mut mirror = BTreeMap::from_iter(in_catalog);
    let mut wrong = BTreeSet::new();
    for (product, in_stock) in in_shards {
        if mirror.remove(&product) != Some(in_stock) {
            wrong.insert(product);
        }
    }
    mirror.retain(|_, in_stock| *in_stock);
    wrong.extend(mirror.into_keys());
    wrong
}
