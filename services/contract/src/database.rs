//! The three databases. Each is owned by one role of the same name; its password lies in the shop's Secret.

pub const CATALOG: &str = "catalog";
pub const ORDERS: &str = "orders";
pub const PAYMENTS: &str = "payments";
pub const ALL: [&str; 3] = [CATALOG, ORDERS, PAYMENTS];

/// An advisory lock in each. Relays share it while they publish; the operator takes it for a restore point.
pub const RELAY_LOCK: i64 = i64::from_be_bytes(*b"shop.rly");
