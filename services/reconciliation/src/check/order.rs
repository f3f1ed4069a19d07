//! Everything that has to hold for one order, whichever databases it spans.

use super::{Finding, Limits, order_object};
use crate::facts::{OrderFacts, OrderRow, PaymentState, ReservationRow, ReservationState, Seen};
use crate::invariant::Invariant;
use shop_contract::api::payment::DisputeStatus;
use shop_contract::api::{OrderStatus, RESERVATION_TTL};

/// `None` when a shard did not answer that may have the order.
pub fn check_order(facts: &OrderFacts, limits: &Limits) -> Option<Vec<Finding>> {
    if facts.synthetic() {
        return Some(Vec::new());
    }
    let mut check = Check {
        facts,
        limits,
        findings: Vec::new(),
    };
    match &facts.order {
        Seen::Unknown(_) => return None,
        Seen::Detached => {}
        Seen::Absent => check.absent(),
        Seen::Known(order) => {
            match order.status {
                OrderStatus::Placed => check.placed(order),
                OrderStatus::Confirmed | OrderStatus::Packing | OrderStatus::Shipped | OrderStatus::Delivered => {
                    check.confirmed(order)
                }
                OrderStatus::Cancelled => check.cancelled(order),
            }
            let is_paid = facts.ledger.net_minor() > 0 || (order.total_minor == 0 && facts.ledger.captures > 0);
            let has_credits = !order.record.returns.is_empty() || !order.record.cancelled_lines.is_empty();
            // After half a year inventory has forgotten the order, and takes nothing back.
            let has_stock = if has_credits {
                facts.reservation.is_some()
            } else {
                is_paid
            };
            if order.status != OrderStatus::Cancelled && has_stock {
                check.claimed(order);
            }
        }
    }
    check.captured();
    facts.reservations().for_each(|row| check.reserved(row));
    Some(check.findings)
}

struct Check<'a> {
    facts: &'a OrderFacts,
    limits: &'a Limits,
    findings: Vec<Finding>,
}

impl Check<'_> {
    fn add(&mut self, invariant: Invariant, detail: String) {
        self.findings.push(Finding {
            invariant,
            object: order_object(self.facts.id),
            detail,
        });
    }

    fn absent(&mut self) {
        let (facts, age) = (self.facts, self.facts.age_seconds);
        if age < self.limits.order_seconds {
            return;
        }
        if let Some(payment) = facts.payment.as_ref().filter(|_| facts.ledger.holds()) {
            let detail = format!(
                "no shard has the order, but payment {} of customer {} has {} {} (captured {}, refunded {})",
                payment.id,
                payment.user,
                payment.amount_minor,
                payment.currency,
                facts.ledger.captured_minor,
                facts.ledger.refunded_minor
            );
            self.add(Invariant::PaymentHasOrder, detail);
        }
        if !facts.claimed.is_empty() {
            let detail = format!("no shard has the order, but it has claimed {:?}", facts.claimed);
            self.add(Invariant::CancelledReleased, detail);
        }
    }

    fn placed(&mut self, order: &OrderRow) {
        let age = self.facts.age_seconds;
        let at_the_bank = if order.record.authentication_required {
            RESERVATION_TTL.as_secs() as i64
        } else {
            0
        };
        if age > self.limits.order_seconds + at_the_bank {
            let payment = self.facts.payment.as_ref().map(|payment| payment.state);
            let detail = format!(
                "placed {age} s ago in shard {}, payment {payment:?}, claimed {:?}",
                order.shard, self.facts.claimed
            );
            self.add(Invariant::OrderSettled, detail);
        }
    }

    fn confirmed(&mut self, order: &OrderRow) {
        let (ledger, refunded) = (self.facts.ledger, self.facts.refunded_minor());
        let exact = ledger.captured_minor == order.total_minor && ledger.refunded_minor == refunded;
        if ledger.captures != 1 || !exact {
            let detail = format!(
                "{} with a total of {} {} and refunds of {refunded}, but the provider captured {} in {} captures and refunded {}",
                order.status,
                order.total_minor,
                order.currency,
                ledger.captured_minor,
                ledger.captures,
                ledger.refunded_minor
            );
            self.add(Invariant::PaidOnce, detail);
        }
        // It was cancelled, or lost and refunded, and a restore has brought it back; or it has not heard of its refund.
        let is_returned = refunded > order.record.credited_minor && ledger.net_minor() == 0;
        let is_cancelled = self.facts.payment.as_ref().is_some_and(|it| it.cancelled);
        if matches!(order.status, OrderStatus::Confirmed | OrderStatus::Packing) && (is_returned || is_cancelled) {
            self.add(
                Invariant::PaidOnce,
                "confirmed, but its money was returned: cancel it".into(),
            );
        }
        if let Some(dispute) = self.facts.payment.as_ref().and_then(|it| it.dispute)
            && Some(dispute) != order.record.dispute
        {
            self.add(
                Invariant::PaidOnce,
                format!("its dispute is {dispute}, which the order does not know"),
            );
        }
        if let Some(payment) = self.facts.payment.as_ref().filter(|it| order.misses_review_of(it)) {
            let status = if payment.in_review { "open" } else { "closed" };
            let detail = format!("its fraud review is {status}, which the order does not know");
            self.add(Invariant::PaidOnce, detail);
        }
        let told = order.record.refunded_minor;
        if told > refunded && self.facts.payment.as_ref().is_some_and(|it| !it.refunding) {
            self.add(
                Invariant::PaidOnce,
                format!(
                    "refunds of {told} were granted, but the bank has sent {} back",
                    told - refunded
                ),
            );
        }
        let credited = order.record.credited_minor;
        if let Some(payment) = &self.facts.payment
            && (payment.credited_minor != credited || (refunded < credited && !payment.refunding))
        {
            let detail = format!(
                "{credited} were granted for returns and cancelled lines; payment has heard of {} and refunded {refunded}",
                payment.credited_minor
            );
            self.add(Invariant::PaidOnce, detail);
        }
        if let Some(payment) = &self.facts.payment
            && payment.currency != order.currency
        {
            let detail = format!("ordered in {}, paid in {}", order.currency, payment.currency);
            self.add(Invariant::PaidOnce, detail);
        }
    }

    fn claimed(&mut self, order: &OrderRow) {
        let (claimed, ordered) = (&self.facts.claimed, order.quantities());
        if *claimed != ordered {
            let detail = format!("paid, ordered {ordered:?}, but claimed {claimed:?}");
            self.add(Invariant::PaidClaimed, detail);
        }
    }

    fn cancelled(&mut self, order: &OrderRow) {
        let (ledger, claimed, mut reserved) = (self.facts.ledger, &self.facts.claimed, self.facts.reserved());
        // A shard can hold a line from an earlier attempt with another cart. No cancellation names it, so it has to expire.
        if self.facts.reservations().any(|row| row.lines.is_some()) {
            reserved.retain(|product, _| order.lines.iter().any(|line| line.product_id == *product));
        }
        let is_disputed = self
            .facts
            .payment
            .as_ref()
            .is_some_and(|it| it.dispute == Some(DisputeStatus::Open));
        if ledger.holds() && !is_disputed {
            let detail = format!("cancelled, but not refunded or voided at the provider: {ledger:?}");
            self.add(Invariant::CancelledReleased, detail);
        }
        if !claimed.is_empty() || !reserved.is_empty() {
            let detail = format!("cancelled, but still claims {claimed:?} and reserves {reserved:?}");
            self.add(Invariant::CancelledReleased, detail);
        }
    }

    fn captured(&mut self) {
        let ledger = self.facts.ledger;
        if ledger.captures > 1 {
            let detail = format!("captured {} times, {} in all", ledger.captures, ledger.captured_minor);
            self.add(Invariant::CapturedOnce, detail);
        }
        let state = self.facts.payment.as_ref().map(|payment| payment.state);
        if ledger.captures > 0 && !matches!(state, Some(PaymentState::Captured | PaymentState::Refunded)) {
            let detail = format!("captured at the provider, but the payment is {state:?}");
            self.add(Invariant::PaidOnce, detail);
        }
    }

    fn reserved(&mut self, row: &ReservationRow) {
        match row.state {
            ReservationState::Reserved if row.expired_seconds > self.limits.reservation_seconds => {
                let detail = format!(
                    "reserves {:?}, but expired {} s ago",
                    row.quantities, row.expired_seconds
                );
                self.add(Invariant::ReservationExpired, detail);
            }
            ReservationState::Claimed => {
                // Each shard removes its old lines in its own time, and keeps their movements.
                let mut movements = self.facts.claimed.clone();
                movements.retain(|product, _| row.lines.as_ref().is_none_or(|lines| lines.contains(product)));
                if row.quantities != movements {
                    let row = &row.quantities;
                    let detail = format!("its reservation claims {row:?}, its stock movements {movements:?}");
                    self.add(Invariant::StockMovements, detail);
                }
            }
            ReservationState::Reserved | ReservationState::Released | ReservationState::Rejected => {}
        }
    }
}
