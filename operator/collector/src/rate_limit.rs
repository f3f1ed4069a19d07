//! A token bucket that keeps one source from filling the store, which never drops its last two days. Pure.

use jiff::Timestamp;

/// Seconds whose bytes may be used at once: a peak or an outage is kept whole.
const BURST_SECONDS: f64 = 3600.0;

pub struct RateLimit {
    bytes_per_second: f64,
    left: f64,
    at: Timestamp,
}

impl RateLimit {
    pub fn new(bytes_per_second: u64) -> Self {
        Self {
            bytes_per_second: bytes_per_second as f64,
            left: 0.0,
            at: Timestamp::MIN,
        }
    }

    /// `now` is when they were written, so that a backlog counts as it would have then.
    pub fn admits(&mut self, bytes: usize, now: Timestamp) -> bool {
        let passed = now.duration_since(self.at).as_secs_f64().max(0.0);
        self.left = (self.left + passed * self.bytes_per_second).min(BURST_SECONDS * self.bytes_per_second);
        self.at = self.at.max(now);
        let fits = bytes as f64 <= self.left;
        if fits {
            self.left -= bytes as f64;
        }
        fits
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_flood_gets_its_burst_and_then_its_rate() {
        let mut limit = RateLimit::new(10);
        let mut admitted = |second| {
            let now = Timestamp::from_second(second).unwrap();
            (0..1000).filter(|_| limit.admits(100, now)).count()
        };
        assert_eq!([0, 5, 20, 10, 1_000_000].map(&mut admitted), [360, 0, 2, 0, 360]);
    }
}
