//! Workers that each send one request after another until their loop stops.
//!
//! The caller writes `while worker.next_turn().await { ... }`, so a request can borrow the worker's connection or other
//! state. Stopping a loop never cancels a request.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;
use tokio::time::{Instant, Interval, interval, sleep};

/// How long a worker waits between its requests.
#[derive(Clone, Copy)]
pub enum Pace {
    /// The worker does not wait.
    Unlimited,
    /// The worker begins one request per period, and catches up after a slow request.
    Every(Duration),
    /// The worker pauses before each request. It sends the request even if the loop stops during the pause.
    PauseBefore(Duration),
    /// The worker pauses after each request.
    PauseAfter(Duration),
}

/// The pace and the end that a group of workers share.
#[derive(Clone)]
pub struct ClosedLoop {
    pace: Pace,
    deadline: Option<Instant>,
    turns_left: Arc<AtomicU64>,
}

impl ClosedLoop {
    /// Creates a loop that runs until [`Self::stop`] is called.
    pub fn until_stopped(pace: Pace) -> Self {
        Self {
            pace,
            ..Self::with_turns(u64::MAX)
        }
    }

    /// Creates a loop without pauses that stops after `duration`, counted from now.
    pub fn lasting(duration: Duration) -> Self {
        Self {
            deadline: Some(Instant::now() + duration),
            ..Self::with_turns(u64::MAX)
        }
    }

    /// Creates a loop without pauses that stops when its workers have begun `total` requests between them.
    pub fn with_turns(total: u64) -> Self {
        Self {
            pace: Pace::Unlimited,
            deadline: None,
            turns_left: Arc::new(AtomicU64::new(total)),
        }
    }

    pub fn worker(&self) -> Worker {
        Worker {
            shared: self.clone(),
            ticks: None,
            turns: 0,
        }
    }

    pub fn stop(&self) {
        self.turns_left.store(0, Relaxed);
    }

    pub fn is_stopped(&self) -> bool {
        self.turns_left.load(Relaxed) == 0 || self.deadline.is_some_and(|deadline| Instant::now() >= deadline)
    }

    fn take_turn(&self) -> bool {
        let take = |left: u64| left.checked_sub(1);
        !self.is_stopped() && self.turns_left.try_update(Relaxed, Relaxed, take).is_ok()
    }
}

/// One worker of a [`ClosedLoop`].
pub struct Worker {
    shared: ClosedLoop,
    ticks: Option<Interval>,
    turns: u64,
}

impl Worker {
    /// Waits until the next request may begin. Returns `false` if the loop has stopped.
    pub async fn next_turn(&mut self) -> bool {
        let pace = self.shared.pace;
        match pace {
            Pace::Every(period) => {
                self.ticks.get_or_insert_with(|| interval(period)).tick().await;
            }
            Pace::PauseAfter(pause) if self.turns > 0 => sleep(pause).await,
            _ => {}
        }
        if !self.shared.take_turn() {
            return false;
        }
        if let Pace::PauseBefore(pause) = pace {
            sleep(pause).await;
        }
        self.turns += 1;
        true
    }

    /// Returns how many requests this worker has begun, including the current request.
    pub fn turns(&self) -> u64 {
        self.turns
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt;

    const HOUR: Duration = Duration::from_secs(3_600);

    #[tokio::test]
    async fn stopping_ends_every_worker() {
        let load = ClosedLoop::until_stopped(Pace::Unlimited);
        let (mut first, mut second) = (load.worker(), load.worker());
        assert!(first.next_turn().await);
        load.stop();
        assert!(!first.next_turn().await);
        assert!(!second.next_turn().await);
    }

    #[tokio::test]
    async fn workers_share_the_turns() {
        let load = ClosedLoop::with_turns(3);
        let (mut first, mut second) = (load.worker(), load.worker());
        assert!(first.next_turn().await);
        while second.next_turn().await {}
        assert!(!first.next_turn().await);
        assert_eq!((first.turns(), second.turns()), (1, 2));
    }

    #[tokio::test]
    async fn no_turn_begins_after_the_deadline() {
        assert!(ClosedLoop::lasting(HOUR).worker().next_turn().await);
        assert!(!ClosedLoop::lasting(Duration::ZERO).worker().next_turn().await);
    }

    #[tokio::test]
    async fn a_pause_comes_before_or_after_the_request() {
        let mut before = ClosedLoop::until_stopped(Pace::PauseBefore(HOUR)).worker();
        assert_eq!(before.next_turn().now_or_never(), None);
        let mut after = ClosedLoop::until_stopped(Pace::PauseAfter(HOUR)).worker();
        assert_eq!(after.next_turn().now_or_never(), Some(true));
        assert_eq!(after.next_turn().now_or_never(), None);
    }
}
