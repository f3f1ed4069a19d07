//! Makes a build that keeps failing visible in the metrics, although it is still retried.

use prometheus::IntCounterVec;

/// Fewer failures in a row are normal while a node restarts.
const LASTING: u32 = 10;

/// The failures in a row of one step of a build.
#[derive(Default)]
pub(super) struct Failures(u32);

impl Failures {
    pub fn note(&mut self, rebuilds: &IntCounterVec) {
        self.0 = (self.0 + 1) % LASTING;
        if self.0 == 0 {
            rebuilds.with_label_values(&["failed"]).inc();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_tenth_failure_in_a_row_counts_as_a_failed_rebuild() {
        let rebuilds = crate::job::index::rebuilds(&prometheus::Registry::new()).unwrap();
        let mut failures = Failures::default();
        let counted = [9, 1, 9, 1].map(|more| {
            (0..more).for_each(|_| failures.note(&rebuilds));
            rebuilds.with_label_values(&["failed"]).get()
        });
        assert_eq!(counted, [0, 1, 1, 2]);
    }
}
