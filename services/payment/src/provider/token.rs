//! How the test provider behaves for each of its tokens. Pure.

use std::time::Duration;

const SLOW_DELAY: Duration = Duration::from_secs(2);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Behaviour {
    pub declined: Option<&'static str>,
    pub delay: Duration,
    /// The attempt that takes effect; those before it fail.
    pub effective_attempt: i32,
    /// The first attempt that gets an answer.
    pub answered_attempt: i32,
    /// Webhooks after the first attempt, which itself is answered with "pending".
    pub webhooks: i32,
}

const OK: Behaviour = Behaviour {
    declined: None,
    delay: Duration::ZERO,
    effective_attempt: 1,
    answered_attempt: 1,
    webhooks: 0,
};

pub(crate) fn behaviour(token: &str, is_free: bool) -> Behaviour {
    let declined = |reason| Behaviour {
        declined: Some(reason),
        ..OK
    };
    match token {
        _ if is_free => OK,
        "tok_ok" => OK,
        "tok_declined" => declined("the card was declined"),
        "tok_slow" => Behaviour {
            delay: SLOW_DELAY,
            ..OK
        },
        "tok_timeout" => Behaviour {
            answered_attempt: 2,
            ..OK
        },
        "tok_flaky" => Behaviour {
            effective_attempt: 3,
            ..OK
        },
        "tok_twice" => Behaviour { webhooks: 2, ..OK },
        _ => declined("unknown token"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unknown_tokens_are_declined_and_synthetic_orders_never() {
        assert_eq!(behaviour("tok_other", false).declined, Some("unknown token"));
        assert_eq!(behaviour("", false).declined, Some("unknown token"));
        assert_eq!(behaviour("tok_declined", true), OK);
        assert_eq!(behaviour("tok_ok", false), OK);
    }
}
