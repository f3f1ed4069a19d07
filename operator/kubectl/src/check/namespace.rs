//! The rules of a namespace that a shop's spec has to follow. See docs/shared-clusters.md.

use super::{Check, Outcome};
use crate::cluster::{Cluster, ask};
use k8s_openapi::api::core::v1::{LimitRange, Namespace, ResourceQuota};
use kube::{Api, ResourceExt};
use serde_json::Value;

const USER_RANGE: &str = "openshift.io/sa.scc.uid-range";

/// `spec` is null before there is a shop.
pub async fn check(cluster: &Cluster, spec: &Value) -> Vec<Check> {
    let namespaces = Api::<Namespace>::all(cluster.kube.clone());
    let (namespace, quotas, ranges) = tokio::join!(
        ask("read the namespace", namespaces.get(&cluster.namespace)),
        cluster.list::<ResourceQuota>(""),
        cluster.list::<LimitRange>(""),
    );
    let limits = quotas.and_then(|quotas| Ok(cpu_limits(&quotas, &ranges?, spec)));
    let checks = [
        ("namespace", namespace.map(|it| admission(&it, spec))),
        ("CPU limits", limits),
    ];
    checks
        .map(|(name, check)| check.unwrap_or_else(|error| Check::skipped(name, format!("{error:#}"))))
        .into()
}

fn admission(namespace: &Namespace, spec: &Value) -> Check {
    let (name, labels) = (namespace.name_any(), namespace.labels());
    let is = |value: Option<&String>, wanted| value.is_some_and(|it| it == wanted);
    let pods = &spec["pods"];
    let has_istio = is(labels.get("istio-injection"), "enabled")
        || (labels.contains_key("istio.io/rev") && !is(labels.get("istio-injection"), "disabled"));
    let has_linkerd = is(namespace.annotations().get("linkerd.io/inject"), "enabled");
    let injects = (has_istio && pods["labels"]["sidecar.istio.io/inject"] != "false")
        || (has_linkerd && pods["annotations"]["linkerd.io/inject"] != "disabled");
    let lacks_ids = namespace.annotations().contains_key(USER_RANGE) && spec["podSecurity"].is_null();
    Check::passed("namespace", format!("{name} needs no further settings"))
        .unless(
            injects,
            Outcome::Warning,
            format!("{name} injects the sidecars of a service mesh, which has not been tested"),
            "disable the injection, and keep spec.tls enabled",
        )
        .unless(
            lacks_ids,
            Outcome::Warning,
            format!("OpenShift assigns the user IDs in {name}"),
            "set spec.podSecurity.assignedIds, and podSecurity.assignedIds in the chart",
        )
}

fn cpu_limits(quotas: &[ResourceQuota], ranges: &[LimitRange], spec: &Value) -> Check {
    let counts_limits = |quota: &&ResourceQuota| {
        let hard = quota.spec.as_ref().and_then(|it| it.hard.as_ref());
        hard.is_some_and(|it| it.contains_key("limits.cpu"))
    };
    let mut limits = ranges
        .iter()
        .filter_map(|it| it.spec.as_ref())
        .flat_map(|it| &it.limits);
    let has_default = limits.any(|it| it.default.as_ref().is_some_and(|all| all.contains_key("cpu")));
    let quota = quotas.iter().find(counts_limits);
    let quota = quota.filter(|_| !has_default && spec["defaultCpuLimit"].is_null());
    let name = quota.map(ResourceExt::name_any).unwrap_or_default();
    Check::passed("CPU limits", "no ResourceQuota refuses pods for a missing CPU limit").unless(
        quota.is_some(),
        Outcome::Warning,
        format!("ResourceQuota {name} refuses every pod that has a container without a CPU limit"),
        "set spec.defaultCpuLimit",
    )
}

#[cfg(test)]
mod tests {
    use super::Outcome::{Passed, Warning};
    use super::*;
    use serde_json::{from_value, json};

    #[test]
    fn a_rule_is_pointed_out_until_the_spec_follows_it() {
        for (metadata, spec) in [
            (
                json!({"annotations": {USER_RANGE: "1000680000/10000"}}),
                json!({"podSecurity": {"assignedIds": true}}),
            ),
            (
                json!({"labels": {"istio.io/rev": "stable"}}),
                json!({"pods": {"labels": {"sidecar.istio.io/inject": "false"}}}),
            ),
            (
                json!({"annotations": {"linkerd.io/inject": "enabled"}}),
                json!({"pods": {"annotations": {"linkerd.io/inject": "disabled"}}}),
            ),
        ] {
            let namespace = from_value(json!({"metadata": metadata})).unwrap();
            assert_eq!(
                [Value::Null, spec].map(|it| admission(&namespace, &it).outcome),
                [Warning, Passed],
                "{metadata}"
            );
        }
        let quotas = [from_value(json!({"metadata": {}, "spec": {"hard": {"limits.cpu": "100"}}})).unwrap()];
        let ranges =
            [from_value(json!({"spec": {"limits": [{"type": "Container", "default": {"cpu": "2"}}]}})).unwrap()];
        assert_eq!(cpu_limits(&quotas, &[], &Value::Null).outcome, Warning);
        assert_eq!(cpu_limits(&quotas, &ranges, &Value::Null).outcome, Passed);
        assert_eq!(
            cpu_limits(&quotas, &[], &json!({"defaultCpuLimit": "2"})).outcome,
            Passed
        );
    }
}
