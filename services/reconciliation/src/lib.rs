//! Reconciliation: compares orders, stock and payments all the time, reports what does not agree, and repairs what sending an
//! event again can repair. Reads every database; writes its own tables and the outboxes of the services it repairs. `check`,
//! `repair` and `facts` are pure; `read`, `store` and `repair::send` do the input and output.

pub mod check;
pub mod config;
pub mod day;
pub mod facts;
pub mod http;
pub mod invariant;
pub mod job;
pub mod metrics;
pub mod read;
pub mod repair;
pub mod router;
pub mod start;
pub mod store;

use sqlx::migrate::Migrator;

/// Versions of this service's tables; `payment` has its own in the same database.
pub const MIGRATIONS_TABLE: &str = "reconciliation_migrations";

pub fn migrator() -> Migrator {
    shop_kit_postgres::migrations!("$CARGO_MANIFEST_DIR/migrations")
}
