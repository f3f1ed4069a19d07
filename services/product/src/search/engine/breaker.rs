//! Keeps searches from waiting for an engine that does not answer.

use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

const FAILURES_IN_A_ROW: u32 = 3;
/// Between two trials while it is open.
const COOLDOWN: Duration = Duration::from_secs(2);

/// The failures in a row, and the time of the last failure or trial.
#[derive(Default)]
pub(super) struct Breaker(Mutex<Option<(u32, Instant)>>);

impl Breaker {
    pub fn admits(&self) -> bool {
        match &mut *self.0.lock().unwrap_or_else(PoisonError::into_inner) {
            Some((FAILURES_IN_A_ROW.., last)) if last.elapsed() < COOLDOWN => return false,
            Some((_, last)) => *last = Instant::now(),
            None => {}
        }
        true
    }

    pub fn note(&self, has_failed: bool) {
        let mut state = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let failures = state.map_or(1, |(failures, _)| failures.saturating_add(1));
        *state = has_failed.then(|| (failures, Instant::now()));
    }
}
