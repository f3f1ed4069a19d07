//! Reserves stock for the checkouts of this process in batches. Two workers take whatever waits in a queue and reserve for
//! all of it with one statement; requests that come meanwhile are the next batch. So a request never waits for a batch to
//! fill, and under load one commit serves many. Orders that met locked slots are then executed with locks of their own.

mod metrics;
mod worker;

use crate::decide::Outcome;
use crate::store::reserve::Request;
pub use metrics::BatchMetrics;
use shop_kit_postgres::{Pool, StoreError};
use std::sync::Arc;
use tokio::sync::{Mutex, mpsc, oneshot};
use worker::Worker;

/// Requests that may wait; further ones fail.
const QUEUE_CAPACITY: usize = 1024;

#[derive(Clone, Copy, Debug)]
pub struct BatchSettings {
    pub workers: usize,
    /// Orders in one batch at most.
    pub size: usize,
}

impl Default for BatchSettings {
    fn default() -> Self {
        Self { workers: 2, size: 64 }
    }
}

type Answer = Result<Outcome, StoreError>;

struct Waiting {
    request: Request,
    answer: oneshot::Sender<Answer>,
}

/// Clones share the queue. The workers end when the last clone is dropped.
#[derive(Clone)]
pub struct ReservationBatcher {
    queue: mpsc::Sender<Waiting>,
    pool: Pool,
}

impl ReservationBatcher {
    /// Must be called inside a runtime.
    pub fn start(pool: Pool, settings: BatchSettings, metrics: BatchMetrics) -> Self {
        let (sender, receiver) = mpsc::channel(QUEUE_CAPACITY);
        let queue = Arc::new(Mutex::new(receiver));
        for _ in 0..settings.workers {
            let worker = Worker {
                queue: queue.clone(),
                pool: pool.clone(),
                batch_size: settings.size,
                metrics: metrics.clone(),
            };
            tokio::spawn(worker.run());
        }
        Self { queue: sender, pool }
    }

    pub async fn reserve(&self, request: Request) -> Answer {
        // The statement itself is a worker's, for many requests.
        let mut span = self.pool.span("select inventory_reserve");
        let answer = self.enqueue(request).await;
        answer.inspect_err(|error| span.fail("_OTHER", error))
    }

    async fn enqueue(&self, request: Request) -> Answer {
        let (answer, answered) = oneshot::channel();
        let queued = self.queue.try_send(Waiting { request, answer });
        queued.map_err(|_| self.unavailable("too many orders wait for stock"))?;
        let answered = answered.await;
        answered.unwrap_or_else(|_| Err(self.unavailable("the reservation workers have stopped")))
    }

    fn unavailable(&self, detail: &str) -> StoreError {
        StoreError::Unavailable {
            tier: self.pool.tier().clone(),
            detail: detail.to_owned(),
        }
    }
}
