//! The ID at which a poll starts to read an outbox. While a long snapshot is open, the index of unpublished events keeps
//! an entry for every event that has been published since, and a poll from the start would visit all of them.
//!
//! An ID begins with the time at which it was made, so most polls start at the oldest event that the previous poll found,
//! or shortly before the time of that poll. A row can still appear below that bound: its transaction commits late, a
//! restore resets it, or it is due for a retry. Some polls therefore start at the beginning, and no row is ever skipped.
//! See docs/decisions/wake-ups.md.

use shop_kit_postgres::StoreError;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};
use uuid::Uuid;

/// Every poll finds an event that is committed within this time after its ID was made.
const MARGIN: Duration = Duration::from_secs(30);
/// The pause after a full scan, as a multiple of its duration, and the limits of that pause.
const PAUSE_FACTOR: u32 = 20;
const MIN_PAUSE: Duration = Duration::from_secs(1);
const MAX_PAUSE: Duration = Duration::from_secs(60);

pub(crate) struct LowerBound {
    id: Uuid,
    next_full_scan: Instant,
}

/// A poll in progress.
pub(crate) struct Poll {
    /// The smallest ID to read.
    pub from: Uuid,
    begun: Instant,
    recent: Uuid,
}

impl LowerBound {
    /// The first poll is a full scan.
    pub fn new() -> Self {
        Self {
            id: smallest_recent_id(),
            next_full_scan: Instant::now(),
        }
    }

    pub fn begin(&self, now: Instant) -> Poll {
        Poll {
            from: if now < self.next_full_scan {
                self.id
            } else {
                Uuid::nil()
            },
            begun: now,
            recent: smallest_recent_id(),
        }
    }

    /// `first` is the smallest ID that the poll has found.
    pub fn end(&mut self, poll: &Poll, first: Result<Option<Uuid>, &StoreError>, now: Instant) {
        match first {
            Ok(first) => self.id = first.map_or(poll.recent, |first| first.min(poll.recent)),
            // A full scan that cannot finish must not keep the other polls from running.
            Err(StoreError::TimedOut { .. }) => {}
            Err(_) => return,
        }
        if poll.begun >= self.next_full_scan {
            self.next_full_scan = now + ((now - poll.begun) * PAUSE_FACTOR).clamp(MIN_PAUSE, MAX_PAUSE);
        }
    }
}

/// The first 48 bits of a UUIDv7 are its milliseconds since 1970.
fn smallest_recent_id() -> Uuid {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    Uuid::from_u128(now.saturating_sub(MARGIN).as_millis() << 80)
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    #[test]
    fn the_bound_stays_at_a_backlog_and_below_every_recent_id() {
        let (mut bound, now) = (LowerBound::new(), Instant::now());
        let (old, recent) = (Uuid::from_u128(7), Uuid::now_v7());
        bound.end(&bound.begin(now), Ok(Some(old)), now);
        assert_eq!(bound.begin(now).from, old);
        for first in [Some(Uuid::max()), None] {
            bound.end(&bound.begin(now), Ok(first), now);
            assert!((Uuid::from_u128(8)..recent).contains(&bound.begin(now).from));
        }
    }

    #[test]
    fn a_slow_full_scan_is_repeated_less_often_and_a_lost_one_at_once() {
        let (tier, detail) = (std::sync::Arc::<str>::from("test"), String::new());
        let timed_out = StoreError::TimedOut {
            tier: tier.clone(),
            detail: detail.clone(),
        };
        let lost = StoreError::Unavailable { tier, detail };
        for (result, took, pause) in [
            (Ok(None), Duration::ZERO, MIN_PAUSE),
            (Ok(None), SECOND, SECOND * 20),
            (Err(&timed_out), SECOND * 5, MAX_PAUSE),
            (Err(&lost), SECOND * 5, Duration::ZERO),
        ] {
            let (mut bound, now) = (LowerBound::new(), Instant::now());
            bound.end(&bound.begin(now), result, now + took);
            assert!(bound.begin(now + took + pause).from.is_nil());
            assert_eq!(bound.begin(now + took + pause / 2).from.is_nil(), pause.is_zero());
        }
    }
}
