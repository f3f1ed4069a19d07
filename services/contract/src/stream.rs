//! The topics of the event stream, and what an outbox's event looks like there. See docs/events.md.

use crate::bucket::bucket_of;
use crate::event::USER_LOGGED_OUT;
use serde_json::{Map, Value};
use std::num::NonZeroU16;
use uuid::Uuid;

/// Of every topic, unless the stream was created with more. A stream keeps its number, because another one would part a
/// key from its past.
pub const PARTITIONS: i32 = 3;
/// The login of the built-in services.
pub const USER: &str = "shop";
/// Those that an external Kafka may use. The first is the default.
pub const SASL_MECHANISMS: [&str; 3] = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"];
/// Fields that only the shop itself may see.
pub const WITHHELD: [&str; 4] = ["buyer", "payment_token", "sessions", "traceparent"];

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Topic {
    pub name: &'static str,
    /// What the types of its events begin with.
    pub prefix: &'static str,
    /// Of the room that all have together.
    pub percent: u64,
}

const fn topic(name: &'static str, prefix: &'static str, percent: u64) -> Topic {
    Topic { name, prefix, percent }
}

pub const ORDERS: Topic = topic("shop.orders", "order.", 35);
pub const PAYMENTS: Topic = topic("shop.payments", "payment.", 20);
pub const STOCK: Topic = topic("shop.stock", "stock.", 5);
pub const PRODUCTS: Topic = topic("shop.products", "product.", 5);
pub const USERS: Topic = topic("shop.users", "user.", 5);
pub const CLICKS: Topic = topic("shop.clicks", "click.", 30);
pub const TOPICS: [Topic; 6] = [ORDERS, PAYMENTS, STOCK, PRODUCTS, USERS, CLICKS];

pub fn topic_of(kind: &str) -> Option<Topic> {
    TOPICS
        .into_iter()
        .find(|topic| kind.starts_with(topic.prefix) && kind != USER_LOGGED_OUT)
}

pub fn partition_of(key: Uuid, partitions: NonZeroU16) -> i32 {
    (bucket_of(key).0 % partitions).into()
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Streamed {
    pub topic: Topic,
    /// Its order, else its product, else its customer.
    pub key: Uuid,
    pub payload: String,
}

impl Streamed {
    /// `None` for what is no business event. A payload that is no object may hide anything, and is emptied.
    pub fn of(id: Uuid, kind: &str, payload: &str) -> Option<Self> {
        let topic = topic_of(kind)?;
        let mut fields: Map<String, Value> = serde_json::from_str(payload).unwrap_or_default();
        if fields.get("synthetic") == Some(&Value::Bool(true)) {
            return None;
        }
        fields.retain(|name, _| !WITHHELD.contains(&name.as_str()));
        let key = ["order_id", "product_id", "user_id"]
            .iter()
            .find_map(|name| fields.get(*name)?.as_str()?.parse().ok());
        Some(Self {
            topic,
            key: key.unwrap_or(id),
            payload: Value::Object(fields).to_string(),
        })
    }
}
