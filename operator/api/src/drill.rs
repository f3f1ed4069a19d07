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

/// A fault that is injected into a shop on purpose, while customers of its own measure recovery time and lost orders.
#[derive(CustomResource, Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[kube(group = "shop-operator.io", version = "v1alpha1", kind = "FailoverDrill", namespaced)]
#[kube(status = "FailoverDrillStatus", shortname = "drill", derive = "PartialEq")]
#[kube(doc = "A fault that is injected into a shop on purpose, once or on a schedule, and what it cost.")]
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
    /// The name of a ShopDeployment in the same namespace. It cannot be changed.
    #[schemars(length(min = 1, max = 30), extend("x-kubernetes-validations" = [rule::same_shop()]))]
    pub shop: String,
    /// What is done to which part.
    pub target: Target,
    /// What a run has to show in order to pass.
    #[serde(default)]
    pub hypothesis: Hypothesis,
    /// When a run is refused.
    #[serde(default)]
    pub guards: Guards,
    /// When a run is cut short.
    #[serde(default)]
    pub stop: Stop,
    /// When it runs, in the five fields of cron, such as `0 3 * * Mon-Fri`; default: only when somebody asks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 100), extend("x-kubernetes-validations" = [rule::five_fields()]))]
    pub schedule: Option<String>,
    /// Of `schedule`: a name of the IANA time zone database, such as `Europe/Berlin`; default `UTC`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 64))]
    pub time_zone: Option<String>,
    /// Its schedule does not count; default false. A run under way goes on.
    #[serde(default)]
    pub suspend: bool,
    /// Orders that the drill places each second in every shard, from 1 to 50; default 2.
    #[serde(default = "number::<2>")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 50)]))]
    pub orders_per_second: u16,
    /// Runs that are kept with their reports, from 1 to 50; default 10. The last one that passed or failed is kept besides.
    #[serde(default = "number::<10>")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 50)]))]
    pub history_limit: u16,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Target {
    /// `podKill` deletes the pod without a grace period; `switchover` has a primary hand over; `processHang` stops the pod's
    /// processes; `diskHang` freezes a primary's volume; `slowNetwork` loses a tenth of the pod's packets; `dependencyDown`
    /// refuses the clients of all pods of `redis`, `rabbitmq`, `kafka` or `opensearch`;
    /// `nodeCut` takes the network from the pod's node, with all
    /// that runs there; `nodeKill` also kills the shop's processes on it. `restore` is no fault: it rehearses a restore of
    /// the newest point in another namespace, by `hypothesis.restoreTime` and `guards.windows` alone. `move` copies a database to new
    /// servers, pauses it, compares both and deletes the copy. The chart's `drills.actions` must allow it.
    pub action: Action,
    /// A database (`orders`, `catalog`, `payments`), whose primary is hit, or any other part, such as `gateway`, `redis`,
    /// `rabbitmq` or `order-work`, of which each run hits the next pod; default `orders`.
    #[serde(default = "orders")]
    #[schemars(length(min = 1, max = 63))]
    pub component: String,
    /// Of a database, from 0; default: each run hits the next one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(max = 65535))]
    pub shard: Option<u16>,
    /// How long the fault lasts, from `5s` to `3m`; default `20s`. After `podKill` and `switchover`: how long customers go on at least.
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
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Hypothesis {
    /// The longest time in which a shard acknowledges no order, or the database that is hit no write (RTO); default `10s`.
    /// No checkout that begins later after the fault may fail.
    /// It has to be shorter than `stop.outage`, and than a fault that lasts.
    #[schemars(length(min = 2, max = 12), regex(pattern = DURATION))]
    #[schemars(extend("x-kubernetes-validations" = [rule::lasts(["1ms", "3m"])]))]
    pub recovery_time: String,
    /// Acknowledged orders that may be missing afterwards (RPO); default 0.
    #[schemars(range(max = 1_000_000))]
    pub lost_orders: u32,
    /// For `restore` and `move`: how long it may take until the copy sells or is verified, from `1m` to `12h`; default `30m`.
    #[schemars(length(min = 2, max = 12), regex(pattern = DURATION))]
    #[schemars(extend("x-kubernetes-validations" = [rule::lasts(["1m", "12h"])]))]
    pub restore_time: String,
}

/// Besides these, the shop has to be well, with no change and no other drill under way.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Guards {
    /// What is hit has a second pod, a primary has a synchronous standby, and the failover policy has a failover to spare;
    /// default true. With false a run may stop the shop, and lose real customers' orders.
    pub redundancy: bool,
    /// Percent of the checkouts' error budget that must be left; default 20, and 0 for no such guard. It holds only for a
    /// shop that has a store of metrics (`spec.observability`).
    #[schemars(extend("x-kubernetes-validations" = [rule::between(0, 100)]))]
    pub error_budget_left: u8,
    /// When a run may begin, at most 16; default: at any time.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    pub windows: Vec<MaintenanceWindow>,
}

/// Then the fault is taken back at once, the drill stops ordering, and the run has failed.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Stop {
    /// A shard has acknowledged no order, or the database that is hit no write, for so long; default `15s`.
    #[schemars(length(min = 2, max = 12), regex(pattern = DURATION))]
    #[schemars(extend("x-kubernetes-validations" = [rule::lasts(["2s", "3m"])]))]
    pub outage: String,
    /// The shop is not whole again so long after the fault began, up to `7m`; default `5m`.
    #[schemars(length(min = 2, max = 12), regex(pattern = DURATION))]
    #[schemars(extend("x-kubernetes-validations" = [rule::lasts(["10s", "7m"])]))]
    pub max_duration: String,
}

/// Times are in RFC 3339.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct FailoverDrillStatus {
    pub observed_generation: i64,
    /// `Invalid`, `Waiting` for a guard, `Running`, or the verdict of the last run; before the first `Idle`.
    pub state: String,
    pub message: String,
    /// By its schedule.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next_run_at: Option<String>,
    /// The first time of its schedule since a run last passed or failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub due_at: Option<String>,
    /// The value of the annotation `shop-operator.io/run` that was taken up last.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub request: Option<String>,
    /// The newest first; it has no verdict while it is under way.
    pub runs: Vec<Run>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Run {
    /// From 1.
    pub number: u32,
    pub started_at: String,
    /// Such as `nodeCut of node2, with demo-orders-1-0`.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub fault: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub verdict: Option<Verdict>,
    pub message: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub measured: Option<Measured>,
    /// Of a `restore` that has shown whether the backups are good.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rehearsal: Option<Rehearsal>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub timeline: Vec<Moment>,
    /// The ConfigMap that has all this, and the acknowledged orders.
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
    pub recovery_milliseconds: u64,
    /// `hypothesis.recoveryTime` as it was.
    pub bound_milliseconds: u64,
    pub acknowledged_orders: u32,
    /// Answered with an error, or not at all. Each is repeated under its key in the end.
    pub failed_checkouts: u32,
    /// Absent when the orders could not be read afterwards.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub books: Option<Books>,
    /// Writes that a member acknowledged although they began after its successor's first; absent unless a database was hit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub writes_of_second_primary: Option<u32>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Books {
    /// Acknowledged, and not there.
    pub lost_orders: u32,
    /// There, beyond one for each checkout.
    pub doubled_orders: u32,
    /// Not confirmed, or without exactly one captured payment of their amount.
    pub unpaid_orders: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Moment {
    /// Since the run began.
    pub milliseconds: u64,
    pub text: String,
}

/// What a shop's status says of one of its drills.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct DrillSummary {
    pub name: String,
    /// The first time of its schedule since a run last passed or failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub due_at: Option<String>,
    /// The last one that passed or failed, without its timeline.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_run: Option<Run>,
    /// When the run began that is under way.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub running_since: Option<String>,
    /// The database whose move that run rehearses.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub moves: Option<String>,
}

impl Action {
    pub const ALL: [Self; 10] = [
        Self::PodKill,
        Self::Switchover,
        Self::ProcessHang,
        Self::DiskHang,
        Self::SlowNetwork,
        Self::DependencyDown,
        Self::NodeCut,
        Self::NodeKill,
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

    pub fn hits_node(self) -> bool {
        matches!(self, Self::NodeCut | Self::NodeKill)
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
