//! The sections of `spec.policies` that the gateway carries out.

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
    /// Of each address: 1 to 60000; default 10.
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
#[schemars(extend("x-kubernetes-validations" = [rule::a_try_ends_before_the_request()]))]
pub struct ServicePolicy {
    /// An answer that is not whole after this, with all retries, becomes a 504: from `10ms` to `5m`; default `15s`.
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
    /// While less than this percentage of its pods is left, the ejected ones are used too: 0 to 100; default 50. With 0 a
    /// service whose pods all fail gets no requests, and its callers get 503 at once.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(0, 100)]))]
    pub panic_threshold: Option<u16>,
}
