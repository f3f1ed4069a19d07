//! Payments: one per order, authorized when it is placed, captured once when its stock is claimed, voided or refunded when it
//! is cancelled. The provider is called outside of transactions: that a call is due is written before it, its outcome after
//! it, and a call that was lost in between is made again under the same key.

pub mod config;
pub mod databases;
pub mod effects;
pub mod http;
pub mod job;
pub mod machine;
pub mod metrics;
mod pace;
pub mod provider;
pub mod router;
pub mod signature;
pub mod start;
pub mod store;
pub mod wake;
pub mod webhook;

use shop_kit_events::Tables;
use sqlx::migrate::Migrator;

/// Versions of this service's tables; `reconciliation` has its own in the same database.
pub const MIGRATIONS_TABLE: &str = "payment_migrations";
pub const TABLES: Tables = Tables {
    outbox: "payment_outbox",
    inbox: "payment_inbox",
};
pub const IDEMPOTENCY: &str = "payment_idempotency";

pub fn migrator() -> Migrator {
    shop_kit_postgres::migrations!("$CARGO_MANIFEST_DIR/migrations")
}

/// The tables in a shard of `orders`. Only a shop that stores its payments there has them.
pub fn shard_migrator() -> Migrator {
    shop_kit_postgres::migrations!("$CARGO_MANIFEST_DIR/shards/migrations")
}
