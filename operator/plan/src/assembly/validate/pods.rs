//! What the user says of pods and Services: where they run and what they carry. Comes in: the spec. Goes out: its sections,
//! and as a problem whatever the API server would refuse in them, because nothing may have been applied by then.

use super::labels::{check_annotations, check_labels, check_selector, is_key, is_value};
use crate::validation::Problems;
use crate::validation::{Section, sections};
use k8s_openapi::api::core::v1::{NodeAffinity, NodeSelectorRequirement, Toleration};
use serde_json::json;
use shop_api::ShopDeploymentSpec;
use shop_api::spec::Pods;

pub fn check(spec: &ShopDeploymentSpec, problems: &mut Problems) {
    for Section {
        field, pods, services, ..
    } in sections(spec)
    {
        if let Some(pods) = pods {
            check_pods(&format!("{field}.pods"), pods, problems);
        }
        check_labels(&format!("{field}.serviceLabels"), &services.service_labels, problems);
        check_annotations(
            &format!("{field}.serviceAnnotations"),
            &services.service_annotations,
            problems,
        );
    }
}

fn check_pods(field: &str, pods: &Pods, problems: &mut Problems) {
    let Pods {
        node_selector,
        tolerations,
        affinity,
        priority_class_name: _,
        labels,
        annotations,
    } = pods;
    check_selector(&format!("{field}.nodeSelector"), node_selector, problems);
    for (index, toleration) in tolerations.iter().enumerate() {
        if let Some(rule) = toleration_problem(toleration) {
            problems.add(format!("{field}.tolerations[{index}]"), json!(toleration), rule);
        }
    }
    if let Some(affinity) = affinity.as_ref().and_then(|affinity| affinity.node_affinity.as_ref()) {
        check_affinity(&format!("{field}.affinity.nodeAffinity"), affinity, problems);
    }
    check_labels(&format!("{field}.labels"), labels, problems);
    check_annotations(&format!("{field}.annotations"), annotations, problems);
}

fn toleration_problem(toleration: &Toleration) -> Option<&'static str> {
    let Toleration {
        key,
        operator,
        value,
        effect,
        toleration_seconds,
    } = toleration;
    let parts = [key, operator, value, effect];
    let [key, operator, value, effect] = parts.map(|part| part.as_deref().unwrap_or_default());
    let exists = operator == "Exists";
    if !exists && !["", "Equal"].contains(&operator) {
        return Some("operator must be Exists or Equal");
    }
    if !["", "NoSchedule", "PreferNoSchedule", "NoExecute"].contains(&effect) {
        return Some("effect must be NoSchedule, PreferNoSchedule or NoExecute");
    }
    if toleration_seconds.is_some() && effect != "NoExecute" {
        return Some("tolerationSeconds needs the effect NoExecute");
    }
    match (key, value) {
        ("", "") if exists => None,
        ("", _) => Some("without a key the operator must be Exists, without a value"),
        (_, value) if exists && !value.is_empty() => Some("the operator Exists has no value"),
        (key, value) if is_key(key) && is_value(value) => None,
        _ => Some("key and value must be valid for a taint"),
    }
}

fn check_affinity(field: &str, affinity: &NodeAffinity, problems: &mut Problems) {
    let required = affinity.required_during_scheduling_ignored_during_execution.as_ref();
    let required = required.map(|selector| &selector.node_selector_terms);
    if required.is_some_and(Vec::is_empty) {
        problems.add(field, "nodeSelectorTerms", "must have at least one term");
    }
    let preferred = affinity.preferred_during_scheduling_ignored_during_execution.as_ref();
    for term in preferred.into_iter().flatten() {
        if !(1..=100).contains(&term.weight) {
            problems.add(field, term.weight, "weight must be between 1 and 100");
        }
    }
    let preferred = preferred.into_iter().flatten().map(|term| &term.preference);
    for term in required.into_iter().flatten().chain(preferred) {
        let expressions = term.match_expressions.iter().flatten();
        for wrong in expressions.filter(|expression| !is_expression(expression)) {
            let rule = "needs a label's key and an operator with its values: In and NotIn have some, Exists and \
                        DoesNotExist none, Gt and Lt one number";
            problems.add(field, json!(wrong), rule);
        }
        let fields = term.match_fields.iter().flatten();
        for wrong in fields.filter(|requirement| !is_node_name(requirement)) {
            problems.add(field, json!(wrong), "must be metadata.name, In or NotIn, and one value");
        }
    }
}

fn is_expression(requirement: &NodeSelectorRequirement) -> bool {
    let values = requirement.values.as_deref().unwrap_or_default();
    let fits = match requirement.operator.as_str() {
        "In" | "NotIn" => !values.is_empty() && values.iter().all(|value| is_value(value)),
        "Exists" | "DoesNotExist" => values.is_empty(),
        "Gt" | "Lt" => matches!(values, [number] if number.parse::<i64>().is_ok()),
        _ => false,
    };
    fits && is_key(&requirement.key)
}

fn is_node_name(requirement: &NodeSelectorRequirement) -> bool {
    let values = requirement.values.as_deref().unwrap_or_default();
    let operator = requirement.operator.as_str();
    requirement.key == "metadata.name" && matches!(operator, "In" | "NotIn") && values.len() == 1
}
