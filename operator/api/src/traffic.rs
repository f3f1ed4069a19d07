//! The sections of `spec.policies` that gateway and services carry out.

use crate::component::gateway::Cidr;
use crate::policy::DURATION;
use crate::rule;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Each limit is a token bucket: so many requests at once, and then as many a minute. A request counts against one of them.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct RateLimit {
    /// Of each customer, or of each address without a token: 1 to 60000; default 100.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 60000)]))]
    pub requests_per_minute: Option<u16>,
    /// Of each address, with resets and changes of credentials: 1 to 60000; default 10.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 60000)]))]
    pub logins_per_minute: Option<u16>,
    /// Of each address: 1 to 60000; default 5.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 60000)]))]
    pub registrations_per_minute: Option<u16>,
    /// Of each customer: 1 to 60000; default 10.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 60000)]))]
    pub checkouts_per_minute: Option<u16>,
    /// A customer with so many unpaid orders in the last 15 minutes gets 429 at the checkout: 1 to 60000; default 5.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 60000)]))]
    pub max_unpaid_orders: Option<u16>,
    /// `Global` (default): the gateway's pods count together. `Local`: each allows its share, which is cheaper and less exact.
    pub scope: RateLimitScope,
    /// Requests beyond a limit are counted in the metrics, and served; default false.
    pub shadow_mode: bool,
    /// Networks whose requests are not limited, such as `10.1.0.0/24`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 256))]
    pub exempt: Option<Vec<Cidr>>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum RateLimitScope {
    #[default]
    Global,
    Local,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(extend("x-kubernetes-validations" = [rule::a_try_ends_before_the_request(), rule::a_target_is_below_the_timeout()]))]
pub struct ServicePolicy {
    /// An answer that is not whole after this, with all retries, becomes a 504: from `10ms` to `5m`; default `15s`,
    /// and `3s` for `recommendation` and, without `retry.perTryTimeout`, with `degrade.mode` `Default` or `Omit`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 2, max = 12), regex(pattern = DURATION))]
    #[schemars(extend("x-kubernetes-validations" = [rule::lasts(rule::TIMEOUT)]))]
    pub timeout: Option<String>,
    /// Only what is safe to repeat: a GET, a checkout with an `Idempotency-Key`, and what has not reached the service.
    pub retry: Retry,
    /// Beyond these a request gets 503 at once. Each gateway pod counts for itself, and checkouts apart from the rest.
    pub circuit_breaker: CircuitBreaker,
    /// A pod that fails gets no requests for a while.
    pub outlier_detection: OutlierDetection,
    /// Of a built-in service: while it is overloaded it refuses requests at once, checkouts last.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub admission_control: Option<AdmissionControl>,
    /// Whether the edge cache keeps its public answers. Default: true for `product` and `recommendation`, false for a custom
    /// service; the others have none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cache: Option<bool>,
    /// What a GET is answered with instead of a 5xx: for `product`, `recommendation` and custom services.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub degrade: Option<Degrade>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct AdmissionControl {
    /// Default true.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub enabled: Option<bool>,
    /// A pod is overloaded when most of its answers keep taking longer: from `50ms` to `5s`, and below `timeout`; default
    /// `500ms`, and at most half of `timeout`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 2, max = 12), regex(pattern = DURATION))]
    #[schemars(extend("x-kubernetes-validations" = [rule::lasts(rule::LATENCY_TARGET)]))]
    pub latency_target: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(extend("x-kubernetes-validations" = rule::degrade_fits_its_mode()))]
pub struct Degrade {
    /// `StaleCache`: the last answer in the edge cache, or else the error. `Default`: that answer, or else `body`. `Omit`: that
    /// answer, or else 204. `Fail`: the error. Without `degrade` it is `StaleCache` where there is a cache, and for
    /// `recommendation` `Default`.
    pub mode: DegradeMode,
    /// For how long after it has expired a cached answer may stand in: from `0s` to `24h`; default `1h`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 2, max = 12), regex(pattern = DURATION))]
    #[schemars(extend("x-kubernetes-validations" = [rule::lasts(rule::STALENESS)]))]
    pub max_staleness: Option<String>,
    /// Of the mode `Default`: JSON, as a text. Without it `recommendation` has the best sellers, or else an empty list.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 2048))]
    pub body: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum DegradeMode {
    StaleCache,
    Default,
    Omit,
    Fail,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Outbox {
    /// A shard in which so many events wait refuses checkouts; an order is one event: 100 to 1000000; default 250000.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(rule::OUTBOX.0, rule::OUTBOX.1)]))]
    pub max_events: Option<u32>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Retry {
    /// After the first, each at another pod if there is one: 0 to 10; default 5.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(0, 10)]))]
    pub attempts: Option<u16>,
    /// A GET whose answer has not begun after this is tried again: from `10ms` to below `timeout`; default: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 2, max = 12), regex(pattern = DURATION))]
    #[schemars(extend("x-kubernetes-validations" = [rule::lasts(rule::TIMEOUT)]))]
    pub per_try_timeout: Option<String>,
    /// The first retry waits for up to this, later ones for up to twice as long: from `1ms` to `10s`; default `50ms`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 2, max = 12), regex(pattern = DURATION))]
    #[schemars(extend("x-kubernetes-validations" = [rule::lasts(rule::BACKOFF)]))]
    pub backoff: Option<String>,
    /// Retries under way, in percent of the requests under way: 0 to 100; default 20.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(0, 100)]))]
    pub budget_percent: Option<u16>,
    /// So many may be under way whatever the budget: 0 to 1000; default 16.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(0, 1000)]))]
    pub min_concurrent: Option<u16>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct CircuitBreaker {
    /// To all its pods: 1 to 60000; default 512.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 60000)]))]
    pub max_connections: Option<u16>,
    /// Requests that wait for a connection: 1 to 60000; default 256.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 60000)]))]
    pub max_pending_requests: Option<u16>,
    /// Requests under way: 1 to 60000; default 1024.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 60000)]))]
    pub max_parallel_requests: Option<u16>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct OutlierDetection {
    /// A pod is ejected after so many timeouts, lost connections or server errors in a row: 1 to 1000; default 5.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 1000)]))]
    pub consecutive_errors: Option<u16>,
    /// For so long, and as much longer each time that it fails again: from `1s` to `5m`; default `30s`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 2, max = 12), regex(pattern = DURATION))]
    #[schemars(extend("x-kubernetes-validations" = [rule::lasts(rule::EJECTION)]))]
    pub base_ejection_time: Option<String>,
    /// While less than this percentage of its pods is left, the ejected ones are used too: 0 to 100; default 50, and 0
    /// for `recommendation` and with `degrade.mode` `Default` or `Omit`. With 0 a service whose pods all fail gets no
    /// requests, and its callers are answered at once.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(0, 100)]))]
    pub panic_threshold: Option<u16>,
}
