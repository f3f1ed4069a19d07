//! The databases. Each is owned by one role of the same name; its password lies in the shop's Secret.

pub const CATALOG: &str = "catalog";
pub const ORDERS: &str = "orders";
pub const PAYMENTS: &str = "payments";
/// Only in a shop that has `spec.postgres.inventory`. It is sharded by product, in equal ranges of buckets.
pub const INVENTORY: &str = "inventory";
/// Only in a shop that has `spec.postgres.content`. It has the descriptions and the history of products, and is sharded like
/// [`INVENTORY`].
pub const CONTENT: &str = "content";
/// Only in a shop that has `spec.postgres.analytics`. It has the tables of the service `recommendation`, and no shards.
pub const ANALYTICS: &str = "analytics";
/// The databases that every shop has.
pub const ALL: [&str; 3] = [CATALOG, ORDERS, PAYMENTS];
/// The databases that a shop can have.
pub const KNOWN: [&str; 6] = [CATALOG, ORDERS, PAYMENTS, INVENTORY, CONTENT, ANALYTICS];
/// The databases whose rows are placed by their column `product_id`.
pub const SHARDED_BY_PRODUCT: [&str; 2] = [INVENTORY, CONTENT];

/// The ledger's IDs in the database `inventory` begin here. Lower ones were copied from `catalog`.
pub const FIRST_OWN_MOVEMENT: i64 = 1 << 50;

/// An advisory lock in each. Relays share it while they publish; the operator takes it for a restore point.
pub const RELAY_LOCK: i64 = i64::from_be_bytes(*b"shop.rly");
