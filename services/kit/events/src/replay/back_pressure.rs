//! Decides whether RabbitMQ's queues have room for a batch of replayed events. Queues deliver in order, so every replayed
//! message that waits in one delays the new events behind it.

use crate::broker::{answered, found};
use lapin::options::QueueDeclareOptions;
use lapin::types::FieldTable;
use lapin::{Channel, Connection};
use shop_contract::event::{INVENTORY_WORK, ORDER_WORK, PAYMENT_WORK, QUEUES, Queue};
use std::collections::BTreeSet;
use std::time::Duration;

/// A queue is full when this many messages wait for delivery.
const MAX_READY: u32 = 16;
/// The queues through which an order is confirmed.
const SAGA: [Queue; 3] = [ORDER_WORK, PAYMENT_WORK, INVENTORY_WORK];

/// A batch that is about to be replayed.
pub(super) struct Batch<'a> {
    pub kinds: BTreeSet<&'a str>,
    /// Whether it may have events of open orders.
    pub is_urgent: bool,
    pub waited: Duration,
}

impl Batch<'_> {
    /// Every wait is limited, so that no queue can stop a replay.
    fn waits_for(&self, queue: &Queue) -> bool {
        let seconds = match (self.is_urgent, SAGA.contains(queue)) {
            (true, false) => 1,
            (true, true) => 3,
            (false, false) => 5,
            (false, true) => 60,
        };
        self.waited < Duration::from_secs(seconds) && queue.routing_keys.iter().any(|key| self.kinds.contains(key))
    }
}

/// The first queue that holds the batch back. A queue of the saga does so if it is full or missing, and any other queue
/// only if it is full and has a consumer. `kept` is a channel of its own, because a missing queue closes it.
pub(super) async fn full_queue(
    connection: &Connection,
    kept: &mut Option<Channel>,
    batch: &Batch<'_>,
) -> lapin::Result<Option<&'static str>> {
    for queue in QUEUES {
        if !batch.waits_for(queue) {
            continue;
        }
        let channel = match kept.take().filter(|channel| channel.status().connected()) {
            Some(channel) => channel,
            None => answered(connection.create_channel()).await?,
        };
        let options = QueueDeclareOptions {
            passive: true,
            ..QueueDeclareOptions::default()
        };
        let state = found(answered(channel.queue_declare(queue.name.into(), options, FieldTable::default())).await)?;
        *kept = state.is_some().then_some(channel);
        let is_saga = SAGA.contains(queue);
        let holds = state.map_or(is_saga, |state| {
            state.message_count() >= MAX_READY && (is_saga || state.consumer_count() > 0)
        });
        if holds {
            return Ok(Some(queue.name));
        }
    }
    Ok(None)
}
