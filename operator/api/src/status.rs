//! What the operator answers. Slow facts only: an idle shop's status does not change (lag and latency are metrics).

use crate::backup::{BackupStatus, RestoreStatus};
use crate::condition::{CHECKOUT_FAILS, Condition, READY};
use crate::drill::DrillSummary;
use crate::region::RegionPhase;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The most recently observed state of the shop. It is read-only. Fast-changing values, such as latency, are exported
/// as metrics instead.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct ShopDeploymentStatus {
    /// The `metadata.generation` that this status describes. It is -1 until the operator has seen the shop.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub observed_generation: Option<i64>,
    /// The current conditions of the shop, such as `Ready`, `Degraded`, `Reconciling` and `Stalled`.
    #[schemars(extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["type"]))]
    pub conditions: Vec<Condition>,
    /// A one-line, human-readable summary of the state of the shop.
    pub message: String,
    /// The release that the whole shop runs. It consists of the operator version and a digest of the images, such as
    /// `0.1.0+1a2b3c4d`.
    pub version: String,
    /// The release to which the shop is being upgraded. It is absent when the whole shop runs `version`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub upgrading_to: Option<String>,
    /// True if the shop was already unhealthy when the current upgrade began. In that case, other shops do not wait for
    /// this upgrade to finish.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub unwell_before_upgrade: bool,
    /// The number of `orders` shards that have a primary and the desired number, in the form `ready/desired`.
    pub shards: String,
    /// The number of primaries across all databases and the desired number, in the form `ready/desired`.
    pub primaries: String,
    /// The number of services that are serving and the total number, in the form `ready/desired`.
    pub services: String,
    /// The number of ready components out of all components, such as `7/9 ready`.
    pub summary: String,
    /// The state of each component of the shop.
    #[schemars(extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["name"]))]
    pub components: Vec<ComponentStatus>,
    /// The state of each traffic policy in `spec.policies`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["name"]))]
    pub policies: Vec<PolicyStatus>,
    /// The ejected pods, open circuit breakers and degraded responses that the gateway pods observed in about the last
    /// minute.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub degradations: Vec<String>,
    /// The remaining error budget of the 99.99% service level objective (SLO) over 30 days, in whole percent, under the
    /// keys `checkouts` and `reads`. It is absent while no metrics store provides the data (see `spec.observability`).
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub error_budget_left: BTreeMap<String, String>,
    /// The cluster resources that the shop requests, and their estimated cost.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub capacity: Option<CapacityStatus>,
    /// The scaling bounds of each component that does not have a fixed number of pods.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["name"]))]
    pub autoscaling: Vec<AutoscalingStatus>,
    /// The restore points and backups that are available. It is updated with each new restore point, and is absent
    /// unless `spec.backup` is set.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub backup: Option<BackupStatus>,
    /// The progress of the in-place restore requested by `spec.backup.restoreTo`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub restore: Option<RestoreStatus>,
    /// The time of the last in-place restore, in RFC 3339 format. Access tokens issued before this time are rejected,
    /// because their accounts and roles may no longer exist.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub restored_at: Option<String>,
    /// The most recent move of each database. A move is an online migration to new servers, such as resharding or a
    /// major version upgrade.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub moves: Vec<crate::moves::MoveStatus>,
    /// The transfer of payments into the shards. It is absent unless `spec.postgres.paymentsDatabase` is `orders`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub payment_transfer: Option<crate::transfer::TransferStatus>,
    /// The transfer of the stock into its own database. It is absent unless `spec.postgres.inventory` is set.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stock_transfer: Option<crate::transfer::TransferStatus>,
    /// The transfer of descriptions and history. It is absent unless `spec.postgres.content` is set.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub content_transfer: Option<crate::transfer::TransferStatus>,
    /// The transfer of recommendations and sales figures. It is absent unless `spec.postgres.analytics` is set.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub analytics_transfer: Option<crate::transfer::TransferStatus>,
    /// The role of this cluster in a shop with two regions. It is absent unless `spec.multiRegion` is set.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub region: Option<crate::region::RegionStatus>,
    /// The epoch that the shop had when `spec.multiRegion` was removed. The shop continues with it if a region is added
    /// again, so that a former region that returns cannot take over.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_region_epoch: Option<u32>,
    /// The long-running operations that are in progress, are waiting or were refused.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub operations: Vec<crate::operation::OperationStatus>,
    /// The address of the gateway inside the cluster.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub endpoint: Option<String>,
    /// The generation of the published shard map, which assigns customers to shards.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shard_map_generation: Option<u64>,
    /// The operator installation that manages this shop, given as the namespace and name of its Lease.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub managed_by: Option<String>,
    /// The FailoverDrills that target this shop, each with its latest result. The drill runner writes this field.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub drills: Vec<DrillSummary>,
}

impl ShopDeploymentStatus {
    pub fn condition(&self, kind: &str) -> Option<&Condition> {
        self.conditions.iter().find(|condition| condition.kind == kind)
    }

    /// Whether upgrades and restarts must wait for their turn. A region that is not active may have to serve at any time.
    pub fn is_established(&self) -> bool {
        let region = self.region.as_ref().filter(|it| it.phase != RegionPhase::Joining);
        self.has_sold() || region.is_some()
    }

    /// A synthetic order was placed since the shop was made or resumed, whether or not it passed.
    pub fn has_sold(&self) -> bool {
        self.condition(READY)
            .is_some_and(|ready| ready.status != "False" || ready.reason == CHECKOUT_FAILS)
    }
}

/// The observed state of one component.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct ComponentStatus {
    /// The name of the component, such as `gateway`. Where there are several of a kind, it has the form
    /// `service/order`.
    pub name: String,
    /// The state of the component. `Ready` means that it is fully available. `Degraded` means that it is serving with
    /// reduced redundancy or with an unfinished change. `Progressing` means that it is starting for the first time or
    /// waiting for a dependency. `Unavailable` means that it is not serving. `Suspended` means that the shop is
    /// suspended. `Unknown` means that the operator could not observe it.
    pub state: ComponentState,
    /// A human-readable explanation of the state.
    pub message: String,
    /// The number of ready pods.
    pub ready: u32,
    /// The desired number of pods.
    pub wanted: u32,
    /// The state of each shard, if the component is a database.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub shards: Vec<ShardStatus>,
}

/// The observed state of one traffic policy.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct PolicyStatus {
    /// The path of the policy under `spec.policies`, such as `rateLimit` or `services.product`.
    pub name: String,
    /// The conditions of the policy. `Accepted` reports whether it is valid, and `Programmed` whether it is in effect.
    #[schemars(extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["type"]))]
    pub conditions: Vec<Condition>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct CapacityStatus {
    /// The size of the shop: `tiny`, `small`, `medium`, `large` or `huge`.
    pub size: String,
    /// The pods, CPU, memory and storage that the shop requests at the average load of its audience.
    pub requests: String,
    /// The connection budget of each database, calculated with every autoscaler at its maximum.
    pub connections: Vec<String>,
    /// The estimated monthly cost and the price list that it is based on, or the reason why the cost is unknown.
    pub cost: String,
    /// The estimated monthly cost, in hundredths of `currency`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub monthly_cents: Option<i64>,
    /// The currency of `monthlyCents`.
    pub currency: String,
    /// The last accepted `metadata.generation`, which `overridden`, `kept` and `lastEdit` describe.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub observed_generation: Option<i64>,
    /// The sizes that the spec sets explicitly, as a new shop would receive them. Each is followed in brackets by the
    /// value that the audience alone would give.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub overridden: Vec<String>,
    /// The sizes that keep an earlier value until you set them explicitly.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub kept: Vec<String>,
    /// The effect of the last spec change on cost and pod restarts. `kubectl shop plan` previews this effect before a
    /// change is applied.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_edit: Option<LastEdit>,
}

/// What the last edit of the spec has done. `kubectl shop plan` tells it beforehand.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct LastEdit {
    /// The time at which the operator accepted the change, in RFC 3339 format.
    pub time: String,
    /// The change in monthly cost, in hundredths of `currency`. It is negative for a saving, and absent if the cost
    /// before or after the change was unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub added_monthly_cents: Option<i64>,
    /// The currency of `addedMonthlyCents`.
    pub currency: String,
    /// The pods that needed a restart after the change, including those that were still waiting to restart for an
    /// earlier change or an upgrade.
    pub restarts: Vec<Restarts>,
}

/// The number of pods of one component that needed a restart.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct Restarts {
    /// The name of the component, such as `gateway`, `order-work` or `orders`.
    pub part: String,
    /// The number of pods that needed a restart.
    pub pods: u32,
}

/// The current scaling bounds of one component.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct AutoscalingStatus {
    /// The name of the component, such as `gateway`, `order` or `order-work`.
    pub name: String,
    /// The current minimum number of pods. It is raised while a worker has a backlog.
    pub min_replicas: u16,
    /// The maximum number of pods.
    pub max_replicas: u16,
    /// Explains why the number of pods is currently not determined by CPU usage alone.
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

/// The observed state of one database shard.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct ShardStatus {
    /// The index of the shard.
    pub index: u16,
    /// The name of the pod that accepts writes. It is absent if no primary is known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub primary: Option<String>,
    /// The number of standbys that could be promoted without data loss.
    pub in_sync: u32,
    /// The number of observed instances other than the primary.
    pub replicas: u32,
    /// The replication lag of the standby that is furthest behind: `none` (less than 1 MiB), `< 16 MiB` or `≥ 16 MiB`.
    /// The value is coarse so that the status of an idle shop does not change.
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
