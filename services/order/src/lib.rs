//! Carts and orders, in the customer's shard. A checkout writes an order together with its event; afterwards events of
//! payment and inventory, and people, move it from state to state (`state`). The program reads the environment;
//! everything here gets what it needs as arguments.

pub mod checkout;
pub mod circuit_breaker;
pub mod config;
pub mod credit;
pub mod fulfillment;
pub mod http;
pub mod job;
pub mod lines;
pub mod metrics;
pub mod outbox_limit;
pub mod payment_token;
pub mod period;
pub mod prices;
pub mod progress;
pub mod provider;
pub mod quote;
pub mod router;
pub mod service_client;
pub mod spreadsheet;
pub mod start;
pub mod state;
pub mod stock;
pub mod store;
pub mod tax_split;
mod unpaid_limit;
mod voucher_limit;

use sqlx::migrate::Migrator;

/// Keeps this service's schema version apart from that of `user`, whose tables are in the same database.
pub const MIGRATIONS_TABLE: &str = "order_migrations";

/// The tier that errors of this service itself name.
const SERVICE: &str = "service/order";

pub fn migrator() -> Migrator {
    shop_kit_postgres::migrations!("$CARGO_MANIFEST_DIR/migrations")
}
