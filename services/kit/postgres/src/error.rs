//! What may go wrong in a store, with its tier. Sorted by what a caller does next: try again later, or give up.

use crate::database::shard_of_tier;
use shop_kit_http::ApiError;
use std::sync::Arc;

/// What PgBouncer says to a client that has no server. The code, 08P01, does not tell: a server that was lost in the middle
/// of a statement has the same one.
const NO_SERVER: [&str; 4] = [
    "client_idle_timeout",
    "server login has been failing",
    "query_wait_timeout",
    "server shutting down",
];

const READ_ONLY: &str = "25006";

#[derive(Clone, Debug, thiserror::Error)]
pub enum StoreError {
    /// The tier does not answer, or only for reading: the same statement may succeed later.
    #[error("{tier} is unavailable: {detail}")]
    Unavailable { tier: Arc<str>, detail: String },
    /// The tier is there, but the statement took longer than it may. Trying another server would only do the work
    /// twice.
    #[error("{tier} took too long: {detail}")]
    TimedOut { tier: Arc<str>, detail: String },
    /// The statement itself failed.
    #[error("{tier} refused a statement: {detail}")]
    Failed { tier: Arc<str>, detail: String },
}

/// A statement without an answer.
#[derive(Debug)]
pub struct Unanswered {
    pub error: sqlx::Error,
    /// If not, it was certainly not executed.
    pub sent: bool,
}

/// What is wrong with the shard map, or with the shards it names.
#[derive(Clone, Debug, thiserror::Error)]
#[error("{0}")]
pub struct ShardsError(pub(crate) String);

impl StoreError {
    pub fn tier(&self) -> &Arc<str> {
        match self {
            Self::Unavailable { tier, .. } | Self::TimedOut { tier, .. } | Self::Failed { tier, .. } => tier,
        }
    }

    /// Whether the same statement may succeed later: the tier was away, or had no time for it.
    pub fn is_unavailable(&self) -> bool {
        matches!(self, Self::Unavailable { .. } | Self::TimedOut { .. })
    }

    pub(crate) fn of(tier: &Arc<str>, error: &sqlx::Error) -> Self {
        let (tier, detail) = (tier.clone(), error.to_string());
        if timed_out(error) {
            Self::TimedOut { tier, detail }
        } else if unavailable(error) {
            Self::Unavailable { tier, detail }
        } else {
            Self::Failed { tier, detail }
        }
    }
}

impl From<StoreError> for ApiError {
    fn from(error: StoreError) -> Self {
        match &error {
            StoreError::Unavailable { tier, .. } => {
                tracing::warn!(tier = &**tier, shard = shard_of_tier(tier), "{error}");
                Self::unavailable(&**tier, format!("{tier} does not answer"))
            }
            StoreError::TimedOut { tier, .. } => {
                tracing::warn!(tier = &**tier, shard = shard_of_tier(tier), "{error}");
                Self::too_slow(&**tier, format!("{tier} was not done in time"))
            }
            StoreError::Failed { tier, .. } => Self::internal(&**tier, &error),
        }
    }
}

impl Unanswered {
    pub(crate) fn unsent(error: sqlx::Error) -> Self {
        Self { error, sent: false }
    }
}

/// Whether the statement certainly had no effect and may have one later, on another connection: there was no server for
/// it, or only a former primary, which is read-only.
pub(crate) fn not_executed(error: &sqlx::Error) -> bool {
    let Some(error) = error.as_database_error() else {
        return false;
    };
    match error.code().as_deref() {
        Some(READ_ONLY | "53300" | "57P03") => true,
        Some("08P01") => NO_SERVER.iter().any(|text| error.message().starts_with(text)),
        _ => false,
    }
}

/// A database that is closed for a move knows no table, function or type.
pub(crate) fn may_be_closed(error: &sqlx::Error) -> bool {
    let code = error.as_database_error().and_then(|error| error.code());
    matches!(code.as_deref(), Some("42P01" | "42883" | "42704" | "42501"))
}

/// What a former primary answers to a statement that writes.
pub(crate) fn is_read_only(error: &sqlx::Error) -> bool {
    let code = error.as_database_error().and_then(|error| error.code());
    code.as_deref() == Some(READ_ONLY)
}

/// The server ended the statement after its time limit.
fn timed_out(error: &sqlx::Error) -> bool {
    let code = error.as_database_error().and_then(|error| error.code());
    code.is_some_and(|code| code == "57014")
}

fn unavailable(error: &sqlx::Error) -> bool {
    match error {
        sqlx::Error::Io(_)
        | sqlx::Error::PoolTimedOut
        | sqlx::Error::PoolClosed
        | sqlx::Error::WorkerCrashed
        | sqlx::Error::Protocol(_)
        | sqlx::Error::Tls(_) => true,
        sqlx::Error::Database(error) => error.code().is_some_and(|code| is_transient(&code)),
        _ => false,
    }
}

/// SQLSTATEs of a server that starts, stops, fails over or is full, of one that did not get a lock in time, and of
/// PgBouncer without a server (08P01, 58000).
fn is_transient(code: &str) -> bool {
    let class = ["08", "53", "57", "58", "28", "40"];
    let (read_only, unknown_database, lock_timeout) = (READ_ONLY, "3D000", "55P03");
    [read_only, unknown_database, lock_timeout].contains(&code) || class.iter().any(|class| code.starts_with(class))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_tier_and_the_way_on_are_told() {
        let tier: Arc<str> = "postgres/orders/1".into();
        let lost = StoreError::of(&tier, &sqlx::Error::PoolTimedOut);
        assert!(lost.is_unavailable());
        let shown = ApiError::from(lost);
        assert_eq!(
            (shown.status.as_u16(), shown.tier.as_deref()),
            (503, Some("postgres/orders/1"))
        );
        let shown = ApiError::from(StoreError::of(&tier, &sqlx::Error::RowNotFound));
        assert_eq!(
            (shown.status.as_u16(), shown.tier.as_deref()),
            (500, Some("postgres/orders/1"))
        );
    }

    #[test]
    fn a_demoted_primary_and_a_starting_server_pass() {
        assert!(
            ["25006", "55P03", "57P03", "08006", "53300", "40001"]
                .iter()
                .all(|code| is_transient(code))
        );
        assert!(!["23505", "42P01", "22001"].iter().any(|code| is_transient(code)));
    }
}
