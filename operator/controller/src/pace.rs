//! A shop in trouble brings many passes and many questions to its datastores. Where processors are short, that work would
//! itself keep the shop in trouble. So the operator does less the longer its last decision took, which needs nothing but a
//! processor. Pure: time is passed in.
//! See docs/decisions/overload.md.

use std::time::{Duration, Instant};

/// A decision that takes longer has waited for a processor, or is that of a very large shop.
const ORDINARY: Duration = Duration::from_millis(125);
const SLOWEST: Duration = Duration::from_millis(500);
/// A shop rests so many times as long as its decision took.
const REST: u32 = 4;

#[derive(Debug, Default)]
pub struct Pace {
    took: Duration,
    rests_until: Option<Instant>,
}

impl Pace {
    pub fn decided(&mut self, begun: Instant, now: Instant) {
        self.took = now.duration_since(begun).min(SLOWEST);
        self.rests_until = Some(now + self.took * REST);
    }

    /// What is left of the time in which no pass begins.
    pub fn rest(&self, now: Instant) -> Option<Duration> {
        self.rests_until?.checked_duration_since(now)
    }

    pub fn stretch(&self, interval: Duration) -> Duration {
        interval.mul_f64(self.took.div_duration_f64(ORDINARY).max(1.0))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slow_decisions_slow_the_operator_down_up_to_a_limit() {
        let (mut pace, begun, second) = (Pace::default(), Instant::now(), Duration::from_secs(1));
        assert_eq!((pace.rest(begun), pace.stretch(second)), (None, second));
        let after = [10, 250, 60_000, 10].map(|took| {
            let now = begun + Duration::from_millis(took);
            pace.decided(begun, now);
            assert_eq!(pace.rest(now + second * 4), None);
            [pace.rest(now).unwrap(), pace.stretch(second)].map(|time| time.as_millis())
        });
        assert_eq!(after, [[40, 1000], [1000, 2000], [2000, 4000], [40, 1000]]);
    }
}
