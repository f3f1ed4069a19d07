//! For how long something has not happened, by a clock that nobody sets.

use std::time::{Duration, Instant};

/// Of the time between two looks no more counts: whoever stood still itself has not seen anybody be silent.
const LONGEST_STEP: Duration = Duration::from_millis(300);

#[derive(Default)]
pub struct Silence {
    lasted: Duration,
    looked: Option<Instant>,
}

impl Silence {
    /// How long it has lasted.
    pub fn look(&mut self, now: Instant, has_happened: bool) -> Duration {
        let step = self.looked.replace(now).map_or(Duration::ZERO, |before| now - before);
        self.lasted = if has_happened {
            Duration::ZERO
        } else {
            self.lasted + step.min(LONGEST_STEP)
        };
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
}
