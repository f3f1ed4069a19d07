//! For how long something has not happened, by a clock that nobody sets.

use std::time::{Duration, Instant};

/// Of the time between two looks no more counts: whoever stood still itself has not seen anybody be silent.
const LONGEST_STEP: Duration = Duration::from_millis(300);

#[derive(Default)]
pub struct Silence {
    lasted: Duration,
    looked: Option<Instant>,
    pause: Duration,
}

impl Silence {
    /// Lets this much time count before the next look, because the observer sleeps on purpose.
    pub fn expect_pause(&mut self, pause: Duration) {
        self.pause = pause;
    }

    /// How long it has lasted.
    pub fn look(&mut self, now: Instant, has_happened: bool) -> Duration {
        self.look_back(now, has_happened.then_some(Duration::ZERO))
    }

    /// The same for an observer that knows how long ago the event happened, if it happened since the last look.
    pub fn look_back(&mut self, now: Instant, ago: Option<Duration>) -> Duration {
        let step = self.looked.replace(now).map_or(Duration::ZERO, |before| now - before);
        let pause = std::mem::take(&mut self.pause);
        // An observer that overslept may have stood still for most of the pause as well.
        let counted = if step > pause + LONGEST_STEP {
            LONGEST_STEP
        } else {
            LONGEST_STEP.max(pause)
        };
        let step = step.min(counted);
        self.lasted = ago.map_or(self.lasted + step, |ago| ago.min(step));
        self.lasted
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_in_which_the_observer_stood_still_does_not_count() {
        let (mut silence, begun) = (Silence::default(), Instant::now());
        let mut look = |at, has_happened| {
            silence
                .look(begun + Duration::from_millis(at), has_happened)
                .as_millis()
        };
        assert_eq!([look(0, true), look(100, false), look(60_000, false)], [0, 100, 400]);
        assert_eq!(look(60_100, true), 0);
    }

    #[test]
    fn an_expected_pause_counts_once_and_limits_the_age_of_an_event() {
        let (mut silence, begun, ms) = (Silence::default(), Instant::now(), Duration::from_millis);
        silence.look(begun, true);
        silence.expect_pause(ms(1000));
        assert_eq!(silence.look(begun + ms(1100), false), ms(1000));
        assert_eq!(silence.look(begun + ms(2100), false), ms(1300));
        silence.expect_pause(ms(1000));
        assert_eq!(silence.look(begun + ms(6000), false), ms(1600), "it overslept");
        for (at, ago, lasted) in [(7000, 700, 700), (8000, 60_000, 1000)] {
            silence.expect_pause(ms(1000));
            assert_eq!(silence.look_back(begun + ms(at), Some(ms(ago))), ms(lasted));
        }
    }
}
