//! Counts sales, the funnel and cohorts, a batch of events in one transaction. The inbox holds the id of the order or the customer
//! for each kind of event, not the event's own: each counts once, also when the event is sent again under another id.

use super::time;
use crate::TABLES;
use crate::analytics::{FunnelStep, HourlySums};
use crate::databases::Databases;
use crate::refunds::{Refund, Refunds};
use crate::store::{analytics, cohorts, refunds};
use jiff::{SignedDuration, Timestamp};
use shop_contract::event::{
    ANALYTICS_WORK, ORDER_CANCELLED, ORDER_CONFIRMED, ORDER_PLACED, OrderEvent, PAYMENT_REFUND_FAILED,
    PAYMENT_REFUNDED, PaymentEvent, USER_REGISTERED, UserRegistered,
};
use shop_kit_events::{HandleError, Handler, Message, record_new_events};
use shop_kit_postgres::{StoreError, Time, Transaction};
use std::collections::BTreeMap;
use uuid::Uuid;

/// Of younger events the inbox surely knows whether they were counted: the sweep leaves it 30 days.
pub const REMEMBERED: SignedDuration = SignedDuration::from_hours(29 * 24);

pub struct AnalyticsHandler {
    pub databases: Databases,
}

/// A customer or an order that reached a step.
struct Reached {
    at: Timestamp,
    order: Option<Box<OrderEvent>>,
}

/// The events of a batch, to be counted.
pub struct Tally {
    since: Timestamp,
    steps: BTreeMap<FunnelStep, BTreeMap<Uuid, Reached>>,
    /// By event.
    refunds: BTreeMap<Uuid, (Timestamp, PaymentEvent)>,
}

impl Handler for AnalyticsHandler {
    async fn handle(&self, batch: &[Message]) -> Result<(), HandleError> {
        let mut tally = Tally::since(Timestamp::MIN);
        batch.iter().try_for_each(|it| tally.read(it))?;
        if tally.steps.is_empty() && tally.refunds.is_empty() {
            return Ok(());
        }
        let mut transaction = self.databases.pool().await?.begin().await?;
        analytics::lock(&mut transaction).await?;
        tally.count(&mut transaction).await?;
        transaction.commit().await?;
        Ok(())
    }
}

impl Tally {
    /// Earlier events are left out.
    pub fn since(since: Timestamp) -> Self {
        Self {
            since,
            steps: BTreeMap::new(),
            refunds: BTreeMap::new(),
        }
    }

    pub fn read(&mut self, message: &Message) -> Result<(), HandleError> {
        if [PAYMENT_REFUNDED, PAYMENT_REFUND_FAILED].contains(&message.kind.as_str()) {
            let mut refund: PaymentEvent = message.read()?;
            if message.kind == PAYMENT_REFUND_FAILED {
                refund.amount_minor = -refund.amount_minor;
            }
            let at = time(&refund.at)?;
            if !refund.synthetic && at >= self.since {
                self.refunds.insert(message.id, (at, refund));
            }
        } else if let Some((step, id, reached)) = read(message)?.filter(|it| it.2.at >= self.since) {
            self.steps.entry(step).or_default().entry(id).or_insert(reached);
        }
        Ok(())
    }

    /// Under `analytics::lock`.
    pub async fn count(&self, transaction: &mut Transaction) -> Result<(), StoreError> {
        let (mut by_consumer, mut keys) = (BTreeMap::new(), Vec::new());
        for (step, reached) in &self.steps {
            let name = consumer(*step);
            keys.extend(reached.keys().map(|id| (name.clone(), *id)));
            by_consumer.insert(name, *step);
        }
        let (mut sums, mut refunded, mut customers) = (HourlySums::default(), Vec::new(), Vec::new());
        for new in analytics::record_steps(transaction, keys).await? {
            let step = by_consumer[&new.consumer];
            let Reached { at, order } = &self.steps[&step][&new.id];
            let reason = order.as_ref().and_then(|order| order.cancel_reason);
            sums.add_step(*at, step, reason.filter(|_| step == FunnelStep::Cancelled));
            if let (FunnelStep::Confirmed, Some(order)) = (step, order) {
                sums.add_sale(*at, order);
                refunded.extend(new.has_refunds.then_some(new.id));
                customers.push((order.user_id, cohorts::month_of(*at)));
            }
        }
        self.count_refunds(transaction, refunded, &mut sums).await?;
        if sums != HourlySums::default() {
            analytics::add(transaction, &sums, customers).await?;
        }
        Ok(())
    }

    /// Counts the refunds of an order anew when it gets another, or is `confirmed` after one.
    async fn count_refunds(
        &self,
        transaction: &mut Transaction,
        confirmed: Vec<Uuid>,
        sums: &mut HourlySums,
    ) -> Result<(), StoreError> {
        let (mut ids, mut new) = (confirmed, Vec::new());
        if !self.refunds.is_empty() {
            let events = Vec::from_iter(self.refunds.keys().copied());
            for event in record_new_events(transaction, &TABLES, ANALYTICS_WORK.name, &events).await? {
                ids.push(self.refunds[&event].1.order_id);
                new.push(&self.refunds[&event]);
            }
        }
        if ids.is_empty() {
            return Ok(());
        }
        let mut orders = refunds::of(transaction, &ids).await?;
        if orders.is_empty() && new.is_empty() {
            return Ok(());
        }
        orders.values().for_each(|it| it.add_to(sums, -1));
        for (at, event) in new {
            let order = orders.entry(event.order_id).or_insert_with(|| Refunds {
                currency: event.currency.clone(),
                // Of an older order the inbox cannot tell, and nearly all are confirmed.
                is_unconfirmed: Time::of_id(event.order_id).is_some_and(|it| it.0 > Timestamp::now() - REMEMBERED),
                ..Refunds::default()
            });
            order.all.insert(Refund {
                at: *at,
                total_minor: event.refunded_minor,
                amount_minor: event.amount_minor,
            });
        }
        let counted = refunds::counted(transaction, &consumer(FunnelStep::Confirmed), &ids).await?;
        for (id, order) in &mut orders {
            order.is_unconfirmed &= !counted.contains(id);
            order.add_to(sums, 1);
        }
        refunds::save(transaction, &orders).await
    }
}

/// `None` for the operator's synthetic customers and orders.
fn read(message: &Message) -> Result<Option<(FunnelStep, Uuid, Reached)>, HandleError> {
    let step = match message.kind.as_str() {
        USER_REGISTERED => {
            let user: UserRegistered = message.read()?;
            // The event has no time, but its id has one.
            let Time(at) = Time::of_id(user.event_id).unwrap_or_else(Time::now);
            let reached = (FunnelStep::Registered, user.user_id, Reached { at, order: None });
            return Ok((!user.synthetic).then_some(reached));
        }
        ORDER_PLACED => FunnelStep::Placed,
        ORDER_CONFIRMED => FunnelStep::Confirmed,
        ORDER_CANCELLED => FunnelStep::Cancelled,
        other => {
            return Err(HandleError::Poison(format!(
                "`{other}` is not an event this worker counts"
            )));
        }
    };
    let order: Box<OrderEvent> = Box::new(message.read()?);
    let (at, id, synthetic) = (time(&order.at)?, order.order_id, order.synthetic);
    let reached = (step, id, Reached { at, order: Some(order) });
    Ok((!synthetic).then_some(reached))
}

fn consumer(step: FunnelStep) -> String {
    format!("{}/{step}", ANALYTICS_WORK.name)
}
