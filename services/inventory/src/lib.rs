//! Stock: reserved at checkout, claimed when the order is paid, released when it is not; never more than there is.
//! Checkouts are reserved in batches by one statement (`batcher`). Everything else, and what that statement leaves, reads
//! the reservations, decides in pure code (`decide`) and writes (`store/execute`).
//! The stock is in the catalogue, or in the shards of the database `inventory` (`databases`).

pub mod batcher;
pub mod config;
pub mod databases;
pub mod decide;
pub mod http;
pub mod job;
pub mod reservation;
pub mod router;
pub mod start;
mod stock;
pub mod stock_slots;
pub mod store;

use sqlx::migrate::Migrator;

/// Keeps this service's schema version apart from those of others, whose tables are in the same database.
pub const MIGRATIONS_TABLE: &str = "inventory_migrations";

/// The tier that errors of this service itself name.
const SERVICE: &str = "service/inventory";

pub fn migrator() -> Migrator {
    shop_kit_postgres::migrations!("$CARGO_MANIFEST_DIR/migrations")
}

/// The tables of a shard of the database `inventory`.
pub fn shard_migrator() -> Migrator {
    shop_kit_postgres::migrations!("$CARGO_MANIFEST_DIR/shards/migrations")
}
