//! Counts sales and the funnel, a batch of events in one transaction. The inbox holds the id of the order or the customer
//! for each kind of event, not the event's own: each counts once, also when the event is sent again under another id.

use super::time;
use crate::TABLES;
use crate::analytics::{FunnelStep, HourlySums};
use crate::store::analytics;
use jiff::Timestamp;
use shop_contract::event::{
    ANALYTICS_WORK, ORDER_CANCELLED, ORDER_CONFIRMED, ORDER_PLACED, OrderEvent, PAYMENT_REFUNDED, PaymentEvent,
    USER_REGISTERED, UserRegistered,
};
use shop_kit_events::{HandleError, Handler, Message, record_new_events};
use shop_kit_postgres::{Pool, Time};
use std::collections::BTreeMap;
use uuid::Uuid;

pub struct AnalyticsHandler {
    pub pool: Pool,
}

/// A customer or an order that reached a step.
struct Reached {
    at: Timestamp,
    order: Option<Box<OrderEvent>>,
}

impl Handler for AnalyticsHandler {
    async fn handle(&self, batch: &[Message]) -> Result<(), HandleError> {
        let mut steps: BTreeMap<FunnelStep, BTreeMap<Uuid, Reached>> = BTreeMap::new();
        let mut refunds = BTreeMap::<Uuid, PaymentEvent>::new();
        for message in batch {
            if message.kind == PAYMENT_REFUNDED {
                refunds.insert(message.id, message.read()?);
            } else if let Some((step, id, reached)) = read(message)? {
                steps.entry(step).or_default().entry(id).or_insert(reached);
            }
        }
        refunds.retain(|_, it| !it.synthetic);
        if steps.is_empty() && refunds.is_empty() {
            return Ok(());
        }
        let mut transaction = self.pool.begin().await?;
        let mut sums = HourlySums::default();
        for (step, reached) in &steps {
            let ids: Vec<Uuid> = reached.keys().copied().collect();
            let consumer = format!("{}/{step}", ANALYTICS_WORK.name);
            let new = record_new_events(&mut transaction, &TABLES, &consumer, &ids).await?;
            for reached in new.iter().filter_map(|id| reached.get(id)) {
                count(&mut sums, *step, reached);
            }
        }
        if !refunds.is_empty() {
            let ids = Vec::from_iter(refunds.keys().copied());
            for id in record_new_events(&mut transaction, &TABLES, ANALYTICS_WORK.name, &ids).await? {
                sums.add_refund(time(&refunds[&id].at)?, &refunds[&id]);
            }
        }
        analytics::add(&mut transaction, &sums).await?;
        transaction.commit().await?;
        Ok(())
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
            return Ok(Some(reached).filter(|_| !user.synthetic));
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
    Ok(Some(reached).filter(|_| !synthetic))
}

fn count(sums: &mut HourlySums, step: FunnelStep, Reached { at, order }: &Reached) {
    let reason = order.as_ref().and_then(|order| order.cancel_reason);
    sums.add_step(*at, step, reason.filter(|_| step == FunnelStep::Cancelled));
    if let (FunnelStep::Confirmed, Some(order)) = (step, order) {
        sums.add_sale(*at, order);
    }
}
