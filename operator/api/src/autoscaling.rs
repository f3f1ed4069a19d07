//! How many pods run: `autoscaling` of a service, a worker or the gateway, and `spec.policies.autoscaling`.

use crate::rule;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Of the built-in services and their workers, where neither `replicas` nor `autoscaling` is written.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct AutoscalingPolicy {
    /// True: they follow their load, which needs metrics-server. False: the pods for the audience's peak run all the time.
    /// Default: true, except in the size tiny and with `overcommit`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub enabled: Option<bool>,
}

/// A HorizontalPodAutoscaler chooses the number of pods. A change restarts nothing.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(extend("x-kubernetes-validations" = [rule::max_not_below_min(), rule::external_has_only_bounds()]))]
pub struct Autoscaling {
    /// Pods at least, 1 to 1000; default: those for the audience's mean load, and enough to lose a node.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 1000)]))]
    pub min_replicas: Option<u16>,
    /// Pods at most, 1 to 1000; default: those for twice the audience's peak. The connection budget counts with this number.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 1000)]))]
    pub max_replicas: Option<u16>,
    /// Percent of the requested CPU, 1 to 100; default 70. With `overcommit`, of what would be requested without it; in the
    /// size tiny, of 100m.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 100)]))]
    pub target_cpu_utilization: Option<u16>,
    /// As in a HorizontalPodAutoscaler.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub behavior: Option<Behavior>,
    /// You scale the Deployment yourself, with KEDA, an autoscaler of your own or `kubectl scale`: the operator makes no
    /// autoscaler and leaves the number alone. Needs `maxReplicas`, the most that you will run. Default false.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub external: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Behavior {
    /// Default: at once, to twice the pods or four more in 15 s.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scale_up: Option<ScalingRules>,
    /// Default: to the most that were needed in the last 900 s.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scale_down: Option<ScalingRules>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct ScalingRules {
    /// For how long a change has to be called for before it is made, 0 to 3600.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(0, 3600)]))]
    pub stabilization_window_seconds: Option<u16>,
    /// Which of `policies` counts: `Max` (default), `Min`, or `Disabled` for no change in this direction.
    pub select_policy: SelectPolicy,
    /// Limits of the speed; at most 8.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 8))]
    pub policies: Vec<ScalingPolicy>,
    /// How far the CPU may be from its target without a change, such as `"0.05"`; default: the cluster's, usually 0.1. Needs
    /// Kubernetes 1.35.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(regex(pattern = r"^(0\.[0-9]{1,3}|[0-9]{1,3}m)$"))]
    pub tolerance: Option<String>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum SelectPolicy {
    #[default]
    Max,
    Min,
    Disabled,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ScalingPolicy {
    /// The unit of `value`.
    #[serde(rename = "type")]
    pub unit: ScalingUnit,
    /// The largest change in a period, 1 to 10000.
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 10_000)]))]
    pub value: u16,
    /// 1 to 1800.
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 1800)]))]
    pub period_seconds: u16,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum ScalingUnit {
    Pods,
    Percent,
}

/// The pods that handle a built-in service's events. Image, resources and environment are the service's.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(extend("x-kubernetes-validations" = [rule::replicas_or_autoscaling()]))]
pub struct Worker {
    /// A fixed number of pods, 1 to 1000; default: as `spec.policies.autoscaling` says.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 1000)]))]
    pub replicas: Option<u16>,
    /// By CPU and by `targetBacklog`. Not together with `replicas`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub autoscaling: Option<Autoscaling>,
    /// Waiting messages for which an autoscaled worker has one pod, 10 to 50000; default 25.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(10, 50_000)]))]
    pub target_backlog: Option<u16>,
}
