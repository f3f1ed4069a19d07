//! SQL of this service, one file per noun or operation. Transactions lock in one order, so that they cannot deadlock: first
//! reservations by order id, then slots by product and slot. They then insert new reservations, and inbox entries last.

pub mod availability;
pub mod change;
pub mod comparison;
pub mod copy;
pub mod count;
pub mod execute;
pub mod expiry;
pub mod movement;
pub mod reservation;
pub mod reserve;
pub mod save;
pub mod session;
pub mod slot;
pub mod snapshot;
pub mod survey;
pub mod transfer;

use crate::reservation::Reservation;
use shop_kit_events::Tables;
use uuid::Uuid;

/// The part of an order that one row of `inventory_reservations` stands for: the line of this product in a shard, or `None` for
/// the whole order in the catalogue.
pub type Part = Option<Uuid>;
/// A product, and the line that an order has of it in a shard.
pub type Held = (Uuid, Reservation);

pub const TABLES: Tables = Tables {
    outbox: "inventory_outbox",
    inbox: "inventory_inbox",
};
/// The table of answers kept for an Idempotency-Key.
pub const IDEMPOTENCY: &str = "inventory_idempotency";
