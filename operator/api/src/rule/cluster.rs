//! Rules for the settings that fit a shop to its cluster and its cloud.

use super::{Bounds, rule};
use kube::core::Rule;

pub const DRAIN_TIME: Bounds = ["5s", "10m"];

pub const ASSIGNED_OR_CHOSEN: &str = "cannot be combined with assignedIds";
pub const NEEDS_LOAD_BALANCER: &str = "loadBalancerClass and loadBalancerSourceRanges need serviceType LoadBalancer";
pub const NEEDS_CREDENTIALS: &str = "must set secretRef or workloadIdentity";

pub fn assigned_or_chosen_ids() -> Rule {
    let holds = "!has(self.runAsUser) || !has(self.assignedIds) || !self.assignedIds";
    rule(holds, ASSIGNED_OR_CHOSEN).field_path(".runAsUser")
}

pub fn load_balancer_settings_need_their_type() -> Rule {
    let is_unset = "!has(self.loadBalancerClass) && !has(self.loadBalancerSourceRanges)";
    rule(
        format!("{is_unset} || self.serviceType == 'LoadBalancer'"),
        NEEDS_LOAD_BALANCER,
    )
}

/// Kubernetes has the same rule for the Service.
pub fn a_load_balancer_keeps_its_class() -> Rule {
    let [now, before] =
        ["self", "oldSelf"].map(|it| format!("(has({it}.loadBalancerClass) ? {it}.loadBalancerClass : '')"));
    rule(
        format!("self.serviceType != 'LoadBalancer' || oldSelf.serviceType != 'LoadBalancer' || {now} == {before}"),
        "cannot be changed for an existing load balancer: set serviceType to ClusterIP first, which deletes the load balancer",
    )
    .field_path(".loadBalancerClass")
}

pub fn a_store_has_credentials() -> Rule {
    rule("has(self.secretRef) || has(self.workloadIdentity)", NEEDS_CREDENTIALS)
}
