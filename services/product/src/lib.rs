//! The catalogue: shows, lists and finds products, and lets merchants change them. Reads come from Redis, and from Postgres
//! when Redis has no answer.

pub mod cache;
pub mod config;
pub mod content;
pub mod edit;
pub mod file;
pub mod http;
pub mod job;
mod names;
pub mod offer_source;
pub mod picture;
pub mod router;
mod save;
pub mod search;
pub mod session;
pub mod start;
pub mod store;
pub mod validate;

use shop_kit_events::Tables;
use sqlx::migrate::Migrator;

/// Versions of this service's tables; other services have theirs in the same database.
pub const MIGRATIONS_TABLE: &str = "product_migrations";
pub const TABLES: Tables = Tables {
    outbox: "product_outbox",
    inbox: "product_inbox",
};
pub const IDEMPOTENCY: &str = "product_idempotency";

pub fn migrator() -> Migrator {
    shop_kit_postgres::migrations!("$CARGO_MANIFEST_DIR/migrations")
}

/// The tables in each shard of the database `content`.
pub fn shard_migrator() -> Migrator {
    shop_kit_postgres::migrations!("$CARGO_MANIFEST_DIR/shards/migrations")
}
