//! Records calls in the ledger in batches, so that hundreds of calls a second need few statements. A batch never holds a key
//! twice.

use crate::databases::Databases;
use crate::pace::{BATCH, Pace};
use crate::provider::ledger::{self, CallRecord, Entry};
use shop_kit_postgres::Pool;
use std::collections::{HashMap, HashSet};
use std::sync::{Arc, Mutex, PoisonError};
use tokio::sync::{mpsc, oneshot};

/// Calls that may wait in the queue; others wait for room in it.
const QUEUE_CAPACITY: usize = 256;

type Answer = Result<CallRecord, String>;
type Request = (Entry, oneshot::Sender<Answer>);

/// Has one task for each database, so that a shard that is down delays no other. Cloning shares the tasks, which end with
/// the last clone.
#[derive(Clone)]
pub(crate) struct LedgerWriter {
    databases: Databases,
    queues: Arc<Mutex<HashMap<Option<u16>, mpsc::Sender<Request>>>>,
}

impl LedgerWriter {
    pub fn new(databases: Databases) -> Self {
        Self {
            databases,
            queues: Arc::default(),
        }
    }

    /// The entry is recorded even when the caller stops waiting.
    pub async fn record(&self, entry: Entry) -> Answer {
        let pool = self.databases.route().of_user(entry.charge.user_id);
        let queue = self.queue(pool.map_err(|error| error.to_string())?.shard());
        let (answer, recorded) = oneshot::channel();
        let ended = || "the test provider has ended".to_owned();
        queue.send((entry, answer)).await.map_err(|_| ended())?;
        recorded.await.map_err(|_| ended())?
    }

    fn queue(&self, shard: Option<u16>) -> mpsc::Sender<Request> {
        let mut queues = self.queues.lock().unwrap_or_else(PoisonError::into_inner);
        let start = || {
            let (requests, queue) = mpsc::channel(QUEUE_CAPACITY);
            tokio::spawn(write_all(self.databases.clone(), queue));
            requests
        };
        queues.entry(shard).or_insert_with(start).clone()
    }
}

async fn write_all(databases: Databases, mut queue: mpsc::Receiver<Request>) {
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
        // The customers may have moved since their calls were queued. A request that is dropped counts as unanswered.
        let groups = databases.route().group(batch, |(entry, _)| entry.charge.user_id);
        for (pool, batch) in groups.unwrap_or_default() {
            write(&pool, batch).await;
        }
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
