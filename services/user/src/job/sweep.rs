//! Removes what is no longer needed: expired sessions and links, old guests, mails, notifications, deliveries and kept answers, and the
//! directory's entries of deleted accounts. (Old events are removed by their relay.)

use crate::IDEMPOTENCY;
use crate::schedule::{Schedule, ShardWaker};
use crate::store::{directory, guest, link, mail, notification, session, webhook};
use futures::future::join_all;
use shop_kit_postgres::{Pool, ShardedPool, StoreError};
use shop_kit_wake::{Intervals, Job};
use std::time::Duration;

const SWEEP_INTERVAL: Duration = Duration::from_secs(600);
/// Shorter, because a restored customer cannot log in until the directory has their address again.
const DIRECTORY_INTERVAL: Duration = Duration::from_secs(60);

/// Never returns, and can be cancelled at any point.
pub async fn run(shards: &ShardedPool) {
    let everything = |pool: Pool| async move { sweep(shards, &pool).await };
    let addresses = |pool: Pool| async move { directory::settle(shards, &pool).await };
    tokio::join!(
        repeat(shards, Job::new("user.sweep"), SWEEP_INTERVAL, everything),
        repeat(shards, Job::new("user.directory"), DIRECTORY_INTERVAL, addresses),
    );
}

/// A shard that fails is tried again after the usual interval.
async fn repeat<F>(shards: &ShardedPool, job: Job, interval: Duration, work: impl Fn(Pool) -> F)
where
    F: Future<Output = Result<(), StoreError>>,
{
    let intervals = Intervals {
        poll: interval,
        sweep: interval,
    };
    let mut schedule = Schedule::new(shards.clone(), job, intervals, ShardWaker::default());
    loop {
        let mut rounds = Vec::new();
        for shard in schedule.due().await {
            rounds.push(work(shard.pool));
        }
        for result in join_all(rounds).await {
            if let Err(error) = result {
                tracing::warn!("sweep: {error}");
            }
        }
    }
}

/// One shard.
pub async fn sweep(shards: &ShardedPool, pool: &Pool) -> Result<(), StoreError> {
    session::sweep(pool).await?;
    mail::sweep(pool).await?;
    notification::sweep(pool).await?;
    webhook::sweep(pool).await?;
    shop_kit_idempotency::purge(pool, IDEMPOTENCY).await?;
    link::sweep(pool).await?;
    guest::sweep(pool).await?;
    directory::settle(shards, pool).await
}
