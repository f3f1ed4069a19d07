//! Keeps the catalogue's table `stock_availability` up to date, from which search and recommendations tell what is in stock.

use crate::databases::Databases;
use crate::store::availability;
use futures::future::join_all;
use shop_kit_backoff::Backoff;
use shop_kit_postgres::{Pool, ShardedPool, StoreError};
use shop_kit_wake::{Alarm, Job};
use std::time::Duration;

const AVAILABILITY: Job = Job::new("inventory.availability");
const INTERVAL: Duration = Duration::from_secs(2);
const LONGEST_BACKOFF: Duration = Duration::from_secs(10);
/// The other workers run one round in this many, in case the owner is broken.
const BACKUP_ROUND_EVERY: u64 = 30;
/// The batches of one shard in one round, so that its backlog does not delay the next round of the others for long.
const BATCHES: usize = 10;

/// Runs until it is dropped. It does nothing while the stock is in the catalogue.
pub async fn report_availability(databases: &Databases) {
    let shards = databases.wait_for_shards().await;
    let (alarm, mut backoff) = (Alarm::new(AVAILABILITY), Backoff::new(INTERVAL, LONGEST_BACKOFF));
    for round in 1..=u64::MAX {
        let mut delay = INTERVAL;
        if alarm.is_owner() || round.is_multiple_of(BACKUP_ROUND_EVERY) {
            match report_changes(&databases.catalog, shards).await {
                Ok(has_more) => {
                    backoff.reset();
                    if has_more {
                        delay = Duration::ZERO;
                    }
                }
                Err(error) => {
                    tracing::warn!("the catalogue will be told later which products are in stock: {error}");
                    delay = backoff.next_delay();
                }
            }
        }
        tokio::time::sleep(delay).await;
    }
}

/// Returns whether a shard may have more changes. This takes one statement in a shard that has none.
pub async fn report_changes(catalog: &Pool, shards: &ShardedPool) -> Result<bool, StoreError> {
    let report = |shard: Pool| async move {
        for _ in 0..BATCHES {
            let has_changes = shard.unless_away(availability::has_changes(&shard, 0)).await?;
            if !has_changes || !availability::send(&shard, catalog).await? {
                return Ok(false);
            }
        }
        Ok(true)
    };
    let results = join_all(shards.all().into_iter().map(|shard| report(shard.pool))).await;
    let has_more: Result<Vec<bool>, StoreError> = results.into_iter().collect();
    Ok(has_more?.contains(&true))
}
