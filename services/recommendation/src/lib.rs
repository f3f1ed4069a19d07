//! Recommendations, from orders and clicks, and the merchant's analytics, counted from all events. Both only read
//! what other services publish: without this service a shop sells as before.
//!
//! A shop with an event stream learns a [`model`]. Every shop counts what is bought together.
//! That is item-to-item collaborative filtering (Linden, Smith, York: "Amazon.com Recommendations", IEEE
//! Internet Computing 7(1), 2003), with orders in the place of customers. The similarity of two products is the cosine
//! `together / sqrt(orders of one * orders of other)`. A pair seen rarely says little, so the cosine is shrunk by
//! `together / (together + 3)` (as in Bell and Koren, ICDM 2007). Only counts are stored, and counts are sums: neither the
//! order of events nor their repetition changes them.

pub mod analytics;
pub mod best_sellers;
pub mod config;
pub mod databases;
pub mod http;
pub mod job;
pub mod model;
pub mod purchases;
pub mod refunds;
pub mod router;
pub mod start;
pub mod store;

use shop_kit_events::Tables;
use sqlx::migrate::Migrator;

/// Versions of this service's tables; other services have theirs in the same database.
pub const MIGRATIONS_TABLE: &str = "recommendation_migrations";
/// This service publishes nothing, so it has no outbox.
pub const TABLES: Tables = Tables {
    outbox: "",
    inbox: "recommendation_inbox",
};

pub fn migrator() -> Migrator {
    shop_kit_postgres::migrations!("$CARGO_MANIFEST_DIR/migrations")
}
