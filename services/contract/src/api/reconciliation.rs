//! Bodies of `/api/v1/reconciliation`: what the comparison of orders, stock and payments found and repaired.

use serde::{Deserialize, Serialize};
use uuid::Uuid;

pub const AUDIT: &str = "/api/v1/reconciliation/audit";

/// `GET /api/v1/reconciliation`.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Reconciliation {
    pub invariants: Vec<InvariantState>,
    /// Open findings, oldest first; at most 200 are listed.
    pub findings: Vec<Finding>,
    /// Sums of all orders, each day as it was when it was last checked.
    pub totals: Vec<MoneyTotal>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct InvariantState {
    pub name: String,
    /// What has to hold.
    pub meaning: String,
    /// Findings that have lasted long enough to count.
    pub violations: u64,
    /// RFC 3339; absent before the first check.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub checked_at: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Finding {
    pub invariant: String,
    /// `order/<id>`, `product/<id>`, `outbox/<database>/<table>` or `currency/<code>`.
    pub object: String,
    pub detail: String,
    /// False while it may be work in progress.
    pub lasting: bool,
    /// RFC 3339.
    pub first_seen: String,
    pub last_seen: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct MoneyTotal {
    pub currency: String,
    pub orders: u64,
    /// Of confirmed, shipped and delivered orders in all shards, less what was refunded of them.
    pub confirmed_minor: i64,
    pub captured_minor: i64,
    pub refunded_minor: i64,
}

/// An entry of `GET /api/v1/reconciliation/audit`: something that was repaired.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct AuditEntry {
    pub id: Uuid,
    /// RFC 3339.
    pub at: String,
    pub invariant: String,
    pub object: String,
    /// What was done, such as `emit payment.captured into payment_outbox`.
    pub action: String,
    pub why: String,
    /// What the databases said before.
    #[serde(default)]
    pub before: serde_json::Value,
    /// What they said when the finding was resolved; absent until then.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<serde_json::Value>,
    /// Why the repair itself failed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
}
