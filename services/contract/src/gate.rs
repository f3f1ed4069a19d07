//! How a database keeps services out while it moves, and tells them where to go. See docs/decisions/moves.md.

use crate::shard_map::ShardMap;
use serde::{Deserialize, Serialize};

/// An advisory lock that every transaction shares. Whoever has it alone knows that none is under way.
pub const LOCK: i64 = 8316019239545168244;
/// An SQL expression: whether services may go on. If so, that holds until the transaction ends.
pub const ENTER: &str =
    "pg_try_advisory_xact_lock_shared(8316019239545168244) and has_schema_privilege('public', 'usage')";
/// An SQL expression: the [`Note`] as JSON, or null.
pub const NOTE: &str =
    "(select shobj_description(oid, 'pg_database') from pg_database where datname = current_database())";
/// The `application_name` of a session that changes tables.
pub const MIGRATION: &str = "shop-migration";

/// The comment of a database that has taken part in a move.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Note {
    /// Its first and its last.
    pub buckets: Option<(u16, u16)>,
    /// Who serves. A database without shards has all buckets.
    pub map: Option<ShardMap>,
}

impl Note {
    /// Any other comment says nothing.
    pub fn parse(comment: Option<&str>) -> Self {
        comment.and_then(|it| serde_json::from_str(it).ok()).unwrap_or_default()
    }
}
