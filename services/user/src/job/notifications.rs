//! Events → the customer's feed, and deliveries for webhooks. Both and the note in the inbox are one
//! transaction per shard; `webhook::sender` delivers afterwards.

use crate::TABLES;
use crate::store::notification::{self, NewNotification};
use crate::store::webhook::{self, NewDelivery};
use crate::webhook::WebhookSender;
use serde_json::{Map, Value, json};
use shop_contract::event::NOTIFICATION_WORK;
use shop_contract::order_number;
use shop_kit_events::{HandleError, Handler, Message, record_new_events};
use shop_kit_postgres::{Pool, ShardedPool};
use shop_kit_telemetry::Scope;
use uuid::Uuid;

pub struct Notifications {
    pub shards: ShardedPool,
    pub senders: Vec<WebhookSender>,
}

/// Of an order or of its payment.
#[derive(serde::Deserialize)]
struct Event {
    order_id: Uuid,
    user_id: Uuid,
    synthetic: bool,
    at: String,
    #[serde(flatten)]
    rest: Map<String, Value>,
}

/// What a webhook is told of the rest: no address, and nothing about the card.
const TOLD: [&str; 9] = [
    "total_minor",
    "currency",
    "lines",
    "receipt",
    "cancel_reason",
    "part",
    "amount_minor",
    "refunded_minor",
    "dispute",
];

impl Handler for Notifications {
    async fn handle(&self, batch: &[Message]) -> Result<(), HandleError> {
        let mut events: Vec<(&Message, Event)> = Vec::new();
        for message in batch {
            let event: Event = message.read()?;
            if !event.synthetic {
                events.push((message, event));
            }
        }
        for (shard, events) in self.shards.group_by_user(events, |(_, event)| event.user_id)? {
            add(&shard.pool, &events, &self.senders).await?;
        }
        Ok(())
    }
}

async fn add(pool: &Pool, events: &[(&Message, Event)], senders: &[WebhookSender]) -> Result<(), HandleError> {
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
    let (deliveries, mut with_work) = (Vec::from_iter(deliveries), Vec::new());
    for sender in senders {
        let added = match &sender.endpoint {
            Some(endpoint) => webhook::add_for(&mut transaction, endpoint, &deliveries).await?,
            None => webhook::add(&mut transaction, &deliveries).await?,
        };
        with_work.extend((added > 0).then_some(sender));
    }
    transaction.commit().await?;
    with_work.iter().for_each(|sender| sender.wake.notify_one());
    Ok(())
}

fn body(kind: &str, event: &Event) -> String {
    let mut data = Value::from_iter(
        TOLD.iter()
            .filter_map(|key| Some((*key, event.rest.get(*key)?.clone()))),
    );
    (data["order_id"], data["order_number"]) = (json!(event.order_id), json!(order_number::of(event.order_id)));
    json!({"type": kind, "timestamp": event.at, "data": data}).to_string()
}
