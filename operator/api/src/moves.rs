//! A database moves to new servers when its shards, its version or its kind of volume change. See docs/moves.md.

use crate::policy::DURATION;
use crate::rule;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use shop_contract::shard_map::{Address, ShardMap};
use std::ops::Range;

/// Keys of a move's ConfigMap. The operator writes the first, its mover the second.
pub const ORDER_FILE: &str = "order.json";
pub const REPORT_FILE: &str = "report.json";
/// Major versions of PostgreSQL, the default first.
pub const VERSIONS: [u16; 2] = [17, 18];
/// A kubelet may take 90 s to give a pod the new shard map.
pub const UNDO_WINDOW: [&str; 2] = ["2m", "720h"];
pub const MAX_PAUSE: [&str; 2] = ["50ms", "3s"];

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Moves {
    /// Copy and verify, but do not switch yet; default false.
    pub hold: bool,
    /// An attempt that cannot stop and drain a database in this time is given up and repeated; default `400ms`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 2, max = 12), regex(pattern = DURATION))]
    #[schemars(extend("x-kubernetes-validations" = [rule::lasts(MAX_PAUSE)]))]
    pub max_pause: Option<String>,
    /// For so long after the switch the former servers follow the new ones. Then they are deleted with their volumes; default `24h`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 2, max = 12), regex(pattern = DURATION))]
    #[schemars(extend("x-kubernetes-validations" = [rule::lasts(UNDO_WINDOW)]))]
    pub undo_window: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct MoveStatus {
    pub database: String,
    /// Such as `2 → 4 shards`.
    pub change: String,
    pub phase: Phase,
    pub message: String,
    /// The message names a fault.
    pub is_stuck: bool,
    /// The new servers serve.
    pub is_switched: bool,
    /// An estimate by bytes.
    pub copied_percent: u8,
    /// By the last comparison of both sides.
    pub verified_rows: u64,
    /// The longest time for which it was closed.
    pub pause_milliseconds: u64,
    /// Each shard before and after.
    pub shards: Vec<Share>,
    /// No later move numbers its shards below this.
    pub next_index: u16,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Phase {
    Copying,
    Verifying,
    Verified,
    Switching,
    Switched,
    Completed,
    Cancelled,
    #[default]
    #[serde(other)]
    Preparing,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Share {
    pub index: u16,
    pub is_new: bool,
    pub first_bucket: u16,
    pub last_bucket: u16,
    /// When the move began; for a new shard an estimate.
    pub mebibytes: u64,
    /// Of the orders of the week before.
    pub traffic_percent: u8,
}

/// The servers that hold one copy of a database.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Layout {
    /// The index of its first shard.
    pub first: u16,
    pub shards: u16,
    pub version: u16,
    pub revision: u16,
}

/// What a mover is to do.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Order {
    pub database: String,
    pub from: Layout,
    pub to: Layout,
    /// Pooler and primary of each shard of both.
    pub addresses: Vec<(Address, Address)>,
    /// Of each new server.
    pub volume_bytes: u64,
    /// Of the published shard map.
    pub generation: u64,
    /// The former servers are to serve in the end.
    pub undo: bool,
    /// The new servers start on volumes that existed before this ShopDeployment did, and may hold the only copy of the data.
    #[serde(default)]
    pub is_adopted: bool,
    /// Why it may not switch now.
    pub hold: Option<String>,
    pub max_pause_milliseconds: u64,
    pub undo_seconds: i64,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Report {
    /// The first index of the new servers.
    pub id: u16,
    pub map: Option<ShardMap>,
    pub status: MoveStatus,
}

impl Phase {
    pub fn has_ended(self) -> bool {
        matches!(self, Self::Completed | Self::Cancelled)
    }
}

impl Layout {
    /// That of servers which do not tell theirs.
    pub fn original(shards: u16) -> Self {
        Self {
            first: 0,
            shards,
            version: VERSIONS[0],
            revision: 0,
        }
    }

    pub fn indexes(self) -> Range<u16> {
        self.first..self.first.saturating_add(self.shards)
    }
}
