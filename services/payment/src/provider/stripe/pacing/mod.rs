//! Keeps the calls of all workers within Stripe's rate limit. Each worker paces its own calls, and twice a second the busy
//! workers divide the rate among themselves through the database.

mod queue;
#[cfg(test)]
mod tests;

pub use queue::{LONGEST_BACKLOG, Purpose};

use crate::store::worker;
use queue::Queue;
use shop_kit_postgres::Pool;
use std::num::NonZeroU32;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};
use tokio::sync::{Notify, oneshot};
use uuid::Uuid;

const REPORT_INTERVAL: Duration = Duration::from_millis(500);
/// The rate and the worker's share of it change, so the time of the next call is computed again at least this often.
const LONGEST_SLEEP: Duration = Duration::from_millis(100);

/// Resolves when the call may be made. Dropping it gives up the call.
pub type Turn = oneshot::Receiver<()>;

/// Cloning shares the queue.
#[derive(Clone)]
pub struct Pacer {
    state: Arc<Mutex<State>>,
    activity: Arc<Notify>,
}

struct State {
    queue: Queue<oneshot::Sender<()>>,
    has_timer: bool,
}

impl State {
    fn release(&mut self) -> Option<Duration> {
        self.queue.release(Instant::now(), |waiter| waiter.send(()).is_ok())
    }
}

impl Pacer {
    pub fn new(calls_per_second: NonZeroU32) -> Self {
        let state = State {
            queue: Queue::new(calls_per_second.get().into(), Instant::now()),
            has_timer: false,
        };
        Self {
            state: Arc::new(Mutex::new(state)),
            activity: Arc::default(),
        }
    }

    pub fn turn(&self, purpose: Purpose) -> Turn {
        self.enqueue(|queue, waiter| queue.push(purpose, waiter, Instant::now()))
    }

    /// Another turn for a call that Stripe has refused with status 429.
    pub fn turn_after_refusal(&self, purpose: Purpose) -> Turn {
        self.enqueue(|queue, waiter| queue.push_refused(purpose, waiter, Instant::now()))
    }

    pub fn admit(&self) -> bool {
        self.activity.notify_one();
        self.lock().queue.admit(Instant::now())
    }

    pub fn room_for_delayed(&self, databases: u32) -> u32 {
        self.lock().queue.room_for_delayed(databases, Instant::now())
    }

    /// Never returns. An idle worker sends no statements, and a worker that cannot reach the database keeps its share.
    pub async fn share(&self, pool: &Pool) {
        let id = Uuid::now_v7();
        loop {
            let load = self.lock().queue.report(Instant::now(), |waiter| !waiter.is_closed());
            let Some(load) = load else {
                self.activity.notified().await;
                continue;
            };
            match worker::exchange(pool, id, load).await {
                Ok(others) => self.lock().queue.share_with(load, others, Instant::now()),
                Err(error) => tracing::warn!("this worker keeps its last share of Stripe's rate limit: {error}"),
            }
            tokio::time::sleep(REPORT_INTERVAL).await;
        }
    }

    fn enqueue(&self, push: impl FnOnce(&mut Queue<oneshot::Sender<()>>, oneshot::Sender<()>)) -> Turn {
        let (waiter, turn) = oneshot::channel();
        let mut state = self.lock();
        push(&mut state.queue, waiter);
        if state.release().is_some() && !state.has_timer {
            state.has_timer = true;
            tokio::spawn(self.clone().release_until_empty());
        }
        self.activity.notify_one();
        turn
    }

    async fn release_until_empty(self) {
        loop {
            let next = {
                let mut state = self.lock();
                let next = state.release();
                state.has_timer = next.is_some();
                next
            };
            let Some(next) = next else { return };
            tokio::time::sleep(next.min(LONGEST_SLEEP)).await;
        }
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
