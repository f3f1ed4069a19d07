//! Publishes single messages for consumers and for the dead letters' verbs: copies that are tried again later, or given
//! up. It returns when RabbitMQ has confirmed. On a channel apart from the deliveries: a deleted exchange closes
//! this channel only, and the next message opens another.

use crate::BrokerError;
use lapin::options::{BasicPublishOptions, ConfirmSelectOptions};
use lapin::{BasicProperties, Channel, Confirmation, Connection};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Mutex;

const CONFIRM_TIMEOUT: Duration = Duration::from_secs(10);

pub(crate) struct Publisher {
    connection: Arc<Connection>,
    channel: Mutex<Option<Channel>>,
}

/// Where a message goes and what it is.
pub(crate) struct Publication<'a> {
    pub exchange: &'a str,
    pub routing_key: &'a str,
    pub payload: &'a [u8],
    pub properties: BasicProperties,
}

impl Publisher {
    pub fn new(connection: Arc<Connection>) -> Self {
        Self {
            connection,
            channel: Mutex::new(None),
        }
    }

    /// `Ok` only when a queue has it for good.
    pub async fn publish(&self, message: Publication<'_>) -> Result<(), BrokerError> {
        let at = message.exchange.to_owned();
        let failed = |detail: String| BrokerError { at: at.clone(), detail };
        match tokio::time::timeout(CONFIRM_TIMEOUT, self.send(message)).await {
            Ok(Ok(Confirmation::Ack(None))) => Ok(()),
            Ok(Ok(Confirmation::Ack(Some(_)))) => Err(failed("no queue is bound for this message".to_owned())),
            Ok(Ok(Confirmation::Nack(_) | Confirmation::NotRequested)) => Err(failed("refused".to_owned())),
            Ok(Err(error)) => Err(failed(error.to_string())),
            Err(_) => Err(failed(format!("no confirm within {} s", CONFIRM_TIMEOUT.as_secs()))),
        }
    }

    async fn send(&self, message: Publication<'_>) -> lapin::Result<Confirmation> {
        let (exchange, key) = (message.exchange.into(), message.routing_key.into());
        let channel = self.open().await?;
        channel
            .basic_publish(exchange, key, mandatory(), message.payload, message.properties)
            .await?
            .await
    }

    async fn open(&self) -> lapin::Result<Channel> {
        let mut held = self.channel.lock().await;
        if let Some(channel) = held.as_ref().filter(|channel| channel.status().connected()) {
            return Ok(channel.clone());
        }
        let channel = self.connection.create_channel().await?;
        channel.confirm_select(ConfirmSelectOptions::default()).await?;
        *held = Some(channel.clone());
        Ok(channel)
    }
}

/// RabbitMQ returns what no queue is bound for, instead of dropping it.
pub(crate) fn mandatory() -> BasicPublishOptions {
    BasicPublishOptions {
        mandatory: true,
        ..BasicPublishOptions::default()
    }
}
