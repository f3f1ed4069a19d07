//! Exponential backoff with jitter. Processes that fail at the same moment, as they do in a failover, retry at different
//! moments.

use backon::{BackoffBuilder, ExponentialBuilder};
use std::time::Duration;

/// More doublings than this cannot change a delay.
const DOUBLINGS: u32 = 64;

/// The delays between consecutive attempts. The upper bound of a delay starts at `first` and doubles until it reaches
/// `longest`. The delay itself is a random time between half of that bound and the bound.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Backoff {
    first: Duration,
    longest: Duration,
    failures: u32,
}

impl Backoff {
    pub const fn new(first: Duration, longest: Duration) -> Self {
        Self {
            first,
            longest,
            failures: 0,
        }
    }

    /// The delay after this many consecutive failures, for callers that keep the count themselves. Zero counts as one.
    pub fn delay_after(&self, failures: u32) -> Duration {
        // backon adds up to 100 % to each delay.
        let delays = ExponentialBuilder::new()
            .with_min_delay(self.first.min(self.longest) / 2)
            .with_max_delay(self.longest / 2)
            .without_max_times()
            .with_jitter();
        let index = failures.clamp(1, DOUBLINGS) - 1;
        let delay = delays.build().nth(index as usize);
        delay.map_or(self.longest, |delay| delay.min(self.longest))
    }

    /// Counts a failure and returns the delay before the next attempt.
    pub fn next_delay(&mut self) -> Duration {
        self.failures = self.failures.saturating_add(1);
        self.delay_after(self.failures)
    }

    /// The number of failures since the last reset.
    pub fn failures(&self) -> u32 {
        self.failures
    }

    /// Starts again with the first delay. Call this after a success.
    pub fn reset(&mut self) {
        self.failures = 0;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    const BACKOFF: Backoff = Backoff::new(Duration::from_secs(2), Duration::from_secs(10));

    #[test]
    fn delays_double_up_to_the_limit_and_start_again_after_a_reset() {
        let mut backoff = BACKOFF;
        for _ in 0..100 {
            for bound in [2, 4, 8, 10, 10].map(Duration::from_secs) {
                let delay = backoff.next_delay();
                assert!((bound / 2..=bound).contains(&delay), "{delay:?} for {bound:?}");
            }
            backoff.reset();
        }
        assert!(BACKOFF.delay_after(0) <= Duration::from_secs(2));
        assert!((5..=10).contains(&BACKOFF.delay_after(u32::MAX).as_secs()));
    }

    #[test]
    fn even_the_longest_delays_differ() {
        let delays = BTreeSet::from_iter((0..20).map(|_| BACKOFF.delay_after(30)));
        assert!(delays.len() > 10, "{delays:?}");
    }
}
