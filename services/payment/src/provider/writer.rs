//! Records calls in the ledger in batches, so that hundreds of calls a second need few statements. A batch never holds a key
//! twice.

use crate::pace::{BATCH, Pace};
use crate::provider::ledger::{self, CallRecord, Entry};
use shop_kit_postgres::Pool;
use std::collections::HashSet;
use tokio::sync::{mpsc, oneshot};

/// Calls that may wait in the queue; others wait for room in it.
const QUEUE_CAPACITY: usize = 256;

type Answer = Result<CallRecord, String>;
type Request = (Entry, oneshot::Sender<Answer>);

/// Cloning shares the task that writes; it ends with the last clone.
#[derive(Clone)]
pub(crate) struct LedgerWriter {
    requests: mpsc::Sender<Request>,
}

impl LedgerWriter {
    /// Must be called inside a runtime.
    pub fn start(pool: Pool) -> Self {
        let (requests, queue) = mpsc::channel(QUEUE_CAPACITY);
        tokio::spawn(write_all(pool, queue));
        Self { requests }
    }

    /// The entry is recorded even when the caller stops waiting.
    pub async fn record(&self, entry: Entry) -> Answer {
        let (answer, recorded) = oneshot::channel();
        let ended = || "the test provider has ended".to_owned();
        self.requests.send((entry, answer)).await.map_err(|_| ended())?;
        recorded.await.map_err(|_| ended())?
    }
}

async fn write_all(pool: Pool, mut queue: mpsc::Receiver<Request>) {
    let mut waiting: Vec<Request> = Vec::new();
    let mut pace = Pace::default();
    loop {
        if waiting.is_empty() && queue.recv_many(&mut waiting, BATCH).await == 0 {
            return;
        }
        pace.fill(&mut waiting, || queue.try_recv().ok()).await;
        let mut keys = HashSet::new();
        let first = |(entry, _): &Request| keys.insert(entry.key.clone());
        let (batch, repeated): (Vec<_>, Vec<_>) = waiting.into_iter().partition(first);
        waiting = repeated;
        write(&pool, batch).await;
    }
}

async fn write(pool: &Pool, batch: Vec<Request>) {
    let entries: Vec<Entry> = batch.iter().map(|(entry, _)| entry.clone()).collect();
    let recorded = ledger::record(pool, &entries).await;
    for (entry, answer) in batch {
        let recorded = match &recorded {
            Ok(recorded) => recorded
                .get(&entry.key)
                .cloned()
                .ok_or_else(|| "not recorded".to_owned()),
            Err(error) => Err(error.to_string()),
        };
        // The caller may have stopped waiting.
        let _ = answer.send(recorded);
    }
}
