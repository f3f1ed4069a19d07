//! How many pods run: `autoscaling` of a service, a worker or the gateway, and `spec.policies.autoscaling`.

use crate::rule;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Of the built-in services and their workers, where neither `replicas` nor `autoscaling` is written.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct AutoscalingPolicy {
    /// If true, built-in services and their workers scale with their load, which requires metrics-server. If false,
    /// they always run enough pods for the peak load of the audience. Defaults to true, except for the size `tiny` and
    /// with `overcommit`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub enabled: Option<bool>,
}

/// A HorizontalPodAutoscaler chooses the number of pods. A change restarts nothing.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(extend("x-kubernetes-validations" = [rule::max_not_below_min(), rule::external_has_only_bounds()]))]
pub struct Autoscaling {
    /// The minimum number of pods, from 1 to 1000. Defaults to enough pods to serve the average load of the audience
    /// and to tolerate the loss of a node.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 1000)]))]
    pub min_replicas: Option<u16>,
    /// The maximum number of pods, from 1 to 1000. The database connection budget is based on this number. Defaults to
    /// enough pods for twice the peak load of the audience.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 1000)]))]
    pub max_replicas: Option<u16>,
    /// The target CPU usage as a percentage of the CPU request, from 1 to 100. With `overcommit`, it refers to the
    /// unreduced request, and for the size `tiny`, to `100m`. Defaults to 70.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 100)]))]
    pub target_cpu_utilization: Option<u16>,
    /// The scaling behavior in each direction, as in a HorizontalPodAutoscaler.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub behavior: Option<Behavior>,
    /// If true, you scale the Deployment yourself, for example with KEDA, your own autoscaler or `kubectl scale`. The
    /// operator then creates no autoscaler and does not change the number of pods. You must set `maxReplicas` to the
    /// most pods that you will run. Defaults to false.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub external: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Behavior {
    /// The rules for scaling up. By default, scaling starts immediately and can double the pods or add four every 15
    /// seconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scale_up: Option<ScalingRules>,
    /// The rules for scaling down. By default, the highest number of pods needed in the last 900 seconds is kept.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scale_down: Option<ScalingRules>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct ScalingRules {
    /// How long a change must be recommended before it is applied, in seconds, from 0 to 3600.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(0, 3600)]))]
    pub stabilization_window_seconds: Option<u16>,
    /// Selects which of `policies` applies: `Max`, `Min`, or `Disabled` to prevent scaling in this direction. Defaults
    /// to `Max`.
    pub select_policy: SelectPolicy,
    /// Limits on the rate of scaling. At most 8 are allowed.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 8))]
    pub policies: Vec<ScalingPolicy>,
    /// The fraction by which CPU usage can deviate from its target without scaling, such as `"0.05"`. Defaults to the
    /// cluster's setting, usually 0.1. It requires Kubernetes 1.35.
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
    /// The unit of `value`: `Pods` or `Percent`.
    #[serde(rename = "type")]
    pub unit: ScalingUnit,
    /// The largest change allowed in one period, from 1 to 10000.
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 10_000)]))]
    pub value: u16,
    /// The length of the period in seconds, from 1 to 1800.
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
    /// A fixed number of worker pods, from 1 to 1000. If unset, `spec.policies.autoscaling` determines how the worker
    /// is scaled.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 1000)]))]
    pub replicas: Option<u16>,
    /// Scales the worker by CPU usage and by `targetBacklog`. It cannot be combined with `replicas`. Changing it does
    /// not restart any pods.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub autoscaling: Option<Autoscaling>,
    /// The target number of queued messages per pod of an autoscaled worker, from 10 to 50000. Defaults to 25.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(10, 50_000)]))]
    pub target_backlog: Option<u16>,
}
