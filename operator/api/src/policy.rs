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
    /// How soon a database replaces a failed primary, or does without a failed standby.
    pub failover: Failover,
    /// How many requests one client may make; default: any number. `{}` sets the usual limits.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rate_limit: Option<RateLimit>,
    /// How a service is called, and what customers get while it fails: built in or custom, by its name.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("maxProperties" = 40, "x-kubernetes-validations" = rule::policies_suit_their_service()))]
    pub services: Option<BTreeMap<String, ServicePolicy>>,
    /// How long orders are accepted while RabbitMQ is down.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outbox: Option<Outbox>,
    /// Whether built-in services and their workers follow their load.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub autoscaling: Option<AutoscalingPolicy>,
}

/// Sentinels beside each member and each pooler probe the primary. When most of them find that it has failed, it is fenced
/// and its synchronous standby is promoted. Else Patroni alone does that, after 20 to 25 s.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Failover {
    /// Default: on for each database with a synchronous standby. True is refused unless all have one; false leaves failover
    /// to Patroni alone.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub enabled: Option<bool>,
    /// How long a write may take, or a standby to confirm it, before that server counts as failed: from `1s` to `10s`, such
    /// as `2500ms`; default `2s`. It has to be longer than the disks and the network stall on an ordinary day.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 2, max = 12), regex(pattern = DURATION))]
    #[schemars(extend("x-kubernetes-validations" = rule::detection_time()))]
    pub detection_time: Option<String>,
    /// For how long after such a failover of a shard the next is left to Patroni, up to `1h`; default `1m`. A primary that
    /// has certainly stopped is replaced at any time.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 2, max = 12), regex(pattern = DURATION))]
    #[schemars(extend("x-kubernetes-validations" = [rule::at_most_an_hour()]))]
    pub cool_down: Option<String>,
    /// How many such failovers a shard has in an hour before the next is left to Patroni, from 1 to 100; default 3.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 100)]))]
    pub max_per_hour: Option<u16>,
}
