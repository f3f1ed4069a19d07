//! Notices that RabbitMQ has lost everything, such as its volume, and schedules the outbox's events of the last hour for a
//! replay. The outbox has a marker in RabbitMQ, an exchange that nothing is published to: as long as it exists, so do the
//! queues that took the events. Consumers recognise events they have handled.
//! See docs/decisions/broker-refill.md.

use crate::broker::{answered, found};
use crate::replay::rows::schedule;
use crate::{BrokerError, RelayError, Tables};
use lapin::options::{ExchangeDeclareOptions, QueueDeclareOptions};
use lapin::types::FieldTable;
use lapin::{Channel, Connection, ExchangeKind};
use shop_contract::event::{OUTBOX_MARK, QUEUES};
use shop_kit_postgres::{Pool, Time};
use sqlx::Row;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::Duration;
use tokio::time::Instant;

/// Between two looks for the marker on one connection.
const CHECK_INTERVAL: Duration = Duration::from_secs(15);

/// What a relay knows of its outbox's marker.
pub(crate) struct Refill<'a> {
    looked: Option<Instant>,
    /// Reused for each check. RabbitMQ closes it when a marker is missing.
    channel: Option<Channel>,
    /// The events that were published until this time have yet to be scheduled.
    unscheduled: Option<Time>,
    /// Everything was scheduled, but the marker could not be made.
    unmarked: bool,
    /// The tier of a shard that had published its events before a move.
    former: Option<Arc<str>>,
    /// Is set while a purge would delete lost events that are not scheduled yet.
    holds_purge: &'a AtomicBool,
}

impl<'a> Refill<'a> {
    pub fn new(former: Option<Arc<str>>, holds_purge: &'a AtomicBool) -> Self {
        Self {
            looked: None,
            channel: None,
            unscheduled: None,
            unmarked: false,
            former,
            holds_purge,
        }
    }

    /// After a new connection, which may lead to another broker.
    pub fn check_now(&mut self) {
        (self.looked, self.channel, self.unscheduled) = (None, None, None);
    }

    pub fn is_due(&self) -> bool {
        !self.is_scheduling() && self.looked.is_none_or(|looked| looked.elapsed() >= CHECK_INTERVAL)
    }

    /// Whether [`Refill::schedule_batch`] has work to do.
    pub fn is_scheduling(&self) -> bool {
        self.unscheduled.is_some()
    }

    /// Begins a refill if the marker is missing.
    pub async fn check(&mut self, connection: &Connection, pool: &Pool, tables: &Tables) -> Result<(), RelayError> {
        let marker = marker_of(pool.tier(), tables);
        if answer(&marker, is_lost(connection, &mut self.channel, &marker)).await? {
            if let Some(former) = self.former.as_deref().map(|tier| marker_of(tier, tables)) {
                self.unmarked |= !answer(&former, is_lost(connection, &mut self.channel, &former)).await?;
            }
            if self.unmarked {
                self.mark(connection, &marker).await;
            } else {
                let now = pool.fetch_one(sqlx::query("select now()"), |row| row.try_get(0));
                self.unscheduled = Some(now.await?);
                tracing::info!(marker, "replaying the retained events, which RabbitMQ may have lost");
            }
        }
        self.holds_purge.store(self.is_scheduling(), Relaxed);
        self.looked = Some(Instant::now());
        Ok(())
    }

    /// The marker is declared after the last batch, so the next relay begins again if this one dies before that.
    pub async fn schedule_batch(
        &mut self,
        connection: &Connection,
        pool: &Pool,
        tables: &Tables,
    ) -> Result<(), RelayError> {
        let Some(until) = self.unscheduled else { return Ok(()) };
        self.unscheduled = schedule(pool, tables, until).await?;
        if !self.is_scheduling() {
            self.holds_purge.store(false, Relaxed);
            self.mark(connection, &marker_of(pool.tier(), tables)).await;
        }
        Ok(())
    }

    async fn mark(&mut self, connection: &Connection, marker: &str) {
        let declared = answer(marker, declare_marker(connection, marker)).await;
        // After an error the events go on, and the next process replays them once more.
        self.unmarked = declared.inspect_err(|error| tracing::warn!("{error}")).is_err();
    }
}

fn marker_of(tier: &str, tables: &Tables) -> String {
    format!(
        "{OUTBOX_MARK}{}/{}",
        tier.trim_start_matches("postgres/"),
        tables.outbox
    )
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
    Ok(found(declared)?.is_some())
}

async fn answer<T>(marker: &str, asked: impl Future<Output = lapin::Result<T>>) -> Result<T, BrokerError> {
    let failed = |detail: String| BrokerError {
        at: marker.to_owned(),
        detail,
    };
    answered(asked).await.map_err(|error| failed(error.to_string()))
}
