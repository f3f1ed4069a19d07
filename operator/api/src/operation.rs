//! The long-running operations of a shop, as its status lists them. See docs/operations.md.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A long-running operation that is in progress, is waiting or was refused.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct OperationStatus {
    /// The kind of operation: `Move`, `Restore`, `Upgrade`, `Restart`, `PasswordRotation`, `PaymentTransfer`,
    /// `StockTransfer`, `ContentTransfer`, `AnalyticsTransfer`, `RegionChange` or `Drill`. Later releases can add kinds.
    pub kind: String,
    /// What the operation acts on: a component such as `postgres/orders`, the name of a drill, or `shop`.
    pub target: String,
    /// The state of the operation. `Running` means that it has started. `Waiting` means that it continues automatically
    /// when the condition in `message` is met. `Refused` means that it does not start without your action.
    pub state: OperationState,
    /// The phase of a move, a restore, a transfer or a region change that has started.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub phase: Option<String>,
    /// A human-readable description of the progress, or of what the operation waits for.
    pub message: String,
    /// Instructions for cancelling the operation. They are absent if it cannot be cancelled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cancel: Option<String>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum OperationState {
    Waiting,
    Refused,
    #[default]
    #[serde(other)]
    Running,
}
