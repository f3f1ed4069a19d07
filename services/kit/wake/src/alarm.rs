//! The sleep of one background job.

use crate::{Job, Workers};
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::Instant;

/// A job wakes at most this often, however many announcements arrive.
const SHORTEST_SLEEP: Duration = Duration::from_millis(10);

/// How often an idle job checks for work that was not announced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Intervals {
    /// Applies while announcements from other processes cannot be expected to arrive.
    pub poll: Duration,
    /// Applies otherwise, and bounds the delay that a lost announcement causes.
    pub sweep: Duration,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Woken {
    Announced,
    Timeout,
}

/// Remembers announcements from its creation on, including those that arrive while the job is working. Create it before
/// the job first reads the database.
#[derive(Debug)]
pub struct Alarm {
    workers: Workers,
    job: Job,
    announced: watch::Receiver<()>,
    woke_at: Option<Instant>,
}

impl Alarm {
    pub fn new(job: Job) -> Self {
        Self::among(crate::workers(), job)
    }

    /// Like [`Alarm::new`], for a test that runs several workers in one process.
    pub fn among(workers: &Workers, job: Job) -> Self {
        Self {
            workers: workers.clone(),
            job,
            announced: workers.subscribe(job),
            woke_at: None,
        }
    }

    /// Sleeps until the job is announced, until work is due in `due`, or until the next check.
    pub async fn sleep(&mut self, intervals: Intervals, due: Option<Duration>) -> Woken {
        let interval = self.interval(intervals);
        self.sleep_at_most(due.map_or(interval, |due| due.min(interval))).await
    }

    /// The interval that applies now.
    pub fn interval(&self, intervals: Intervals) -> Duration {
        if self.workers.is_reachable() {
            intervals.sweep
        } else {
            intervals.poll
        }
    }

    /// Sleeps until the job is announced, or for `limit`. Cancelling the sleep loses no announcement.
    pub async fn sleep_at_most(&mut self, limit: Duration) -> Woken {
        let deadline = Instant::now() + limit;
        if let Some(woke_at) = self.woke_at {
            tokio::time::sleep_until(woke_at + SHORTEST_SLEEP).await;
        }
        let woken = tokio::select! {
            biased;
            Ok(()) = self.announced.changed() => Woken::Announced,
            () = tokio::time::sleep_until(deadline) => Woken::Timeout,
        };
        self.woke_at = Some(Instant::now());
        woken
    }

    /// Forgets the announcements so far, and returns whether there was one. Call it just before reading the database.
    pub fn clear(&mut self) -> bool {
        self.announced.borrow_and_update().has_changed()
    }

    /// Whether the next sleep would end at once.
    pub fn is_announced(&self) -> bool {
        self.announced.has_changed().unwrap_or(false)
    }

    /// See [`Workers::rank`].
    pub fn rank(&self) -> Option<usize> {
        self.workers.rank(self.job)
    }

    /// Whether this worker should do the job's routine work. Several workers can believe so at once, so the job must
    /// remain correct when they all run it.
    pub fn is_owner(&self) -> bool {
        self.rank().is_none_or(|rank| rank == 0)
    }
}
