//! Waits until the standby region has everything that a primary has committed so far. All waiters of a pool share one
//! poll on a separate connection, so a waiter may hold a connection of the pool itself.
//! See docs/decisions/replication-barrier.md.

use crate::{Pool, StoreError};
use shop_contract::barrier::{NOT_INSTALLED, READ};
use shop_kit_http::{ApiError, confirm_before_answer};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Mutex;
use tokio::time::{Instant, sleep, sleep_until, timeout};

/// Between the starts of two polls.
const INTERVAL: Duration = Duration::from_millis(10);
/// The SQLSTATE of a poll that reaches a former primary.
const IN_RECOVERY: &str = "55000";
const RETRY: Duration = Duration::from_millis(100);

#[derive(Debug)]
pub(crate) struct Barrier {
    pool: Pool,
    limit: Duration,
    /// Whoever holds this polls for all.
    last: Mutex<Option<Poll>>,
}

#[derive(Clone, Copy, Debug)]
struct Poll {
    begun: Instant,
    flushed: i64,
    /// `None` while the barrier is lifted.
    confirmed: Option<i64>,
}

impl Barrier {
    /// `pool` has no barrier of its own.
    pub fn new(pool: Pool, limit: Duration) -> Arc<Self> {
        let last = Mutex::default();
        Arc::new(Self { pool, limit, last })
    }

    async fn pass(&self) -> Result<(), StoreError> {
        let passed = timeout(self.limit, self.await_confirmation()).await;
        passed.unwrap_or_else(|_| {
            Err(StoreError::TimedOut {
                tier: self.pool.tier().clone(),
                detail: format!("the standby region has confirmed nothing for {:?}", self.limit),
            })
        })
    }

    async fn await_confirmation(&self) -> Result<(), StoreError> {
        let (mut after, mut target) = (Instant::now(), i64::MAX);
        loop {
            let poll = match self.poll_after(after).await {
                // The primary may be changing within this region.
                Err(error) if has_code(&error, IN_RECOVERY) || self.pool.error(&error).is_unavailable() => {
                    sleep(RETRY).await;
                    continue;
                }
                poll => poll.map_err(|error| self.pool.error(&error))?,
            };
            // Every later position covers the caller's commits, and it can be lower after a local failover.
            target = target.min(poll.flushed);
            if poll.confirmed.is_none_or(|confirmed| confirmed >= target) {
                return Ok(());
            }
            after = poll.begun;
        }
    }

    /// Returns a poll that has begun after this moment.
    async fn poll_after(&self, moment: Instant) -> sqlx::Result<Poll> {
        let mut last = self.last.lock().await;
        match *last {
            Some(poll) if poll.begun > moment => return Ok(poll),
            Some(poll) => sleep_until(poll.begun + INTERVAL).await,
            None => {}
        }
        let begun = Instant::now();
        let (flushed, confirmed) = match sqlx::query_as(READ).fetch_one(&self.pool).await {
            Err(error) if has_code(&error, NOT_INSTALLED) => (0, None),
            row => row?,
        };
        Ok(*last.insert(Poll {
            begun,
            flushed,
            confirmed,
        }))
    }
}

impl Pool {
    /// Waits until the loss of this region can no longer undo what has been committed in this database. Call it between
    /// reading or writing a row and any effect of that row outside the database. The answer to a request waits by itself.
    /// In a shop without synchronous replication between regions, it returns at once.
    pub async fn pass_barrier(&self) -> Result<(), StoreError> {
        match self.current().barrier.clone() {
            // The box keeps the futures of the callers small.
            Some(barrier) => Box::pin(barrier.pass()).await,
            None => Ok(()),
        }
    }

    pub(crate) fn pass_barrier_before_answer(&self) {
        let Some(barrier) = &self.barrier else { return };
        confirm_before_answer(self.tier(), || {
            let barrier = barrier.clone();
            async move { barrier.pass().await.map_err(|error| outcome_unknown(&error)) }
        });
    }
}

fn has_code(error: &sqlx::Error, code: &str) -> bool {
    error
        .as_database_error()
        .and_then(|it| it.code())
        .is_some_and(|it| it == code)
}

fn outcome_unknown(error: &StoreError) -> ApiError {
    let tier = &**error.tier();
    tracing::warn!(tier, "{error}");
    let detail = format!(
        "{tier} is not replicated to the standby region; whether the request has taken effect is not known: check that, \
         or send it again with the same Idempotency-Key"
    );
    ApiError::unavailable(tier, detail)
}
