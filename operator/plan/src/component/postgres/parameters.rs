//! postgresql.conf, computed from memory, disk and connections; the user's own settings win. `shared_buffers` is in the
//! pod's template, so it comes together with the memory for it. Everything else is among Patroni's dynamic
//! settings, which reach all pods at once.
//! Formulas: the Postgres documentation's starting points (a quarter of memory for shared_buffers), kept conservative
//! because memory is a hard limit in a container.

use super::Database;
use crate::shop::Bytes;
use std::collections::BTreeMap;

const MIB: u64 = 1 << 20;
const GIB: u64 = 1 << 30;

/// Read when Postgres starts, and filled in the end whatever runs.
pub const SHARED_BUFFERS: &str = "shared_buffers";
pub const SLOT_LIMIT: &str = "max_slot_wal_keep_size";

/// `memory` and `disk`: what an instance may count on.
pub fn parameters(database: &Database, memory: Bytes, disk: Bytes) -> BTreeMap<String, String> {
    let fixed = FIXED
        .iter()
        .map(|(name, value)| ((*name).to_owned(), (*value).to_owned()));
    let sized = sized(database, memory, disk)
        .into_iter()
        .map(|(name, value)| (name.to_owned(), value));
    let user = database.parameters.clone();
    fixed.chain(sized).chain(user).collect()
}

/// What does not depend on size.
const FIXED: &[(&str, &str)] = &[
    // What it sets overrides the spec and Patroni on one member, even the wait for the standby, and nobody would know.
    ("allow_alter_system", "off"),
    // Backups need archiving, and moves need logical decoding. To switch them on later would
    // restart every database. Without backups each piece of WAL counts as archived at once, so none piles up.
    ("archive_command", "/bin/true"),
    ("archive_mode", "on"),
    ("wal_level", "logical"),
    ("checkpoint_completion_target", "0.9"),
    ("checkpoint_timeout", "15min"),
    // A transaction nobody ends holds back vacuum and a place in the pooler.
    ("idle_in_transaction_session_timeout", "60s"),
    ("jit", "off"),
    ("log_checkpoints", "off"),
    ("log_lock_waits", "on"),
    // Details of errors, statements and their parameters may hold mail addresses and passwords.
    ("log_error_verbosity", "terse"),
    ("log_min_error_statement", "panic"),
    ("log_parameter_max_length", "0"),
    ("max_replication_slots", "10"),
    ("max_wal_senders", "10"),
    ("password_encryption", "scram-sha-256"),
    ("random_page_cost", "1.1"),
    ("tcp_keepalives_count", "3"),
    ("tcp_keepalives_idle", "10"),
    ("tcp_keepalives_interval", "5"),
    ("wal_sender_timeout", "10s"),
    ("wal_receiver_timeout", "10s"),
    // A standby that is promoted just as it finds its primary gone may sleep through the request for so long.
    ("wal_retrieve_retry_interval", "500ms"),
];

fn sized(database: &Database, Bytes(memory): Bytes, Bytes(disk): Bytes) -> Vec<(&'static str, String)> {
    let work = memory / 4 / u64::from(database.max_connections.max(1));
    let wal = megabytes((disk / 8).clamp(64 * MIB, 8 * GIB));
    vec![
        ("max_connections", database.max_connections.to_string()),
        (SHARED_BUFFERS, megabytes((memory / 4).clamp(16 * MIB, 32 * GIB))),
        ("effective_cache_size", megabytes((memory / 2).max(32 * MIB))),
        ("maintenance_work_mem", megabytes((memory / 16).clamp(16 * MIB, GIB))),
        ("work_mem", megabytes(work.clamp(MIB, 64 * MIB))),
        ("min_wal_size", megabytes((disk / 32).clamp(32 * MIB, GIB))),
        ("max_wal_size", wal.clone()),
        // A former primary is rewound to where its last checkpoint began, which may be so long ago. Else it is cloned.
        ("wal_keep_size", wal),
        // A standby that stays away must not fill the primary's disk; when it returns it is cloned again.
        (SLOT_LIMIT, megabytes((disk / 4).max(128 * MIB))),
    ]
}

fn megabytes(bytes: u64) -> String {
    format!("{}MB", bytes / MIB)
}
