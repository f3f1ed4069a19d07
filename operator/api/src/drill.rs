//! `FailoverDrill`: a fault that is injected on purpose, once or on a schedule, and what it cost. See docs/drills.md.

// Clippy takes the repeated keys of printer columns for repeated attributes.
#![allow(clippy::duplicated_attributes)]

use crate::backup::Rehearsal;
use crate::maintenance::MaintenanceWindow;
use crate::policy::DURATION;
use crate::rule;
use kube::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;

/// Set to the present time, in RFC 3339, it asks for a run.
pub const RUN_ANNOTATION: &str = "shop-operator.io/run";
/// Set to the number of the run under way, it ends that.
pub const ABORT_ANNOTATION: &str = "shop-operator.io/abort";
/// Begins a line of the timeline when something may have stayed injected.
pub const NOT_RESTORED: &str = "the fault is not known to be over";
/// The key of a report in its ConfigMap.
pub const REPORT_FILE: &str = "report.json";
/// The state of a drill whose scheduled run waits for a guard.
pub const WAITING: &str = "Waiting";
/// The state of a drill that cannot run as it is written.
pub const INVALID: &str = "Invalid";
/// The message of a drill until a runner writes its own.
pub const UNSEEN: &str = "no runner has seen it: the operator's chart must name its shop in drills.shops";

/// The desired behavior of the drill: which fault to inject into which shop, when, and what result to expect. During a
/// run, synthetic customers place orders to measure the recovery time and the number of lost orders.
#[derive(CustomResource, Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[kube(group = "shop-operator.io", version = "v1alpha1", kind = "FailoverDrill", namespaced)]
#[kube(status = "FailoverDrillStatus", shortname = "drill", derive = "PartialEq")]
#[kube(doc = "FailoverDrill injects a fault into a shop, on request or on a schedule, and measures the impact.")]
#[kube(validation = rule::drill_name())]
#[kube(validation = rule::only_a_database_has_a_primary(), validation = rule::only_dependencies_go_down())]
#[kube(validation = rule::recovery_before_the_fault_ends(), validation = rule::recovery_before_the_stop())]
#[kube(validation = rule::fault_before_the_end())]
#[kube(printcolumn(name = "Shop", type_ = "string", json_path = ".spec.shop"))]
#[kube(printcolumn(name = "Action", type_ = "string", json_path = ".spec.target.action"))]
#[kube(printcolumn(name = "Schedule", type_ = "string", json_path = ".spec.schedule"))]
#[kube(printcolumn(name = "Suspend", type_ = "boolean", json_path = ".spec.suspend"))]
#[kube(printcolumn(name = "State", type_ = "string", json_path = ".status.state"))]
#[kube(printcolumn(name = "Message", type_ = "string", json_path = ".status.message"))]
#[kube(printcolumn(name = "Next", type_ = "string", json_path = ".status.nextRunAt", priority = 1))]
#[kube(printcolumn(name = "Age", type_ = "date", json_path = ".metadata.creationTimestamp"))]
#[serde(rename_all = "camelCase")]
pub struct FailoverDrillSpec {
    /// The name of the target ShopDeployment, which must be in the same namespace. This field is immutable.
    #[schemars(length(min = 1, max = 30), extend("x-kubernetes-validations" = [rule::same_shop()]))]
    pub shop: String,
    /// The fault to inject and the component to inject it into.
    pub target: Target,
    /// The objectives that a run must meet in order to pass.
    #[serde(default)]
    pub hypothesis: Hypothesis,
    /// The preconditions of a run, which is refused if they are not met. In addition to these guards, the shop must be
    /// healthy, and no change or other drill may be in progress.
    #[serde(default)]
    pub guards: Guards,
    /// The conditions that end a run early. When one is met, the fault is reverted immediately, the drill stops placing
    /// orders, and the run fails.
    #[serde(default)]
    pub stop: Stop,
    /// The schedule in five-field cron format, such as `0 3 * * Mon-Fri`. If unset, the drill runs only on request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 100), extend("x-kubernetes-validations" = [rule::five_fields()]))]
    pub schedule: Option<String>,
    /// The IANA time zone in which `schedule` is interpreted, such as `Europe/Berlin`. Defaults to `UTC`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 64))]
    pub time_zone: Option<String>,
    /// If true, no scheduled runs start. A run that is already in progress continues. Defaults to false.
    #[serde(default)]
    pub suspend: bool,
    /// The number of synthetic orders that the drill places per second in each shard, from 1 to 50. Defaults to 2.
    #[serde(default = "number::<2>")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 50)]))]
    pub orders_per_second: u16,
    /// The number of runs to retain with their reports, from 1 to 50. The most recent run that passed or failed is
    /// retained in addition. Defaults to 10.
    #[serde(default = "number::<10>")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 50)]))]
    pub history_limit: u16,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Target {
    /// The action to perform. It must be allowed by the `drills.actions` value of the operator's Helm chart.
    ///
    /// `podKill` deletes the pod without a grace period. `switchover` makes a primary hand over to a standby.
    /// `processHang` freezes the processes of the pod. `diskHang` freezes the volume of a primary. `slowNetwork` drops
    /// 10% of the pod's packets. `dependencyDown` makes all pods of `redis`, `rabbitmq`, `kafka` or `opensearch` refuse
    /// client connections. `nodeCut` disconnects the pod's node from the network, which affects every workload on that
    /// node. `nodeKill` does the same and also kills the shop's processes on the node. `zoneLoss` disconnects every
    /// node of the pod's zone that runs a pod of the shop, and requires `spec.failureDomain: Zone` in the shop.
    ///
    /// Two actions run in the active region of a shop with `spec.multiRegion`. `regionCut` keeps the standby region from
    /// reaching the active region, which must continue alone. `regionLoss` disconnects the active region from the standby
    /// region and the witness, which causes a real failover: the shop stays in the other region afterwards.
    ///
    /// Two actions inject no fault. `restore` tests the backups by restoring the newest restore point into another
    /// namespace; of the hypothesis and the guards, it uses only `hypothesis.restoreTime` and `guards.windows`. `move`
    /// copies a database to new servers, pauses it, compares both sides and deletes the copy.
    pub action: Action,
    /// The component to target. For a database (`orders`, `catalog`, `payments`, `inventory`, `content` or
    /// `analytics`), the drill targets the primary. For any other component, such as `gateway`, `redis`, `rabbitmq` or
    /// `order-work`, each run targets the next pod in turn. `inventory` means the service of that name, unless `shard`
    /// is set or the action is `switchover`, `diskHang` or `move`. Defaults to `orders`.
    #[serde(default = "orders")]
    #[schemars(length(min = 1, max = 63))]
    pub component: String,
    /// The index of the database shard to target, starting at 0. By default, each run targets the next shard in turn.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(max = 65535))]
    pub shard: Option<u16>,
    /// How long the fault lasts, from `5s` to `3m`. For `podKill` and `switchover`, it is the minimum time for which
    /// the synthetic customers continue to order. It must be shorter than `stop.maxDuration`. Defaults to `20s`.
    #[serde(default = "twenty_seconds")]
    #[schemars(length(min = 2, max = 12), regex(pattern = DURATION))]
    #[schemars(extend("x-kubernetes-validations" = [rule::lasts(["5s", "3m"])]))]
    pub duration: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Action {
    PodKill,
    Switchover,
    ProcessHang,
    DiskHang,
    SlowNetwork,
    DependencyDown,
    NodeCut,
    NodeKill,
    Restore,
    Move,
    ZoneLoss,
    RegionCut,
    RegionLoss,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Hypothesis {
    /// The recovery time objective (RTO), from `1ms` to `3m`. It is the longest acceptable period in which a shard
    /// acknowledges no order, or the targeted database acknowledges no write. In addition, no checkout may fail that
    /// starts more than this time after the fault began. It must be shorter than `stop.outage` and, for a lasting
    /// fault, shorter than `target.duration`. Defaults to `10s`.
    #[schemars(length(min = 2, max = 12), regex(pattern = DURATION))]
    #[schemars(extend("x-kubernetes-validations" = [rule::lasts(["1ms", "3m"])]))]
    pub recovery_time: String,
    /// The recovery point objective (RPO): the number of acknowledged orders that may be missing after the run, up
    /// to 1000000. Defaults to 0.
    #[schemars(range(max = 1_000_000))]
    pub lost_orders: u32,
    /// The time limit for the `restore` and `move` actions, from `1m` to `12h`. Within this time, the restored shop
    /// must accept an order, or the copied database must be verified. Defaults to `30m`.
    #[schemars(length(min = 2, max = 12), regex(pattern = DURATION))]
    #[schemars(extend("x-kubernetes-validations" = [rule::lasts(["1m", "12h"])]))]
    pub restore_time: String,
}

/// Besides these, the shop has to be well, with no change and no other drill under way.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Guards {
    /// If true, a run requires that the target has a second pod, that a targeted primary has a synchronous standby, and
    /// that the failover policy still allows a spare failover. If false, a run can take the shop down and lose the
    /// orders of real customers. Defaults to true.
    pub redundancy: bool,
    /// The percentage of the checkout error budget that must remain for a run to start, from 0 to 100. A value of 0
    /// disables this guard. It applies only to a shop that has a metrics store (see `spec.observability` of the
    /// ShopDeployment). Defaults to 20.
    #[schemars(extend("x-kubernetes-validations" = [rule::between(0, 100)]))]
    pub error_budget_left: u8,
    /// The periods in which a run may start. At most 16 are allowed. By default, a run can start at any time.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    pub windows: Vec<MaintenanceWindow>,
}

/// Then the fault is taken back at once, the drill stops ordering, and the run has failed.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Stop {
    /// Stops the run when a shard has acknowledged no order, or the targeted database no write, for this long. The
    /// range is `2s` to `3m`. Defaults to `15s`.
    #[schemars(length(min = 2, max = 12), regex(pattern = DURATION))]
    #[schemars(extend("x-kubernetes-validations" = [rule::lasts(["2s", "3m"])]))]
    pub outage: String,
    /// Stops the run when the shop has not fully recovered this long after the fault began. The range is `10s` to `7m`.
    /// Defaults to `5m`.
    #[schemars(length(min = 2, max = 12), regex(pattern = DURATION))]
    #[schemars(extend("x-kubernetes-validations" = [rule::lasts(["10s", "7m"])]))]
    pub max_duration: String,
}

/// The most recently observed state of the drill and the results of its runs. It is read-only. Timestamps use RFC
/// 3339 format.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct FailoverDrillStatus {
    /// The `metadata.generation` that this status describes.
    pub observed_generation: i64,
    /// The state of the drill. It is `Idle` before the first run, `Invalid` if the drill cannot run as specified,
    /// `Waiting` while a guard delays a scheduled run, and `Running` during a run. Otherwise it is the verdict of the
    /// last run.
    pub state: String,
    /// A human-readable explanation of the state.
    pub message: String,
    /// The time of the next scheduled run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next_run_at: Option<String>,
    /// The first scheduled time since a run last passed or failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub due_at: Option<String>,
    /// The last value of the `shop-operator.io/run` annotation that the runner has processed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub request: Option<String>,
    /// The retained runs, newest first. A run that is in progress has no verdict.
    pub runs: Vec<Run>,
}

/// The record of one run of a drill.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Run {
    /// The sequence number of the run, starting at 1.
    pub number: u32,
    /// The time at which the run started, in RFC 3339 format.
    pub started_at: String,
    /// The action and its target, such as `nodeCut of node2, with demo-orders-1-0`.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub fault: String,
    /// The outcome of the run, which is absent while the run is in progress. `Passed` means that the hypothesis and all
    /// consistency checks held. `Failed` means that one of them did not hold, or that a stop condition was met.
    /// `Refused` means that the run was not allowed to start and nothing was injected. `Aborted` means that the run was
    /// interrupted before it had a result. `Error` means that the run was inconclusive, for example because the fault
    /// could not be injected.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub verdict: Option<Verdict>,
    /// A human-readable explanation of the outcome.
    pub message: String,
    /// The measurements taken during the run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub measured: Option<Measured>,
    /// The result of the restore test. It is set for a `restore` run that established whether the backups can be
    /// restored.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rehearsal: Option<Rehearsal>,
    /// The events of the run, in chronological order.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub timeline: Vec<Moment>,
    /// The name of the ConfigMap that contains the full report of the run, including the acknowledged orders.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub report: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Verdict {
    Passed,
    Failed,
    Refused,
    Aborted,
    // Also a word of a later version.
    #[serde(other)]
    Error,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Measured {
    /// The measured recovery time, in milliseconds. It is the longest period in which a shard acknowledged no order, or
    /// the targeted database no write.
    pub recovery_milliseconds: u64,
    /// The value of `hypothesis.recoveryTime` at the time of the run, in milliseconds.
    pub bound_milliseconds: u64,
    /// The number of synthetic orders that the shop acknowledged.
    pub acknowledged_orders: u32,
    /// The number of checkouts that received an error or no response. Each is retried with its original idempotency key
    /// at the end of the run.
    pub failed_checkouts: u32,
    /// The result of the consistency check of orders and payments. It is absent if the orders could not be read after
    /// the run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub books: Option<Books>,
    /// The number of split-brain writes: writes that an instance acknowledged although they began after the first write
    /// on its successor. It is absent unless the drill targeted a database.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub writes_of_second_primary: Option<u32>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Books {
    /// The number of acknowledged orders that are missing from the database.
    pub lost_orders: u32,
    /// The number of duplicate orders, that is, orders in excess of one per checkout.
    pub doubled_orders: u32,
    /// The number of orders that are not confirmed, or that do not have exactly one captured payment for their amount.
    pub unpaid_orders: u32,
}

/// One event in the timeline of a run.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Moment {
    /// The time since the start of the run, in milliseconds.
    pub milliseconds: u64,
    /// A human-readable description of the event.
    pub text: String,
}

/// A summary of one FailoverDrill that targets the shop.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct DrillSummary {
    /// The name of the FailoverDrill.
    pub name: String,
    /// The first scheduled time since a run last passed or failed, in RFC 3339 format.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub due_at: Option<String>,
    /// The most recent run that passed or failed, without its timeline.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_run: Option<Run>,
    /// The start time of the run in progress, in RFC 3339 format.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub running_since: Option<String>,
    /// The name of the database that the run in progress copies, if its action is `move`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub moves: Option<String>,
}

impl Action {
    pub const ALL: [Self; 13] = [
        Self::PodKill,
        Self::Switchover,
        Self::ProcessHang,
        Self::DiskHang,
        Self::SlowNetwork,
        Self::DependencyDown,
        Self::NodeCut,
        Self::NodeKill,
        Self::ZoneLoss,
        Self::RegionCut,
        Self::RegionLoss,
        Self::Restore,
        Self::Move,
    ];

    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|action| action.to_string() == name)
    }

    /// It lasts until it is taken back, which takes a privileged pod on the node.
    pub fn is_lasting(self) -> bool {
        !matches!(self, Self::PodKill | Self::Switchover | Self::Restore | Self::Move)
    }

    /// Whether it targets the link between two regions instead of a component.
    pub fn hits_region(self) -> bool {
        matches!(self, Self::RegionCut | Self::RegionLoss)
    }

    pub fn hits_node(self) -> bool {
        matches!(self, Self::NodeCut | Self::NodeKill | Self::ZoneLoss)
    }
}

impl fmt::Display for Action {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.serialize(out)
    }
}

impl Run {
    /// It has no fault, and may take hours.
    pub fn is_rehearsal(&self) -> bool {
        matches!(
            self.fault.split(' ').next().and_then(Action::named),
            Some(Action::Restore | Action::Move)
        )
    }
}

impl Verdict {
    /// It says something about the shop.
    pub fn is_result(self) -> bool {
        matches!(self, Self::Passed | Self::Failed)
    }
}

impl FailoverDrillStatus {
    pub fn under_way(&self) -> Option<&Run> {
        self.runs.first().filter(|run| run.verdict.is_none())
    }

    pub fn last_result(&self) -> Option<&Run> {
        self.runs.iter().find(|run| run.verdict.is_some_and(Verdict::is_result))
    }
}

impl Default for Hypothesis {
    fn default() -> Self {
        Self {
            recovery_time: "10s".into(),
            lost_orders: 0,
            restore_time: "30m".into(),
        }
    }
}

impl Default for Guards {
    fn default() -> Self {
        Self {
            redundancy: true,
            error_budget_left: 20,
            windows: Vec::new(),
        }
    }
}

impl Default for Stop {
    fn default() -> Self {
        Self {
            outage: "15s".into(),
            max_duration: "5m".into(),
        }
    }
}

fn number<const N: u16>() -> u16 {
    N
}

fn orders() -> String {
    shop_contract::database::ORDERS.into()
}

fn twenty_seconds() -> String {
    "20s".into()
}
