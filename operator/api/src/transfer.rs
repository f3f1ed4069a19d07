//! The status of the transfer of payments into the shards. See docs/payments-in-shards.md.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The state of the transfer of payments into the shards of `orders`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct TransferStatus {
    /// The phase of the transfer. In `Waiting`, no data has changed and the edit can be reverted. In `Preparing`, the
    /// shards get their tables. From `Copying` on, payments are written only to the shards. `Verifying` checks that none
    /// is missing there, and `Completed` means that the shards have all payments.
    pub phase: TransferPhase,
    /// A human-readable description of the progress, or of what the transfer waits for.
    pub message: String,
    /// True until the transfer of an existing shop has completed. The database `payments` keeps its derived resources
    /// meanwhile.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub source_in_use: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum TransferPhase {
    #[default]
    Waiting,
    Copying,
    Verifying,
    Completed,
    #[serde(other)]
    Preparing,
}

impl TransferStatus {
    /// Whether the workers have been allowed to begin, after which the transfer cannot be cancelled.
    pub fn has_begun(&self) -> bool {
        self.phase != TransferPhase::Waiting
    }

    pub fn is_running(&self) -> bool {
        self.has_begun() && self.phase != TransferPhase::Completed
    }
}
