//! What the databases say, as plain values: the input of every check and every repair.

use crate::check::Limits;
use serde::{Deserialize, Serialize};
use shop_contract::api::fulfillment::OrderRecord;
use shop_contract::api::payment::DisputeStatus;
use shop_contract::api::{CancelReason, OrderStatus, PricedLine};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Seen<T> {
    /// Every source that could have it answered, and none has it.
    Absent,
    /// It would be in a month whose partitions are detached.
    Detached,
    /// These tiers did not answer.
    Unknown(String),
    Known(T),
}

/// All that is known of one order.
#[derive(Clone, Debug, Serialize)]
pub struct OrderFacts {
    pub id: Uuid,
    /// Since its id was made, which is when the customer placed it.
    pub age_seconds: i64,
    pub order: Seen<OrderRow>,
    pub payment: Option<PaymentRow>,
    pub ledger: Ledger,
    pub reservation: Option<ReservationRow>,
    /// Units taken from the stock and not returned, by product, according to the stock movements.
    pub claimed: BTreeMap<Uuid, i64>,
    /// The products of which all claimed units were returned.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub returned: BTreeSet<Uuid>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct OrderRow {
    pub shard: u16,
    pub user: Uuid,
    pub status: OrderStatus,
    pub total_minor: i64,
    pub currency: String,
    pub cancel_reason: Option<CancelReason>,
    pub synthetic: bool,
    pub created_at: String,
    /// Since its status last changed.
    pub status_seconds: i64,
    pub lines: Vec<PricedLine>,
    #[serde(skip)]
    pub record: OrderRecord,
    #[serde(skip)]
    pub payment_token: String,
}

/// Several states of `payments.state` are one here.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PaymentState {
    /// It has not heard that its order was placed.
    New,
    /// The provider has not answered.
    #[serde(alias = "authorizing", alias = "capturing", alias = "voiding")]
    Pending,
    Authorized,
    Declined,
    #[serde(alias = "refunding")]
    Captured,
    Voided,
    Refunded,
    /// The order was cancelled before its payment began.
    #[serde(alias = "tombstone")]
    Cancelled,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct PaymentRow {
    pub id: Uuid,
    pub user: Uuid,
    pub state: PaymentState,
    pub amount_minor: i64,
    pub currency: String,
    pub refunded_minor: i64,
    /// A refund is under way: the provider may have done it already.
    pub refunding: bool,
    /// Of the order's credits, those it has heard of.
    pub credited_minor: i64,
    pub dispute: Option<DisputeStatus>,
    pub in_review: bool,
    pub test_payment: bool,
    /// It has heard that its order is.
    pub cancelled: bool,
    pub reason: Option<String>,
    pub lines: Vec<PricedLine>,
    pub synthetic: bool,
}

/// Sums of the provider's own ledger for one order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Ledger {
    pub authorizations: i64,
    pub voids: i64,
    pub captures: i64,
    pub captured_minor: i64,
    pub refunded_minor: i64,
}

/// Several states of `inventory_reservations.state` are one here.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ReservationState {
    Reserved,
    Claimed,
    #[serde(alias = "expired", alias = "tombstone")]
    Released,
    Rejected,
}

shop_contract::text_enum!(PaymentState, ReservationState);

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ReservationRow {
    pub state: ReservationState,
    pub quantities: BTreeMap<Uuid, i64>,
    /// Since it expired; negative before.
    pub expired_seconds: i64,
    /// The products of the lines that are in this state, if each line has a row of its own, as in the database `inventory`.
    #[serde(skip)]
    pub lines: Option<BTreeSet<Uuid>>,
    /// The order's remaining lines, with one entry for each state.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub other_states: Vec<ReservationRow>,
}

/// One product's stock, and the sums of its movements and reservations. Claimed units have left `on_hand`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct StockFacts {
    pub product: Uuid,
    pub on_hand: i64,
    pub reserved: i64,
    pub movements: i64,
    pub reservations: i64,
}

/// The events an outbox has not published.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct OutboxFacts {
    /// Such as `outbox/orders/0/outbox`.
    pub object: String,
    pub waiting: i64,
    pub oldest_seconds: i64,
    pub oldest_kind: String,
}

impl Ledger {
    pub fn net_minor(&self) -> i64 {
        self.captured_minor - self.refunded_minor
    }

    /// Whether the provider still has money of the customer, or an authorization.
    pub fn holds(&self) -> bool {
        self.net_minor() != 0 || (self.captures == 0 && self.authorizations > self.voids)
    }
}

impl OrderFacts {
    pub fn refunded_minor(&self) -> i64 {
        self.payment.as_ref().map_or(0, |payment| payment.refunded_minor)
    }

    /// The operator's synthetic orders are not checked: each service removes its rows in its own time.
    pub fn synthetic(&self) -> bool {
        let order = matches!(&self.order, Seen::Known(order) if order.synthetic);
        order || self.payment.as_ref().is_some_and(|payment| payment.synthetic)
    }

    /// Whether one database may already show a payment or a refund that another does not show yet.
    pub fn in_progress(&self, limits: &Limits) -> bool {
        let order = match &self.order {
            Seen::Known(order) => order.status == OrderStatus::Placed || order.status_seconds < limits.order_seconds,
            Seen::Absent | Seen::Detached | Seen::Unknown(_) => false,
        };
        let in_progress = |payment: &PaymentRow| {
            payment.refunding || matches!(payment.state, PaymentState::New | PaymentState::Pending)
        };
        order || self.payment.as_ref().is_some_and(in_progress)
    }

    /// One entry for each state that a line of the order is in.
    pub fn reservations(&self) -> impl Iterator<Item = &ReservationRow> {
        let first = self.reservation.iter();
        first.flat_map(|first| std::iter::once(first).chain(&first.other_states))
    }

    /// Units reserved and not claimed, by product.
    pub fn reserved(&self) -> BTreeMap<Uuid, i64> {
        let reserved = |row: &&ReservationRow| row.state == ReservationState::Reserved;
        let reservation = self.reservations().find(reserved);
        reservation.map(|row| row.quantities.clone()).unwrap_or_default()
    }
}

impl OrderRow {
    /// Whether the order is held, or free to be shipped, although its payment says otherwise.
    pub fn misses_review_of(&self, payment: &PaymentRow) -> bool {
        matches!(self.status, OrderStatus::Confirmed | OrderStatus::Packing)
            && self.record.in_review != payment.in_review
    }

    /// Units ordered and not put back into stock, by product.
    pub fn quantities(&self) -> BTreeMap<Uuid, i64> {
        let mut quantities = BTreeMap::new();
        for line in &self.lines {
            *quantities.entry(line.product_id).or_default() +=
                i64::from(line.quantity) - i64::from(self.record.restocked(line.product_id));
        }
        quantities.retain(|_, units| *units > 0);
        quantities
    }

    /// What the customer should have paid in the end, after `refunded` was given back.
    pub fn due_minor(&self, refunded: i64) -> i64 {
        match self.status {
            OrderStatus::Confirmed | OrderStatus::Packing | OrderStatus::Shipped | OrderStatus::Delivered => {
                self.total_minor - refunded
            }
            OrderStatus::Placed | OrderStatus::Cancelled => 0,
        }
    }
}
