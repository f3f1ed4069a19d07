//! Keeps relays running: one task per outbox, so that a shard that is down does not delay the others. A relay wakes at
//! once after an event was appended in this process; what other processes append it finds by polling (PgBouncer cannot
//! pass LISTEN on): often after work, twice a second when idle. Beside it, metrics and the removal of old rows.

use crate::broker::answered;
use crate::metrics::OutboxMetrics;
use crate::pace::{Pace, SHORT};
use crate::refill::Refill;
use crate::relay::BATCH;
use crate::{Broker, BrokerError, EventMetrics, RelayError, Tables, backlog, relay_batch, wake};
use lapin::{Channel, Connection};
use shop_contract::event::EXCHANGE;
use shop_kit_postgres::{Pool, ShardedPool};
use shop_kit_telemetry::Scope;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::task::JoinHandle;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

/// For all confirms of a batch.
const CONFIRM_TIMEOUT: Duration = Duration::from_secs(10);
/// Between two polls: the first after work, the last when idle. The first is what an order waits at each step of its
/// saga; a busy outbox waits longer, see [`Pace`].
const POLL: (Duration, Duration) = (SHORT, Duration::from_millis(500));
/// How long after an event was appended here a poll that finds nothing is followed by another at once: its transaction
/// commits within this time.
const COMMITS_WITHIN: Duration = Duration::from_millis(100);
/// After a failure.
const RETRY: (Duration, Duration) = (Duration::from_millis(200), Duration::from_secs(5));
/// Between two looks for shards that are new in the map.
const SHARD_MAP_INTERVAL: Duration = Duration::from_secs(1);
const METRICS_INTERVAL: Duration = Duration::from_secs(15);
/// In units of `METRICS_INTERVAL`.
const PURGE_EVERY: u32 = 4;

/// Keeps one relay running for every shard of the map, until `stop`; then lets each finish its batch.
pub async fn relay_all_shards(
    shards: ShardedPool,
    tables: Tables,
    broker: Broker,
    metrics: EventMetrics,
    stop: CancellationToken,
) {
    let mut running: BTreeMap<u16, JoinHandle<()>> = BTreeMap::new();
    let mut tick = tokio::time::interval(SHARD_MAP_INTERVAL);
    let mut before = shards.all();
    while !stop.is_cancelled() {
        running.retain(|_, task| !task.is_finished());
        let now = shards.all();
        let left = before.iter().find(|it| now.iter().all(|other| other.index != it.index));
        let former = left.map(|it| it.pool.tier().clone());
        before = now;
        for shard in &before {
            running.entry(shard.index).or_insert_with(|| {
                let source = Source::Shard(shards.clone(), shard.index);
                let relay = Relay::new(source, tables, &broker, &metrics, shard.pool.tier());
                tokio::spawn(Scope::current().run(relay.run(former.clone(), stop.clone())))
            });
        }
        tokio::select! {
            () = stop.cancelled() => {}
            _ = tick.tick() => {}
        }
    }
    for (_, task) in running {
        let _ = task.await;
    }
}

/// The relay of a database without shards, until `stop`.
pub async fn relay_one(pool: Pool, tables: Tables, broker: Broker, metrics: EventMetrics, stop: CancellationToken) {
    let tier = pool.tier().clone();
    let relay = Relay::new(Source::One(pool), tables, &broker, &metrics, &tier);
    relay.run(None, stop).await;
}

enum Source {
    Shard(ShardedPool, u16),
    One(Pool),
}

struct Relay {
    source: Source,
    tables: Tables,
    broker: Broker,
    metrics: OutboxMetrics,
}

impl Relay {
    fn new(source: Source, tables: Tables, broker: &Broker, metrics: &EventMetrics, tier: &str) -> Self {
        Self {
            source,
            tables,
            broker: broker.clone(),
            metrics: metrics.outbox(tables.outbox, tier),
        }
    }

    /// Ends at `stop`, or when the shard left the map.
    async fn run(self, former: Option<Arc<str>>, stop: CancellationToken) {
        let ended = stop.child_token();
        let relay = async {
            self.publish(Refill::after(former), &ended).await;
            ended.cancel();
        };
        let stream = async {
            if let Some(stream) = &self.broker.stream {
                stream
                    .relay(self.tables.outbox, || self.pool(), self.metrics.stream())
                    .await;
            }
        };
        tokio::join!(relay, ended.run_until_cancelled(stream), self.measure_and_purge(&ended));
        if self.pool().is_none() {
            self.metrics.remove();
        }
    }

    /// `None` when the shard left the map.
    fn pool(&self) -> Option<Pool> {
        match &self.source {
            Source::Shard(shards, index) => shards.get(*index).map(|shard| shard.pool),
            Source::One(pool) => Some(pool.clone()),
        }
    }

    async fn publish(&self, mut refill: Refill, stop: &CancellationToken) {
        let mut broker: Option<(Connection, Channel)> = None;
        let mut appended = wake::listen();
        let (mut idle, mut retry, mut expected_until) = (POLL.0, RETRY.0, Instant::now());
        let mut pace = Pace::new(Instant::now());
        while let Some(pool) = self.pool() {
            let (wait, may_wake) = match self.relay(&pool, &mut broker, &mut refill).await {
                Ok(0) if Instant::now() < expected_until => (pace.pause(), true),
                Ok(0) => {
                    idle = (idle * 2).min(POLL.1);
                    (idle, true)
                }
                Ok(rows) => {
                    pace.note(rows, Instant::now());
                    (idle, retry) = (POLL.0, RETRY.0);
                    (if rows >= BATCH { Duration::ZERO } else { pace.pause() }, false)
                }
                Err(error) => {
                    let (tier, shard) = (&**pool.tier(), pool.shard());
                    tracing::warn!(tier, shard, outbox = self.tables.outbox, "relay: {error}");
                    // One that RabbitMQ blocks cannot be closed, and the next would be blocked as well.
                    let is_blocked = broker
                        .as_ref()
                        .is_some_and(|(connection, _)| connection.status().blocked());
                    if matches!(error, RelayError::Broker(_)) && !is_blocked {
                        broker = None;
                    }
                    retry = (retry * 2).min(RETRY.1);
                    (retry, false)
                }
            };
            tokio::select! {
                () = stop.cancelled() => break,
                () = tokio::time::sleep(wait) => {}
                _ = appended.changed(), if may_wake => {
                    (idle, expected_until) = (POLL.0, Instant::now() + COMMITS_WITHIN);
                    tokio::time::sleep(pace.pause()).await;
                }
            }
        }
        if let Some((connection, _)) = broker {
            let _ = answered(connection.close(200, "stopping".into())).await;
        }
    }

    /// One batch, if any row is due; returns how many rows it held. Stays connected to RabbitMQ without work, too, to
    /// notice when it has lost everything.
    async fn relay(
        &self,
        pool: &Pool,
        broker: &mut Option<(Connection, Channel)>,
        refill: &mut Refill,
    ) -> Result<usize, RelayError> {
        if !broker.as_ref().is_some_and(|(_, channel)| channel.status().connected()) {
            let name = format!("relay {} {}", self.tables.outbox, pool.tier());
            *broker = Some(self.broker.open(&name).await?);
            refill.check_now();
        }
        let Some((connection, channel)) = broker.as_ref() else {
            return Ok(0);
        };
        if connection.status().blocked() {
            return Err(RelayError::Broker(BrokerError {
                at: EXCHANGE.to_owned(),
                detail: "takes no messages: a node is short of memory or disk space".to_owned(),
            }));
        }
        refill.run(connection, pool, &self.tables).await?;
        if !backlog::any_due(pool, &self.tables).await? {
            return Ok(0);
        }
        let (published, refused) = relay_batch(pool, &self.tables, channel, CONFIRM_TIMEOUT).await?;
        self.metrics.published.inc_by(published as u64);
        self.metrics.refused.inc_by(refused as u64);
        Ok(published + refused)
    }

    /// Metrics of the backlog, and every minute the removal of old rows.
    async fn measure_and_purge(&self, stop: &CancellationToken) {
        let mut tick = tokio::time::interval(METRICS_INTERVAL);
        for count in 0_u32.. {
            tokio::select! {
                () = stop.cancelled() => return,
                _ = tick.tick() => {}
            }
            let Some(pool) = self.pool() else { return };
            let done = async {
                let backlog = backlog::backlog(&pool, &self.tables).await;
                self.metrics.show(backlog.inspect_err(|_| self.metrics.hide_backlog())?);
                let has_stream = self.broker.stream.is_some();
                if has_stream {
                    self.metrics
                        .show_unstreamed(backlog::unstreamed_for(&pool, &self.tables).await?);
                }
                match count % PURGE_EVERY {
                    1 => backlog::purge(&pool, &self.tables, has_stream).await,
                    _ => Ok(()),
                }
            };
            if let Err(error) = done.await {
                tracing::info!(outbox = self.tables.outbox, "metrics and purge: {error}");
            }
        }
    }
}
