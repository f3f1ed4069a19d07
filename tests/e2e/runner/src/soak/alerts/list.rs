//! The rehearsal of each alert, beyond the fault and the mitigation that its runbook names.

use crate::fault::SeededRandom;

#[derive(Debug)]
pub struct Rehearsal {
    pub alert: &'static str,
    /// The label by which the alert has to name what the fault hit.
    pub about: Option<(&'static str, &'static str)>,
    /// Customers shop meanwhile, and their orders are audited afterwards.
    pub under_load: bool,
}

const fn idle(alert: &'static str) -> Rehearsal {
    Rehearsal {
        alert,
        about: None,
        under_load: false,
    }
}

const fn loaded(alert: &'static str) -> Rehearsal {
    Rehearsal {
        under_load: true,
        ..idle(alert)
    }
}

impl Rehearsal {
    const fn about(self, label: &'static str, value: &'static str) -> Rehearsal {
        Rehearsal {
            about: Some((label, value)),
            ..self
        }
    }
}

/// Rehearsals mostly wait, so those of a group run at once. None may cause or end another's alert, at most one edits the
/// spec, and at most one is under load.
pub const GROUPS: &[&[Rehearsal]] = &[
    &[
        idle("ShopNotReady"),
        idle("ShopLongTransaction").about("part", "payments-0"),
        idle("ShopReconciliationStale"),
    ],
    &[
        idle("ShopReadyUnknown"),
        idle("ShopPartitionsRunOut").about("shard", "1"),
        idle("ShopDeadLetters").about("queue", "analytics.work"),
    ],
    &[loaded("ShopCheckoutErrorBudgetBurn"), idle("ShopSpecRefused")],
    &[
        loaded("ShopJourneyFails").about("journey", "cart"),
        idle("ShopContainerRestarts").about("part", "inventory-work"),
    ],
    &[idle("ShopRequestsFail")],
    &[idle("ShopCapacityShort")],
    &[idle("ShopRateLimitRefusesMany")],
    &[loaded("ShopAnswersDegraded").about("reason", "stale")],
    &[loaded("ShopReadErrorBudgetBurn"), idle("ShopStalled")],
    &[
        loaded("ShopLatencyBudgetBurn").about("journey", "checkout"),
        idle("ShopNotRedundant"),
    ],
    &[
        loaded("ShopPaymentProviderFails"),
        idle("ShopDegraded").about("part", "recommendation"),
    ],
    &[loaded("ShopPaymentsDeclined")],
    &[loaded("ShopOrdersStuck")],
    &[loaded("ShopMailsNotSent"), idle("ShopReplicationLag")],
    &[
        loaded("ShopPoolerSaturated").about("part", "orders-0-pooler"),
        idle("ShopVolumeFillsUp"),
    ],
    &[
        loaded("ShopOutboxNotDraining").about("outbox", "outbox"),
        idle("ShopOperatorTaskFails").about("task", "grow_volume"),
    ],
    // It keeps the shop from settling for longer than another would wait.
    &[loaded("ShopReconciliationViolation").about("invariant", "order_settled")],
    &[idle("ShopManagedElsewhere")],
    &[idle("ShopNotRecoverable")],
    // The critical rule needs a standby region.
    &[idle("ShopRegionUnprotected").about("severity", "warning")],
    &[idle("ShopMoveStuck").about("database", "payments")],
    &[
        idle("ShopDrillFailed").about("drill", "strict"),
        idle("ShopDrillOverdue").about("drill", "hopeless"),
    ],
    &[idle("ShopPrimaryFlapping").about("database", "orders-1")],
    &[idle("ShopSentinelsMissing").about("part", "payments-0")],
    &[
        idle("ShopDatabaseWithoutPrimary").about("part", "orders-1"),
        idle("ShopOperatorDown"),
    ],
    &[idle("ShopPublishersBlocked")],
    &[loaded("ShopQueueBacklog"), idle("ShopOperatorOverloaded")],
    &[idle(OF_ENGINES[0]).about("outbox", "outbox")],
    &[idle(OF_ENGINES[1])],
    &[idle(OF_ENGINES[2])],
    &[idle("ShopMetricsMissing")],
];

/// They need `./shop up --engines on`.
pub const OF_ENGINES: [&str; 3] = ["ShopStreamBehind", "ShopEventsSetAside", "ShopSearchFallsBack"];

/// They are quick and leave customers alone. Those of one row exclude each other: both edit the spec, or both need the
/// same worker.
const QUICK: [&[&str]; 3] = [
    &["ShopSpecRefused", "ShopStalled"],
    &["ShopDegraded"],
    &["ShopLongTransaction"],
];

fn all() -> impl Iterator<Item = &'static Rehearsal> {
    GROUPS.iter().copied().flatten()
}

pub fn names() -> impl Iterator<Item = &'static str> {
    all().map(|rehearsal| rehearsal.alert)
}

/// Three that can run at once, and beside other checks.
pub fn quick(seed: u64) -> Vec<&'static Rehearsal> {
    let mut random = SeededRandom(seed);
    let chosen = QUICK.map(|row| random.choose(row));
    all()
        .filter(|rehearsal| chosen.contains(&Some(&rehearsal.alert)))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::super::{rules, runbook::Runbook};
    use super::*;
    use crate::fault;

    #[test]
    fn every_alert_has_a_rehearsal() {
        let checkout = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..");
        let rules = rules::all(&checkout).unwrap();
        for alert in rules.iter().filter_map(|rule| rule["alert"].as_str()) {
            assert!(names().any(|name| name == alert), "{alert} has no rehearsal");
        }
        for alert in names() {
            rules::shortened(&rules, alert).unwrap();
            let fault = Runbook::read(&checkout, alert).unwrap().fault;
            assert!(
                fault::script(&checkout, &fault).is_file(),
                "{alert}: there is no fault {fault}"
            );
        }
    }

    #[test]
    fn every_seed_chooses_three() {
        assert!((0..50).all(|seed| quick(seed).len() == 3));
    }
}
