//! How long a request waits for a server that is away. A change of primary takes seconds, and whoever waits for it
//! notices only a delay. A long outage must not fill the service with requests that wait, because they would keep it
//! busy when the server is back.
//! See docs/decisions/connection-pooling.md.

use shop_kit_backoff::Backoff;
use std::time::{Duration, Instant};

const PAUSES: Backoff = Backoff::new(Duration::from_millis(120), Duration::from_millis(240));

/// What one pool knows of its server.
#[derive(Debug)]
pub(crate) struct AcquireTimeout {
    limit: Duration,
    /// Since the last answer: when somebody asked first, and when somebody last had the whole limit.
    silence: Option<(Instant, Instant)>,
}

impl AcquireTimeout {
    pub(crate) fn new(limit: Duration) -> Self {
        Self { limit, silence: None }
    }

    /// For a request that begins now. After a silence of twice the limit it is a tenth, except for one request now and
    /// then: on a busy machine a tenth may be too little to log in.
    pub(crate) fn at(&mut self, now: Instant) -> Duration {
        let long = self.limit * 2;
        let (since, tried) = self.silence.get_or_insert((now, now));
        if now.duration_since(*since) < long || now.duration_since(*tried) >= long {
            *tried = now;
            self.limit
        } else {
            self.limit / 10
        }
    }

    pub(crate) fn answered(&mut self) {
        self.silence = None;
    }
}

/// What is left of one request's time, and the pause before its next attempt.
#[derive(Debug)]
pub(crate) struct Attempts {
    until: Instant,
    pauses: Backoff,
}

impl Attempts {
    pub(crate) fn within(time: Duration) -> Self {
        Self {
            until: Instant::now() + time,
            pauses: PAUSES,
        }
    }

    pub(crate) fn left(&self) -> Duration {
        self.until.saturating_duration_since(Instant::now())
    }

    /// Pauses before another attempt. False when there is no time for one.
    pub(crate) async fn again(&mut self) -> bool {
        let pause = self.pauses.next_delay();
        if self.left() <= pause {
            return false;
        }
        tokio::time::sleep(pause).await;
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LONG: Duration = Duration::from_secs(5);
    const SHORT: Duration = Duration::from_millis(500);

    #[test]
    fn in_a_long_outage_only_one_request_now_and_then_waits_long() {
        let begun = Instant::now();
        let mut timeout = AcquireTimeout::new(LONG);
        let mut at = |second| timeout.at(begun + Duration::from_secs(second));
        assert_eq!([0, 4, 9].map(&mut at), [LONG; 3]);
        assert_eq!(
            [10, 18, 19, 19, 28, 29].map(&mut at),
            [SHORT, SHORT, LONG, SHORT, SHORT, LONG]
        );
        timeout.answered();
        assert_eq!(timeout.at(begun + Duration::from_secs(30)), LONG);
    }

    #[test]
    fn a_server_that_nobody_asked_is_not_away() {
        let begun = Instant::now();
        let mut timeout = AcquireTimeout::new(LONG);
        timeout.at(begun);
        assert_eq!(timeout.at(begun + Duration::from_secs(3600)), LONG);
    }
}
