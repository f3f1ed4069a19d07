//! Publishes the events that a refill has scheduled, the newest first and only as fast as the consumers take them. It
//! runs beside the relay of new events, on a connection of its own. All progress is in the outbox, so any worker can
//! continue a replay. See docs/decisions/broker-refill.md.

mod back_pressure;
pub(crate) mod rows;

use crate::broker::answered;
use crate::metrics::OutboxMetrics;
use crate::publishing::{CONFIRM_TIMEOUT, RETRY};
use crate::relay::{BATCH, publish_rows};
use crate::{Broker, BrokerError, RelayError, Tables, backlog};
use back_pressure::Batch;
use futures::FutureExt;
use lapin::{Channel, Connection};
use shop_kit_backoff::Backoff;
use shop_kit_postgres::{Pool, Time};
use std::collections::BTreeSet;
use std::time::Duration;
use tokio::sync::Notify;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

/// Consumers prefetch a fixed number of messages, which a queue's length does not show. Smaller messages put fewer replayed
/// events ahead of a new one.
const EVENTS_PER_MESSAGE: usize = 16;
/// The pauses while a queue is full.
const PAUSES: Backoff = Backoff::new(Duration::from_millis(20), Duration::from_millis(500));

enum Step {
    Published,
    /// A queue is full, another relay has the rows, or RabbitMQ has refused some of them.
    Held,
    /// RabbitMQ has refused a whole batch that is not urgent.
    Refused,
    Finished,
}

pub(crate) struct Replay<'a> {
    tables: &'a Tables,
    broker: &'a Broker,
    metrics: &'a OutboxMetrics,
    /// Is notified when rows may have been scheduled.
    scheduled: &'a Notify,
    link: Option<(Connection, Channel)>,
    /// The channel on which the lengths of queues are read.
    probe: Option<Channel>,
    /// The key of the last batch. Reading on from there avoids the index entries that a long snapshot keeps.
    cursor: Option<Time>,
    held_since: Option<Instant>,
}

impl<'a> Replay<'a> {
    pub fn new(tables: &'a Tables, broker: &'a Broker, metrics: &'a OutboxMetrics, scheduled: &'a Notify) -> Self {
        Self {
            tables,
            broker,
            metrics,
            scheduled,
            link: None,
            probe: None,
            cursor: None,
            held_since: None,
        }
    }

    /// Runs until `stop`. A batch in progress is finished.
    pub async fn run(mut self, pool: impl Fn() -> Option<Pool>, stop: &CancellationToken) {
        while stop.run_until_cancelled(self.scheduled.notified()).await.is_some() {
            let (mut pauses, mut retry) = (PAUSES, RETRY);
            while let Some(pool) = pool().filter(|_| !stop.is_cancelled()) {
                let pause = match self.step(&pool).await {
                    Ok(Step::Finished) => break,
                    Ok(Step::Published) => {
                        (pauses, retry) = (PAUSES, RETRY);
                        continue;
                    }
                    Ok(Step::Held) => pauses.next_delay(),
                    Ok(Step::Refused) => retry.next_delay(),
                    Err(error) => {
                        self.failed(&pool, &error);
                        retry.next_delay()
                    }
                };
                stop.run_until_cancelled(tokio::time::sleep(pause)).await;
            }
            if let Some((connection, _channel)) = self.link.take() {
                let _ = answered(connection.close(200, "done".into())).await;
            }
        }
    }

    async fn step(&mut self, pool: &Pool) -> Result<Step, RelayError> {
        if self.scheduled.notified().now_or_never().is_some() {
            self.cursor = None;
        }
        let mut next = rows::newest(pool, self.tables, self.cursor, BATCH).await?;
        if next.is_empty() && self.cursor.take().is_some() {
            next = rows::newest(pool, self.tables, None, BATCH).await?;
        }
        let Some(newest) = next.first() else {
            self.held_since = None;
            return Ok(Step::Finished);
        };
        self.connect(pool).await?;
        let Some((connection, channel)) = self.link.as_ref().filter(|(link, _)| !link.status().blocked()) else {
            return Ok(Step::Held);
        };
        // The wait begins before the queues are asked, so that it also ends for a queue that does not answer.
        let batch = Batch {
            kinds: BTreeSet::from_iter(next.iter().map(|row| row.kind.as_str())),
            is_urgent: next.iter().any(|row| row.is_urgent),
            waited: self.held_since.get_or_insert_with(Instant::now).elapsed(),
        };
        let full = back_pressure::full_queue(connection, &mut self.probe, &batch).await;
        let full = full.map_err(|error| BrokerError {
            at: "while reading the length of a queue".to_owned(),
            detail: error.to_string(),
        })?;
        if let Some(queue) = full {
            tracing::debug!(outbox = self.tables.outbox, queue, "the replay waits for a full queue");
            return Ok(Step::Held);
        }
        (self.cursor, self.held_since) = (Some(newest.key), None);

        let ids = Vec::from_iter(next.iter().map(|row| row.id));
        let mut transaction = pool.begin_async_commit().await?;
        let claimed = rows::claim(&mut transaction, self.tables, &ids).await?;
        let published = publish_rows(channel, claimed, EVENTS_PER_MESSAGE, pool, CONFIRM_TIMEOUT).await?;
        backlog::mark_published(&mut transaction, self.tables, &published.confirmed).await?;
        rows::postpone(&mut transaction, self.tables, &published.refused).await?;
        transaction.commit().await?;
        let (confirmed, refused) = published.counts()?;
        self.metrics.published.inc_by(confirmed as u64);
        self.metrics.refused.inc_by(refused as u64);
        Ok(match (confirmed, refused) {
            (1.., 0) => Step::Published,
            (0, 1..) if !batch.is_urgent => Step::Refused,
            _ => Step::Held,
        })
    }

    async fn connect(&mut self, pool: &Pool) -> Result<(), BrokerError> {
        self.link.take_if(|(_, channel)| !channel.status().connected());
        if self.link.is_none() {
            let name = format!("replay {} {}", self.tables.outbox, pool.tier());
            (self.link, self.probe) = (Some(self.broker.open(&name).await?), None);
        }
        Ok(())
    }

    fn failed(&mut self, pool: &Pool, error: &RelayError) {
        let (tier, shard) = (&**pool.tier(), pool.shard());
        tracing::warn!(tier, shard, outbox = self.tables.outbox, "replay: {error}");
        if matches!(error, RelayError::Broker(_)) {
            // A connection that RabbitMQ blocks cannot be closed.
            self.link.take_if(|(connection, _)| !connection.status().blocked());
            self.probe = None;
        }
    }
}
