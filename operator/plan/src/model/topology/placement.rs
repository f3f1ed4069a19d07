//! Where pods go: apart from their like, and to the nodes the user wishes. Out: the rest of a pod's spec.
//! See docs/decisions/scheduling.md.

use crate::names::ZONE_LABEL;
use crate::observed::Observed;
use crate::pod;
use k8s_openapi::api::core::v1::{
    Affinity, Node, NodeSelectorRequirement, Pod, PodAffinityTerm, PodAntiAffinity, PodSpec, PodTemplateSpec, Taint,
    Toleration, TopologySpreadConstraint, WeightedPodAffinityTerm,
};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::{LabelSelector, LabelSelectorRequirement};
use shop_api::spec::Pods;
use std::collections::BTreeMap;

const HOST: &str = "kubernetes.io/hostname";
/// Tells the pods of one version of a Deployment from those it replaces.
const VERSION: &str = "pod-template-hash";
/// So many members of a datastore have a node each.
const KEPT_APART: u32 = 3;
/// The ordinal of a StatefulSet's pod.
const ORDINAL: &str = "apps.kubernetes.io/pod-index";
/// How long a pod that can start anywhere waits for its lost node. Kubernetes' own five minutes are an outage for whatever
/// has one pod. Nodes that lose the API server together are found lost up to 15 s apart, and only with the last does
/// Kubernetes take its taints back.
const LOST_SECONDS: i64 = 30;

/// For the pods of a Deployment with these labels.
pub fn stateless(selector: &BTreeMap<String, String>) -> PodSpec {
    let mut spread = spread(labels(selector), "ScheduleAnyway");
    spread.match_label_keys = Some(vec![VERSION.into()]);
    let lost = ["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"].map(|taint| Toleration {
        key: Some(taint.into()),
        operator: Some("Exists".into()),
        effect: Some("NoExecute".into()),
        toleration_seconds: Some(LOST_SECONDS),
        ..Toleration::default()
    });
    PodSpec {
        topology_spread_constraints: Some(vec![spread]),
        affinity: Some(anti_affinity(selector)),
        tolerations: Some(lost.into()),
        ..PodSpec::default()
    }
}

/// For the same pods with `spec.failureDomain: Zone`. The nodes of a lost zone are tainted and do not count, so that its
/// pods can be replaced in the other zones.
pub fn stateless_over_zones(selector: &BTreeMap<String, String>) -> TopologySpreadConstraint {
    TopologySpreadConstraint {
        topology_key: ZONE_LABEL.into(),
        // While only one zone has nodes, the second pod waits, and an autoscaler adds a node in another.
        min_domains: Some(2),
        match_label_keys: Some(vec![VERSION.into()]),
        ..spread(labels(selector), "DoNotSchedule")
    }
}

/// For the pods of a StatefulSet with these labels, which stay where their volumes are. The first three (a pair, or the
/// majority of a broker) share a node only where there are fewer nodes. Those after them are merely kept apart where
/// possible: with several on each node, a strict rule would let none start again beside its volume once another node
/// joins. It is the same rule for any number of pods, so that one more or less restarts none.
pub fn stateful(selector: &BTreeMap<String, String>) -> PodSpec {
    let first = LabelSelectorRequirement {
        key: ORDINAL.into(),
        operator: "In".into(),
        values: Some((0..KEPT_APART).map(|ordinal| ordinal.to_string()).collect()),
    };
    let first = LabelSelector {
        match_expressions: Some(vec![first]),
        ..labels(selector)
    };
    PodSpec {
        topology_spread_constraints: Some(vec![spread(first, "DoNotSchedule")]),
        affinity: Some(anti_affinity(selector)),
        ..PodSpec::default()
    }
}

/// The nodes to which a new volume must not tie this member: those of members it is to be kept apart from, and those that
/// have a third of all, which is as many as a drain may take away.
pub fn taken_nodes(member: &Pod, seen: &Observed) -> Vec<String> {
    let Some((stateful_set, _)) = pod::ordinal(pod::name(member)) else {
        return Vec::new();
    };
    let members = pod::of_stateful_set(seen, stateful_set);
    let is_kept_apart = |pod: &Pod| pod::ordinal(pod::name(pod)).is_some_and(|(_, ordinal)| ordinal < KEPT_APART);
    let beside = |pod: &Pod| {
        members
            .iter()
            .filter(|other| pod::node(other) == pod::node(pod))
            .count()
    };
    let takes = |pod: &&Pod| (is_kept_apart(member) && is_kept_apart(pod)) || beside(pod) >= members.len().div_ceil(3);
    let taking = members.iter().copied().filter(takes);
    taking.filter_map(pod::node).map(str::to_owned).collect()
}

/// By its labels and taints, which also tell that it is cordoned or not ready. Whether it has room is not known.
pub fn admits(node: &Node, pod: &Pod) -> bool {
    let Some(spec) = &pod.spec else { return false };
    let label = |key: &str| node.metadata.labels.as_ref()?.get(key);
    let holds = |rule: &NodeSelectorRequirement| {
        let is_among = label(&rule.key).is_some_and(|value| rule.values.iter().flatten().any(|one| one == value));
        match rule.operator.as_str() {
            "In" => is_among,
            "NotIn" => !is_among,
            "Exists" => label(&rule.key).is_some(),
            "DoesNotExist" => label(&rule.key).is_none(),
            _ => false,
        }
    };
    let affinity = spec
        .affinity
        .as_ref()
        .and_then(|affinity| affinity.node_affinity.as_ref());
    let required = affinity.and_then(|affinity| affinity.required_during_scheduling_ignored_during_execution.as_ref());
    let has_affinity = required.is_none_or(|required| {
        let mut terms = required.node_selector_terms.iter();
        terms.any(|term| term.match_fields.is_none() && term.match_expressions.iter().flatten().all(holds))
    });
    let is_tolerated = |taint: &Taint| {
        spec.tolerations.iter().flatten().any(|toleration| {
            toleration.key.as_ref().is_none_or(|key| *key == taint.key)
                && toleration.effect.as_ref().is_none_or(|effect| *effect == taint.effect)
                && (toleration.operator.as_deref() == Some("Exists") || toleration.value == taint.value)
        })
    };
    let mut taints = node.spec.iter().flat_map(|spec| spec.taints.iter().flatten());
    has_affinity
        && spec
            .node_selector
            .iter()
            .flatten()
            .all(|(key, value)| label(key) == Some(value))
        && taints.all(|taint| taint.effect == "PreferNoSchedule" || is_tolerated(taint))
}

/// Evenly over nodes.
fn spread(pods: LabelSelector, otherwise: &str) -> TopologySpreadConstraint {
    TopologySpreadConstraint {
        label_selector: Some(pods),
        max_skew: 1,
        // A node that takes no pods (a control plane) must not count as an empty one.
        node_taints_policy: Some("Honor".into()),
        topology_key: HOST.into(),
        when_unsatisfiable: otherwise.into(),
        ..TopologySpreadConstraint::default()
    }
}

/// On other nodes and in other zones than their like, where possible. Zones are no second constraint beside the nodes' one:
/// where nodes have no zone the scheduler would leave out both.
fn anti_affinity(selector: &BTreeMap<String, String>) -> Affinity {
    let preferred = |key: &str| WeightedPodAffinityTerm {
        weight: 100,
        pod_affinity_term: PodAffinityTerm {
            label_selector: Some(labels(selector)),
            topology_key: key.into(),
            ..PodAffinityTerm::default()
        },
    };
    Affinity {
        pod_anti_affinity: Some(PodAntiAffinity {
            preferred_during_scheduling_ignored_during_execution: Some(vec![preferred(HOST), preferred(ZONE_LABEL)]),
            ..PodAntiAffinity::default()
        }),
        ..Affinity::default()
    }
}

fn labels(selector: &BTreeMap<String, String>) -> LabelSelector {
    LabelSelector {
        match_labels: Some(selector.clone()),
        match_expressions: None,
    }
}

/// Adds what the user wishes of these pods; what is added later wins.
pub fn add(template: &mut PodTemplateSpec, wished: &Pods) {
    let Pods {
        node_selector,
        tolerations,
        affinity,
        priority_class_name,
        labels,
        annotations,
    } = wished;
    let metadata = template.metadata.get_or_insert_default();
    extend(&mut metadata.labels, labels);
    extend(&mut metadata.annotations, annotations);
    let spec = template.spec.get_or_insert_default();
    extend(&mut spec.node_selector, node_selector);
    if !tolerations.is_empty() {
        let all = spec.tolerations.get_or_insert_default();
        all.extend(tolerations.iter().cloned());
    }
    if let Some(node_affinity) = affinity.as_ref().and_then(|affinity| affinity.node_affinity.clone()) {
        spec.affinity.get_or_insert_default().node_affinity = Some(node_affinity);
    }
    if let Some(class) = priority_class_name {
        spec.priority_class_name = Some(class.clone());
    }
}

fn extend(map: &mut Option<BTreeMap<String, String>>, more: &BTreeMap<String, String>) {
    if !more.is_empty() {
        map.get_or_insert_default().extend(more.clone());
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixtures;
    use crate::observed::Seen;
    use serde_json::{Value, from_value, json};

    #[test]
    fn the_first_three_members_take_a_node_each_and_no_node_takes_more_than_a_third() {
        let on_own_node = |ordinal: u32| {
            let mut pod = fixtures::pod("demo", "cache", "cache", &format!("demo-cache-{ordinal}"));
            pod.spec.get_or_insert_default().node_name = (ordinal != 1).then(|| format!("node{ordinal}"));
            pod
        };
        let seen = Observed {
            pods: Seen::Known((0..4).map(on_own_node).collect()),
            ..fixtures::empty_world()
        };
        assert_eq!(taken_nodes(&on_own_node(1), &seen), ["node0", "node2"]);
        assert!(taken_nodes(&on_own_node(3), &seen).is_empty());
        let mut pods = Vec::from_iter((0..6).map(on_own_node));
        pods[5].spec.get_or_insert_default().node_name = Some("node2".into());
        let seen = Observed {
            pods: Seen::Known(pods),
            ..seen
        };
        assert_eq!(
            taken_nodes(&on_own_node(3), &seen),
            ["node2", "node2"],
            "it has a third"
        );
    }

    #[test]
    fn a_node_admits_by_labels_and_taints() {
        let admitted = |taints: &Value, mut spec: Value| {
            spec["containers"] = json!([]);
            let node = json!({"metadata": {"labels": {"pool": "data"}}, "spec": {"taints": taints}});
            let pod = json!({"metadata": {}, "spec": spec});
            admits(&from_value(node).expect("a node"), &from_value(pod).expect("a pod"))
        };
        let (none, taint) = (
            json!([]),
            json!([{"key": "pool", "value": "data", "effect": "NoSchedule"}]),
        );
        assert!(admitted(&none, json!({})) && !admitted(&taint, json!({})));
        for (pool, fits) in [("data", true), ("web", false)] {
            assert_eq!(admitted(&none, json!({"nodeSelector": {"pool": pool}})), fits);
            assert_eq!(
                admitted(&taint, json!({"tolerations": [{"key": "pool", "value": pool}]})),
                fits
            );
            let terms = json!([{"matchExpressions": [{"key": "pool", "operator": "In", "values": [pool]}]}]);
            let required = json!({"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": terms}});
            assert_eq!(admitted(&none, json!({"affinity": {"nodeAffinity": required}})), fits);
        }
    }
}
