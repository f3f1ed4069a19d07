//! What may be done with an order, line by line. In: the order and an action. Out: its new record, and what follows; or the
//! refusal. No database. See docs/fulfillment.md.

use crate::lines;
use crate::state::{Input, Next, State, next};
use crate::store::row::OrderView;
use axum::http::StatusCode;
use shop_contract::api::OrderLine;
use shop_contract::api::fulfillment::{
    NewShipment, ReceiveReturn, RequestReturn, Return, ReturnStatus, Shipment, units,
};
use shop_contract::api::order::{PackingLine, SoldLine};
use shop_contract::api::payment::DisputeStatus;
use shop_contract::event::{
    ORDER_LINES_CANCELLED, ORDER_RETURN_REFUSED, ORDER_RETURN_REQUESTED, ORDER_RETURNED, ORDER_SHIPPED, OrderPart,
};
use shop_contract::problem::FieldError;
use shop_kit_http::ApiError;
use shop_kit_postgres::Time;
use uuid::Uuid;

/// Of one order.
const MAX_RETURNS: usize = 20;

#[derive(Clone, Debug)]
pub enum Action {
    /// Of the whole order.
    Move(Input),
    Ship(NewShipment),
    CancelLines(Vec<OrderLine>),
    RequestReturn(RequestReturn),
    ReceiveReturn(Uuid, ReceiveReturn),
    RefuseReturn(Uuid),
    AwaitAuthentication,
    /// What the payment says, perhaps late.
    Reversed {
        refunded_minor: i64,
        dispute: Option<DisputeStatus>,
    },
}

#[derive(Debug, Default)]
pub struct Outcome {
    pub to: Option<State>,
    /// With the kind of its event.
    pub part: Option<(&'static str, OrderPart)>,
}

/// After an error the order must not be written.
pub fn apply(order: &mut OrderView, state: State, action: Action) -> Result<Outcome, ApiError> {
    let mut edit = Edit {
        order,
        state,
        outcome: Outcome::default(),
    };
    match action {
        Action::Move(Input::Ship) if is_open(state) => edit.ship(NewShipment::default())?,
        Action::Move(input) => edit.step(input)?,
        Action::Ship(shipment) => edit.ship(shipment)?,
        Action::CancelLines(lines) => edit.cancel_lines(lines)?,
        Action::RequestReturn(request) => edit.request_return(request)?,
        Action::ReceiveReturn(id, how) => edit.receive_return(id, &how)?,
        Action::RefuseReturn(id) => edit.refuse_return(id)?,
        Action::AwaitAuthentication => edit.order.record.authentication_required = state == State::Placed,
        Action::Reversed {
            refunded_minor,
            dispute,
        } => edit.reversed(refunded_minor, dispute)?,
    }
    Ok(edit.outcome)
}

pub fn left_to_ship(order: &OrderView, state: State) -> Vec<OrderLine> {
    let gone = || {
        order
            .record
            .shipments
            .iter()
            .flat_map(|it| &it.lines)
            .chain(&order.record.cancelled_lines)
    };
    each_line(order, |line| {
        if is_open(state) {
            line.quantity - units(gone(), line.product_id)
        } else {
            0
        }
    })
}

/// The units that have not gone back into stock.
pub fn kept(order: &OrderView) -> Vec<OrderLine> {
    each_line(order, |line| line.quantity - order.record.restocked(line.product_id))
}

pub fn named(order: &OrderView, lines: &[OrderLine]) -> Vec<PackingLine> {
    let named = order.lines.iter().map(|sold| PackingLine {
        product_id: sold.product_id,
        name: sold.name.clone(),
        sku: sold.sku.clone(),
        quantity: units(lines, sold.product_id),
    });
    named.filter(|it| it.quantity > 0).collect()
}

pub fn each_line(order: &OrderView, quantity: impl Fn(&SoldLine) -> u32) -> Vec<OrderLine> {
    let lines = order.lines.iter().map(|it| OrderLine {
        product_id: it.product_id,
        quantity: quantity(it),
    });
    lines.filter(|it| it.quantity > 0).collect()
}

fn is_open(state: State) -> bool {
    matches!(state, State::Confirmed | State::Packing)
}

fn within(lines: &[OrderLine], most: &[OrderLine], what: &str) -> Result<(), ApiError> {
    ApiError::reject_if_any(lines::validate(lines, true))?;
    let too_many = |(index, line): (usize, &OrderLine)| {
        let most = units(most, line.product_id);
        (line.quantity > most).then(|| {
            FieldError::new(
                format!("/lines/{index}/quantity"),
                format!("only {most} of this product can be {what}"),
            )
        })
    };
    ApiError::reject_if_any(lines.iter().enumerate().filter_map(too_many).collect())
}

struct Edit<'a> {
    order: &'a mut OrderView,
    /// Before the action.
    state: State,
    outcome: Outcome,
}

impl Edit<'_> {
    fn require(&self, holds: bool, rule: &str) -> Result<(), ApiError> {
        let detail = || format!("order {} is {}: {rule}", self.order.id, self.order.status);
        if holds {
            Ok(())
        } else {
            Err(ApiError::new(StatusCode::CONFLICT, "order-state", detail()))
        }
    }

    fn require_undisputed(&self) -> Result<(), ApiError> {
        self.require(
            self.order.record.dispute != Some(DisputeStatus::Open),
            "its payment is disputed",
        )
    }

    fn step(&mut self, input: Input) -> Result<(), ApiError> {
        let rule = match input {
            Input::Pack | Input::Ship => "only confirmed orders are packed and shipped",
            Input::Deliver => "only shipped orders are delivered",
            Input::CancelByCustomer => "orders are cancelled before they are packed",
            _ => "orders are cancelled before they are shipped",
        };
        let next = next(self.state, input);
        self.require(next != Next::Refused, rule)?;
        let Next::To(to) = next else { return Ok(()) };
        self.outcome.to = Some(to);
        match to {
            State::Packing => self.require_undisputed(),
            State::Cancelled(_) => self.require(
                self.order.record.shipments.is_empty(),
                "a part is shipped, so cancel the other lines",
            ),
            _ => Ok(()),
        }
    }

    fn left(&self) -> Vec<OrderLine> {
        left_to_ship(self.order, self.state)
    }

    fn tell(&mut self, kind: &'static str, id: Uuid, lines: &[OrderLine]) -> &mut OrderPart {
        let part = OrderPart {
            id,
            lines: named(self.order, lines),
            tracking: None,
            credited_minor: 0,
            more_to_ship: !self.left().is_empty(),
        };
        &mut self.outcome.part.insert((kind, part)).1
    }

    fn ship(&mut self, NewShipment { lines, tracking }: NewShipment) -> Result<(), ApiError> {
        self.require(is_open(self.state), "nothing is left to ship")?;
        self.require_undisputed()?;
        let (id, lines) = (Uuid::now_v7(), lines.unwrap_or_else(|| self.left()));
        within(&lines, &self.left(), "shipped")?;
        let shipment = Shipment {
            id,
            lines: lines.clone(),
            tracking: tracking.clone(),
            created_at: Time::now().to_string(),
        };
        self.order.record.shipments.push(shipment);
        self.tell(ORDER_SHIPPED, id, &lines).tracking = tracking;
        self.step(if self.left().is_empty() {
            Input::Ship
        } else {
            Input::Pack
        })
    }

    fn cancel_lines(&mut self, lines: Vec<OrderLine>) -> Result<(), ApiError> {
        self.require(
            is_open(self.state),
            "lines are cancelled after payment and before shipment",
        )?;
        within(&lines, &self.left(), "cancelled")?;
        let is_all = self.left().iter().all(|it| lines.contains(it));
        if is_all && self.order.record.shipments.is_empty() {
            return self.step(Input::CancelBySupport);
        }
        let worth = self.worth(&lines);
        self.order.record.credited_minor += worth;
        self.order.record.cancelled_lines.extend(lines.iter().cloned());
        self.tell(ORDER_LINES_CANCELLED, Uuid::now_v7(), &lines).credited_minor = worth;
        if is_all { self.step(Input::Ship) } else { Ok(()) }
    }

    /// Units that were cancelled, or are in returns of these statuses.
    fn given_up(&self, product: Uuid, statuses: &[ReturnStatus]) -> u32 {
        let returns = self
            .order
            .record
            .returns
            .iter()
            .filter(|it| statuses.contains(&it.status));
        units(
            returns
                .flat_map(|it| &it.lines)
                .chain(&self.order.record.cancelled_lines),
            product,
        )
    }

    /// Their share of what was paid, so that all shares add up to it. Shipping comes back with the last unit.
    fn worth(&self, lines: &[OrderLine]) -> i64 {
        let (mut worth, mut is_all) = (0, true);
        for sold in &self.order.lines {
            let share = |units: u32| sold.total_minor * i64::from(units) / i64::from(sold.quantity);
            let before = self.given_up(sold.product_id, &[ReturnStatus::Received]);
            let after = before + units(lines, sold.product_id);
            worth += share(after) - share(before);
            is_all &= after == sold.quantity;
        }
        worth
            + self
                .order
                .charges
                .shipping
                .as_ref()
                .filter(|_| is_all)
                .map_or(0, |it| it.total_minor)
    }

    fn request_return(&mut self, RequestReturn { lines, reason }: RequestReturn) -> Result<(), ApiError> {
        self.require(
            matches!(self.state, State::Packing | State::Shipped | State::Delivered),
            "nothing of it was shipped",
        )?;
        self.require(
            self.order.record.returns.len() < MAX_RETURNS,
            "it has had too many returns",
        )?;
        let (left, open) = (self.left(), [ReturnStatus::Requested, ReturnStatus::Received]);
        let at_home = |it: &SoldLine| it.quantity - units(&left, it.product_id) - self.given_up(it.product_id, &open);
        within(&lines, &each_line(self.order, at_home), "returned")?;
        let id = self.tell(ORDER_RETURN_REQUESTED, Uuid::now_v7(), &lines).id;
        self.order.record.returns.push(Return {
            id,
            status: ReturnStatus::Requested,
            lines,
            reason,
            restocked: false,
            created_at: Time::now().to_string(),
        });
        Ok(())
    }

    /// Its position and lines.
    fn undecided(&self, id: Uuid) -> Result<(usize, Vec<OrderLine>), ApiError> {
        let found = self.order.record.returns.iter().enumerate().find(|(_, it)| it.id == id);
        let (index, found) = found.ok_or_else(|| ApiError::not_found(format!("the order has no return {id}")))?;
        self.require(
            found.status == ReturnStatus::Requested,
            "this return was received or refused already",
        )?;
        Ok((index, found.lines.clone()))
    }

    fn receive_return(&mut self, id: Uuid, how: &ReceiveReturn) -> Result<(), ApiError> {
        let (index, lines) = self.undecided(id)?;
        let worth = self.worth(&lines);
        let credit = how.refund_minor.unwrap_or(worth);
        if !(0..=worth).contains(&credit) {
            return Err(ApiError::invalid_field(
                "/refund_minor",
                format!("must be between 0 and {worth}, which was paid"),
            ));
        }
        let record = &mut self.order.record;
        (record.returns[index].status, record.returns[index].restocked) = (ReturnStatus::Received, how.restock);
        record.credited_minor += credit;
        let left = self.order.total_minor - self.order.record.refunded_minor;
        self.tell(ORDER_RETURNED, id, &lines).credited_minor = credit.min(left);
        Ok(())
    }

    fn refuse_return(&mut self, id: Uuid) -> Result<(), ApiError> {
        let (index, lines) = self.undecided(id)?;
        self.order.record.returns[index].status = ReturnStatus::Refused;
        self.tell(ORDER_RETURN_REFUSED, id, &lines);
        Ok(())
    }

    /// Nothing more is shipped once all money has gone back, unless what is left was free.
    fn reversed(&mut self, refunded_minor: i64, dispute: Option<DisputeStatus>) -> Result<(), ApiError> {
        let record = &mut self.order.record;
        (record.refunded_minor, record.dispute) = (
            record.refunded_minor.max(refunded_minor),
            record
                .dispute
                .filter(|it| *it == DisputeStatus::Lost)
                .or(dispute)
                .or(record.dispute),
        );
        match refunded_minor >= self.order.total_minor && refunded_minor > record.credited_minor {
            true if record.shipments.is_empty() => self.step(Input::Refunded),
            true if is_open(self.state) => self.cancel_lines(self.left()),
            _ => Ok(()),
        }
    }
}
