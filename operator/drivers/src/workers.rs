//! Reads from the metrics of the workers whether the payment provider accepts their keys, and how far the transfers
//! have come.

use crate::statistics::series;
use crate::{limit, reports};
use shop_plan::datastore::workers::{Keys, Report, Transfer, View};
use shop_plan::transfer::Subject;
use std::collections::BTreeMap;

const KEY_REFUSED: &str = "shop_payment_provider_key_refused";
const KEY_MISMATCH: &str = "shop_payment_provider_key_mismatch";

pub async fn read_view(urls: &BTreeMap<String, String>) -> View {
    reports::read_with(urls, limit::METRICS, |page| report(str::from_utf8(page).ok()?)).await
}

fn report(page: &str) -> Option<Report> {
    let report = Report::new(keys(page), |subject| transfer(page, subject));
    (report != Report::default()).then_some(report)
}

/// A worker shows two phases for a moment when one ends.
fn transfer(page: &str, subject: Subject) -> Option<Transfer> {
    let read = |(labels, percent): (&str, f64)| {
        let phase = labels.split(',').find_map(|label| label.strip_prefix("phase="))?;
        match phase.trim_matches('"') {
            "preparing" => Some(Transfer::Preparing),
            "copying" => Some(Transfer::Copying(percent as u8)),
            "verifying" => Some(Transfer::Verifying(percent as u8)),
            "completed" => Some(Transfer::Completed),
            _ => None,
        }
    };
    series(page, subject.terms().gauge).filter_map(read).max()
}

/// A worker that has not exported both gauges has reported nothing, unless one of them already shows a problem.
fn keys(page: &str) -> Option<Keys> {
    let read = |gauge| series(page, gauge).map(|(_, value)| value > 0.0).max();
    match (read(KEY_REFUSED), read(KEY_MISMATCH)) {
        (None, None | Some(false)) | (Some(false), None) => None,
        (refused, mismatched) => Some(Keys {
            is_refused: refused == Some(true),
            is_mismatched: mismatched == Some(true),
        }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_latest_known_phase_of_the_transfer_is_reported() {
        let line = |phase, percent| {
            format!("shop_payment_transfer_percent{{service=\"payment\",phase=\"{phase}\"}} {percent}\n")
        };
        let read = |page: String| report(&page).map(|it| (it.keys, it.payment_transfer));
        let both = line("copying", 99) + &line("verifying", 3);
        assert_eq!(read(both), Some((None, Some(Transfer::Verifying(3)))));
        assert_eq!(read(line("later", 0)), None);
    }

    #[test]
    fn a_process_that_runs_all_services_reports_each_transfer_by_itself() {
        let page = "shop_payment_transfer_percent{phase=\"completed\"} 100\n\
                    shop_stock_transfer_percent{phase=\"copying\"} 7\n\
                    shop_analytics_transfer_percent{phase=\"verifying\"} 8\n\
                    shop_content_transfer_percent{phase=\"preparing\"} 0\n";
        let found = Subject::ALL.map(|subject| report(page).unwrap().transfer(subject));
        assert_eq!(
            found,
            [
                Transfer::Completed,
                Transfer::Copying(7),
                Transfer::Preparing,
                Transfer::Verifying(8)
            ]
            .map(Some)
        );
    }

    #[test]
    fn a_missing_gauge_is_not_read_as_a_good_key() {
        let read = |page: String| keys(&page).map(|it| [it.is_refused, it.is_mismatched]);
        let both = |refused, mismatch| {
            format!("# TYPE {KEY_REFUSED} gauge\n{KEY_REFUSED} {refused}\n{KEY_MISMATCH} {mismatch}\n")
        };
        assert_eq!(read(both(0, 0)), Some([false, false]));
        assert_eq!(read(both(1, 0)), Some([true, false]));
        assert_eq!(read(format!("{KEY_MISMATCH}{{shop=\"a\"}} 1")), Some([false, true]));
        assert_eq!(read(format!("{KEY_MISMATCH} 0")), None);
        assert_eq!(read("shop_payment_calls_total 3".into()), None);
    }
}
