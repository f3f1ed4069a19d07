//! The worker's metrics. Every instance has the same gauges, because they are read from the tables; a repair is counted by
//! the instance that made it.

use crate::invariant::Invariant;
use crate::read::Sources;
use crate::store::finding;
use prometheus::{IntCounterVec, IntGaugeVec, Opts, Registry};
use shop_kit_postgres::{StoreError, Time};
use shop_kit_telemetry::counters;

#[derive(Clone)]
pub struct ReconciliationMetrics {
    violations: IntGaugeVec,
    checked: IntGaugeVec,
    repairs: IntCounterVec,
}

impl ReconciliationMetrics {
    pub fn new(registry: &Registry) -> prometheus::Result<Self> {
        let gauge = |name: &str, help: &str| IntGaugeVec::new(Opts::new(name, help), &["invariant"]);
        let violations = gauge(
            "shop_reconciliation_violations",
            "Violations that persist between checks, by invariant.",
        )?;
        let checked = gauge(
            "shop_reconciliation_checked_timestamp_seconds",
            "Time at which the invariant was last checked.",
        )?;
        registry.register(Box::new(violations.clone()))?;
        registry.register(Box::new(checked.clone()))?;
        for invariant in Invariant::ALL {
            violations.with_label_values(&[&invariant.to_string()]).set(0);
        }
        let (name, help) = ("shop_reconciliation_repairs_total", "Automatic repairs, by invariant.");
        let repairs = counters(registry, name, help, "invariant", Invariant::ALL)?;
        Ok(Self {
            violations,
            checked,
            repairs,
        })
    }

    pub(crate) fn repaired(&self, invariant: Invariant) {
        self.repairs.with_label_values(&[&invariant.to_string()]).inc();
    }

    pub(crate) async fn update(&self, sources: &Sources) -> Result<(), StoreError> {
        for (invariant, violations, checked) in finding::states(&sources.payments).await? {
            let invariant = invariant.to_string();
            self.violations.with_label_values(&[&invariant]).set(violations);
            if let Some(Time(checked)) = checked {
                self.checked.with_label_values(&[&invariant]).set(checked.as_second());
            }
        }
        Ok(())
    }
}
