//! Keeps the search engine's index. Every worker follows the stream and notes which products are pending; the one that holds the
//! lease writes their documents, directs the build of a new index, and compares the index with the database. All workers load a
//! new index. See docs/decisions/search.md.

mod build;
mod bulk;
mod documents;
mod failures;
mod indexes;
mod load;
mod pace;
mod prepare;

pub use load::load;

use crate::content::Content;
use crate::search::engine::Client;
use crate::store::search::{self, Progress, Tasks};
use anyhow::{Result, ensure};
use build::Builds;
use prometheus::{IntCounterVec, Registry};
use shop_contract::event::{self, OrderEvent, ProductChanged, StockChanged};
use shop_contract::stream::{ORDERS, PRODUCTS, STOCK};
use shop_kit_events::stream::{Projection, Stream};
use shop_kit_events::{EventMetrics, HandleError, Message};
use shop_kit_postgres::{Pool, StoreError, Transaction};
use shop_kit_telemetry::counters;
use shop_kit_wake::{Alarm, Intervals, Job, Woken};
use std::collections::BTreeMap;
use std::time::{Duration, Instant};
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

const LEASE: Duration = Duration::from_secs(15);
/// Each round renews the lease, reads the holder's tasks and checks the engine's indexes.
const ROUND: Duration = Duration::from_secs(5);
/// The pause after a failure, and between the renewals of the lease during a round that takes too long.
const CHECK_INTERVAL: Duration = Duration::from_secs(3);
/// Announced when the holder gives the lease up.
const LEASE_JOB: Job = Job::new("product.index-lease");
const LEASE_INTERVALS: Intervals = Intervals {
    poll: CHECK_INTERVAL,
    sweep: LEASE,
};
/// The pause after a write, during which changes gather into a batch.
const BATCH_PAUSE: Duration = Duration::from_millis(250);
/// How often the holder of the lease looks whether a new index is ready.
const BUILD_POLL: Duration = Duration::from_secs(1);
/// After an order: by then other consumers have counted it, and the orders of a popular product make one write.
const ORDER_SECONDS: i32 = 10;

pub fn rebuilds(registry: &Registry) -> prometheus::Result<IntCounterVec> {
    let help = "Rebuilds of the search index, by outcome.";
    counters(
        registry,
        "shop_search_rebuilds_total",
        help,
        "outcome",
        ["done", "failed"],
    )
}

pub async fn follow(stream: &Stream, pool: &Pool, metrics: &EventMetrics, stop: &CancellationToken) {
    let topics = [PRODUCTS, STOCK, ORDERS];
    stream
        .follow("search", &topics, pool, "product", &Changes, metrics, stop)
        .await;
}

struct Changes;

impl Projection for Changes {
    async fn apply(&self, transaction: &mut Transaction, batch: &[Message]) -> Result<(), HandleError> {
        let mut items = Vec::new();
        for message in batch {
            match message.kind.as_str() {
                event::PRODUCT_CHANGED => items.push((message.read::<ProductChanged>()?.product_id, 0)),
                event::STOCK_CHANGED => items.push((message.read::<StockChanged>()?.product_id, 0)),
                event::ORDER_PLACED
                | event::ORDER_CONFIRMED
                | event::ORDER_CANCELLED
                | event::ORDER_LINES_CANCELLED
                | event::ORDER_RETURNED => {
                    let lines = message.read::<OrderEvent>()?.lines;
                    items.extend(lines.iter().map(|line| (line.product_id, ORDER_SECONDS)));
                }
                _ => {}
            }
        }
        Ok(search::add_pending(transaction, &items).await?)
    }
}

/// Returns after `stop`. It may be cut off anywhere.
pub async fn write(
    client: &Client,
    pool: &Pool,
    content: &Content,
    rebuilds: &IntCounterVec,
    stop: &CancellationToken,
) {
    let (holder, mut alarm) = (Uuid::now_v7(), Alarm::new(LEASE_JOB));
    let work = async {
        loop {
            let wait = match write_if_free(client, pool, content, rebuilds, holder).await {
                Ok(wait) => wait,
                Err(error) => {
                    tracing::warn!("search index: {error}");
                    CHECK_INTERVAL
                }
            };
            alarm.sleep(LEASE_INTERVALS, Some(wait)).await;
        }
    };
    stop.run_until_cancelled(work).await;
    // If this fails, the lease expires.
    let released = tokio::time::timeout(CHECK_INTERVAL, search::keep_lease(pool, holder, Duration::ZERO)).await;
    if matches!(released, Ok(Ok(true))) {
        shop_kit_wake::announce(LEASE_JOB);
    }
}

/// Takes the lease if it is free, and writes the index until the lease is lost. Returns the time until the next attempt.
async fn write_if_free(
    client: &Client,
    pool: &Pool,
    content: &Content,
    rebuilds: &IntCounterVec,
    holder: Uuid,
) -> Result<Duration, StoreError> {
    let wait = search::lease_wait(pool, holder).await?;
    if !wait.is_zero() {
        return Ok(wait);
    }
    if let Some(progress) = search::take_lease(pool, holder, LEASE).await? {
        let mut indexer = Indexer {
            client,
            pool,
            content,
            rebuilds,
            holder,
            alarm: Alarm::new(search::JOB),
            saved: progress.clone(),
            progress,
            pending_at: None,
            red_since: BTreeMap::new(),
            left_over: BTreeMap::new(),
            live_shards: 1,
            builds: Builds::default(),
            categories: String::new(),
            comparison: (Instant::now(), Uuid::nil()),
        };
        indexer.run().await;
        tracing::warn!("search index: another worker has taken over");
    }
    Ok(CHECK_INTERVAL)
}

/// Renews the lease once a round has taken longer than usual. Returns when another worker has the lease.
async fn keep_lease(pool: &Pool, holder: Uuid) {
    sleep(ROUND + Duration::from_secs(1)).await;
    while search::keep_lease(pool, holder, LEASE).await.unwrap_or(true) {
        sleep(CHECK_INTERVAL).await;
    }
}

struct Indexer<'a> {
    client: &'a Client,
    pool: &'a Pool,
    content: &'a Content,
    rebuilds: &'a IntCounterVec,
    holder: Uuid,
    alarm: Alarm,
    progress: Progress,
    /// The progress that the database has.
    saved: Progress,
    /// When the next pending product is due, as far as this worker knows.
    pending_at: Option<Instant>,
    /// By the name of the index.
    red_since: BTreeMap<String, Instant>,
    /// The indexes that are no longer needed, and when each may be deleted.
    left_over: BTreeMap<String, Instant>,
    /// The primary shards of the index in use.
    live_shards: i64,
    builds: Builds,
    /// Their digest at the last look.
    categories: String,
    /// When it goes on, and after which product.
    comparison: (Instant, Uuid),
}

impl Indexer<'_> {
    /// Returns when another worker has the lease.
    async fn run(&mut self) {
        let (pool, holder, mut last_problem) = (self.pool, self.holder, None);
        loop {
            let outcome = match search::renew_lease(pool, holder, LEASE).await {
                Ok(Some(tasks)) => tokio::select! {
                    outcome = self.round(tasks) => outcome,
                    () = keep_lease(pool, holder) => return,
                },
                Ok(None) => return,
                Err(error) => Err(anyhow::Error::from(error)),
            };
            let problem = outcome.err().map(|error| format!("{error:#}"));
            if let Some(text) = &problem {
                if problem != last_problem {
                    tracing::warn!("search index: {text}");
                }
                sleep(CHECK_INTERVAL).await;
            }
            last_problem = problem;
        }
    }

    /// A rebuild that fails does not stop the index in use, nor the other way round.
    async fn round(&mut self, tasks: Tasks) -> Result<()> {
        self.pending_at = tasks.next_due.map(|delay| Instant::now() + delay);
        if tasks.categories != self.categories {
            (self.categories, self.comparison) = (tasks.categories.clone(), (Instant::now(), Uuid::nil()));
        }
        self.check_indexes().await?;
        if self.progress.stock_through != Some(tasks.last_stock_movement) {
            self.note_seeded_stock().await?;
        }
        let (mut written, mut built) = (Ok(true), Ok(()));
        let end = Instant::now() + ROUND;
        while Instant::now() < end {
            if built.is_ok() {
                built = self.build(&tasks).await;
            }
            if self.alarm.clear() {
                self.pending_at = Some(Instant::now());
            }
            if written.is_ok() {
                written = self.write_pending().await;
            }
            if !matches!(written, Ok(true)) {
                self.compare().await?;
                self.sleep_until_needed(end).await;
            }
        }
        built.and(written).map(drop)
    }

    /// Sleeps until products are announced or due, until the comparison continues, or until `end`.
    async fn sleep_until_needed(&mut self, end: Instant) {
        sleep(BATCH_PAUSE).await;
        let comparison_at = self.progress.live.is_some().then_some(self.comparison.0);
        let until = end
            .min(self.pending_at.unwrap_or(end))
            .min(comparison_at.unwrap_or(end));
        let mut limit = until.saturating_duration_since(Instant::now());
        if self.progress.building.is_some() {
            limit = limit.min(BUILD_POLL);
        }
        if self.alarm.sleep_at_most(limit).await == Woken::Announced {
            self.pending_at = Some(Instant::now());
        }
    }

    async fn save(&mut self) -> Result<()> {
        let is_held = search::save(self.pool, self.holder, &self.progress).await?;
        self.note_saved(is_held, self.progress.clone())
    }

    fn note_saved(&mut self, is_held: bool, progress: Progress) -> Result<()> {
        ensure!(is_held, "another worker has taken over");
        (self.saved, self.progress) = (progress.clone(), progress);
        Ok(())
    }
}
