//! The last line of `./shop test`. Each Rust test counts once, and so does each step that is not a run of such tests.

use std::sync::{Mutex, MutexGuard, PoisonError};

use super::outcome::Outcome;

#[derive(Default)]
pub struct Tally(Mutex<Counts>);

#[derive(Default)]
struct Counts {
    passed: u64,
    failed: u64,
    failed_steps: Vec<&'static str>,
    /// The tests that the step under way has passed and failed.
    tests: Option<(u64, u64)>,
}

impl Tally {
    pub fn count_tests(&self, outcome: &Outcome) {
        self.counts().tests = Some((outcome.passed, outcome.failed.len() as u64));
    }

    pub fn end_step(&self, name: &'static str, has_passed: bool) {
        let mut counts = self.counts();
        let (passed, failed) = counts.tests.take().unwrap_or((u64::from(has_passed), 0));
        counts.passed += passed;
        if !has_passed {
            counts.failed += failed.max(1);
            counts.failed_steps.push(name);
        }
    }

    pub fn failed_steps(&self) -> Vec<&'static str> {
        self.counts().failed_steps.clone()
    }

    pub fn line(&self) -> String {
        let counts = self.counts();
        format!("{} passed, {} failed", counts.passed, counts.failed)
    }

    fn counts(&self) -> MutexGuard<'_, Counts> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_that_fails_without_a_failed_test_counts_as_a_failure() {
        let tally = Tally::default();
        tally.end_step("format", true);
        tally.count_tests(&Outcome {
            passed: 7,
            broken: true,
            ..Outcome::default()
        });
        tally.end_step("tests", false);
        tally.end_step("charts", false);
        assert_eq!(tally.line(), "8 passed, 2 failed");
        assert_eq!(tally.failed_steps(), ["tests", "charts"]);
    }
}
