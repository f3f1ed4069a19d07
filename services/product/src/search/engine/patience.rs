//! How long a search waits for the engine before it also runs in PostgreSQL.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// An answer that takes longer is late.
pub(super) const USUAL: Duration = Duration::from_secs(1);
/// Leaves PostgreSQL time to answer within the gateway's shortest default timeout, which is three seconds.
const WHILE_BUSY: Duration = Duration::from_secs(2);
/// After a late answer, the engine counts as busy for this long.
const BUSY_FOR: Duration = Duration::from_secs(10);

/// A late answer shows that the engine is busy and does not hang. PostgreSQL needs far more CPU for a search, so a short
/// peak in the engine would overload it.
#[derive(Default)]
pub(super) struct Patience(Mutex<Option<Instant>>);

impl Patience {
    pub fn note_answer(&self, begun: Instant, now: Instant) {
        if now > begun + USUAL {
            *self.late_answer() = Some(now);
        }
    }

    pub fn at(&self, now: Instant) -> Duration {
        match self.late_answer().is_some_and(|at| now < at + BUSY_FOR) {
            true => WHILE_BUSY,
            false => USUAL,
        }
    }

    fn late_answer(&self) -> MutexGuard<'_, Option<Instant>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_late_answer_extends_the_patience_and_only_for_a_while() {
        let (patience, begun) = (Patience::default(), Instant::now());
        patience.note_answer(begun, begun + USUAL);
        assert_eq!(patience.at(begun + USUAL), USUAL);
        let late = begun + USUAL * 3;
        patience.note_answer(begun, late);
        assert_eq!([late, late + BUSY_FOR].map(|now| patience.at(now)), [WHILE_BUSY, USUAL]);
    }
}
