//! Conditions in the shape of `metav1.Condition`, and the names used.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Customers can buy: the last synthetic order passed.
pub const READY: &str = "Ready";
/// The spec as it is now can be carried out.
pub const VALID: &str = "Valid";
/// Some part does not serve as it should, whether or not customers notice.
pub const DEGRADED: &str = "Degraded";
/// Customers go on buying, and no acknowledged order is lost, when any one node or volume is lost.
pub const REDUNDANT: &str = "Redundant";
/// A restore point of the last five minutes would outlive the cluster. Absent without `spec.backup`.
pub const RECOVERABLE: &str = "Recoverable";
/// All databases have the point of `spec.backup.restoreTo` or `spec.restoreFrom`. Absent without either.
pub const RESTORED: &str = "Restored";
/// Its parts talk by TLS.
pub const ENCRYPTED: &str = "Encrypted";
/// Every gateway has the routes and policies of the spec in force, as in the Gateway API.
pub const PROGRAMMED: &str = "Programmed";
/// No part is too small for its load, or will be within three months.
pub const CAPACITY_SUFFICIENT: &str = "CapacitySufficient";
/// Of one policy: nothing is wrong with it, as in the Gateway API.
pub const ACCEPTED: &str = "Accepted";
/// kstatus (Flux, Argo CD, Helm) waits on these two: true only while it is so.
pub const RECONCILING: &str = "Reconciling";
pub const STALLED: &str = "Stalled";

/// Reason of [`READY`] when a synthetic order fails.
pub const CHECKOUT_FAILS: &str = "CheckoutFails";
/// Reason of [`READY`] while the shop is run by a spec with `suspend`.
pub const SUSPENDED: &str = "Suspended";
/// Reason of [`RESTORED`] while nothing is in the way.
pub const RESTORING: &str = "Restoring";
/// Reasons of [`ENCRYPTED`] while new certificates are on their way.
pub const REPLACING_AUTHORITY: &str = "ReplacingAuthority";
pub const WAITING_FOR_ISSUER: &str = "WaitingForIssuer";
/// The reason of [`DEGRADED`] while nothing is wrong but former pods among ready ones.
pub const ROLLING_OUT: &str = "RollingOut";
/// The reason of `Stalled` while nothing is in the way but members whose node is lost.
pub const NODE_LOST: &str = "NodeLost";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Condition {
    #[serde(rename = "type")]
    pub kind: String,
    /// `True`, `False` or `Unknown`.
    pub status: String,
    pub reason: String,
    pub message: String,
    pub last_transition_time: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub observed_generation: Option<i64>,
}
