//! Moves descriptions and revisions from the catalogue to the database `content`, in rounds. A round stores everything that the
//! catalogue has in the shards, and removes what an earlier round had stored already. The first two rounds are the transfer of
//! an existing shop. Every step can be repeated, also by two workers at once. See docs/decisions/content-database.md.

use crate::content::Content;
use crate::store::content::transfer::{self, Progress, Stage};
use crate::store::content::{catalog, shard};
use crate::{MIGRATIONS_TABLE, shard_migrator};
use anyhow::Result;
use prometheus::Registry;
use shop_kit_postgres::{Pool, ProductShardSettings, StoreError, migrate_remaining};
use shop_kit_process::run_periodically;
use shop_kit_telemetry::{TransferGauge, TransferPhase};
use shop_kit_wake::{Alarm, Job};
use std::time::Duration;
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

const JOB: Job = Job::new("product.content");
/// How long a row stays in both databases. By then a failover of the shard can no longer lose it, and every restore point that
/// lacks it in the catalogue has it in the shard.
pub const OVERLAP: Duration = Duration::from_secs(120);
const POLL: Duration = Duration::from_secs(2);
/// How often the other workers read the progress once the transfer has completed.
const IDLE_POLL: Duration = Duration::from_secs(60);
const MIGRATE_TIMEOUT: Duration = Duration::from_secs(10);
const SWEEP_INTERVAL: Duration = Duration::from_secs(3600);

pub struct ContentMover {
    pub catalog: Pool,
    pub content: Content,
    pub settings: ProductShardSettings,
    /// Whether this worker may begin the transfer. Every worker continues one that has begun.
    pub may_begin: bool,
    /// [`OVERLAP`], except in tests.
    pub overlap: Duration,
    pub percent: TransferGauge,
}

pub fn percent_gauge(registry: &Registry) -> prometheus::Result<TransferGauge> {
    TransferGauge::register(
        registry,
        "shop_content_transfer_percent",
        "Progress of the transfer of descriptions and history into the database content. Only the current phase has a series.",
    )
}

impl ContentMover {
    /// Returns after `stop`.
    pub async fn run(&self, stop: &CancellationToken) {
        // A shard may have been down when this process started.
        let migrate = migrate_remaining(self.settings.clone(), shard_migrator, MIGRATIONS_TABLE, stop.clone());
        let sweep = run_periodically("expiry of replaced descriptions", SWEEP_INTERVAL, stop, || {
            self.delete_replaced()
        });
        let steps = async {
            loop {
                let pause = self.step_if_due().await.unwrap_or_else(|error| {
                    tracing::warn!(
                        "moving descriptions and history to the database content will continue later: {error}"
                    );
                    POLL
                });
                sleep(pause).await;
            }
        };
        stop.run_until_cancelled(async { tokio::join!(migrate, sweep, steps) })
            .await;
    }

    /// Returns the time until the next call.
    async fn step_if_due(&self) -> Result<Duration> {
        let (state, is_owner) = (transfer::read(&self.catalog).await?, Alarm::new(JOB).is_owner());
        self.show(state.map(|(progress, _)| progress));
        Ok(match state {
            None if self.may_begin && is_owner => self.begin().await.map(|()| Duration::ZERO)?,
            Some((progress, Duration::ZERO)) if is_owner => {
                let begun = Instant::now();
                self.step(&progress).await?;
                // This leaves the databases, and the standbys that replay the changes, half of the time.
                begun.elapsed()
            }
            Some((_, due)) if is_owner => due.min(self.overlap),
            Some((progress, _)) if progress.rounds > 1 => IDLE_POLL,
            _ => POLL,
        })
    }

    fn show(&self, progress: Option<Progress>) {
        match progress {
            Some(it) => self.percent.show(it.phase()),
            None if self.may_begin => self.percent.show(TransferPhase::Preparing),
            None => self.percent.hide(),
        }
    }

    pub async fn begin(&self) -> Result<()> {
        let deadline = Instant::now() + MIGRATE_TIMEOUT;
        self.settings
            .migrate(shard_migrator, MIGRATIONS_TABLE, deadline)
            .await?;
        transfer::begin(&self.catalog).await?;
        tracing::info!("descriptions and history are now moved to the database content");
        Ok(())
    }

    /// Handles one batch, or advances to the next stage.
    pub async fn step(&self, from: &Progress) -> Result<(), StoreError> {
        let first = Stage::Descriptions(Uuid::nil());
        let (stage, rows) = match from.stage {
            Stage::Queueing(after) => {
                let read = catalog::queue_existing(&self.catalog, after).await?;
                (Some(read.last().map_or(first, |id| Stage::Queueing(*id))), read.len())
            }
            Stage::Descriptions(after) => {
                let read = self.move_descriptions(after).await?;
                let next = read.last().map_or(Stage::Revisions(0), |id| Stage::Descriptions(*id));
                (Some(next), read.len())
            }
            Stage::Revisions(after) => {
                let read = self.move_revisions(after).await?;
                (read.last().copied().map(Stage::Revisions), read.len())
            }
        };
        let (rounds, stage, rows, pause) = match stage {
            Some(stage) => (from.rounds, stage, from.rows + rows as i64, Duration::ZERO),
            None => (from.rounds + 1, first, 0, self.overlap),
        };
        let to = Progress {
            rounds,
            stage,
            rows,
            ..*from
        };
        transfer::advance(&self.catalog, from, &to, pause).await
    }

    /// Returns the products that it has read.
    async fn move_descriptions(&self, after: Uuid) -> Result<Vec<Uuid>, StoreError> {
        let pending = catalog::pending(&self.catalog, after).await?;
        let read = Vec::from_iter(pending.iter().map(|(reference, _)| reference.product));
        let (empty, texts): (Vec<_>, Vec<_>) = pending.into_iter().partition(|(_, text)| text.is_empty());
        let store = |pool, texts| shard::store_descriptions(pool, texts, self.overlap);
        let mut settled = self.content.in_shards(&texts, |(it, _)| it.product, store).await?;
        settled.extend(empty.into_iter().map(|(reference, _)| reference));
        catalog::release_descriptions(&self.catalog, &settled).await?;
        Ok(read)
    }

    /// Returns the IDs of the revisions that it has read.
    async fn move_revisions(&self, after: i64) -> Result<Vec<i64>, StoreError> {
        let revisions = catalog::revisions(&self.catalog, after).await?;
        let store = |pool, revisions| shard::store_revisions(pool, revisions, self.overlap);
        let settled = self.content.in_shards(&revisions, |it| it.product, store).await?;
        catalog::release_revisions(&self.catalog, &settled).await?;
        Ok(revisions.iter().map(|it| it.id).collect())
    }

    /// Deletes the descriptions that were replaced long ago, unless a restore has made one current again.
    pub async fn delete_replaced(&self) -> Result<(), StoreError> {
        let Some(shards) = self.content.shards_in_use(&self.catalog).await? else {
            return Ok(());
        };
        for pool in Vec::from_iter(shards.all().into_iter().map(|shard| shard.pool)) {
            loop {
                let (begun, expired) = (Instant::now(), shard::expired_descriptions(&pool).await?);
                if expired.is_empty() {
                    break;
                }
                let in_use = catalog::in_use(&self.catalog, &expired).await?;
                shard::delete_descriptions(&pool, &expired, &in_use).await?;
                sleep(begun.elapsed()).await;
            }
        }
        Ok(())
    }
}
