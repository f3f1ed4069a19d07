//! One connection's subscription to a work queue.

use crate::broker::answered;
use crate::{Broker, BrokerError};
use lapin::options::{BasicCancelOptions, BasicConsumeOptions, BasicQosOptions};
use lapin::types::FieldTable;
use lapin::{Channel, Connection, Consumer as Deliveries};
use std::sync::Arc;
use std::time::Duration;

/// For RabbitMQ's answer when a connection is closed.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(2);
const TAG: &str = "shop";

pub(crate) struct Subscription {
    pub connection: Arc<Connection>,
    channel: Channel,
    pub deliveries: Deliveries,
}

impl Subscription {
    /// At the next node.
    pub async fn open(broker: &Broker, queue: &'static str, prefetch: u16) -> Result<Self, BrokerError> {
        let (connection, channel) = broker.open(&format!("consumer {queue}")).await?;
        match answered(subscribe(&channel, queue, prefetch)).await {
            Ok(deliveries) => Ok(Self {
                connection: Arc::new(connection),
                channel,
                deliveries,
            }),
            Err(error) => {
                close(&connection).await;
                Err(lost(queue, error.to_string()))
            }
        }
    }

    /// Nothing new comes; what has arrived is still there, and its end after it.
    pub async fn cancel(&self) {
        let cancelled = self.channel.basic_cancel(TAG.into(), BasicCancelOptions::default());
        let _ = tokio::time::timeout(CLOSE_TIMEOUT, cancelled).await;
    }

    /// RabbitMQ takes back what was not acknowledged.
    pub async fn close(self) {
        close(&self.connection).await;
    }
}

async fn close(connection: &Connection) {
    let _ = tokio::time::timeout(CLOSE_TIMEOUT, connection.close(200, "done".into())).await;
}

async fn subscribe(channel: &Channel, queue: &str, prefetch: u16) -> lapin::Result<Deliveries> {
    channel.basic_qos(prefetch, BasicQosOptions::default()).await?;
    let options = BasicConsumeOptions::default();
    channel
        .basic_consume(queue.into(), TAG.into(), options, FieldTable::default())
        .await
}

pub(crate) fn lost(queue: &str, detail: String) -> BrokerError {
    BrokerError {
        at: queue.to_owned(),
        detail,
    }
}
