//! Events → the customer's feed, and deliveries for the customer's webhook. Both and the note in the inbox are one
//! transaction per shard; `webhook::sender` delivers afterwards.

use crate::TABLES;
use crate::store::notification::{self, NewNotification};
use crate::store::webhook::{self, NewDelivery};
use serde_json::json;
use shop_contract::event::{NOTIFICATION_WORK, OrderEvent};
use shop_kit_events::{HandleError, Handler, Message, record_new_events};
use shop_kit_postgres::{Pool, ShardedPool};
use shop_kit_telemetry::Scope;
use std::sync::Arc;
use tokio::sync::Notify;
use uuid::Uuid;

pub struct Notifications {
    pub shards: ShardedPool,
    /// Wakes the webhooks' sender.
    pub wake: Arc<Notify>,
}

impl Handler for Notifications {
    async fn handle(&self, batch: &[Message]) -> Result<(), HandleError> {
        let mut events: Vec<(&Message, OrderEvent)> = Vec::new();
        for message in batch {
            let event: OrderEvent = message.read()?;
            if !event.synthetic {
                events.push((message, event));
            }
        }
        for (shard, events) in self.shards.group_by_user(events, |(_, event)| event.user_id)? {
            if add(&shard.pool, &events).await? > 0 {
                self.wake.notify_one();
            }
        }
        Ok(())
    }
}

/// Returns how many deliveries are new.
async fn add(pool: &Pool, events: &[(&Message, OrderEvent)]) -> Result<u64, HandleError> {
    let ids: Vec<Uuid> = events.iter().map(|(message, _)| message.id).collect();
    let mut transaction = pool.begin_unless_away().await?;
    let first = record_new_events(&mut transaction, &TABLES, NOTIFICATION_WORK.name, &ids).await?;
    let new = || events.iter().filter(|(message, _)| first.contains(&message.id));
    let feed = new().map(|(message, event)| NewNotification {
        user_id: event.user_id,
        kind: message.kind.clone(),
        order_id: event.order_id,
    });
    notification::add(&mut transaction, &feed.collect::<Vec<_>>()).await?;
    let deliveries = new().map(|(message, event)| NewDelivery {
        event_id: message.id,
        user_id: event.user_id,
        kind: message.kind.clone(),
        body: body(&message.kind, event),
        cause: Scope::current().span_of_event(message.id),
    });
    let added = webhook::add(&mut transaction, &deliveries.collect::<Vec<_>>()).await?;
    transaction.commit().await?;
    Ok(added)
}

/// What a customer's server receives: nothing about the payment.
fn body(kind: &str, event: &OrderEvent) -> String {
    let data = json!({
        "order_id": event.order_id,
        "total_minor": event.total_minor,
        "currency": event.currency,
        "lines": event.lines,
        "cancel_reason": event.cancel_reason,
    });
    json!({"type": kind, "timestamp": event.at, "data": data}).to_string()
}
