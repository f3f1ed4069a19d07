//! `kubectl shop check`: what should be so, whether it is, and what to do if not.

use crate::Answer;
use crate::cluster::{Cluster, ask};
use crate::shop::{Operator, Shop};
use crate::terminal::Format;
use anyhow::Result;
use console::Color;
use k8s_openapi::api::authorization::v1::SelfSubjectAccessReview;
use k8s_openapi::api::core::v1::Node;
use k8s_openapi::api::storage::v1::StorageClass;
use kube::api::{ListParams, PostParams};
use kube::{Api, ResourceExt};
use serde::Serialize;
use serde_json::json;
use shop_api::backup::Phase;
use shop_api::condition::{
    CAPACITY_SUFFICIENT, DEGRADED, ENCRYPTED, READY, RECOVERABLE, REDUNDANT, RESTORED, ROLLING_OUT, STALLED, VALID,
};
use shop_operator::VERSION;

/// As `kubeVersion` of the charts.
const OLDEST_MINOR: u32 = 30;
/// RabbitMQ needs a majority of its three.
const NODES: usize = 3;
const DEFAULT_CLASS: &str = "storageclass.kubernetes.io/is-default-class";
/// What the charts create outside of a namespace.
const INSTALLED: [(&str, &str); 5] = [
    ("apiextensions.k8s.io", "customresourcedefinitions"),
    ("rbac.authorization.k8s.io", "clusterroles"),
    ("rbac.authorization.k8s.io", "clusterrolebindings"),
    ("admissionregistration.k8s.io", "validatingadmissionpolicies"),
    ("admissionregistration.k8s.io", "validatingadmissionpolicybindings"),
];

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
            (CAPACITY_SUFFICIENT, ..) => (Warning, page),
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
    if shop.is_suspended() || is_closed {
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
            "the shop tolerates the loss of any one node",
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

/// Before the installation. It creates nothing.
pub async fn cluster(cluster: &Cluster) -> Result<Vec<Check>> {
    let version = ask("reach the API server", cluster.kube.apiserver_version()).await?;
    // Some providers write `30+`.
    let is_old = version
        .minor
        .trim_end_matches('+')
        .parse()
        .is_ok_and(|minor: u32| minor < OLDEST_MINOR);
    let old = format!("{} is older than 1.{OLDEST_MINOR}", version.git_version);
    let version = Check::passed("kubernetes", version.git_version).unless(is_old, Outcome::Failed, old, "");
    let (kube, all) = (|| cluster.kube.clone(), ListParams::default());
    let (node_api, class_api) = (Api::all(kube()), Api::all(kube()));
    let (found_nodes, classes, groups, rights) = tokio::join!(
        ask("list nodes", node_api.list(&all)),
        ask("list storageclasses", class_api.list(&all)),
        ask("list API groups", cluster.kube.list_api_groups()),
        rights(cluster),
    );
    let metrics = groups.map(|list| {
        let is_missing = !list.groups.iter().any(|group| group.name == "metrics.k8s.io");
        let (missing, hint) = (
            "not available, so CPU-based autoscaling will not work",
            "install metrics-server",
        );
        Check::passed("metrics API", "available").unless(is_missing, Outcome::Warning, missing, hint)
    });
    let others = [
        ("rights", rights),
        ("nodes", found_nodes.map(|list| nodes(&list.items))),
        ("storage", classes.map(|list| storage(&list.items))),
        ("metrics API", metrics),
    ];
    let others = others.map(|(name, check)| check.unwrap_or_else(|error| Check::skipped(name, format!("{error:#}"))));
    Ok([version].into_iter().chain(others).collect())
}

async fn rights(cluster: &Cluster) -> Result<Check> {
    let (reviews, mut lacking) = (Api::<SelfSubjectAccessReview>::all(cluster.kube.clone()), Vec::new());
    for (group, resource) in INSTALLED {
        let wanted = json!({"spec": {"resourceAttributes": {"verb": "create", "group": group, "resource": resource}}});
        let (wanted, options) = (serde_json::from_value(wanted)?, PostParams::default());
        let review = ask("check your RBAC permissions", reviews.create(&options, &wanted)).await?;
        lacking.extend(review.status.is_none_or(|status| !status.allowed).then_some(resource));
    }
    let (message, hint) = (
        format!("you may not create {}", lacking.join(", ")),
        "have an administrator install the charts",
    );
    Ok(Check::passed("rights", "you may install the charts").unless(
        !lacking.is_empty(),
        Outcome::Failed,
        message,
        hint,
    ))
}

fn nodes(nodes: &[Node]) -> Check {
    let takes_pods = |node: &&Node| {
        let mut conditions = node.status.iter().flat_map(|status| status.conditions.iter().flatten());
        let mut taints = node.spec.iter().flat_map(|spec| spec.taints.iter().flatten());
        conditions.any(|it| it.type_ == "Ready" && it.status == "True")
            && taints.all(|it| it.effect == "PreferNoSchedule")
    };
    let count = nodes.iter().filter(takes_pods).count();
    let message = format!("{count} of {} nodes are ready and untainted", nodes.len());
    let hint = format!(
        "a shop needs {NODES} nodes to survive the loss of one; set spec.pods.tolerations to use tainted \
             nodes"
    );
    Check::passed("nodes", &message).unless(count < NODES, Outcome::Warning, &message, hint)
}

fn storage(classes: &[StorageClass]) -> Check {
    let is_default = |class: &&StorageClass| class.annotations().get(DEFAULT_CLASS).is_some_and(|it| it == "true");
    // Of several, Kubernetes takes the newest.
    let Some(class) = classes
        .iter()
        .filter(is_default)
        .max_by_key(|class| class.creation_timestamp())
    else {
        let hint =
            format!("annotate a StorageClass with {DEFAULT_CLASS}=true, or set each storage.className of the shop");
        return Check::passed("storage", "").unless(true, Outcome::Failed, "there is no default StorageClass", hint);
    };
    let name = class.name_any();
    let is_early = class.volume_binding_mode.as_deref() != Some("WaitForFirstConsumer");
    let early = format!(
        "{name} binds volumes before their pods are scheduled, so all volumes of a database may end up in one \
         zone"
    );
    let fixed = format!("{name} does not allow volume expansion");
    Check::passed("storage", format!("{name} is the default"))
        .unless(
            is_early,
            Outcome::Warning,
            early,
            "prefer volumeBindingMode: WaitForFirstConsumer",
        )
        .unless(
            class.allow_volume_expansion != Some(true),
            Outcome::Warning,
            fixed,
            "prefer allowVolumeExpansion: true",
        )
}

#[cfg(test)]
mod tests {
    use super::Outcome::{Failed, Passed, Warning};
    use super::*;
    use serde_json::from_value;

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
            (["Ready", "Unknown", "NotObserved", ""], ("ready", Failed)),
            (["Degraded", "Unknown", "NotObserved", ""], ("parts", Failed)),
        ] {
            assert_eq!(wrong(&[condition], &Operator::Runs), [found]);
        }
    }

    #[test]
    fn a_cluster_needs_a_default_class_and_nodes_that_take_pods() {
        let class = |default: &str, grows: bool| {
            let class = json!({"metadata": {"name": "fast", "annotations": {DEFAULT_CLASS: default}}, "provisioner": "p",
                "allowVolumeExpansion": grows, "volumeBindingMode": "WaitForFirstConsumer"});
            storage(&[from_value(class).unwrap()]).outcome
        };
        assert_eq!(
            [class("true", true), class("true", false), class("false", true)],
            [Passed, Warning, Failed]
        );
        let node = |effect: &str| {
            let node = json!({"spec": {"taints": [{"key": "k", "effect": effect}]},
                "status": {"conditions": [{"type": "Ready", "status": "True"}]}});
            from_value(node).unwrap()
        };
        assert_eq!(nodes(&["PreferNoSchedule"; 3].map(node)).outcome, Passed);
        assert_eq!(
            nodes(&["PreferNoSchedule", "PreferNoSchedule", "NoSchedule"].map(node)).outcome,
            Warning
        );
    }
}
