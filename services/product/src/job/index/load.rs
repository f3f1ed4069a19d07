//! Loads the products into a new index. Every worker runs several tasks, and each task leases one range of IDs at a time.

use super::bulk::{self, BATCH};
use super::failures::Failures;
use super::pace::Pace;
use crate::content::Content;
use crate::job::when_due::run_when_due;
use crate::search::engine::{Client, layout};
use crate::store::search_build::{self, JOB, Range};
use anyhow::Result;
use futures::future::join_all;
use prometheus::IntCounterVec;
use shop_kit_backoff::Backoff;
use shop_kit_postgres::{Pool, Reads};
use shop_kit_wake::Intervals;
use std::time::{Duration, Instant};
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// The products in a range.
const RANGE: i64 = 10_000;
/// Each batch extends the lease. Two tasks that load the same range waste time but do no harm.
const LEASE: Duration = Duration::from_secs(60);
const INTERVALS: Intervals = Intervals {
    poll: Duration::from_secs(15),
    sweep: Duration::from_secs(60),
};
/// The pause of a task that finds all open ranges leased.
const IDLE_PAUSE: Duration = Duration::from_secs(2);
const RETRY: Backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(15));
const RELEASE_TIMEOUT: Duration = Duration::from_secs(3);

/// Returns after `stop`. The number of tasks follows from the worker's database `connections`.
pub async fn load(
    client: &Client,
    pool: &Pool,
    reads: &Reads,
    content: &Content,
    rebuilds: &IntCounterVec,
    connections: u32,
    stop: &CancellationToken,
) {
    let loader = Loader {
        client,
        pool,
        reads,
        content,
        rebuilds,
        prefix: layout::prefix(client.alias()),
        holder: Uuid::now_v7(),
    };
    let tasks = (connections / 4).clamp(2, 4);
    stop.run_until_cancelled(run_when_due(JOB, INTERVALS, stop, || loader.run(tasks)))
        .await;
    // If this fails, the leases expire.
    _ = timeout(RELEASE_TIMEOUT, search_build::release_ranges(pool, loader.holder)).await;
}

struct Loader<'a> {
    client: &'a Client,
    pool: &'a Pool,
    reads: &'a Reads,
    content: &'a Content,
    rebuilds: &'a IntCounterVec,
    /// A worker loads only indexes that have the layout of its own release.
    prefix: String,
    holder: Uuid,
}

enum Step {
    Loaded,
    /// Nothing was loaded, but ranges may still be open.
    Idle,
    Finished,
}

impl Loader<'_> {
    async fn run(&self, tasks: u32) -> Result<Option<Duration>, String> {
        let is_needed = search_build::has_open_ranges(self.pool, &self.prefix).await;
        if is_needed.map_err(|error| error.to_string())? {
            join_all(Vec::from_iter((0..tasks).map(|_| self.task()))).await;
        }
        Ok(None)
    }

    /// Returns when no range is open. After a failure, it releases its range, which another worker may be able to load.
    async fn task(&self) {
        let (mut held, mut pace) = (None, Pace::default());
        let (mut retry, mut failures) = (RETRY, Failures::default());
        loop {
            match self.step(&mut held, &mut pace).await {
                Ok(Step::Loaded) => (retry, failures) = (RETRY, Failures::default()),
                Ok(Step::Idle) => {}
                Ok(Step::Finished) => return,
                Err(error) => {
                    tracing::warn!("search index: loading is delayed: {error:#}");
                    failures.note(self.rebuilds);
                    if let Some(range) = held.take() {
                        // If this fails, the lease expires.
                        let through = range.loaded_through;
                        _ = search_build::advance(self.pool, self.holder, &range, through, Duration::ZERO).await;
                    }
                    sleep(retry.next_delay()).await;
                }
            }
        }
    }

    /// Takes a range, or loads the next batch of the one that is `held`.
    async fn step(&self, held: &mut Option<Range>, pace: &mut Pace) -> Result<Step> {
        let (pool, holder, begun) = (self.pool, self.holder, Instant::now());
        let Some(range) = held else {
            *held = search_build::take_range(pool, &self.prefix, holder, RANGE, LEASE).await?;
            if let Some(range) = held {
                // After a change of the endpoint, an old pod reaches a cluster in which a write would create the index.
                self.client.get(&format!("{}/_alias", range.index)).await?;
                return Ok(Step::Idle);
            }
            sleep(IDLE_PAUSE).await;
            let is_open = search_build::has_open_ranges(pool, &self.prefix).await?;
            return Ok(if is_open { Step::Idle } else { Step::Finished });
        };
        let Some(batch) = search_build::batch(self.reads, pool, self.content, range, BATCH).await? else {
            *held = None;
            return Ok(Step::Idle);
        };
        bulk::write(self.client, &range.index, batch.documents, false).await?;
        let is_held = search_build::advance(pool, holder, range, batch.through, LEASE).await?;
        range.loaded_through = batch.through;
        if !is_held || batch.through == range.last_id {
            *held = None;
        }
        pace.pause(self.client, begun.elapsed()).await;
        Ok(Step::Loaded)
    }
}
