//! The loop that publishes one outbox to RabbitMQ.

use crate::broker::answered;
use crate::lower_bound::LowerBound;
use crate::metrics::OutboxMetrics;
use crate::pace::Pace;
use crate::refill::Refill;
use crate::relay::{BATCH, relay_from};
use crate::turns::{OVERDUE, Role, Turns};
use crate::unmarked::{Outcome, Unmarked};
use crate::{Broker, BrokerError, RelayError, Tables, poll};
use lapin::{Channel, Connection};
use shop_contract::event::EXCHANGE;
use shop_kit_backoff::Backoff;
use shop_kit_postgres::Pool;
use shop_kit_wake::Woken;
use std::time::Duration;
use tokio::sync::Notify;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

/// For all confirms of a batch.
pub(crate) const CONFIRM_TIMEOUT: Duration = Duration::from_secs(10);
pub(crate) const RETRY: Backoff = Backoff::new(Duration::from_millis(400), Duration::from_secs(5));

pub(crate) struct Publishing<'a> {
    tables: &'a Tables,
    broker: &'a Broker,
    metrics: &'a OutboxMetrics,
    turns: Turns,
    refill: Refill<'a>,
    /// Wakes the replay.
    scheduled: &'a Notify,
    bound: LowerBound,
    pace: Pace,
    unmarked: Unmarked,
    link: Option<(Connection, Channel)>,
}

impl<'a> Publishing<'a> {
    pub fn new(
        tables: &'a Tables,
        broker: &'a Broker,
        metrics: &'a OutboxMetrics,
        turns: Turns,
        refill: Refill<'a>,
        scheduled: &'a Notify,
    ) -> Self {
        Self {
            tables,
            broker,
            metrics,
            turns,
            refill,
            scheduled,
            bound: LowerBound::new(),
            pace: Pace::new(Instant::now()),
            unmarked: Unmarked::default(),
            link: None,
        }
    }

    /// Runs until `stop`, or until `pool` returns `None`. A batch in progress is finished.
    pub async fn run(mut self, pool: impl Fn() -> Option<Pool>, stop: &CancellationToken) {
        let mut retry = RETRY;
        while let Some(pool) = pool().filter(|_| !stop.is_cancelled()) {
            match self.turn(&pool).await {
                Ok(rows) => {
                    retry.reset();
                    self.pace.note(rows, Instant::now());
                    if rows < BATCH && !self.refill.is_scheduling() {
                        self.rest(&pool, rows > 0, stop).await;
                    }
                }
                Err(error) => {
                    self.failed(&pool, &error);
                    self.mark(&pool).await;
                    stop.run_until_cancelled(tokio::time::sleep(retry.next_delay())).await;
                }
            }
        }
        if let Some(pool) = pool() {
            self.mark(&pool).await;
        }
        self.disconnect().await;
    }

    /// Publishes one batch, if events are due, and returns the number of its events.
    async fn turn(&mut self, pool: &Pool) -> Result<usize, RelayError> {
        if self.turns.role() == Role::Backup {
            self.unmarked.mark(pool, self.tables).await?;
            if !poll::any_due_for(pool, self.tables, &mut self.bound, OVERDUE).await? {
                self.disconnect().await;
                return Ok(0);
            }
            self.turns.found_overdue();
        }
        let channel = self.connect(pool).await?;
        self.turns.begin();
        let (published, refused) = self.relay(pool, &channel).await?;
        self.metrics.published.inc_by(published as u64);
        self.metrics.refused.inc_by(refused as u64);
        if refused > 0 || self.bound.is_descending() {
            self.turns.keep_polling();
        }
        // A refill does not wait for a backlog to drain, because the lost events belong to older orders.
        if self.refill.is_scheduling()
            && let Some((connection, _)) = &self.link
        {
            self.refill.schedule_batch(connection, pool, self.tables).await?;
            self.scheduled.notify_one();
        }
        Ok(published + refused)
    }

    /// A busy outbox always locks its rows. A whole batch shares that cost, and a worker that stands in for an overloaded
    /// owner must not add to the load by publishing the same events.
    async fn relay(&mut self, pool: &Pool, channel: &Channel) -> Result<(usize, usize), RelayError> {
        let mut expects_rows = self.pace.is_busy();
        if !expects_rows && self.turns.role() == Role::Sole {
            if self.unmarked.mark_at().is_some_and(|at| at <= Instant::now()) {
                self.unmarked.mark(pool, self.tables).await?;
            }
            match self
                .unmarked
                .relay(pool, self.tables, &mut self.bound, channel, CONFIRM_TIMEOUT)
                .await?
            {
                Outcome::Relayed(published, refused) => return Ok((published, refused)),
                Outcome::Overdue => self.turns.found_overdue(),
                Outcome::Full => {}
            }
            expects_rows = true;
        }
        self.unmarked.mark(pool, self.tables).await?;
        if !expects_rows && !poll::any_due_for(pool, self.tables, &mut self.bound, Duration::ZERO).await? {
            return Ok((0, 0));
        }
        relay_from(pool, self.tables, &mut self.bound, channel, CONFIRM_TIMEOUT).await
    }

    /// The owner stays connected while it is idle, to notice when RabbitMQ has lost everything.
    async fn connect(&mut self, pool: &Pool) -> Result<Channel, RelayError> {
        let link = match self.link.take().filter(|(_, channel)| channel.status().connected()) {
            Some(link) => link,
            None => {
                self.refill.check_now();
                let name = format!("relay {} {}", self.tables.outbox, pool.tier());
                self.broker.open(&name).await?
            }
        };
        let (connection, channel) = &*self.link.insert(link);
        if connection.status().blocked() {
            return Err(RelayError::Broker(BrokerError {
                at: EXCHANGE.to_owned(),
                detail: "takes no messages: a node is short of memory or disk space".to_owned(),
            }));
        }
        if self.refill.is_due() {
            // A refill publishes again only the rows that are marked when it runs.
            self.unmarked.mark(pool, self.tables).await?;
            self.refill.check(connection, pool, self.tables).await?;
        }
        Ok(channel.clone())
    }

    /// Waits for the next turn, and marks the published rows meanwhile if their time comes.
    async fn rest(&mut self, pool: &Pool, found_events: bool, stop: &CancellationToken) {
        let until = Instant::now() + self.turns.end(found_events);
        if self.pace.is_busy() {
            stop.run_until_cancelled(tokio::time::sleep(self.pace.pause())).await;
        }
        if let Some(at) = self.unmarked.mark_at().filter(|at| *at < until) {
            if self.wait_until(at, stop).await != Some(Woken::Timeout) {
                return;
            }
            self.mark(pool).await;
        }
        self.wait_until(until, stop).await;
    }

    async fn wait_until(&mut self, deadline: Instant, stop: &CancellationToken) -> Option<Woken> {
        let limit = deadline.saturating_duration_since(Instant::now());
        stop.run_until_cancelled(self.turns.wait(limit)).await
    }

    async fn mark(&mut self, pool: &Pool) {
        if let Err(error) = self.unmarked.mark(pool, self.tables).await {
            let outbox = self.tables.outbox;
            tracing::info!(outbox, "events were not marked and will be published again: {error}");
        }
    }

    fn failed(&mut self, pool: &Pool, error: &RelayError) {
        let (tier, shard) = (&**pool.tier(), pool.shard());
        tracing::warn!(tier, shard, outbox = self.tables.outbox, "relay: {error}");
        // A connection that RabbitMQ blocks cannot be closed, and the next one would be blocked as well.
        let is_blocked = self.link.as_ref().is_some_and(|(link, _)| link.status().blocked());
        if matches!(error, RelayError::Broker(_)) && !is_blocked {
            self.link = None;
            self.refill.check_now();
        }
    }

    async fn disconnect(&mut self) {
        if let Some((connection, _channel)) = self.link.take() {
            let _ = answered(connection.close(200, "done".into())).await;
            self.refill.check_now();
        }
    }
}
