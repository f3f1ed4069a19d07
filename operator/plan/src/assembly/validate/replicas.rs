//! How many pods the gateway, a service or a worker has: what the user wrote over what the audience needs.

use crate::capacity::TARGET_PERCENT;
use crate::quantity;
use crate::shop::{Autoscaler, Replicas};
use crate::topology::sizing::{self, Compute};
use crate::validation::{Context, Problems};
use shop_api::autoscaling::{Autoscaling, Behavior};
use shop_api::rule::EXTERNAL_HAS_ONLY_BOUNDS;
use shop_api::spec::Resources;

/// Where the peak would take more pods than these, they get larger instead: each has connections of its own.
pub const PODS_AT_PEAK: u16 = 12;
/// Millicores. Of less, a pod's start or its probes would be most.
const LEAST_BASIS: u64 = 100;

pub struct Wish<'a> {
    pub field: &'a str,
    /// As in the capacity model.
    pub part: &'a str,
    pub replicas: Option<u16>,
    pub autoscaling: Option<&'a Autoscaling>,
    /// `spec.policies.autoscaling` applies to it.
    pub follows_policy: bool,
    pub resources: &'a Resources,
    pub sized: Compute,
    /// For the shop's size, whatever the load.
    pub least: u16,
    /// Whatever the load, and whatever is written.
    pub most_for_load: u16,
    pub most: u16,
}

pub fn replicas(context: &Context, wish: &Wish, problems: &mut Problems) -> Replicas {
    let reserves = sizing::reserves_cpu(context.spec);
    let at = |part: &str| format!("{}.{part}", wish.field);
    let unwritten = Autoscaling::default();
    let auto = wish.autoscaling.unwrap_or(&unwritten);
    let percent = problems.between(
        &at("autoscaling.targetCpuUtilization"),
        auto.target_cpu_utilization,
        TARGET_PERCENT,
        (1, 100),
    );
    let [request, limit] =
        [&wish.resources.requests, &wish.resources.limits].map(|list| quantity::millicores(&list.cpu.as_ref()?.0).ok());
    let basis = request
        .filter(|cpu| *cpu > 0)
        .unwrap_or(wish.sized.cpu.max(LEAST_BASIS).min(limit.unwrap_or(u64::MAX)));
    let millicores = basis.saturating_mul(percent.into()).div_ceil(100).max(1);
    let [mean, peak] = [context.demand.mean, context.demand.peak].map(|load| {
        let needed = if reserves { load.pods(wish.part, millicores) } else { 0 };
        needed.min(wish.most_for_load).max(wish.least)
    });

    let policy = context
        .spec
        .policies
        .autoscaling
        .as_ref()
        .and_then(|policy| policy.enabled);
    let by_policy = wish.follows_policy && wish.replicas.is_none() && policy.unwrap_or(reserves);
    if wish.autoscaling.is_none() && !by_policy {
        return Replicas::Fixed(problems.between(&at("replicas"), wish.replicas, peak, (1, wish.most)));
    }
    if let Some(replicas) = wish.replicas {
        problems.add(at("replicas"), replicas, "set either replicas or autoscaling, not both");
    }
    let min = mean.min(auto.max_replicas.unwrap_or(mean)).max(1);
    let min = problems.between(&at("autoscaling.minReplicas"), auto.min_replicas, min, (1, wish.most));
    let max = peak.max(min).saturating_mul(2).clamp(4, wish.most);
    let max = problems.between(&at("autoscaling.maxReplicas"), auto.max_replicas, max, (1, wish.most));
    if max < min && auto.max_replicas.is_some() {
        problems.add(
            at("autoscaling.maxReplicas"),
            max,
            format!("must not be less than minReplicas {min}"),
        );
    }
    if auto.external {
        if auto.max_replicas.is_none() || auto.target_cpu_utilization.is_some() || auto.behavior.is_some() {
            problems.add(at("autoscaling.external"), true, EXTERNAL_HAS_ONLY_BOUNDS);
        }
        return Replicas::External { min, max };
    }
    let behavior = auto.behavior.clone().unwrap_or_default();
    check(&at("autoscaling.behavior"), &behavior, problems);
    Replicas::Auto(Autoscaler {
        min,
        max,
        at_peak: peak,
        millicores,
        percent: request.map_or(reserves, |cpu| cpu > 0).then_some(percent),
        behavior,
    })
}

fn check(field: &str, behavior: &Behavior, problems: &mut Problems) {
    for (direction, rules) in [("scaleUp", &behavior.scale_up), ("scaleDown", &behavior.scale_down)] {
        let Some(rules) = rules else { continue };
        let at = |part: &str| format!("{field}.{direction}.{part}");
        problems.between(
            &at("stabilizationWindowSeconds"),
            rules.stabilization_window_seconds,
            0,
            (0, 3600),
        );
        for policy in &rules.policies {
            problems.between(&at("policies.value"), None, policy.value, (1, 10_000));
            problems.between(&at("policies.periodSeconds"), None, policy.period_seconds, (1, 1800));
        }
    }
}
