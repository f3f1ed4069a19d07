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
/// Trouble that does not change is looked at again after this part of the time it has lasted.
const PART: u32 = 15;
const LONGEST_PATIENCE: Duration = Duration::from_secs(30);

#[derive(Debug, Default)]
pub struct Pace {
    took: Duration,
    rests_until: Option<Instant>,
    unchanged_since: Option<Instant>,
    health: String,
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

    /// Something has changed, or all is well: what comes next is looked at closely.
    pub fn hurry(&mut self) {
        self.unchanged_since = None;
    }

    /// A digest of it. New trouble does not inherit the patience with the old.
    pub fn note_health(&mut self, health: String) {
        if std::mem::replace(&mut self.health, health) != self.health {
            self.hurry();
        }
    }

    /// How long the next look may wait.
    pub fn patience(&mut self, now: Instant) -> Duration {
        (now.duration_since(*self.unchanged_since.get_or_insert(now)) / PART).min(LONGEST_PATIENCE)
    }

    pub fn stretch(&self, interval: Duration) -> Duration {
        interval.mul_f64(self.took.div_duration_f64(ORDINARY).max(1.0))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lasting_trouble_is_looked_at_less_often_until_something_changes() {
        let (mut pace, begun) = (Pace::default(), Instant::now());
        let at = |second| begun + Duration::from_secs(second);
        assert_eq!(
            [0, 60, 3600].map(|second| pace.patience(at(second)).as_secs()),
            [0, 4, 30]
        );
        pace.note_health("worse".into());
        assert_eq!(pace.patience(at(3601)), Duration::ZERO);
    }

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
