//! Keeps relays running, with one task per outbox, so that a shard that is down does not delay the others. The owner of
//! an outbox also measures its backlog and removes its old rows.

use crate::metrics::OutboxMetrics;
use crate::outbox::relay_job;
use crate::publishing::Publishing;
use crate::refill::Refill;
use crate::replay::Replay;
use crate::turns::Turns;
use crate::{Broker, EventMetrics, Tables, backlog};
use shop_kit_postgres::{Pool, ShardedPool, StoreError};
use shop_kit_telemetry::Scope;
use shop_kit_wake::{Alarm, Job};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::Duration;
use tokio::sync::Notify;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

/// Between two looks for shards that are new in the map.
const SHARD_MAP_INTERVAL: Duration = Duration::from_secs(1);
const METRICS_INTERVAL: Duration = Duration::from_secs(30);
/// In units of `METRICS_INTERVAL`.
const PURGE_EVERY: u32 = 2;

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
                let relay = Relay::new(source, tables, &broker, &metrics, &shard.pool);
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
    let relay = Relay::new(Source::One(pool.clone()), tables, &broker, &metrics, &pool);
    relay.run(None, stop).await;
}

enum Source {
    Shard(ShardedPool, u16),
    One(Pool),
}

struct Relay {
    source: Source,
    job: Job,
    tables: Tables,
    broker: Broker,
    metrics: OutboxMetrics,
    /// Wakes the replay.
    scheduled: Notify,
    refill_holds_purge: AtomicBool,
}

impl Relay {
    fn new(source: Source, tables: Tables, broker: &Broker, metrics: &EventMetrics, pool: &Pool) -> Self {
        Self {
            source,
            job: relay_job(&tables, pool.shard()),
            tables,
            broker: broker.clone(),
            metrics: metrics.outbox(tables.outbox, pool.tier()),
            scheduled: Notify::new(),
            refill_holds_purge: AtomicBool::new(false),
        }
    }

    /// Ends at `stop`, or when the shard left the map.
    async fn run(self, former: Option<Arc<str>>, stop: CancellationToken) {
        let ended = stop.child_token();
        let relay = async {
            let (turns, refill) = (Turns::new(self.alarm()), Refill::new(former, &self.refill_holds_purge));
            let publishing = Publishing::new(
                &self.tables,
                &self.broker,
                &self.metrics,
                turns,
                refill,
                &self.scheduled,
            );
            publishing.run(|| self.pool(), &ended).await;
            ended.cancel();
        };
        let stream = async {
            if let Some(stream) = &self.broker.stream {
                stream
                    .relay(
                        self.tables.outbox,
                        || self.pool(),
                        Turns::new(self.alarm()),
                        self.metrics.stream(),
                    )
                    .await;
            }
        };
        let replay = Replay::new(&self.tables, &self.broker, &self.metrics, &self.scheduled);
        let replay = Box::pin(replay.run(|| self.pool(), &ended));
        tokio::join!(
            relay,
            replay,
            ended.run_until_cancelled(stream),
            self.measure_and_purge(&ended)
        );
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

    fn alarm(&self) -> Alarm {
        Alarm::among(&self.broker.workers, self.job)
    }

    /// Metrics of the backlog, and every minute the removal of old rows. Also resumes a replay that another worker has left.
    async fn measure_and_purge(&self, stop: &CancellationToken) {
        let (alarm, mut tick) = (self.alarm(), tokio::time::interval(METRICS_INTERVAL));
        for count in 0_u32.. {
            tokio::select! {
                () = stop.cancelled() => return,
                _ = tick.tick() => {}
            }
            let Some(pool) = self.pool() else { return };
            if !alarm.is_owner() {
                self.metrics.hide_backlog();
                continue;
            }
            let done = async {
                let backlog = backlog::backlog(&pool, &self.tables).await;
                if matches!(backlog, Err(StoreError::TimedOut { .. })) {
                    // The replay reads another index, which a long snapshot need not have slowed down.
                    self.scheduled.notify_one();
                }
                let backlog = backlog.inspect_err(|_| self.metrics.hide_backlog())?;
                self.metrics.show(backlog);
                if backlog.to_replay > 0 {
                    self.scheduled.notify_one();
                }
                let has_stream = self.broker.stream.is_some();
                if has_stream {
                    self.metrics
                        .show_unstreamed(backlog::unstreamed_for(&pool, &self.tables).await?);
                }
                match count % PURGE_EVERY {
                    1 if !self.refill_holds_purge.load(Relaxed) => {
                        backlog::purge(&pool, &self.tables, has_stream).await
                    }
                    _ => Ok(()),
                }
            };
            if let Err(error) = done.await {
                tracing::info!(outbox = self.tables.outbox, "metrics and purge: {error}");
            }
        }
    }
}
