//! Loads the products into a new index. Every worker runs several tasks, and each task leases one range of IDs at a time.

use super::bulk::{self, BATCH};
use super::pace::Pace;
use crate::job::when_due::run_when_due;
use crate::search::engine::{Client, layout};
use crate::store::search_build::{self, JOB, Range};
use anyhow::Result;
use futures::future::join_all;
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
pub async fn load(client: &Client, pool: &Pool, reads: &Reads, connections: u32, stop: &CancellationToken) {
    let loader = Loader {
        client,
        pool,
        reads,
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
    /// A worker loads only indexes that have the layout of its own release.
    prefix: String,
    holder: Uuid,
}

impl Loader<'_> {
    async fn run(&self, tasks: u32) -> Result<Option<Duration>, String> {
        let is_needed = search_build::has_open_ranges(self.pool, &self.prefix).await;
        if is_needed.map_err(|error| error.to_string())? {
            join_all(Vec::from_iter((0..tasks).map(|_| self.task()))).await;
        }
        Ok(None)
    }

    /// Returns when no range is open. After a failure, it continues with the range that it has.
    async fn task(&self) {
        let (mut range, mut pace, mut retry) = (None, Pace::default(), RETRY);
        loop {
            match self.step(&mut range, &mut pace).await {
                Ok(true) => retry.reset(),
                Ok(false) => return,
                Err(error) => {
                    tracing::warn!("search index: loading is delayed: {error:#}");
                    sleep(retry.next_delay()).await;
                }
            }
        }
    }

    /// Takes a range, or loads the next batch of the one that is `held`. Returns whether there may be more to do.
    async fn step(&self, held: &mut Option<Range>, pace: &mut Pace) -> Result<bool> {
        let (pool, holder, begun) = (self.pool, self.holder, Instant::now());
        let Some(range) = held else {
            *held = search_build::take_range(pool, &self.prefix, holder, RANGE, LEASE).await?;
            if held.is_some() {
                return Ok(true);
            }
            sleep(IDLE_PAUSE).await;
            return Ok(search_build::has_open_ranges(pool, &self.prefix).await?);
        };
        let Some(batch) = search_build::batch(self.reads, pool, range, BATCH).await? else {
            *held = None;
            return Ok(true);
        };
        let written = bulk::write(self.client, &range.index, batch.documents, false).await;
        let through = if written.is_ok() {
            batch.through
        } else {
            range.loaded_through
        };
        let is_held = search_build::advance(pool, holder, range, through, LEASE).await?;
        range.loaded_through = through;
        if !is_held || through == range.last_id {
            *held = None;
        }
        written?;
        pace.pause(self.client, begun.elapsed()).await;
        Ok(true)
    }
}
