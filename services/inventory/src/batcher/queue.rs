//! The queue of the reservations that wait for one database.

use super::worker::Worker;
use super::{BatchMetrics, BatchSettings};
use crate::decide::Outcome;
use crate::store::reserve::Request;
use shop_kit_postgres::{Pool, StoreError};
use std::sync::Arc;
use tokio::sync::{Mutex, mpsc, oneshot};

/// Requests that may wait; further ones fail.
const CAPACITY: usize = 1024;

/// One outcome for the whole request, or one for each line if a shard has decided them separately.
pub(super) type Answer = Result<Vec<Outcome>, StoreError>;

pub(super) struct Waiting {
    pub request: Request,
    pub answer: oneshot::Sender<Answer>,
}

/// The workers end when the last clone is dropped.
#[derive(Clone)]
pub(super) struct Queue {
    sender: mpsc::Sender<Waiting>,
    pool: Pool,
}

impl Queue {
    /// Must be called inside a runtime.
    pub fn start(pool: Pool, settings: BatchSettings, metrics: &BatchMetrics) -> Self {
        let (sender, receiver) = mpsc::channel(CAPACITY);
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
        Self { sender, pool }
    }

    pub async fn reserve(&self, request: Request) -> Answer {
        // The statement itself is a worker's, for many requests.
        let mut span = self.pool.span("select inventory_reserve");
        let answer = self.enqueue(request).await;
        answer.inspect_err(|error| span.fail("_OTHER", error))
    }

    async fn enqueue(&self, request: Request) -> Answer {
        let (answer, answered) = oneshot::channel();
        let queued = self.sender.try_send(Waiting { request, answer });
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
