//! Repairs: which event, sent again, lets an order go on. Decided here from facts alone, done in `send`. A repair writes
//! nothing but an event with a new id into the outbox of the service it belongs to; its consumers handle it like any event
//! that comes twice. What no event can repair is left to people.

mod event;
mod send;

pub use event::RepairEvent;
pub use send::send;

use crate::facts::{OrderFacts, OrderRow, PaymentRow, PaymentState, ReservationState, Seen};
use crate::invariant::Invariant;
use shop_contract::api::OrderStatus;
use shop_contract::event::{
    ORDER_CANCELLED, ORDER_CREDITED, ORDER_PLACED, PAYMENT_AUTHORIZED, PAYMENT_CAPTURED, PAYMENT_DECLINED,
    PAYMENT_DISPUTED, STOCK_CLAIMED, STOCK_REJECTED,
};

/// The kind of event to send, and why.
pub type Repair = (&'static str, &'static str);

/// `None` when no event would help.
pub fn repair_for(invariant: Invariant, facts: &OrderFacts) -> Option<Repair> {
    let order = match &facts.order {
        Seen::Known(order) => order,
        Seen::Absent => {
            return returnable(facts).map(|_| {
                (
                    ORDER_CANCELLED,
                    "no shard has the order: its money and its stock are returned",
                )
            });
        }
        Seen::Detached | Seen::Unknown(_) => return None,
    };
    let cancelled = order.status == OrderStatus::Cancelled;
    match invariant {
        Invariant::OrderSettled => next_step(order, facts),
        Invariant::PaidClaimed if has_claimable_line(order, facts) => {
            Some((PAYMENT_AUTHORIZED, "paid but not claimed: inventory claims it"))
        }
        Invariant::PaidClaimed if order.lines.iter().any(|it| order.record.restocked(it.product_id) > 0) => {
            Some((ORDER_CREDITED, "goods came back: inventory takes them"))
        }
        Invariant::PaidOnce
            if facts
                .payment
                .as_ref()
                .is_some_and(|it| it.credited_minor < order.record.credited_minor) =>
        {
            Some((ORDER_CREDITED, "goods came back: payment refunds them"))
        }
        Invariant::PaidOnce if facts.ledger.captures == 0 && all_claimed(order, facts) => {
            Some((STOCK_CLAIMED, "confirmed but not captured: payment captures it"))
        }
        Invariant::PaidOnce
            if facts
                .payment
                .as_ref()
                .is_some_and(|it| it.dispute != order.record.dispute) =>
        {
            Some((PAYMENT_DISPUTED, "the order does not know how its dispute stands"))
        }
        Invariant::PaidOnce if facts.payment.as_ref().is_some_and(|it| order.misses_review_of(it)) => {
            Some((PAYMENT_DISPUTED, "the order does not know how its fraud review stands"))
        }
        Invariant::CancelledReleased | Invariant::ReservationExpired if cancelled => Some((
            ORDER_CANCELLED,
            "cancelled: payment returns the money, inventory the stock",
        )),
        Invariant::ReservationExpired
        | Invariant::PaidOnce
        | Invariant::PaidClaimed
        | Invariant::CancelledReleased
        | Invariant::CapturedOnce
        | Invariant::StockLevel
        | Invariant::StockMovements
        | Invariant::OutboxFresh
        | Invariant::Money
        | Invariant::PaymentHasOrder => None,
    }
}

/// Its payment, if a cancellation would return money or stock.
pub fn returnable(facts: &OrderFacts) -> Option<&PaymentRow> {
    let payment = facts.payment.as_ref()?;
    let open = payment.state != PaymentState::Cancelled && (facts.ledger.holds() || !facts.claimed.is_empty());
    open.then_some(payment)
}

/// The event after the last step that is known to be done.
fn next_step(order: &OrderRow, facts: &OrderFacts) -> Option<Repair> {
    let Some(payment) = &facts.payment else {
        return Some((ORDER_PLACED, "payment does not know the order"));
    };
    let reservation = facts.reservation.as_ref().map(|row| row.state);
    match payment.state {
        PaymentState::New => Some((ORDER_PLACED, "payment does not know the order")),
        PaymentState::Declined | PaymentState::Voided => {
            Some((PAYMENT_DECLINED, "declined, but the order does not know it"))
        }
        PaymentState::Captured => Some((PAYMENT_CAPTURED, "captured, but the order does not know it")),
        PaymentState::Authorized if all_claimed(order, facts) => {
            Some((STOCK_CLAIMED, "claimed, but payment does not know it"))
        }
        PaymentState::Authorized if reservation == Some(ReservationState::Rejected) => {
            Some((STOCK_REJECTED, "rejected, but the order does not know it"))
        }
        PaymentState::Authorized => Some((PAYMENT_AUTHORIZED, "authorized, but inventory does not know it")),
        PaymentState::Pending | PaymentState::Refunded | PaymentState::Cancelled => None,
    }
}

fn all_claimed(order: &OrderRow, facts: &OrderFacts) -> bool {
    facts.claimed == order.quantities()
}

/// Whether a line was never sold and still can be. A returned line must not be sold again, and a rejected one cannot be.
fn has_claimable_line(order: &OrderRow, facts: &OrderFacts) -> bool {
    let lines_in = |state| facts.reservations().find(|row| row.state == state)?.lines.as_ref();
    let (claimed, rejected) = (
        lines_in(ReservationState::Claimed),
        lines_in(ReservationState::Rejected),
    );
    // Only the shards of `inventory` can claim some lines of an order without the others.
    let may_be_missing = facts.claimed.is_empty() || claimed.is_some();
    let decided = [claimed, rejected, Some(&facts.returned)];
    let is_open = |product: &_| {
        !facts.claimed.contains_key(product) && !decided.iter().flatten().any(|lines| lines.contains(product))
    };
    may_be_missing && order.quantities().keys().any(is_open)
}
