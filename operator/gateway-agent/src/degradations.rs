//! What Envoy's statistics say of ejected pods, open breakers and degraded answers, in words for the shop's status.

use crate::envoy;
use shop_contract::degradation::Degradation;
use shop_contract::gateway::{Report, SHARED_ADDRESS};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;
use tokio::sync::watch;

const INTERVAL: Duration = Duration::from_secs(10);
/// A count is told for so many intervals: the operator asks every 30 s.
const REMEMBERED: usize = 4;
const NAMES: &str = r"^shop\.(degraded|clients)|\.(ejections_active|upstream_rq_(active|pending)_overflow|membership_healthy|failure_mode_allowed)$";

type Statistics = BTreeMap<String, u64>;

pub async fn follow(report: watch::Sender<Report>) {
    let mut looks = VecDeque::new();
    loop {
        tokio::time::sleep(INTERVAL).await;
        let Ok(now) = envoy::statistics(NAMES).await else {
            continue;
        };
        report.send_modify(|report| report.degradations = between(looks.back().unwrap_or(&now), &now));
        looks.push_front(now);
        looks.truncate(REMEMBERED);
    }
}

fn between(before: &Statistics, now: &Statistics) -> BTreeSet<String> {
    let words = |(name, value): (&String, &u64)| {
        let has_grown = *value > 0 && before.get(name) != Some(value);
        let (service, words) = match Vec::from_iter(name.split(['.', '/']))[..] {
            ["shop", "degraded", "tier", _, service, "reason", reason] if has_grown => {
                (service, reason.parse::<Degradation>().ok()?.meaning())
            }
            ["cluster", "service", service, .., "ejections_active"] if *value > 0 => {
                (service, "pods that have failed are ejected")
            }
            ["cluster", _, service, counter] if counter.ends_with("_overflow") && has_grown => {
                (service, "its circuit breaker refuses requests")
            }
            // The other member is the way past it.
            ["cluster", "edge", _, "membership_healthy"] if *value < 2 => {
                ("gateway", "an edge cache does not answer, and is bypassed")
            }
            ["http", .., "failure_mode_allowed"] if has_grown => (
                "gateway",
                "pods do not answer each other in time, so each enforces its share of the rate limit",
            ),
            _ => return None,
        };
        Some(format!("{service}: {words}"))
    };
    let shared = shares_address(before, now).then(|| SHARED_ADDRESS.to_owned());
    now.iter().filter_map(words).chain(shared).collect()
}

/// Envoy counts a tenth of the requests, so ten samples stand for as many as one customer may send in a minute.
fn shares_address(before: &Statistics, now: &Statistics) -> bool {
    let [private, public] = ["private", "public"].map(|origin| {
        let count = |all: &Statistics| {
            all.get(&format!("shop.clients.origin.{origin}"))
                .copied()
                .unwrap_or_default()
        };
        count(now).saturating_sub(count(before))
    });
    private >= 10 && private >= 9 * public
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_count_is_told_while_it_grows_and_an_ejection_while_it_lasts() {
        let of = |count| {
            Statistics::from([
                ("shop.degraded.tier.edge/a.reason.omitted".into(), count),
                ("cluster.service/b.outlier_detection.ejections_active".into(), 1),
                ("cluster.service/c.upstream_rq_pending_overflow".into(), count),
                ("cluster.service/d.membership_healthy".into(), 1),
                ("cluster.edge/a.membership_healthy".into(), 2),
                ("http.public.ext_authz.failure_mode_allowed".into(), count),
            ])
        };
        let named = |before, now| String::from_iter(between(&of(before), &of(now)).iter().map(|words| &words[..1]));
        assert_eq!([named(3, 4), named(4, 4)], ["abcg", "b"]);
    }

    #[test]
    fn customers_seem_to_share_an_address_when_nearly_all_recent_requests_are_private() {
        let of = |private, public| {
            let counts = [("private", private), ("public", public)];
            Statistics::from(counts.map(|(origin, count)| (format!("shop.clients.origin.{origin}"), count)))
        };
        let warns = |now| between(&of(100, 100), &now).contains(SHARED_ADDRESS);
        assert_eq!(
            [of(190, 110), of(190, 111), of(109, 100)].map(warns),
            [true, false, false]
        );
    }
}
