//! What the operator answers. Slow facts only: an idle shop's status does not change (lag and latency are metrics).

use crate::backup::{BackupStatus, RestoreStatus};
use crate::condition::{CHECKOUT_FAILS, Condition, READY};
use crate::drill::DrillSummary;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct ShopDeploymentStatus {
    /// The `metadata.generation` this status speaks of.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub observed_generation: Option<i64>,
    #[schemars(extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["type"]))]
    pub conditions: Vec<Condition>,
    /// One line a person reads first.
    pub message: String,
    /// The release that all of the shop runs: the operator's version and a digest of the images, such as
    /// `0.1.0+1a2b3c4d`.
    pub version: String,
    /// The release it is being upgraded to; absent when `version` is all it runs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub upgrading_to: Option<String>,
    /// It had a problem when this upgrade began, so no other shop waits until it is over.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub unwell_before_upgrade: bool,
    /// `ready/wanted`, for the printer columns.
    pub shards: String,
    pub primaries: String,
    pub services: String,
    /// Components that are ready, of all: `7/9 ready`.
    pub summary: String,
    #[schemars(extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["name"]))]
    pub components: Vec<ComponentStatus>,
    /// Each policy for traffic that the spec has.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["name"]))]
    pub policies: Vec<PolicyStatus>,
    /// Ejected pods, open breakers and degraded answers, as the gateways have seen them in about the last minute.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub degradations: Vec<String>,
    /// How much is left of the failures that the objective of 99.99 % allows in 30 days, in whole percent, for `checkouts`
    /// and for `reads`. Absent while no store of metrics tells (`spec.observability`).
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub error_budget_left: BTreeMap<String, String>,
    /// What it requests of the cluster, and what that costs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub capacity: Option<CapacityStatus>,
    /// Each part whose number of pods is not fixed.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["name"]))]
    pub autoscaling: Vec<AutoscalingStatus>,
    /// What can be restored; absent without `spec.backup`. It changes with each restore point.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub backup: Option<BackupStatus>,
    /// How far `spec.backup.restoreTo` has come.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub restore: Option<RestoreStatus>,
    /// When it last went back to a point; RFC 3339. Earlier access tokens are refused: their accounts and roles may be gone.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub restored_at: Option<String>,
    /// The last move of each database to other servers.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub moves: Vec<crate::moves::MoveStatus>,
    /// Where the gateway answers inside the cluster.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub endpoint: Option<String>,
    /// The generation of the published shard map.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shard_map_generation: Option<u64>,
    /// The installation of the operator that manages this shop.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub managed_by: Option<String>,
    /// Its FailoverDrills, each with its last result. Their runner writes this.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub drills: Vec<DrillSummary>,
}

impl ShopDeploymentStatus {
    pub fn condition(&self, kind: &str) -> Option<&Condition> {
        self.conditions.iter().find(|condition| condition.kind == kind)
    }

    /// A synthetic order was placed since the shop was made or resumed, whether or not it passed.
    pub fn has_sold(&self) -> bool {
        self.condition(READY)
            .is_some_and(|ready| ready.status != "False" || ready.reason == CHECKOUT_FAILS)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct ComponentStatus {
    /// What it is, and which one where there are several: `gateway`, `service/order`.
    pub name: String,
    pub state: ComponentState,
    pub message: String,
    pub ready: u32,
    pub wanted: u32,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub shards: Vec<ShardStatus>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct PolicyStatus {
    /// Its path below `spec.policies`: `rateLimit`, `services.product`.
    pub name: String,
    /// `Accepted` and `Programmed`.
    #[schemars(extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["type"]))]
    pub conditions: Vec<Condition>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct CapacityStatus {
    /// `tiny`, `small`, `medium`, `large` or `huge`.
    pub size: String,
    /// Pods, CPU, memory and volumes at the audience's mean load.
    pub requests: String,
    /// The connection budget of each database, with every autoscaler at its maximum.
    pub connections: Vec<String>,
    /// A month of it and by which price list, or why that is unknown.
    pub cost: String,
    /// The same in hundredths of the `currency`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub monthly_cents: Option<i64>,
    pub currency: String,
    /// The generation that `overridden`, `kept` and `lastEdit` speak of: the last that was accepted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub observed_generation: Option<i64>,
    /// Sizes that the spec gives a new shop, and in brackets what its audience alone would give.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub overridden: Vec<String>,
    /// Sizes that stay as this shop was created.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub kept: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_edit: Option<LastEdit>,
}

/// What the last edit of the spec has done. `kubectl shop plan` tells it beforehand.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct LastEdit {
    /// When the operator accepted it (RFC 3339).
    pub time: String,
    /// Negative for a saving; absent if a cost was unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub added_monthly_cents: Option<i64>,
    pub currency: String,
    /// The pods that had to restart then, also those that still waited for an earlier edit or an upgrade.
    pub restarts: Vec<Restarts>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct Restarts {
    /// `gateway`, `order-work`, `orders`.
    pub part: String,
    pub pods: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct AutoscalingStatus {
    /// `gateway`, `order`, `order-work`.
    pub name: String,
    /// Raised while a worker has a backlog.
    pub min_replicas: u16,
    pub max_replicas: u16,
    /// Why its CPU alone does not decide now.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub message: String,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub enum ComponentState {
    Ready,
    /// Serves, with less redundancy or an unfinished change.
    Degraded,
    /// On its way for the first time, or waiting for what it needs.
    #[default]
    Progressing,
    Unavailable,
    Suspended,
    /// Could not be looked at; also a word of a later version, whose shops stay readable after a rollback.
    #[serde(other)]
    Unknown,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct ShardStatus {
    pub index: u16,
    /// The pod that takes writes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub primary: Option<String>,
    /// Standbys a failover would lose nothing on.
    pub in_sync: u32,
    pub replicas: u32,
    /// `none`, `< 16 MiB`, `≥ 16 MiB`: steps, so that an idle shop's status does not change.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lag: Option<String>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shop_with_a_state_of_a_later_version_can_be_read() {
        let component = r#"{"name": "gateway", "state": "Resharding"}"#;
        let read: ComponentStatus = serde_json::from_str(component).expect("a component");
        assert_eq!(read.state, ComponentState::Unknown);
    }
}
