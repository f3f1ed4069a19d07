//! One channel's subscription to a work queue.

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
    link: Link,
    channel: Channel,
    pub deliveries: Deliveries,
}

/// A connection that consecutive subscriptions share.
#[derive(Clone)]
pub(crate) struct Link(Arc<ClosedOnDrop>);

/// lapin keeps a connection open for ever when it is dropped while it subscribes, and the messages that RabbitMQ gives it
/// are handled by nobody.
struct ClosedOnDrop(Arc<Connection>);

impl Drop for ClosedOnDrop {
    fn drop(&mut self) {
        if let (true, Ok(runtime)) = (self.0.status().connected(), tokio::runtime::Handle::try_current()) {
            let connection = self.0.clone();
            runtime.spawn(async move { close(&connection).await });
        }
    }
}

impl Subscription {
    /// At the next node.
    pub async fn open(broker: &Broker, queue: &'static str, prefetch: u16) -> Result<Self, BrokerError> {
        let (connection, channel) = broker.open(&format!("consumer {queue}")).await?;
        let link = Link(Arc::new(ClosedOnDrop(Arc::new(connection))));
        Self::start(link, channel, queue, prefetch).await
    }

    /// On a new channel of an existing connection.
    pub async fn open_on(link: Link, queue: &'static str, prefetch: u16) -> Result<Self, BrokerError> {
        let channel = answered(link.0.0.create_channel()).await;
        let channel = channel.map_err(|error| lost(queue, error.to_string()))?;
        Self::start(link, channel, queue, prefetch).await
    }

    async fn start(link: Link, channel: Channel, queue: &'static str, prefetch: u16) -> Result<Self, BrokerError> {
        let deliveries = answered(subscribe(&channel, queue, prefetch)).await;
        Ok(Self {
            deliveries: deliveries.map_err(|error| lost(queue, error.to_string()))?,
            link,
            channel,
        })
    }

    pub fn link(&self) -> Link {
        self.link.clone()
    }

    pub fn connection(&self) -> Arc<Connection> {
        self.link.0.0.clone()
    }

    /// Nothing new comes; what has arrived is still there, and its end after it.
    pub async fn cancel(&self) {
        let cancelled = self.channel.basic_cancel(TAG.into(), BasicCancelOptions::default());
        let _ = tokio::time::timeout(CLOSE_TIMEOUT, cancelled).await;
    }

    /// RabbitMQ takes back what was not acknowledged.
    pub async fn close(self) {
        close(&self.link.0.0).await;
    }

    /// Like [`Subscription::close`], but leaves the connection open if the successor uses it. If the channel does not close,
    /// the connection is closed after all, so that the channel cannot keep messages.
    pub async fn close_for(self, successor: &Self) {
        if Arc::ptr_eq(&self.link.0, &successor.link.0)
            && (!self.channel.status().connected() || answered(self.channel.close(200, "done".into())).await.is_ok())
        {
            return;
        }
        self.close().await;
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
