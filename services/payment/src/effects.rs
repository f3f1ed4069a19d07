//! Between the pure machine and the database. Applies inputs to payments in memory and collects their effects: changed
//! payments, events and refunds, which one transaction writes, and calls to the provider, which are made after its commit.

use crate::TABLES;
use crate::machine::{Input, Operation, Phase, Verdict};
use crate::provider::{Charge, Key};
use crate::store::payment::Payment;
use crate::store::{refund, write};
use shop_contract::event::{PAYMENT_REFUNDED, PaymentEvent};
use shop_kit_events::{Outgoing, append_all};
use shop_kit_postgres::{StoreError, Time, Transaction};
use shop_kit_telemetry::Scope;
use shop_kit_telemetry::trace::SpanContext;
use std::collections::BTreeSet;
use std::time::Duration;
use uuid::Uuid;

/// A call to the provider. The payment's state says that it is due, so one that is lost is made again.
#[derive(Clone, Debug)]
pub struct Call {
    pub key: Key,
    pub charge: Charge,
    /// The span that made it due.
    pub cause: Option<SpanContext>,
}

/// What is left to do when the transaction is committed.
#[derive(Default)]
pub struct AfterCommit {
    pub calls: Vec<Call>,
    /// To be counted, with their kinds.
    pub events: Vec<(&'static str, PaymentEvent)>,
}

#[derive(Default)]
pub struct Effects {
    after_commit: AfterCommit,
    events: Vec<Outgoing>,
    /// Payments whose remaining amount is to be refunded, and when.
    refunds: Vec<(Uuid, Duration)>,
    changed: BTreeSet<Uuid>,
}

impl Effects {
    /// `lease` is how long nobody else makes the call that may follow.
    pub fn apply(&mut self, payment: &mut Payment, input: Input, lease: Duration) {
        let before = payment.state;
        let mut next = before.next(input);
        let leads_to_a_charge =
            matches!(next.state.phase, Phase::Authorizing | Phase::Authorized) || next.call == Some(Operation::Capture);
        if input == Input::Expired || (leads_to_a_charge && payment.is_overdue()) {
            next = before.next(Input::Expired);
            payment.reason = Some("it was not paid within 15 minutes".to_owned());
        }
        payment.state = next.state;
        if before != next.state {
            self.changed.insert(payment.id);
        }
        if let Some(kind) = next.event {
            self.publish(payment, kind, payment.amount_minor);
        }
        let Some(operation) = next.call else { return };
        (payment.attempts, payment.retry_after) = (0, lease);
        payment.cause = Scope::current().span_of_order(payment.order_id).or(payment.cause);
        self.changed.insert(payment.id);
        match Key::of(operation, payment.id) {
            Some(key) => self.after_commit.calls.push(Call {
                key,
                charge: payment.charge(),
                cause: payment.cause,
            }),
            None if payment.refunded_minor == payment.amount_minor => {
                self.apply(payment, Input::Answered(Operation::Refund, Verdict::Done), lease);
            }
            None => self.refunds.push((payment.id, Duration::ZERO)),
        }
    }

    /// A refund was done, perhaps of a part.
    pub fn refunded(&mut self, payment: &Payment, amount_minor: i64) {
        self.changed.insert(payment.id);
        self.publish(payment, PAYMENT_REFUNDED, amount_minor);
    }

    /// Delays the refund of a payment's remaining amount.
    pub fn delay_refund(&mut self, payment: Uuid, delay: Duration) {
        let refunds = self.refunds.iter_mut().filter(|(of, _)| *of == payment);
        refunds.for_each(|refund| refund.1 = delay);
    }

    /// The call had no answer and is made again after `delay`.
    pub fn retry(&mut self, payment: &mut Payment, delay: Duration) {
        payment.retry_after = delay;
        self.changed.insert(payment.id);
    }

    /// `locked` are the payments that were there before.
    pub async fn write(
        self,
        transaction: &mut Transaction,
        locked: impl Iterator<Item = &Payment>,
    ) -> Result<AfterCommit, StoreError> {
        let changed: Vec<&Payment> = locked.filter(|payment| self.changed.contains(&payment.id)).collect();
        if !changed.is_empty() {
            write::update(transaction, &changed).await?;
        }
        for (payment, delay) in self.refunds {
            refund::insert_remaining(transaction, payment, delay).await?;
        }
        append_all(transaction, &TABLES, &self.events).await?;
        Ok(self.after_commit)
    }

    pub fn publish(&mut self, payment: &Payment, kind: &'static str, amount_minor: i64) {
        let event = PaymentEvent {
            event_id: Uuid::now_v7(),
            payment_id: payment.id,
            order_id: payment.order_id,
            user_id: payment.user_id,
            amount_minor,
            currency: payment.currency.clone(),
            refunded_minor: payment.refunded_minor,
            dispute: payment.dispute,
            reason: payment.reason.clone(),
            lines: payment.lines.clone(),
            synthetic: payment.synthetic,
            at: Time::now().to_string(),
        };
        let outgoing = Outgoing::new(event.event_id, kind, &event);
        self.events.push(outgoing.caused_by(payment.cause));
        self.after_commit.events.push((kind, event));
    }
}
