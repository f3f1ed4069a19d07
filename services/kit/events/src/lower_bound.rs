//! The ID at which a poll starts to read an outbox. While a long snapshot is open, the index of unpublished events keeps
//! an entry for every event that has been published since, and a poll from the start would visit all of them.
//!
//! An ID begins with the time at which it was made, so most polls start at the oldest event that the previous poll found,
//! or shortly before the time of that poll. A row can still appear below that bound: its transaction commits late, a
//! restore resets it, or it is due for a retry. Some polls therefore start at the beginning, and no row is ever skipped.
//! If a poll times out, the IDs below the bound are instead read in steps, from the bound downwards.
//! See docs/decisions/wake-ups.md.

use shop_kit_postgres::StoreError;
use std::ops::Range;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};
use uuid::Uuid;

/// Every poll finds an event that is committed within this time after its ID was made.
const MARGIN: Duration = Duration::from_secs(30);
/// The pause after a full scan, as a multiple of its duration, and the limits of that pause.
const PAUSE_FACTOR: u32 = 20;
const MIN_PAUSE: Duration = Duration::from_secs(1);
const MAX_PAUSE: Duration = Duration::from_secs(60);
/// The first step of a descent covers the IDs of one minute.
const FIRST_WIDTH: u128 = 60_000 << 80;
/// A step that takes less than this is followed by a wider one. A poll begins no further step after this time.
pub(crate) const STEP_TIME: Duration = Duration::from_millis(250);

pub(crate) struct LowerBound {
    id: Uuid,
    next_full_scan: Instant,
    descent: Option<Step>,
}

/// A range of IDs below the bound. The descent has read all IDs above it.
struct Step {
    until: u128,
    width: u128,
    /// The smallest ID of the range that may still be due.
    from: u128,
}

impl Step {
    fn below(until: u128, width: u128) -> Self {
        Self {
            until,
            width,
            from: until.saturating_sub(width),
        }
    }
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
            descent: None,
        }
    }

    pub fn begin(&self, now: Instant) -> Poll {
        Poll {
            from: if now < self.next_full_scan || self.is_descending() {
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
            // The poll's range is too long for one statement, and must not keep new events from being read.
            Err(StoreError::TimedOut { .. }) => {
                if !poll.from.is_nil() {
                    self.id = poll.recent;
                }
                self.descent = Some(Step::below(self.id.as_u128(), FIRST_WIDTH));
            }
            Err(_) => return,
        }
        if poll.from.is_nil() {
            self.next_full_scan = now + ((now - poll.begun) * PAUSE_FACTOR).clamp(MIN_PAUSE, MAX_PAUSE);
        }
    }

    pub fn is_descending(&self) -> bool {
        self.descent.is_some()
    }

    /// The IDs below the bound that are to be read next.
    pub fn step(&self) -> Option<Range<Uuid>> {
        let step = self.descent.as_ref()?;
        Some(Uuid::from_u128(step.from)..Uuid::from_u128(step.until))
    }

    /// `first` is the smallest ID that the step has found. A step is repeated until it finds none.
    pub fn end_step(&mut self, first: Result<Option<Uuid>, &StoreError>, begun: Instant, now: Instant) {
        let Some(step) = &mut self.descent else { return };
        let rest = step.until.saturating_sub(step.width);
        match first {
            Ok(Some(first)) => step.from = first.as_u128(),
            Ok(None) if rest == 0 => (self.descent, self.next_full_scan) = (None, now + MAX_PAUSE),
            Ok(None) if now - begun < STEP_TIME => *step = Step::below(rest, step.width.saturating_mul(2)),
            Ok(None) => *step = Step::below(rest, step.width),
            Err(StoreError::TimedOut { .. }) => *step = Step::below(step.until, (step.until - step.from).div_ceil(8)),
            Err(_) => {}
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
        let (tier, detail) = ("test".into(), String::new());
        let lost = StoreError::Unavailable { tier, detail };
        for (result, took, pause) in [
            (Ok(None), Duration::ZERO, MIN_PAUSE),
            (Ok(None), SECOND, SECOND * 20),
            (Ok(None), SECOND * 5, MAX_PAUSE),
            (Err(&lost), SECOND * 5, Duration::ZERO),
        ] {
            let (mut bound, now) = (LowerBound::new(), Instant::now());
            bound.end(&bound.begin(now), result, now + took);
            assert!(bound.begin(now + took + pause).from.is_nil());
            assert_eq!(bound.begin(now + took + pause / 2).from.is_nil(), pause.is_zero());
        }
    }

    #[test]
    fn a_descent_reads_every_id_below_the_bound_although_long_steps_time_out() {
        let (tier, detail) = ("test".into(), String::new());
        let timed_out = StoreError::TimedOut { tier, detail };
        let (mut bound, now) = (LowerBound::new(), Instant::now());
        bound.end(&bound.begin(now), Err(&timed_out), now);
        let mut unread = bound.begin(now + MAX_PAUSE).from;
        assert!(!unread.is_nil());
        let (longest, mut timeouts) = (unread.as_u128() / 20, 0);
        while let Some(ids) = bound.step() {
            assert_eq!(ids.end, unread);
            if ids.end.as_u128() - ids.start.as_u128() > longest {
                bound.end_step(Err(&timed_out), now, now);
                timeouts += 1;
            } else {
                bound.end_step(Ok(None), now, now);
                unread = ids.start;
            }
        }
        assert!(unread.is_nil() && timeouts > 0);
        assert!(!bound.begin(now).from.is_nil() && bound.begin(now + MAX_PAUSE).from.is_nil());
    }
}
