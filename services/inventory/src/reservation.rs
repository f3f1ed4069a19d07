//! What an order holds of the stock. Plain data.

use serde::{Deserialize, Serialize};
use shop_contract::api::{OrderLine, PricedLine};
use shop_kit_postgres::Time;
use std::collections::BTreeMap;
use uuid::Uuid;

/// A quantity of one product.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Line {
    pub product: Uuid,
    pub quantity: i32,
}

/// Units from one slot of a product.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Allocation {
    pub product: Uuid,
    pub slot: i16,
    pub quantity: i32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum State {
    /// Held for an order that is not paid yet.
    Reserved,
    /// Sold.
    Claimed,
    /// Given back, because the order was cancelled.
    Released,
    /// Given back, because the order was not placed, or not paid in time. A late payment may still claim stock that is
    /// free.
    Expired,
    /// Paid too late, when nothing was left.
    Rejected,
    /// Cancelled before it reserved.
    Tombstone,
}

shop_contract::text_enum!(State);

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reservation {
    pub order: Uuid,
    pub state: State,
    /// What is held, or was.
    pub allocations: Vec<Allocation>,
    /// Set by the database when the reservation is written.
    pub expires_at: Option<Time>,
}

impl Reservation {
    pub fn new(order: Uuid, state: State) -> Self {
        Self {
            order,
            state,
            allocations: Vec::new(),
            expires_at: None,
        }
    }

    pub fn in_state(self, state: State) -> Self {
        Self { state, ..self }
    }

    /// Whether it was made for these lines.
    pub fn is_for(&self, lines: &[Line]) -> bool {
        quantities(lines.iter().map(|line| (line.product, line.quantity))) == self.quantities()
    }

    /// Units by product.
    pub fn quantities(&self) -> BTreeMap<Uuid, i32> {
        quantities(self.allocations.iter().map(|part| (part.product, part.quantity)))
    }
}

fn quantities(parts: impl Iterator<Item = (Uuid, i32)>) -> BTreeMap<Uuid, i32> {
    parts.fold(BTreeMap::new(), |mut sums, (product, quantity)| {
        *sums.entry(product).or_insert(0) += quantity;
        sums
    })
}

impl Line {
    fn new(product: Uuid, quantity: u32) -> Self {
        Self {
            product,
            quantity: i32::try_from(quantity).unwrap_or(i32::MAX),
        }
    }
}

impl From<&OrderLine> for Line {
    fn from(line: &OrderLine) -> Self {
        Self::new(line.product_id, line.quantity)
    }
}

impl From<&PricedLine> for Line {
    fn from(line: &PricedLine) -> Self {
        Self::new(line.product_id, line.quantity)
    }
}
