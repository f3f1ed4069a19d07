//! Logs, from the API server to the store. The nodes' log files are the only buffer, and the store is the only record of
//! what has arrived: when a write fails, all streams are closed, and later opened again where the store's lines end.

mod follow;
mod level;
pub mod line;
mod reader;
#[cfg(test)]
mod tests;

use crate::client::Failure;
use crate::rate_limit::RateLimit;
use crate::record::{LOG, Record};
use crate::status::Grace;
use crate::{Context, store};
use follow::Follower;
use jiff::{SignedDuration, Timestamp};
use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{Semaphore, mpsc};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout_at};

/// Older lines are left on the nodes. Less than the shortest retention of the store.
const LOOK_BACK: SignedDuration = SignedDuration::from_hours(23);
/// A store that was killed may have lost any batch of this time, also one before those that it has kept.
const UNFLUSHED_WINDOW: SignedDuration = SignedDuration::from_secs(15);
/// Longer than the store needs to find what it has just taken.
const RETRY_DELAY: Duration = Duration::from_secs(3);
const BATCH_TIME: Duration = Duration::from_secs(2);
/// Between two empty writes once the store has flushed all lines. They only check that the store works.
const QUIET_INTERVAL: Duration = Duration::from_secs(10);
const BATCH_BYTES: usize = 256 << 10;
const QUEUED_LINES: usize = 256;
/// Containers whose backlog is read at once: a connection at full speed needs a large buffer.
const PARALLEL_BACKLOGS: usize = 4;

/// Pod and container.
type Source = (String, String);

pub async fn collect(context: Arc<Context>, url: String) {
    let mut flushed = Timestamp::MAX;
    loop {
        sleep(RETRY_DELAY).await;
        let Err(failure) = copy(&context, &url, &mut flushed).await;
        let problem = format!(
            "the log store at {url} does not accept logs and traces ({failure}): check its pod, and raise \
             spec.observability.logs.storage.size if its volume is full"
        );
        context.board.report("logs", Grace::OWN, Some(problem));
    }
}

/// Lines after `flushed` are sent again, whatever the store has.
async fn copy(context: &Arc<Context>, url: &str, flushed: &mut Timestamp) -> Result<Infallible, Failure> {
    let insert = async |batch: Vec<u8>| store::insert(&context.http, url, &line::STREAM, batch.into()).await;
    insert(Vec::new()).await?;
    let positions = read_positions(context, url, *flushed).await?;
    let (sender, mut lines) = mpsc::channel(QUEUED_LINES);
    let writing = async {
        let mut last_lines = Timestamp::now();
        loop {
            // An empty batch is sent too. A store that was killed has lost its last seconds, which must be noticed.
            let wait = if *flushed > last_lines {
                QUIET_INTERVAL
            } else {
                BATCH_TIME
            };
            let (batch, count) = next_batch(&mut lines, wait).await;
            insert(batch).await?;
            if count > 0 {
                last_lines = Timestamp::now();
            }
            *flushed = Timestamp::now() - UNFLUSHED_WINDOW;
            context.counters.count(LOG, store::NAME, count, 0);
            context.board.report("logs", Grace::OWN, None);
        }
    };
    tokio::select! {
        failed = writing => failed,
        never = follow_all(context, positions, sender) => Ok(never),
    }
}

/// The time of the last stored line of each container, `flushed` at the latest.
async fn read_positions(
    context: &Context,
    url: &str,
    flushed: Timestamp,
) -> Result<BTreeMap<Source, Timestamp>, Failure> {
    let oldest = Timestamp::now() - LOOK_BACK;
    let query = format!("{{signal={LOG:?}}} _time:>={oldest} | stats by (pod, container) max(_time) as latest");
    let position = |row: &Record| {
        let source = (row.get("pod").to_owned(), row.get("container").to_owned());
        Some((source, flushed.min(row.get("latest").parse().ok()?)))
    };
    let rows = store::query(&context.http, url, &query).await?;
    Ok(rows.iter().filter_map(position).collect())
}

/// The batch is empty if no line arrives within `wait`.
async fn next_batch(lines: &mut mpsc::Receiver<Vec<u8>>, wait: Duration) -> (Vec<u8>, usize) {
    let mut end = Instant::now() + wait;
    let (mut batch, mut count) = (Vec::new(), 0);
    while batch.len() < BATCH_BYTES
        && let Ok(Some(line)) = timeout_at(end, lines.recv()).await
    {
        end = end.min(Instant::now() + BATCH_TIME);
        batch.extend(line);
        count += 1;
    }
    (batch, count)
}

/// Keeps one follower for each container that has started.
async fn follow_all(
    context: &Arc<Context>,
    mut positions: BTreeMap<Source, Timestamp>,
    lines: mpsc::Sender<Vec<u8>>,
) -> Infallible {
    let backlogs = Arc::new(Semaphore::new(PARALLEL_BACKLOGS));
    let mut pods = context.pods.subscribe();
    let (mut followers, mut followed) = (JoinSet::new(), BTreeSet::new());
    loop {
        for (name, pod) in pods.borrow_and_update().iter() {
            let started = pod.containers.iter().filter(|(_, container)| container.run.is_some());
            let sources = started.map(|(container, _)| (name.clone(), container.clone()));
            for source in sources.filter(|source| followed.insert(source.clone())) {
                let follower = Follower {
                    context: context.clone(),
                    stream: line::stream(&context.config.namespace, pod, &source.1),
                    position: positions.remove(&source).unwrap_or(Timestamp::now() - LOOK_BACK),
                    lines: lines.clone(),
                    backlogs: backlogs.clone(),
                    limit: RateLimit::new(context.config.log_bytes_per_second),
                    source,
                };
                followers.spawn(follower.run());
            }
        }
        tokio::select! {
            _ = pods.changed() => {}
            Some(ended) = followers.join_next() => {
                followed.remove(&ended.expect("a follower neither panics nor is cancelled"));
            }
        }
    }
}
