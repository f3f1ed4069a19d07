//! For events that are too many for an outbox, and of which some may be lost: nobody waits for them.

use super::partition::{PartitionId, Partitions, record};
use super::{Failures, Stream};
use crate::Outgoing;
use prometheus::{IntCounter, Registry};
use rskafka::record::Record;
use shop_contract::stream::Topic;
use shop_kit_postgres::Time;
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

const WAITING: usize = 4_000;
const BATCH: usize = 1_000;
const LINGER: Duration = Duration::from_millis(200);

#[derive(Clone)]
pub struct Sender {
    queue: mpsc::Sender<(Uuid, Outgoing)>,
    dropped: IntCounter,
}

impl Sender {
    pub fn offer(&self, key: Uuid, event: Outgoing) {
        if self.queue.try_send((key, event)).is_err() {
            self.dropped.inc();
        }
    }
}

impl Stream {
    pub fn sender(&self, topic: Topic, registry: &Registry, stop: CancellationToken) -> prometheus::Result<Sender> {
        let dropped = IntCounter::new(
            "shop_stream_dropped_total",
            "Events that have no outbox and could not be delivered to Kafka.",
        )?;
        registry.register(Box::new(dropped.clone()))?;
        let (queue, waiting) = mpsc::channel(WAITING);
        tokio::spawn(stop.run_until_cancelled_owned(self.clone().send(topic, waiting, dropped.clone())));
        Ok(Sender { queue, dropped })
    }

    async fn send(self, topic: Topic, mut waiting: mpsc::Receiver<(Uuid, Outgoing)>, dropped: IntCounter) {
        let (mut open, mut events) = (Partitions::default(), Vec::new());
        while waiting.recv_many(&mut events, BATCH).await > 0 {
            let mut batches = BTreeMap::<PartitionId, Vec<Record>>::new();
            for (key, event) in events.drain(..) {
                let at = Time::of_id(event.id).unwrap_or_else(Time::now);
                batches
                    .entry(PartitionId::of(&self, topic, key))
                    .or_default()
                    .push(record(key, event.id, event.kind, event.payload, at));
            }
            for (id, records) in batches {
                let mut failures = Failures::default();
                while let Err(error) = async { open.open(&self, id).await?.write(records.clone()).await }.await {
                    open.0.remove(&id);
                    // After about a minute.
                    if failures.0 == 15 {
                        dropped.inc_by(records.len() as u64);
                        break;
                    }
                    failures.back_off("sending", error).await;
                }
            }
            if waiting.len() < BATCH {
                tokio::time::sleep(LINGER).await;
            }
        }
    }
}
