//! The status of a transfer of data into other databases. See docs/payments-in-shards.md and docs/stock-database.md.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The state of an online transfer of data into another database.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct TransferStatus {
    /// The phase of the transfer. In `Waiting`, no data has changed. In `Preparing`, the new database gets its tables.
    /// `Copying` fills them, `Verifying` checks that nothing is missing there, and `Completed` means that the new
    /// database has all of the data.
    pub phase: TransferPhase,
    /// A human-readable description of the progress, or of what the transfer waits for.
    pub message: String,
    /// True until the transfer of an existing shop has completed. The former database keeps its derived resources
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
