//! Step 8: when a shop is reconciled again if nothing changes. See docs/decisions/reconcile-triggers.md.

use jiff::Timestamp;
use std::time::Duration;

/// The longest time between two reconciles of a shop. It limits the harm of a change that triggered none.
const RESYNC: Duration = Duration::from_secs(300);
/// Up to this share of [`RESYNC`] is taken off at random, so that shops are not all reconciled together.
const JITTER: f64 = 0.2;
/// A plan changes after its deadline, and not exactly at it.
const PAST_DEADLINE: Duration = Duration::from_millis(100);
/// The operator's own writes cause no watch event that wakes a shop, but the next plan can depend on them.
pub const AFTER_WRITE: Duration = Duration::from_secs(4);

/// The earliest of several wishes; `None` means "only when something changes".
pub fn earliest(wishes: impl IntoIterator<Item = Option<Duration>>) -> Option<Duration> {
    wishes.into_iter().flatten().min()
}

/// The time until the plan's `deadline` has passed, or until the periodic reconcile if that comes first.
pub fn without_change(deadline: Option<Timestamp>, now: Timestamp) -> Duration {
    let resync = RESYNC.mul_f64(1.0 - JITTER * rand::random::<f64>());
    let left = |deadline: Timestamp| Duration::try_from(deadline.duration_since(now)).unwrap_or_default();
    deadline.map_or(resync, |deadline| resync.min(left(deadline) + PAST_DEADLINE))
}

#[cfg(test)]
mod tests {
    use super::*;
    use jiff::SignedDuration;

    #[test]
    fn a_deadline_shortens_the_five_minutes_even_if_it_has_just_passed() {
        let now = Timestamp::UNIX_EPOCH;
        let after = |seconds| without_change(Some(now + SignedDuration::from_secs(seconds)), now);
        assert_eq!(
            [-1, 7].map(after),
            [0, 7].map(|it| Duration::from_secs(it) + PAST_DEADLINE)
        );
        for delay in [after(3600), without_change(None, now)] {
            assert!((240..=300).contains(&delay.as_secs()), "{delay:?}");
        }
    }

    #[test]
    fn the_earliest_wish_wins_and_none_means_never() {
        assert_eq!(
            earliest([None, Some(Duration::from_secs(9)), Some(Duration::from_secs(3))]),
            Some(Duration::from_secs(3))
        );
        assert_eq!(earliest([None, None]), None);
    }
}
