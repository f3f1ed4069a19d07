//! From what was measured to a verdict, and why. Pure.

use super::history::Outage;
use crate::seconds;
use shop_api::drill::{Books, Hypothesis, Measured, Verdict};
use std::time::Duration;

#[derive(Default)]
pub struct Findings {
    pub measured: Measured,
    pub outage: Outage,
    /// What speaks against the shop besides, such as a stop condition.
    pub failures: Vec<String>,
    /// What speaks against the measurement.
    pub doubts: Vec<String>,
}

/// A doubt keeps a run from passing, but not from failing.
pub fn judge(hypothesis: &Hypothesis, findings: &Findings) -> (Verdict, String) {
    let Findings {
        measured,
        outage,
        failures,
        doubts,
    } = findings;
    let (bound, mut wrong) = (Duration::from_millis(measured.bound_milliseconds), Vec::new());
    let Books {
        lost_orders,
        doubled_orders,
        unpaid_orders,
    } = measured.books.unwrap_or_default();
    let counts = [
        (lost_orders, hypothesis.lost_orders, "acknowledged orders lost"),
        (doubled_orders, 0, "orders duplicated"),
        (
            measured.writes_of_second_primary.unwrap_or_default(),
            0,
            "writes accepted by a second primary (split brain)",
        ),
        (unpaid_orders, 0, "orders not confirmed and paid exactly once"),
    ];
    let beyond = counts.into_iter().filter(|(count, allowed, _)| count > allowed);
    wrong.extend(beyond.map(|(count, _, what)| format!("{what}: {count}")));
    if outage.length > bound {
        wrong.push(format!(
            "no {} for {} (bound {})",
            outage.of,
            seconds(outage.length),
            seconds(bound)
        ));
    }
    wrong.extend(failures.iter().cloned());
    if !wrong.is_empty() {
        return (Verdict::Failed, [&wrong[..], doubts].concat().join("; "));
    }
    if !doubts.is_empty() {
        return (Verdict::Error, doubts.join("; "));
    }
    let (time, bound) = (seconds(outage.length), seconds(bound));
    (
        Verdict::Passed,
        format!("recovery time {time} (bound {bound}), {lost_orders} orders lost"),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_run_passes_only_if_nothing_speaks_against_it() {
        let judged = |change: fn(&mut Findings)| {
            let mut findings = Findings::default();
            findings.measured.bound_milliseconds = 6000;
            findings.outage = Outage {
                of: "writes".into(),
                length: Duration::from_secs(6),
            };
            change(&mut findings);
            let (verdict, message) = judge(&Hypothesis::default(), &findings);
            format!("{verdict:?}: {message}")
        };
        assert_eq!(
            judged(|_| ()),
            "Passed: recovery time 6.0 s (bound 6.0 s), 0 orders lost"
        );
        assert_eq!(
            judged(|it| it.outage.length *= 2),
            "Failed: no writes for 12.0 s (bound 6.0 s)"
        );
        assert_eq!(
            judged(|it| it.measured.books.get_or_insert_default().lost_orders = 1),
            "Failed: acknowledged orders lost: 1"
        );
        assert!(judged(|it| it.measured.books.get_or_insert_default().doubled_orders = 1).starts_with("Failed"));
        assert!(judged(|it| it.measured.books.get_or_insert_default().unpaid_orders = 1).starts_with("Failed"));
        assert!(judged(|it| it.measured.writes_of_second_primary = Some(1)).starts_with("Failed"));
        assert_eq!(judged(|it| it.doubts.push("no effect".into())), "Error: no effect");
        assert_eq!(
            judged(|it| (it.doubts, it.failures) = (vec!["b".into()], vec!["a".into()])),
            "Failed: a; b"
        );
    }
}
