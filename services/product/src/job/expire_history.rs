//! Deletes old entries from the history of edits, in a shop that has chosen a retention period. See docs/retention.md.

use crate::store::history;
use shop_kit_postgres::{Pool, StoreError};
use shop_kit_process::run_periodically;
use std::num::NonZeroU16;
use std::time::Duration;
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;

const INTERVAL: Duration = Duration::from_secs(600);

pub async fn work(pool: Pool, keep_months: Option<NonZeroU16>, stop: CancellationToken) {
    if let Some(months) = keep_months {
        let rounds = run_periodically("expiry of the history of edits", INTERVAL, &stop, || {
            expire(&pool, months)
        });
        stop.run_until_cancelled(rounds).await;
    }
}

/// The first round can have years of edits to delete. It rests half of the time, because the standbys from which checkouts
/// read prices have to replay the deletions.
pub async fn expire(pool: &Pool, months: NonZeroU16) -> Result<(), StoreError> {
    let mut after = 0;
    loop {
        let begun = Instant::now();
        match history::delete_expired(pool, after, months).await? {
            Some(last) => after = last,
            None => return Ok(()),
        }
        sleep(begun.elapsed()).await;
    }
}
