//! Transfers the payments from the database `payments` into the shards of `orders` while the shop stays available. All of
//! its state is in the databases, so any worker can continue it. See docs/decisions/payments-in-shards.md.

use crate::databases::Databases;
use crate::metrics::TransferMetrics;
use crate::store::copy::{self, Selection};
use crate::store::partition;
use crate::store::transfer::{self, Progress};
use crate::wake::{self, Schedule};
use crate::{MIGRATIONS_TABLE, shard_migrator};
use anyhow::{Context, Result};
use futures::future::try_join_all;
use jiff::Timestamp;
use shop_kit_postgres::month::{Month, to_create};
use shop_kit_postgres::{OrdersSettings, Pool, ShardedPool, StoreError, migrate_remaining};
use shop_kit_wake::{Alarm, Intervals};
use std::time::Duration;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// The number of payments in one step.
const BATCH: i64 = 1_000;
/// How often a worker that has nothing to do reads the progress of an unfinished transfer.
const POLL: Duration = Duration::from_secs(5);
const SCHEDULE: Schedule = Schedule {
    job: wake::TRANSFER,
    intervals: Intervals {
        poll: POLL,
        sweep: Duration::from_secs(3600),
    },
    pause: Duration::ZERO,
};
/// For the migrations of the shards. The next round tries again.
const MIGRATE_TIMEOUT: Duration = Duration::from_secs(10);

pub struct Transfer {
    pub databases: Databases,
    pub orders: OrdersSettings,
    pub shards: ShardedPool,
    /// Whether this worker may begin the transfer. Every worker continues one that has begun.
    pub may_begin: bool,
    pub metrics: TransferMetrics,
}

impl Transfer {
    pub async fn run(&self, stop: &CancellationToken) {
        // A shard may have been down when this process started, or another release may have begun the transfer.
        let migrate = async {
            self.databases.wait_for_shards().await;
            migrate_remaining(self.orders.clone(), shard_migrator, MIGRATIONS_TABLE, stop.clone()).await;
        };
        let rounds = SCHEDULE.run(stop, || self.round());
        stop.run_until_cancelled(async { tokio::join!(migrate, rounds) }).await;
    }

    /// Returns the time until the next round is needed.
    async fn round(&self) -> Result<Option<Duration>> {
        let progress = self.databases.read_progress().await?;
        self.metrics.show(progress.as_ref());
        let is_owner = Alarm::new(wake::TRANSFER).is_owner();
        match progress {
            None if self.may_begin && is_owner && self.begin().await? => Ok(Some(Duration::ZERO)),
            Some(progress) if progress.is_finished => {
                if !progress.is_emptied {
                    transfer::empty_when_due(&self.databases.central).await?;
                }
                Ok(None)
            }
            Some(progress) if is_owner => {
                // Resting as long as the step took leaves the databases at least half of the time.
                let begun = Instant::now();
                self.step(progress).await?;
                Ok(Some(begun.elapsed()))
            }
            _ => Ok(Some(POLL)),
        }
    }

    /// Creates the tables in every shard, and then closes the old ones. Returns false if that has to wait.
    pub async fn begin(&self) -> Result<bool> {
        let deadline = Instant::now() + MIGRATE_TIMEOUT;
        self.orders.migrate(shard_migrator, MIGRATIONS_TABLE, deadline).await?;
        let (months, shards) = (months(&self.databases.central).await?, self.shards.all());
        let mut creating = Vec::new();
        for shard in &shards {
            creating.push(create_partitions(&shard.pool, &months));
        }
        try_join_all(creating).await?;
        if !transfer::begin(&self.databases.central).await? {
            return Ok(false);
        }
        tracing::info!("payments are now written to the shards, and the existing ones are being copied");
        shop_kit_wake::announce(wake::TRANSFER);
        Ok(true)
    }

    /// Copies what the shards lack of the next batch, and records the progress.
    pub async fn step(&self, progress: Progress) -> Result<(), StoreError> {
        let (central, shards, after) = (&self.databases.central, &self.shards, progress.position);
        if progress.pass == 1 && after.is_nil() {
            // No event would bring these payments, and their customers are waiting.
            let unfinished = copy::select(central, Selection::Unfinished).await?;
            copy::copy_missing(central, shards, unfinished).await?;
            for shard in shards.all() {
                for job in [wake::CALLS, wake::STATEMENTS] {
                    shop_kit_wake::announce(job.in_shard(Some(shard.index)));
                }
            }
        }
        let selection = Selection::After {
            order: after,
            limit: BATCH,
        };
        let batch = copy::select(central, selection).await?;
        let checked = i64::try_from(batch.len()).unwrap_or(BATCH);
        let last = batch.last().filter(|_| checked == BATCH).map(|it| it.order_id);
        let copied = copy::copy_missing(central, shards, batch).await?
            + copy::copy_orphans(central, shards, after, last.unwrap_or(Uuid::max())).await?;
        let next = progress.after_batch(last, checked, copied);
        transfer::advance(central, &progress, &next).await?;
        if next.is_finished {
            tracing::info!(payments = next.checked, "the shards have all payments");
            shop_kit_wake::announce(wake::TRANSFER);
        }
        Ok(())
    }
}

/// The months that need partitions: those that have payments, and those around the present.
async fn months(central: &Pool) -> Result<Vec<Month>> {
    let current = Month::of(Timestamp::now());
    let mut months = to_create(&[], current);
    months.push(current.plus(-1));
    let mut from = Uuid::nil();
    while let Some(order) = partition::first_order(central, from).await? {
        let month = Month::of_id(order).and_then(|month| Some((month, month.plus(1).ids()?)));
        let (month, next_ids) = month.with_context(|| {
            format!("{order} is not a valid order ID: delete its rows from payments and provider_ledger")
        })?;
        months.push(month);
        from = *next_ids.start();
    }
    Ok(months)
}

async fn create_partitions(shard: &Pool, months: &[Month]) -> Result<(), StoreError> {
    let existing = partition::list(shard).await?;
    for month in months {
        if !existing.contains(month) {
            partition::create(shard, *month).await?;
        }
    }
    Ok(())
}
