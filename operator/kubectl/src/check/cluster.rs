//! `kubectl shop check --pre`: whether a cluster can run the operator and a shop.

use super::{Check, Outcome, namespace};
use crate::cluster::{Cluster, ask};
use anyhow::Result;
use k8s_openapi::api::authorization::v1::SelfSubjectAccessReview;
use k8s_openapi::api::core::v1::Node;
use k8s_openapi::api::storage::v1::StorageClass;
use kube::api::{ListParams, PostParams};
use kube::{Api, ResourceExt};
use serde_json::{Value, json};
use shop_plan::names::ZONE_LABEL;
use std::collections::BTreeSet;

/// As `kubeVersion` of the charts.
const OLDEST_MINOR: u32 = 30;
/// RabbitMQ needs a majority of its three.
const NODES: usize = 3;
const ARCHITECTURE: &str = "kubernetes.io/arch";
const DEFAULT_CLASS: &str = "storageclass.kubernetes.io/is-default-class";
/// What the charts create outside of a namespace.
const INSTALLED: [(&str, &str); 5] = [
    ("apiextensions.k8s.io", "customresourcedefinitions"),
    ("rbac.authorization.k8s.io", "clusterroles"),
    ("rbac.authorization.k8s.io", "clusterrolebindings"),
    ("admissionregistration.k8s.io", "validatingadmissionpolicies"),
    ("admissionregistration.k8s.io", "validatingadmissionpolicybindings"),
];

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
    let placement = found_nodes
        .iter()
        .flat_map(|list| [zones(&list.items), architectures(&list.items)]);
    let placement = Vec::from_iter(placement);
    let others = [
        ("rights", rights),
        ("nodes", found_nodes.map(|list| nodes(&list.items))),
        ("storage", classes.map(|list| storage(&list.items))),
        ("metrics API", metrics),
    ];
    let others = others.map(|(name, check)| check.unwrap_or_else(|error| Check::skipped(name, format!("{error:#}"))));
    let namespace = namespace::check(cluster, &Value::Null).await;
    Ok([version]
        .into_iter()
        .chain(others)
        .chain(placement)
        .chain(namespace)
        .collect())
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

fn takes_pods(node: &&Node) -> bool {
    let mut conditions = node.status.iter().flat_map(|status| status.conditions.iter().flatten());
    let mut taints = node.spec.iter().flat_map(|spec| spec.taints.iter().flatten());
    conditions.any(|it| it.type_ == "Ready" && it.status == "True") && taints.all(|it| it.effect == "PreferNoSchedule")
}

/// The values of a label on the nodes that take pods.
fn values<'a>(nodes: &'a [Node], label: &str) -> Vec<&'a str> {
    let all = nodes
        .iter()
        .filter(takes_pods)
        .filter_map(|node| node.labels().get(label));
    Vec::from_iter(BTreeSet::from_iter(all.map(String::as_str)))
}

fn zones(nodes: &[Node]) -> Check {
    let zones = values(nodes, ZONE_LABEL);
    let message = match zones.is_empty() {
        true => format!("no usable node has the label {ZONE_LABEL}"),
        false => format!("nodes are in {}", zones.join(", ")),
    };
    let hint = "spec.failureDomain: Zone needs three zones";
    Check::passed("zones", &message).unless(zones.len() < 3, Outcome::Warning, &message, hint)
}

fn architectures(nodes: &[Node]) -> Check {
    let found = values(nodes, ARCHITECTURE);
    let message = format!("nodes are {}", found.join(" and "));
    let hint = format!(
        "select the architecture of your images with {ARCHITECTURE} in nodeSelector and spec.pods.nodeSelector"
    );
    Check::passed("architecture", &message).unless(found.len() > 1, Outcome::Warning, &message, hint)
}

fn nodes(nodes: &[Node]) -> Check {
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

    #[test]
    fn too_few_zones_and_mixed_architectures_are_pointed_out() {
        let outcomes = |labels: [(&str, &str); 3]| {
            let node = |(zone, architecture)| {
                let node = json!({"metadata": {"labels": {ZONE_LABEL: zone, ARCHITECTURE: architecture}},
                    "status": {"conditions": [{"type": "Ready", "status": "True"}]}});
                from_value(node).unwrap()
            };
            let nodes = labels.map(node);
            [zones(&nodes).outcome, architectures(&nodes).outcome]
        };
        assert_eq!(
            outcomes([("a", "amd64"), ("b", "amd64"), ("c", "amd64")]),
            [Passed, Passed]
        );
        assert_eq!(
            outcomes([("a", "amd64"), ("b", "arm64"), ("b", "amd64")]),
            [Warning, Warning]
        );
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
