//! The state machine of an order. In: its state, and an event or command. Out: the next state, no change, or a refusal.
//! Pure. Events may arrive in any order and more than once: from `placed` and `confirmed` they only lead forward
//! (`placed` < `confirmed` < `cancelled`), and one that arrives too late changes nothing, because payment and inventory
//! learn of a cancellation from `order.cancelled` and undo their part.

use shop_contract::api::{CancelReason, OrderStatus};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum State {
    Placed,
    Confirmed,
    Packing,
    Shipped,
    Delivered,
    Cancelled(CancelReason),
}

/// The first four are events of other services, the others commands of people.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Input {
    PaymentCaptured,
    PaymentDeclined,
    StockRejected,
    /// In full.
    Refunded,
    CancelByCustomer,
    CancelBySupport,
    Pack,
    /// The last of it.
    Ship,
    Deliver,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Next {
    To(State),
    /// It happened before, or no longer matters.
    Unchanged,
    /// This state does not allow the command.
    Refused,
}

pub fn next(state: State, input: Input) -> Next {
    match input {
        Input::PaymentCaptured => match state {
            State::Placed => Next::To(State::Confirmed),
            State::Confirmed | State::Packing | State::Shipped | State::Delivered | State::Cancelled(_) => {
                Next::Unchanged
            }
        },
        Input::PaymentDeclined => cancel(state, CancelReason::PaymentDeclined, Next::Unchanged),
        Input::StockRejected => cancel(state, CancelReason::OutOfStock, Next::Unchanged),
        Input::Refunded => cancel(state, CancelReason::Refunded, Next::Unchanged),
        Input::CancelByCustomer if state == State::Packing => Next::Refused,
        Input::CancelByCustomer => cancel(state, CancelReason::Customer, Next::Refused),
        Input::CancelBySupport => cancel(state, CancelReason::Support, Next::Refused),
        Input::Pack => match state {
            State::Confirmed => Next::To(State::Packing),
            State::Packing => Next::Unchanged,
            State::Placed | State::Shipped | State::Delivered | State::Cancelled(_) => Next::Refused,
        },
        Input::Ship => match state {
            State::Confirmed | State::Packing => Next::To(State::Shipped),
            State::Shipped | State::Delivered => Next::Unchanged,
            State::Placed | State::Cancelled(_) => Next::Refused,
        },
        Input::Deliver => match state {
            State::Shipped => Next::To(State::Delivered),
            State::Delivered => Next::Unchanged,
            State::Placed | State::Confirmed | State::Packing | State::Cancelled(_) => Next::Refused,
        },
    }
}

/// The first reason stays. `too_late` is the answer once the order was shipped.
fn cancel(state: State, reason: CancelReason, too_late: Next) -> Next {
    match state {
        State::Placed | State::Confirmed | State::Packing => Next::To(State::Cancelled(reason)),
        State::Cancelled(_) => Next::Unchanged,
        State::Shipped | State::Delivered => too_late,
    }
}

impl State {
    /// `None` for a status and a reason that do not belong together.
    pub fn of(status: OrderStatus, reason: Option<CancelReason>) -> Option<Self> {
        match (status, reason) {
            (OrderStatus::Placed, None) => Some(Self::Placed),
            (OrderStatus::Confirmed, None) => Some(Self::Confirmed),
            (OrderStatus::Packing, None) => Some(Self::Packing),
            (OrderStatus::Shipped, None) => Some(Self::Shipped),
            (OrderStatus::Delivered, None) => Some(Self::Delivered),
            (OrderStatus::Cancelled, Some(reason)) => Some(Self::Cancelled(reason)),
            (_, Some(_)) | (OrderStatus::Cancelled, None) => None,
        }
    }

    pub fn status(self) -> OrderStatus {
        match self {
            Self::Placed => OrderStatus::Placed,
            Self::Confirmed => OrderStatus::Confirmed,
            Self::Packing => OrderStatus::Packing,
            Self::Shipped => OrderStatus::Shipped,
            Self::Delivered => OrderStatus::Delivered,
            Self::Cancelled(_) => OrderStatus::Cancelled,
        }
    }

    pub fn reason(self) -> Option<CancelReason> {
        match self {
            Self::Cancelled(reason) => Some(reason),
            Self::Placed | Self::Confirmed | Self::Packing | Self::Shipped | Self::Delivered => None,
        }
    }
}
