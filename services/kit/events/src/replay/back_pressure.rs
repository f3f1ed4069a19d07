//! Decides whether RabbitMQ's queues have room for a batch of replayed events. Queues deliver in order, so every replayed
//! message that waits in one delays the new events behind it.

use crate::broker::answered;
use lapin::Channel;
use lapin::options::QueueDeclareOptions;
use lapin::types::FieldTable;
use shop_contract::event::{INVENTORY_WORK, ORDER_WORK, PAYMENT_WORK, QUEUES, Queue};
use std::collections::BTreeSet;

/// A queue is full when this many messages wait for delivery.
const MAX_READY: u32 = 16;
/// The queues through which an order is confirmed.
const SAGA: [Queue; 3] = [ORDER_WORK, PAYMENT_WORK, INVENTORY_WORK];

/// The first full queue that events of these kinds would reach. A queue outside the saga counts only if it has a consumer
/// and `saga_only` is false, so that an outage of analytics, for example, cannot hold up an order.
pub(super) async fn full_queue(
    channel: &Channel,
    kinds: &BTreeSet<&str>,
    saga_only: bool,
) -> lapin::Result<Option<&'static str>> {
    for queue in QUEUES {
        let is_saga = SAGA.contains(queue);
        if (saga_only && !is_saga) || !queue.routing_keys.iter().any(|key| kinds.contains(key)) {
            continue;
        }
        let options = QueueDeclareOptions {
            passive: true,
            ..QueueDeclareOptions::default()
        };
        let found = answered(channel.queue_declare(queue.name.into(), options, FieldTable::default())).await?;
        if found.message_count() >= MAX_READY && (is_saga || found.consumer_count() > 0) {
            return Ok(Some(queue.name));
        }
    }
    Ok(None)
}
