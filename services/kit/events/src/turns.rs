//! Decides when a worker reads an outbox. The outbox's owner reads it whenever an event is announced. The other workers
//! only check whether events are overdue, and stand in for the owner if they are.
//! See docs/decisions/wake-ups.md.

use shop_kit_wake::{Alarm, Intervals, Woken};
use std::time::Duration;
use tokio::time::Instant;

/// An event that has been due for this long is no longer left to the owner.
pub(crate) const OVERDUE: Duration = Duration::from_secs(2);
const OWNER: Intervals = Intervals {
    poll: Duration::from_millis(500),
    sweep: Duration::from_secs(10),
};
const BACKUP: Intervals = Intervals {
    poll: Duration::from_secs(1),
    sweep: Duration::from_secs(30),
};
/// After events were found that nobody announced, the outbox is polled for this long. This is longer than the interval
/// between synthetic orders, so a shop whose network drops all announcements keeps polling.
const POLL_FOR: Duration = Duration::from_secs(120);
/// A restore point that is being made hides events for up to two seconds. An announcement that led to no event is therefore
/// followed by reads after these delays, the last first.
const RECHECKS: [Duration; 2] = [Duration::from_secs(2), Duration::from_millis(500)];
/// After overdue events were found, several workers may be relaying for this long.
const SHARE_FOR: Duration = Duration::from_secs(15);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    /// No other worker is expected to relay.
    Sole,
    /// Other workers may be relaying too.
    Shared,
    /// Another worker relays.
    Backup,
}

pub(crate) struct Turns {
    alarm: Alarm,
    is_announced: bool,
    rechecks: Vec<Duration>,
    poll_until: Instant,
    share_until: Instant,
}

impl Turns {
    pub fn new(alarm: Alarm) -> Self {
        Self {
            alarm,
            is_announced: false,
            rechecks: Vec::new(),
            poll_until: Instant::now(),
            share_until: Instant::now(),
        }
    }

    pub fn role(&self) -> Role {
        match self.alarm.rank() {
            None => Role::Shared,
            Some(_) if Instant::now() < self.share_until => Role::Shared,
            Some(0) => Role::Sole,
            Some(_) => Role::Backup,
        }
    }

    /// Call this just before the outbox is read, because that read covers the announcements so far.
    pub fn begin(&mut self) {
        self.is_announced |= self.alarm.clear();
    }

    pub fn found_overdue(&mut self) {
        self.share_until = Instant::now() + SHARE_FOR;
    }

    /// For events that will become due without an announcement.
    pub fn keep_polling(&mut self) {
        self.poll_until = Instant::now() + POLL_FOR;
    }

    /// Ends a turn, and returns how long to wait for the next announcement.
    pub fn end(&mut self, found_events: bool) -> Duration {
        let was_announced = std::mem::take(&mut self.is_announced);
        if found_events && !was_announced && !self.alarm.is_announced() {
            self.keep_polling();
        }
        if found_events {
            self.rechecks.clear();
        } else if was_announced {
            self.rechecks = RECHECKS.to_vec();
        }
        let recheck = self.rechecks.pop().unwrap_or(Duration::MAX);
        match self.role() {
            Role::Backup => self.alarm.interval(BACKUP),
            _ if Instant::now() < self.poll_until => OWNER.poll,
            _ => self.alarm.interval(OWNER).min(recheck),
        }
    }

    /// Waits for an announcement, or for `limit`. A backup then gives the owner time to publish the announced events.
    pub async fn wait(&mut self, limit: Duration) -> Woken {
        let woken = self.alarm.sleep_at_most(limit).await;
        if woken == Woken::Announced {
            self.is_announced = true;
            if self.role() == Role::Backup {
                tokio::time::sleep(OVERDUE + OVERDUE / 8).await;
            }
        }
        woken
    }
}
