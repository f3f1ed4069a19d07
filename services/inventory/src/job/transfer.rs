//! Transfers the stock from the catalogue into the database `inventory` while the shop stays available. All of its state is in
//! the databases, so any worker can continue it. See docs/decisions/stock-database.md.

use crate::databases::Databases;
use crate::store::transfer::{self, Progress, Table, movement_id};
use crate::store::{availability, copy, movement};
use crate::{MIGRATIONS_TABLE, shard_migrator};
use anyhow::Result;
use futures::future::try_join_all;
use prometheus::Registry;
use shop_kit_postgres::{ProductShardSettings, ShardedPool, StoreError, migrate_remaining};
use shop_kit_telemetry::{TransferGauge, TransferPhase};
use shop_kit_wake::{Alarm, Job};
use std::time::Duration;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

const TRANSFER: Job = Job::new("inventory.transfer");
/// The number of keys in one step.
pub const BATCH: usize = 2_000;
/// How often a worker that has nothing to do reads the progress of an unfinished transfer.
const POLL: Duration = Duration::from_secs(2);
/// How often a worker checks whether the old tables are due to be emptied.
const EMPTYING_INTERVAL: Duration = Duration::from_secs(3600);
/// For the migrations of the shards. The next round tries again.
const MIGRATE_TIMEOUT: Duration = Duration::from_secs(10);

pub struct Transfer {
    pub databases: Databases,
    pub settings: ProductShardSettings,
    pub shards: ShardedPool,
    /// Whether this worker may begin the transfer. Every worker continues one that has begun.
    pub may_begin: bool,
    pub percent: TransferGauge,
}

pub fn percent_gauge(registry: &Registry) -> prometheus::Result<TransferGauge> {
    TransferGauge::register(
        registry,
        "shop_stock_transfer_percent",
        "Progress of the transfer of the stock into its own database. Only the current phase has a series.",
    )
}

impl Transfer {
    pub async fn run(&self, stop: &CancellationToken) {
        // A shard may have been down when this process started, or another release may have begun the transfer.
        let migrate = async {
            self.databases.wait_for_shards().await;
            migrate_remaining(self.settings.clone(), shard_migrator, MIGRATIONS_TABLE, stop.clone()).await;
        };
        let rounds = async {
            loop {
                let delay = self.round().await.unwrap_or_else(|error| {
                    tracing::warn!("the transfer of the stock will continue later: {error}");
                    POLL
                });
                tokio::time::sleep(delay).await;
            }
        };
        stop.run_until_cancelled(async { tokio::join!(migrate, rounds) }).await;
    }

    /// Returns the time until the next round.
    async fn round(&self) -> Result<Duration> {
        let progress = self.databases.read_progress().await?;
        self.show(progress.as_ref());
        let (is_owner, begun) = (Alarm::new(TRANSFER).is_owner(), Instant::now());
        match progress {
            None if self.may_begin && is_owner && self.begin().await? => Ok(Duration::ZERO),
            Some(progress) if progress.is_finished => {
                if !progress.is_emptied {
                    self.empty_when_due().await?;
                }
                Ok(EMPTYING_INTERVAL)
            }
            // Resting as long as the step took leaves the databases at least half of the time.
            Some(progress) if is_owner && self.step(progress).await? => Ok(begun.elapsed()),
            _ => Ok(POLL),
        }
    }

    /// Creates the tables in every shard, and then closes the old ones. Returns false if that has to wait.
    pub async fn begin(&self) -> Result<bool> {
        let (catalog, deadline) = (&self.databases.catalog, Instant::now() + MIGRATE_TIMEOUT);
        self.settings
            .migrate(shard_migrator, MIGRATIONS_TABLE, deadline)
            .await?;
        let (since, shards) = (transfer::first_month(catalog).await?, self.shards.all());
        let creating = shards
            .iter()
            .map(|it| movement::create_partitions_since(&it.pool, since));
        try_join_all(Vec::from_iter(creating)).await?;
        let has_begun = transfer::begin(catalog).await?;
        if has_begun {
            tracing::info!(
                "the stock is now written to the database inventory, and the existing rows are being copied"
            );
        }
        Ok(has_begun)
    }

    /// Copies what the shards lack of the next batch. Returns whether the progress was recorded.
    pub async fn step(&self, progress: Progress) -> Result<bool, StoreError> {
        let (catalog, shards, table) = (&self.databases.catalog, &self.shards, progress.table());
        let mut keys = transfer::keys(catalog, table, progress.position, BATCH as i64 + 1).await?;
        let next = keys.get(BATCH).copied();
        keys.truncate(BATCH);
        let copied = self.copy(table, &keys).await?;
        let after = progress.after_batch(next, keys.len() as i64, copied.cast_signed());
        let has_advanced = transfer::advance(catalog, &progress, &after).await?;
        if has_advanced && after.is_finished {
            tracing::info!(
                rows = after.checked,
                shards = shards.all().len(),
                "the shards have all of the stock"
            );
        }
        Ok(has_advanced)
    }

    async fn copy(&self, table: Table, keys: &[Uuid]) -> Result<u64, StoreError> {
        let (catalog, shards) = (&self.databases.catalog, &self.shards);
        let Some((first, last)) = keys.first().zip(keys.last()) else {
            return Ok(0);
        };
        match table {
            Table::OpenReservations | Table::Reservations => copy::reservations(catalog, shards, keys).await,
            Table::Products => copy::products(catalog, shards, keys).await,
            Table::Balances => copy::balances(catalog, shards, keys).await,
            Table::Answers => copy::answers(catalog, shards, keys).await,
            Table::Changes => copy::changes(catalog, shards, keys).await,
            Table::Movements => copy::movements(catalog, shards, movement_id(*first), movement_id(*last)).await,
        }
    }

    /// Search reads the old slots of a product until the catalogue has been told its availability, so they stay until then.
    pub async fn empty_when_due(&self) -> Result<(), StoreError> {
        let is_behind =
            |shard: shop_kit_postgres::Shard| async move { availability::has_changes(&shard.pool, 1).await };
        for answer in self.shards.read_all(is_behind).await {
            if answer? {
                return Ok(());
            }
        }
        transfer::empty_when_due(&self.databases.catalog).await
    }

    fn show(&self, progress: Option<&Progress>) {
        self.percent.show(match progress {
            None => TransferPhase::Preparing,
            Some(it) if it.is_finished => TransferPhase::Completed,
            Some(it) => TransferPhase::of_pass(it.pass.into(), it.checked, it.total),
        });
    }
}
