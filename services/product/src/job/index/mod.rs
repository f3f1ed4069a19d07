//! Keeps the search engine's index. Every worker follows the stream and notes which products are pending; the one that holds the
//! lease writes their documents, builds new indexes, and compares the index with the database. See docs/decisions/search.md.

mod documents;
mod indexes;

use crate::search::engine::Client;
use crate::store::search::{self, Progress};
use anyhow::{Result, ensure};
use prometheus::{IntCounterVec, Registry};
use shop_contract::event::{self, OrderEvent, ProductChanged, StockChanged};
use shop_contract::stream::{ORDERS, PRODUCTS, STOCK};
use shop_kit_events::stream::{Projection, Stream};
use shop_kit_events::{EventMetrics, HandleError, Message};
use shop_kit_postgres::{Pool, Transaction};
use shop_kit_telemetry::counters;
use std::time::{Duration, Instant};
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

const LEASE: Duration = Duration::from_secs(15);
/// Of renewing the lease, of trying to get it, and of looking at the engine's indexes.
const CHECK_INTERVAL: Duration = Duration::from_secs(3);
const IDLE_PAUSE: Duration = Duration::from_millis(250);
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
pub async fn write(client: &Client, pool: &Pool, rebuilds: &IntCounterVec, stop: &CancellationToken) {
    let holder = Uuid::now_v7();
    let work = async {
        loop {
            match search::take_lease(pool, holder, LEASE).await {
                Ok(Some(progress)) => {
                    let mut indexer = Indexer {
                        client,
                        pool,
                        rebuilds,
                        holder,
                        progress,
                        red_since: None,
                        failed_at: None,
                        categories: String::new(),
                        comparison: (Instant::now(), Uuid::nil()),
                    };
                    tokio::select! {
                        () = indexer.run() => {}
                        () = keep_lease(pool, holder) => tracing::warn!("search index: another worker has taken over"),
                    }
                }
                Ok(None) => {}
                Err(error) => tracing::warn!("search index: {error}"),
            }
            sleep(CHECK_INTERVAL).await;
        }
    };
    stop.run_until_cancelled(work).await;
    // Else it expires.
    let _ = tokio::time::timeout(CHECK_INTERVAL, search::keep_lease(pool, holder, Duration::ZERO)).await;
}

/// Returns when another has it.
async fn keep_lease(pool: &Pool, holder: Uuid) {
    while search::keep_lease(pool, holder, LEASE).await.unwrap_or(true) {
        sleep(CHECK_INTERVAL).await;
    }
}

struct Indexer<'a> {
    client: &'a Client,
    pool: &'a Pool,
    rebuilds: &'a IntCounterVec,
    holder: Uuid,
    progress: Progress,
    red_since: Option<Instant>,
    /// Of a rebuild.
    failed_at: Option<Instant>,
    /// Their digest at the last look.
    categories: String,
    /// When it goes on, and after which product.
    comparison: (Instant, Uuid),
}

impl Indexer<'_> {
    async fn run(&mut self) {
        let mut last_problem = None;
        loop {
            let problem = self.round().await.err().map(|error| format!("{error:#}"));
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
    async fn round(&mut self) -> Result<()> {
        let (rebuilds_asked, categories) = search::wishes(self.pool).await?;
        if categories != self.categories {
            (self.categories, self.comparison) = (categories, (Instant::now(), Uuid::nil()));
        }
        self.check_indexes().await?;
        self.note_seeded_stock().await?;
        let (mut written, mut built) = (Ok(true), Ok(true));
        let begun = Instant::now();
        while begun.elapsed() < CHECK_INTERVAL {
            if built.is_ok() {
                built = self.build(rebuilds_asked).await;
            }
            if written.is_ok() {
                written = self.write_pending().await;
            }
            if !matches!((&written, &built), (Ok(true), _) | (_, Ok(true))) {
                self.compare().await?;
                sleep(IDLE_PAUSE).await;
            }
        }
        if built.is_err() {
            self.failed_at = Some(Instant::now());
            self.rebuilds.with_label_values(&["failed"]).inc();
        }
        built.and(written).map(drop)
    }

    async fn save(&self) -> Result<()> {
        let is_held = search::save(self.pool, self.holder, &self.progress).await?;
        ensure!(is_held, "another worker has taken over");
        Ok(())
    }
}
