//! Periodic work is aligned with the system clock, so that timers expire together and an idle node wakes up less often.
//! Only the phase comes from that clock. A wait never exceeds its period, even if the clock is set.

use std::time::{Duration, SystemTime};

/// The time until the system clock is next `offset` past a multiple of `period`.
pub fn until_next(period: Duration, offset: Duration) -> Duration {
    remaining(SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default(), period, offset)
}

fn remaining(now: Duration, period: Duration, offset: Duration) -> Duration {
    let elapsed = now.saturating_sub(offset).as_nanos() % period.as_nanos();
    period - Duration::from_nanos(elapsed as u64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wait_ends_at_the_next_beat_and_is_never_empty() {
        let ms = Duration::from_millis;
        let waits = [7249, 7250, 7251, 8000].map(|now| remaining(ms(now), ms(1000), ms(250)));
        assert_eq!(waits, [1, 1000, 999, 250].map(ms));
    }
}
