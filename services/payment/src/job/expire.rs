//! Deletes old payments from the database `payments`, in a shop that has chosen a retention period. In the shards, the sweep
//! detaches them instead. See docs/retention.md.

use crate::databases::Databases;
use crate::store::expiry;
use jiff::Timestamp;
use shop_kit_postgres::month::Month;
use shop_kit_postgres::{StoreError, Time};
use shop_kit_process::run_periodically;
use std::time::Duration;
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

const INTERVAL: Duration = Duration::from_secs(600);

pub async fn work(databases: &Databases, keep_months: Option<u32>, stop: &CancellationToken) {
    if let Some(months) = keep_months {
        let rounds = run_periodically("expiry of payments", INTERVAL, stop, || expire(databases, months));
        stop.run_until_cancelled(rounds).await;
    }
}

/// The first round can have years of payments to delete, so it rests half of the time.
pub async fn expire(databases: &Databases, keep_months: u32) -> Result<(), StoreError> {
    // A shop that has chosen the shards expects old payments to be detached and not deleted, even before their transfer begins.
    let Some((before, cutoff)) = oldest_kept(keep_months).filter(|_| !databases.has_shards()) else {
        return Ok(());
    };
    let (mut after, mut begun) = (Uuid::nil(), Instant::now());
    while let Some(last) = expiry::delete_batch(&databases.central, after, before, cutoff).await? {
        sleep(begun.elapsed()).await;
        (after, begun) = (last, Instant::now());
    }
    Ok(())
}

/// The first ID and the start of the oldest month that is kept. Returns `None` if that month is before 1970.
fn oldest_kept(months: u32) -> Option<(Uuid, Time)> {
    let month = Month::of(Timestamp::now()).plus(-i32::try_from(months).ok()?);
    Some((*month.ids()?.start(), Time(format!("{month}T00:00:00Z").parse().ok()?)))
}
