//! The section `spec.policies`.

use crate::autoscaling::AutoscalingPolicy;
use crate::rule;
use crate::traffic::{Outbox, RateLimit, ServicePolicy};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// As Go writes a duration, down to milliseconds.
pub(crate) const DURATION: &str =
    r"^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,5}\.[0-9]{1,3}s|([0-9]{1,5}s)?([0-9]{1,5}ms)?)$";

/// What the shop does by itself when something fails, or somebody asks too much. A change restarts nothing.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Policies {
    /// Controls how quickly a database replaces a failed primary or stops waiting for a failed standby. A sentinel
    /// process beside each database instance and each connection pooler probes the primary. When a majority of them
    /// finds that it has failed, the primary is fenced and its synchronous standby is promoted. Without this fast
    /// failover, Patroni fails over on its own after 20 to 25 seconds.
    pub failover: Failover,
    /// Limits the request rate of each client. By default, requests are not limited. Set it to `{}` to enable the
    /// default limits. Each limit is a token bucket that allows a burst of the given number of requests and refills at
    /// that number per minute. A request counts against one limit only. Unless `shadowMode` is true, this field
    /// requires `spec.gateway.clientAddress` or `spec.gateway.externalTrafficPolicy: Local`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rate_limit: Option<RateLimit>,
    /// Traffic policies for built-in and custom services, keyed by service name, with at most 40 entries. A policy
    /// controls how the service is called and what customers receive while it is failing.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("maxProperties" = 40, "x-kubernetes-validations" = rule::policies_suit_their_service()))]
    pub services: Option<BTreeMap<String, ServicePolicy>>,
    /// Limits the backlog of unpublished events, which determines how long orders are accepted while RabbitMQ is down.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outbox: Option<Outbox>,
    /// The default autoscaling behavior of built-in services and their workers. It applies to those that set neither
    /// `replicas` nor `autoscaling`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub autoscaling: Option<AutoscalingPolicy>,
}

/// Sentinels beside each member and each pooler probe the primary. When most of them find that it has failed, it is fenced
/// and its synchronous standby is promoted. Else Patroni alone does that, after 20 to 25 s.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Failover {
    /// Whether fast failover is enabled. By default, it is enabled for each database that has a synchronous standby. An
    /// explicit true is rejected unless every database has one. If false, failover is left to Patroni alone.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub enabled: Option<bool>,
    /// How long a write on the primary, or its confirmation by a standby, can take before that server is considered
    /// failed. The range is `1s` to `10s`, for example `2500ms`. Defaults to `2s`. Choose a value longer than the disk
    /// and network stalls that occur in normal operation.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 2, max = 12), regex(pattern = DURATION))]
    #[schemars(extend("x-kubernetes-validations" = rule::detection_time()))]
    pub detection_time: Option<String>,
    /// The period after a fast failover during which further failovers of the same shard are left to Patroni, up to
    /// `1h`. Defaults to `1m`. A primary that is known to have stopped is replaced regardless of this period.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 2, max = 12), regex(pattern = DURATION))]
    #[schemars(extend("x-kubernetes-validations" = [rule::at_most_an_hour()]))]
    pub cool_down: Option<String>,
    /// The maximum number of fast failovers per shard and hour, from 1 to 100. Further failovers are left to Patroni.
    /// Defaults to 3.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 100)]))]
    pub max_per_hour: Option<u16>,
}
