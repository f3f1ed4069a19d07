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
    /// If true, a move copies and verifies the data but does not cut over to the new servers. It also holds the cutover
    /// back to the old servers when a move is undone. Defaults to false.
    pub hold: bool,
    /// How long a cutover may take to pause the database and drain its open transactions, from `50ms` to `3s`. An
    /// attempt that takes longer is aborted and retried. Clients can wait longer than this, because resuming also takes
    /// time. Defaults to `400ms`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 2, max = 12), regex(pattern = DURATION))]
    #[schemars(extend("x-kubernetes-validations" = [rule::lasts(MAX_PAUSE)]))]
    pub max_pause: Option<String>,
    /// How long the old servers keep replicating from the new ones after the cutover, so that the move can be undone.
    /// The range is `2m` to `720h`. Afterwards, the old servers are deleted. Their volumes are deleted once the new
    /// servers have their standbys and backups. Defaults to `24h`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 2, max = 12), regex(pattern = DURATION))]
    #[schemars(extend("x-kubernetes-validations" = [rule::lasts(UNDO_WINDOW)]))]
    pub undo_window: Option<String>,
}

/// The progress of the online migration of one database to new servers.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct MoveStatus {
    /// The name of the database.
    pub database: String,
    /// A summary of what the move changes, such as `2 → 4 shards`.
    pub change: String,
    /// The phase of the move. The new servers start in `Preparing`, receive the data in `Copying`, and are compared
    /// with the old servers in `Verifying`. In `Verified`, the move waits until the cutover is allowed. `Switching` is
    /// the cutover, and `Switched` lasts for the undo window. A move ends as `Completed`, or as `Cancelled` if it was
    /// undone. The servers that no longer serve are then deleted with their volumes.
    pub phase: Phase,
    /// A human-readable description of the progress.
    pub message: String,
    /// True if a problem blocks the move. `message` describes the problem.
    pub is_stuck: bool,
    /// True if the new servers are serving traffic.
    pub is_switched: bool,
    /// True if the move has cut over at least once, even if it has been undone since.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_cut_over: bool,
    /// The percentage of the data that has been copied, estimated from its size in bytes.
    pub copied_percent: u8,
    /// The number of rows that were checked in the last comparison of the old and new servers.
    pub verified_rows: u64,
    /// The longest time for which the move paused the database, in milliseconds.
    pub pause_milliseconds: u64,
    /// The distribution of data and traffic over the shards before and after the move.
    pub shards: Vec<Share>,
    /// The lowest shard index that a later move can use.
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

/// The share of data and traffic of one old or new shard.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Share {
    /// The index of the shard.
    pub index: u16,
    /// True for a shard that the move creates, and false for a shard that it replaces.
    pub is_new: bool,
    /// The first bucket in the range of customer buckets that the shard holds.
    pub first_bucket: u16,
    /// The last bucket in the range of customer buckets that the shard holds, inclusive.
    pub last_bucket: u16,
    /// The size of the shard when the move began, in MiB. For a new shard, it is an estimate.
    pub mebibytes: u64,
    /// The shard's share of the orders placed in the week before the move, in percent.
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
