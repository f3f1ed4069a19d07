//! `kubectl shop check`: what should be so, whether it is, and what to do if not.

mod cluster;
mod namespace;

pub use cluster::cluster;

use crate::Answer;
use crate::shop::{Operator, Shop};
use crate::terminal::Format;
use console::Color;
use serde::Serialize;
use shop_api::backup::Phase;
use shop_api::condition::{
    CAPACITY_SUFFICIENT, CURRENCY_NOT_SUPPORTED, DEGRADED, ENCRYPTED, EXTERNAL_DATABASES, KEY_MISMATCH, KEY_REFUSED,
    NO_RATE_LIMIT, PAYMENTS_LIVE, READY, RECOVERABLE, REDUNDANT, REGION_REPLICATING, RESTORED, ROLLING_OUT, STALLED,
    VALID,
};
use shop_contract::gateway::SHARED_ADDRESS;
use shop_operator::VERSION;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Outcome {
    Passed,
    /// It could not be looked at.
    Skipped,
    /// It may be meant so.
    Warning,
    Failed,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Check {
    pub name: &'static str,
    pub outcome: Outcome,
    pub message: String,
    /// What to do, or where to read it.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub hint: String,
}

impl Check {
    fn passed(name: &'static str, message: impl Into<String>) -> Self {
        let (message, hint) = (message.into(), String::new());
        Self {
            name,
            outcome: Outcome::Passed,
            message,
            hint,
        }
    }

    fn skipped(name: &'static str, why: String) -> Self {
        Self {
            outcome: Outcome::Skipped,
            ..Self::passed(name, why)
        }
    }

    fn unless(self, is_wrong: bool, outcome: Outcome, message: impl Into<String>, hint: impl Into<String>) -> Self {
        if !is_wrong {
            return self;
        }
        Self {
            name: self.name,
            outcome,
            message: message.into(),
            hint: hint.into(),
        }
    }
}

pub fn answer(checks: &[Check], format: Format) -> Answer {
    let text = format.print(checks, |screen| {
        for check in checks {
            let (colour, label) = match check.outcome {
                Outcome::Passed => (Some(Color::Green), "ok"),
                Outcome::Skipped => (None, "skipped"),
                Outcome::Warning => (Some(Color::Yellow), "warning"),
                Outcome::Failed => (Some(Color::Red), "FAILED"),
            };
            screen.coloured(colour, label, &format!("{}: {}", check.name, check.message));
            if !check.hint.is_empty() {
                screen.entry("", &check.hint);
            }
        }
    });
    let is_yes = checks.iter().all(|check| check.outcome != Outcome::Failed);
    Answer { text, is_yes }
}

pub fn shop(shop: &Shop, operator: &Operator) -> Vec<Check> {
    use Outcome::{Failed, Warning};
    let runs = Check::passed("operator", "running");
    let operator = match operator {
        Operator::Runs => runs,
        Operator::Unknown(why) => Check::skipped("operator", why.clone()),
        Operator::Away(why) => {
            let message = format!("{why}; nothing is being repaired, and the shop's status may be out of date");
            runs.unless(true, Failed, message, shop.runbook("ShopOperatorDown"))
        }
    };
    let condition = |name, kind, wanted: &str, passed: &str, page| {
        let Some(found) = shop.status.condition(kind) else {
            return Check::skipped(name, format!("the shop has no condition {kind} yet"));
        };
        let (outcome, page) = match (kind, found.status.as_str(), found.reason.as_str()) {
            (READY, "Unknown", _) => (Failed, "ShopReadyUnknown"),
            (RECOVERABLE, _, EXTERNAL_DATABASES) => return Check::skipped(name, found.message.clone()),
            (CAPACITY_SUFFICIENT, ..) => (Warning, page),
            (PAYMENTS_LIVE, _, KEY_REFUSED | KEY_MISMATCH) => (Failed, page),
            (PAYMENTS_LIVE, _, CURRENCY_NOT_SUPPORTED) => (Failed, ""),
            (PAYMENTS_LIVE, ..) => (Warning, ""),
            (RECOVERABLE, _, "NoPointYet" | "StoreInCluster" | "KeyOnlyInCluster") => (Warning, ""),
            (ENCRYPTED | RESTORED, ..) | (DEGRADED, _, ROLLING_OUT) | (REDUNDANT, _, "SingleInstance") => (Warning, ""),
            _ => (Failed, page),
        };
        let hint = if page.is_empty() {
            String::new()
        } else {
            shop.runbook(page)
        };
        Check::passed(name, passed).unless(found.status != wanted, outcome, &found.message, hint)
    };
    let is_new = shop.status.condition(READY).is_none();
    let is_closed = shop
        .status
        .restore
        .as_ref()
        .is_some_and(|it| matches!(it.phase, Phase::Stopping | Phase::Switching));
    let resume = format!("kubectl shop resume {} -n {}", shop.name, shop.cluster.namespace);
    let mut checks = vec![
        operator,
        condition("spec", VALID, "True", "accepted", "ShopSpecRefused").unless(
            !shop.is_observed(),
            Warning,
            "the operator has not processed the last edit yet",
            "",
        ),
        condition(
            "ready",
            READY,
            "True",
            "a synthetic order passes in every shard",
            "ShopNotReady",
        )
        .unless(is_new, Failed, "no synthetic order was placed yet", "")
        .unless(shop.is_suspended(), Failed, "the shop is suspended", resume)
        .unless(is_closed, Failed, &shop.status.message, ""),
    ];
    if shop.status.region.is_some() && !shop.is_suspended() {
        // A standby region takes no orders itself, so only its replication can be checked.
        checks.retain(|it| it.name != "ready" || !shop.is_standby());
        let streams = "every database streams to the standby region";
        checks.push(condition(
            "regions",
            REGION_REPLICATING,
            "True",
            streams,
            "ShopRegionUnprotected",
        ));
    }
    if shop.is_suspended() || is_closed || shop.is_standby() {
        return checks;
    }
    let budgets = &shop.status.error_budget_left;
    let is_spent = |left: &String| left.trim_end_matches('%').parse().is_ok_and(|left: i64| left <= 0);
    let spent = Vec::from_iter(
        budgets
            .iter()
            .filter(|(_, left)| is_spent(left))
            .map(|(name, _)| name.as_str()),
    );
    let budget = if budgets.is_empty() {
        Check::skipped("error budget", "no metrics store has reported it".into())
    } else {
        let message = format!("exhausted for {}", spent.join(" and "));
        Check::passed("error budget", "not exhausted").unless(!spent.is_empty(), Warning, message, "")
    };
    let release = shop.status.version.split('+').next().unwrap_or_default();
    let other = format!("this plugin is {VERSION}, the shop runs {release}");
    let is_unprotected = shop.spec()["deletionProtection"] == false;
    checks.extend([
        condition("parts", DEGRADED, "False", "all components are healthy", "ShopDegraded"),
        condition("changes", STALLED, "False", "no manual action required", "ShopStalled"),
        condition(
            "redundant",
            REDUNDANT,
            "True",
            if shop.spec()["failureDomain"] == "Zone" {
                "the shop tolerates the loss of any one node or zone"
            } else {
                "the shop tolerates the loss of any one node"
            },
            "ShopNotRedundant",
        ),
        condition(
            "capacity",
            CAPACITY_SUFFICIENT,
            "True",
            "no capacity shortage now or expected soon",
            "ShopCapacityShort",
        ),
        condition(
            "encrypted",
            ENCRYPTED,
            "True",
            "components communicate over mutual TLS",
            "",
        ),
        budget,
        Check::passed("deletion", "deletion protection is enabled").unless(
            is_unprotected,
            Warning,
            "spec.deletionProtection is false",
            "",
        ),
        Check::passed("version", VERSION).unless(!release.is_empty() && release != VERSION, Warning, other, ""),
    ]);
    if let Some(found) = shop.status.condition(PAYMENTS_LIVE) {
        let live = "customers pay with real money, and Stripe accepts the key";
        let check = condition("payments", PAYMENTS_LIVE, "True", live, "ShopPaymentProviderFails");
        checks.push(check.unless(found.reason == NO_RATE_LIMIT, Warning, &found.message, ""));
    }
    if shop.spec()["policies"]["rateLimit"].is_object() {
        let is_shared = shop.status.degradations.iter().any(|it| it == SHARED_ADDRESS);
        let passed = Check::passed("client addresses", "no sign that customers share an address");
        checks.push(passed.unless(is_shared, Warning, SHARED_ADDRESS, "see docs/load-balancers.md"));
    }
    if let Some(found) = shop.status.condition(RECOVERABLE) {
        checks.push(condition(
            "backups",
            RECOVERABLE,
            "True",
            &found.message,
            "ShopNotRecoverable",
        ));
    }
    if let Some(found) = shop.status.condition(RESTORED) {
        checks.push(condition("restore", RESTORED, "True", &found.message, ""));
    }
    checks
}

/// Whether the rules of its namespace suit the shop. What the user may not read is left out.
pub async fn surroundings(shop: &Shop) -> Vec<Check> {
    let mut checks = namespace::check(&shop.cluster, shop.spec()).await;
    checks.retain(|check| check.outcome != Outcome::Skipped);
    checks
}

#[cfg(test)]
mod tests {
    use super::Outcome::{Failed, Warning};
    use super::*;
    use serde_json::json;

    fn wrong(conditions: &[[&str; 4]], operator: &Operator) -> Vec<(&'static str, Outcome)> {
        let checks = shop(&crate::shop::tests::shop(&json!({}), conditions, &json!([])), operator);
        let wrong = checks.iter().filter(|check| matches!(check.outcome, Failed | Warning));
        wrong.map(|check| (check.name, check.outcome)).collect()
    }

    #[tokio::test]
    async fn what_is_meant_so_is_no_failure_and_what_is_unknown_does_not_pass() {
        assert_eq!(wrong(&[], &Operator::Runs), []);
        assert_eq!(wrong(&[], &Operator::Away("gone".into())), [("operator", Failed)]);
        for (condition, found) in [
            (["Redundant", "False", "SingleInstance", ""], ("redundant", Warning)),
            (
                ["Redundant", "False", "NoSynchronousReplica", ""],
                ("redundant", Failed),
            ),
            (["PaymentsLive", "False", "TestKey", ""], ("payments", Warning)),
            (["PaymentsLive", "True", "NoRateLimit", ""], ("payments", Warning)),
            (["PaymentsLive", "Unknown", "NotObserved", ""], ("payments", Warning)),
            (["PaymentsLive", "False", "KeyRefused", ""], ("payments", Failed)),
            (["Ready", "Unknown", "NotObserved", ""], ("ready", Failed)),
            (["Degraded", "Unknown", "NotObserved", ""], ("parts", Failed)),
        ] {
            assert_eq!(wrong(&[condition], &Operator::Runs), [found]);
        }
    }
}
