//! The gauge from which the operator reads how far a transfer of data into another database has come.

use prometheus::{IntGaugeVec, Opts, Registry};

const PHASES: [&str; 4] = ["preparing", "copying", "verifying", "completed"];

/// The numbers are percentages of the phase.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TransferPhase {
    Preparing,
    Copying(i64),
    Verifying(i64),
    Completed,
}

impl TransferPhase {
    /// The first pass copies, and later ones verify. A pass stays below 100 %, because its total is an estimate.
    pub fn of_pass(pass: i64, rows: i64, total: i64) -> Self {
        let percent = (100 * rows / total.max(1)).min(99);
        if pass > 1 {
            Self::Verifying(percent)
        } else {
            Self::Copying(percent)
        }
    }
}

/// Only the current phase has a series. Cloning shares the gauge.
#[derive(Clone)]
pub struct TransferGauge(IntGaugeVec);

impl TransferGauge {
    pub fn register(registry: &Registry, name: &str, help: &str) -> prometheus::Result<Self> {
        let gauge = IntGaugeVec::new(Opts::new(name, help), &["phase"])?;
        registry.register(Box::new(gauge.clone()))?;
        Ok(Self(gauge))
    }

    /// A restore or a failover can take a transfer back to an earlier phase.
    pub fn show(&self, phase: TransferPhase) {
        let (current, percent) = match phase {
            TransferPhase::Preparing => (PHASES[0], 0),
            TransferPhase::Copying(percent) => (PHASES[1], percent),
            TransferPhase::Verifying(percent) => (PHASES[2], percent),
            TransferPhase::Completed => (PHASES[3], 100),
        };
        self.0.with_label_values(&[current]).set(percent);
        for other in PHASES.into_iter().filter(|it| *it != current) {
            _ = self.0.remove_label_values(&[other]);
        }
    }

    pub fn hide(&self) {
        self.0.reset();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use prometheus::TextEncoder;

    #[test]
    fn a_transfer_that_is_taken_back_no_longer_shows_its_later_phase() {
        let registry = Registry::new();
        let gauge = TransferGauge::register(&registry, "transfer", "Progress").unwrap();
        for (phase, expected) in [
            (TransferPhase::Completed, r#"transfer{phase="completed"} 100"#),
            (TransferPhase::of_pass(2, 1, 4), r#"transfer{phase="verifying"} 25"#),
            (TransferPhase::of_pass(1, 5, 0), r#"transfer{phase="copying"} 99"#),
            (TransferPhase::Preparing, r#"transfer{phase="preparing"} 0"#),
        ] {
            gauge.show(phase);
            let page = TextEncoder::new().encode_to_string(&registry.gather()).unwrap();
            let series = Vec::from_iter(page.lines().filter(|it| !it.starts_with('#')));
            assert_eq!(series, [expected]);
        }
    }
}
