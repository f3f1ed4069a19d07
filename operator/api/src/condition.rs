//! Conditions in the shape of `metav1.Condition`, and the names used.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The shop can take orders. It is true when the most recent synthetic order was paid and confirmed in every shard.
pub const READY: &str = "Ready";
/// The current spec is valid and the operator can apply it. If false, the message lists the problems.
pub const VALID: &str = "Valid";
/// At least one component is not working as intended, whether or not customers are affected.
pub const DEGRADED: &str = "Degraded";
/// The shop stays available, and loses no acknowledged order, if any single node or volume is lost. If
/// `spec.failureDomain` is `Zone`, the same must hold for any single zone.
pub const REDUNDANT: &str = "Redundant";
/// A restore point from the last five minutes would survive the loss of the cluster. The condition is absent unless
/// `spec.backup` is set. It is unknown for external databases, which their provider backs up.
pub const RECOVERABLE: &str = "Recoverable";
/// Every database streams its changes from the active region to the standby region, and the regions agree on their
/// roles, so the shop can be evacuated. The condition is absent unless `spec.multiRegion` is set.
pub const REGION_REPLICATING: &str = "RegionReplicating";
/// Either region can be lost now without the loss of an acknowledged write, and without manual action. The
/// condition is absent unless `spec.multiRegion` is set.
pub const REGION_REDUNDANT: &str = "RegionRedundant";
/// All databases have been restored to the point in `spec.backup.restoreTo` or `spec.restoreFrom`. The condition is
/// absent unless one of these fields is set.
pub const RESTORED: &str = "Restored";
/// The components of the shop communicate with each other over TLS.
pub const ENCRYPTED: &str = "Encrypted";
/// Every gateway pod has applied the routes and policies of the spec. The condition follows the Gateway API condition
/// of the same name, and is also reported for each entry of `status.policies`.
pub const PROGRAMMED: &str = "Programmed";
/// No component is too small for its load, or is predicted to become too small within three months.
pub const CAPACITY_SUFFICIENT: &str = "CapacitySufficient";
/// Customers pay with real money, and Stripe accepts the shop's key. The condition is false for a shop that takes test
/// cards. It has no effect on [`READY`], on the health that GitOps tools report, or on upgrades.
pub const PAYMENTS_LIVE: &str = "PaymentsLive";
/// A traffic policy is valid. The condition is reported for each entry of `status.policies`, and follows the Gateway
/// API condition of the same name.
pub const ACCEPTED: &str = "Accepted";
/// The operator is still working to bring the shop to the desired state. Tools that use kstatus, such as Flux
/// and Helm, wait while this condition is true.
pub const RECONCILING: &str = "Reconciling";
/// The operator cannot make progress, for example because the spec was rejected or a pod cannot start. This usually
/// requires manual action. Tools that use kstatus report a failure while this condition is true.
pub const STALLED: &str = "Stalled";

/// [`READY`] is false because the most recent synthetic order failed.
pub const CHECKOUT_FAILS: &str = "CheckoutFails";
/// [`READY`] is false because `spec.suspend` is in effect. [`RECOVERABLE`], [`CAPACITY_SUFFICIENT`] and
/// [`PAYMENTS_LIVE`] use the same reason when they are unknown because the shop is suspended.
pub const SUSPENDED: &str = "Suspended";
/// [`READY`] is false, and [`RECOVERABLE`] is unknown, because this region is not the active one.
pub const REGION_INACTIVE: &str = "RegionInactive";
/// [`RECOVERABLE`] is unknown because the provider of the databases is responsible for their backups.
pub const EXTERNAL_DATABASES: &str = "ExternalDatabases";
/// [`RESTORED`] is false because a restore is in progress. The message describes the current step.
pub const RESTORING: &str = "Restoring";
/// [`ENCRYPTED`] has this reason while the certificate authority (CA) is being replaced and new certificates are rolled
/// out.
pub const REPLACING_AUTHORITY: &str = "ReplacingAuthority";
/// [`ENCRYPTED`] has this reason while the operator waits for the cert-manager issuer to sign new certificates.
pub const WAITING_FOR_ISSUER: &str = "WaitingForIssuer";
/// [`DEGRADED`] is true only because a rollout is in progress: the pods are ready, but some are still outdated.
pub const ROLLING_OUT: &str = "RollingOut";
/// [`REDUNDANT`] is true, also for the loss of a zone.
pub const SPREAD_OVER_ZONES: &str = "SpreadOverZones";
/// [`STALLED`] is true only because the node of one or more datastore pods has been lost.
pub const NODE_LOST: &str = "NodeLost";
/// Stripe refuses the secret key, so no customer can pay.
pub const KEY_REFUSED: &str = "KeyRefused";
/// One of the secret key and the publishable key is a test key and the other is a live key, so no customer can pay.
pub const KEY_MISMATCH: &str = "KeyMismatch";
/// Stripe cannot charge every amount in `spec.storefront.currency`, so checkouts and refunds are refused.
pub const CURRENCY_NOT_SUPPORTED: &str = "CurrencyNotSupported";
/// Payments are live, but `spec.policies.rateLimit` is missing or in shadow mode, so nothing limits the testing of
/// stolen cards.
pub const NO_RATE_LIMIT: &str = "NoRateLimit";

/// One aspect of the observed state, in the format of a standard Kubernetes condition.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Condition {
    /// The type of the condition, in CamelCase.
    #[serde(rename = "type")]
    pub kind: String,
    /// The status of the condition: `True`, `False` or `Unknown`.
    pub status: String,
    /// A machine-readable reason for the current status, in CamelCase.
    pub reason: String,
    /// A human-readable explanation of the current status. It can be empty.
    pub message: String,
    /// The time at which the status last changed, in RFC 3339 format.
    pub last_transition_time: String,
    /// The `metadata.generation` on which the condition is based.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub observed_generation: Option<i64>,
}
