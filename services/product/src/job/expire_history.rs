//! Deletes old entries from the history of edits, in a shop that has chosen a retention period. See docs/retention.md.

use crate::content::Content;
use crate::store::content::shard;
use crate::store::history;
use shop_kit_postgres::{Pool, ShardedPool, StoreError};
use shop_kit_process::run_periodically;
use std::num::NonZeroU16;
use std::time::Duration;
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;

const INTERVAL: Duration = Duration::from_secs(600);

pub async fn work(pool: Pool, content: Content, keep_months: Option<NonZeroU16>, stop: CancellationToken) {
    if let Some(months) = keep_months {
        let rounds = run_periodically("expiry of the history of edits", INTERVAL, &stop, || {
            expire(&pool, &content, months)
        });
        stop.run_until_cancelled(rounds).await;
    }
}

/// The first round can have years of edits to delete. It rests half of the time, because the standbys from which checkouts
/// read prices have to replay the deletions.
pub async fn expire(pool: &Pool, content: &Content, months: NonZeroU16) -> Result<(), StoreError> {
    let (mut after, mut begun) = (0, Instant::now());
    while let Some(last) = history::delete_expired(pool, after, months).await? {
        sleep(begun.elapsed()).await;
        (after, begun) = (last, Instant::now());
    }
    let shards = content.shards_in_use(pool).await?.map(ShardedPool::all);
    for it in shards.unwrap_or_default() {
        while shard::delete_expired_revisions(&it.pool, months).await? > 0 {
            sleep(begun.elapsed()).await;
            begun = Instant::now();
        }
    }
    Ok(())
}
