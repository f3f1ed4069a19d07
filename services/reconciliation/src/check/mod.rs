//! Facts in, findings out. Pure: no clock, no database. A finding says what does not hold now; only one that lasts is a
//! violation, which is decided where findings are stored.

mod money;
mod order;
mod outbox;
mod stock;

pub use money::{Sums, check_money, currency_object};
pub use order::check_order;
pub use outbox::check_outbox;
pub use stock::check_stock;

use crate::invariant::Invariant;
use serde::Serialize;
use uuid::Uuid;

/// Something that does not hold.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Finding {
    pub invariant: Invariant,
    pub object: String,
    pub detail: String,
}

/// How long work may take before it is late.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    pub order_seconds: i64,
    pub outbox_seconds: i64,
    /// After a reservation expired.
    pub reservation_seconds: i64,
    /// An order that is in no shard is refunded without asking only up to this age.
    pub absent_seconds: i64,
    /// Orders; with 0 nothing is repaired.
    pub repairs_per_hour: u16,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            order_seconds: 180,
            outbox_seconds: 60,
            reservation_seconds: 300,
            absent_seconds: 30 * 24 * 3600,
            repairs_per_hour: 100,
        }
    }
}

pub fn order_object(id: Uuid) -> String {
    format!("order/{id}")
}

pub fn product_object(id: Uuid) -> String {
    format!("product/{id}")
}
