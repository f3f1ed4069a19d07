//! Fills a broker that lost everything, such as its volume. In: an outbox, which keeps what was published for an hour,
//! and a connection. Out: a broker that has it again. The outbox has a marker there, an exchange that nothing is
//! published to: as long as it exists, so do the queues that took the events. Consumers recognise events they have
//! handled.
//! See docs/decisions/broker-refill.md.

use crate::broker::answered;
use crate::{BrokerError, RelayError, Tables, backlog};
use lapin::options::{ExchangeDeclareOptions, QueueDeclareOptions};
use lapin::protocol::{AMQPErrorKind, AMQPSoftError};
use lapin::types::FieldTable;
use lapin::{Channel, Connection, ErrorKind, ExchangeKind};
use shop_contract::event::{OUTBOX_MARK, QUEUES};
use shop_kit_postgres::Pool;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::Instant;

/// Between two looks for the marker on one connection.
const CHECK_INTERVAL: Duration = Duration::from_secs(15);

/// What a relay knows of its outbox's marker.
#[derive(Default)]
pub(crate) struct Refill {
    looked: Option<Instant>,
    /// Reused for each check. RabbitMQ closes it when a marker is missing.
    channel: Option<Channel>,
    /// Everything was published again, but the marker could not be made.
    unmarked: bool,
    /// The tier of a shard that had published its events before a move.
    former: Option<Arc<str>>,
}

impl Refill {
    pub fn after(former: Option<Arc<str>>) -> Self {
        Self {
            former,
            ..Self::default()
        }
    }

    /// After a new connection, which may lead to another broker.
    pub fn check_now(&mut self) {
        (self.looked, self.channel) = (None, None);
    }

    pub fn is_due(&self) -> bool {
        self.looked.is_none_or(|looked| looked.elapsed() >= CHECK_INTERVAL)
    }

    /// Makes the events of the last hour due again when the marker is missing.
    pub async fn run(&mut self, connection: &Connection, pool: &Pool, tables: &Tables) -> Result<(), RelayError> {
        let marker_of = |tier: &str| {
            format!(
                "{OUTBOX_MARK}{}/{}",
                tier.trim_start_matches("postgres/"),
                tables.outbox
            )
        };
        let marker = marker_of(pool.tier());
        if answer(&marker, is_lost(connection, &mut self.channel, &marker)).await? {
            if let Some(former) = self.former.as_deref().map(marker_of) {
                self.unmarked |= !answer(&former, is_lost(connection, &mut self.channel, &former)).await?;
            }
            if !self.unmarked {
                let events = backlog::mark_unpublished(pool, tables).await?;
                tracing::info!(marker, events, "publishing again what RabbitMQ has lost");
                self.unmarked = true;
            }
            match answer(&marker, declare_marker(connection, &marker)).await {
                Ok(()) => self.unmarked = false,
                // The events go on; the next process publishes them once more.
                Err(error) => tracing::warn!("{error}"),
            }
        }
        self.looked = Some(Instant::now());
        Ok(())
    }
}

/// Whether the marker is missing although every queue is there. Before that, an event would not reach all of its queues.
async fn is_lost(connection: &Connection, kept: &mut Option<Channel>, marker: &str) -> lapin::Result<bool> {
    let channel = match kept.take().filter(|channel| channel.status().connected()) {
        Some(channel) => channel,
        None => connection.create_channel().await?,
    };
    let options = ExchangeDeclareOptions {
        passive: true,
        ..ExchangeDeclareOptions::default()
    };
    let known = channel.exchange_declare(marker.into(), ExchangeKind::Fanout, options, FieldTable::default());
    if exists(known.await)? {
        *kept = Some(channel);
        return Ok(false);
    }
    // RabbitMQ has closed the other channel.
    let channel = connection.create_channel().await?;
    for queue in QUEUES {
        let options = QueueDeclareOptions {
            passive: true,
            ..QueueDeclareOptions::default()
        };
        let known = channel.queue_declare(queue.name.into(), options, FieldTable::default());
        if !exists(known.await)? {
            return Ok(false);
        }
    }
    Ok(true)
}

async fn declare_marker(connection: &Connection, marker: &str) -> lapin::Result<()> {
    let channel = connection.create_channel().await?;
    let options = ExchangeDeclareOptions {
        durable: true,
        ..ExchangeDeclareOptions::default()
    };
    let made = channel.exchange_declare(marker.into(), ExchangeKind::Fanout, options, FieldTable::default());
    made.await
}

fn exists<T>(declared: lapin::Result<T>) -> lapin::Result<bool> {
    let Err(error) = declared else { return Ok(true) };
    let missing = AMQPErrorKind::Soft(AMQPSoftError::NOTFOUND);
    match error.kind() {
        ErrorKind::ProtocolError(cause) if *cause.kind() == missing => Ok(false),
        _ => Err(error),
    }
}

async fn answer<T>(marker: &str, asked: impl Future<Output = lapin::Result<T>>) -> Result<T, BrokerError> {
    let failed = |detail: String| BrokerError {
        at: marker.to_owned(),
        detail,
    };
    answered(asked).await.map_err(|error| failed(error.to_string()))
}
