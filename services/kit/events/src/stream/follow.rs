//! A consumer of the stream. Its offset moves in the transaction of the effect, and only from where it was read, so of several
//! pods that have fetched the same records one applies them.

use super::partition::{Fetched, Partition, PartitionId, Position};
use super::{Failures, Stream, StreamMetrics};
use crate::{EventMetrics, HandleError, Message};
use futures::future::join_all;
use shop_contract::stream::Topic;
use shop_kit_postgres::{Pool, StoreError, Time, Transaction};
use sqlx::postgres::{PgArguments, PgRow};
use sqlx::query::Query;
use sqlx::{AssertSqlSafe, Postgres, Row};
use std::convert::Infallible;
use std::time::{Duration, Instant};
use tokio::sync::Mutex;
use tokio_util::sync::CancellationToken;

const BATCH: usize = 250;
/// Kafka answers earlier when a record comes.
const LONG_POLL: Duration = Duration::from_secs(10);
/// After a small batch, so that a busy topic is not read one by one.
const LINGER: Duration = Duration::from_millis(200);
/// At an event that fails unexpectedly.
const ATTEMPTS: u32 = 6;

/// What events do to a database. The same event may be in the stream twice.
pub trait Projection: Send + Sync + 'static {
    fn apply(
        &self,
        transaction: &mut Transaction,
        batch: &[Message],
    ) -> impl Future<Output = Result<(), HandleError>> + Send;
}

/// Of one partition.
struct Follower<'a, P> {
    stream: &'a Stream,
    name: &'static str,
    prefix: &'static str,
    id: PartitionId,
    pool: &'a Pool,
    projection: &'a P,
    metrics: &'a StreamMetrics,
    /// All partitions together take one connection.
    turn: &'a Mutex<()>,
}

impl Stream {
    /// Until `stop`. It needs the tables `{prefix}_offsets` and `{prefix}_set_aside`. A new `name` starts at the beginning.
    #[allow(clippy::too_many_arguments)]
    pub async fn follow(
        &self,
        name: &'static str,
        topics: &[Topic],
        pool: &Pool,
        prefix: &'static str,
        projection: &impl Projection,
        metrics: &EventMetrics,
        stop: &CancellationToken,
    ) {
        let (turn, metrics) = (&Mutex::new(()), &metrics.stream);
        let follow = |id| {
            Follower {
                stream: self,
                name,
                prefix,
                id,
                pool,
                projection,
                metrics,
                turn,
            }
            .run()
        };
        stop.run_until_cancelled(join_all(PartitionId::all(self, topics).into_iter().map(follow)))
            .await;
    }
}

impl<P: Projection> Follower<'_, P> {
    async fn run(self) {
        let (mut failures, mut failing_since) = (Failures::default(), Instant::now());
        loop {
            let Err(error) = self.follow(&mut failures).await;
            if failures.0 == 0 {
                failing_since = Instant::now();
            }
            let lag = self.metrics.lag.with_label_values(&self.labels());
            lag.set(lag.get().max(failing_since.elapsed().as_secs() as i64));
            failures.back_off(&format!("{} in {}", self.name, self.id), error).await;
        }
    }

    /// On one connection.
    async fn follow(&self, failures: &mut Failures) -> Result<Infallible, HandleError> {
        let partition = Partition::open(self.stream, self.id).await?;
        let (mut place, first) = (self.place().await?, partition.offsets().await?.start);
        let lost = match place {
            Some(known) if partition.has_lost(known).await? => place,
            _ => None,
        };
        if lost.is_some() || place.is_some_and(|it| it.offset + 1 < first) {
            tracing::warn!(
                "{}: its place in {} is lost or has expired, so it goes on at offset {first}",
                self.name,
                self.id
            );
        }
        let lag = self.metrics.lag.with_label_values(&self.labels());
        loop {
            let from = place
                .filter(|_| place != lost)
                .map_or(first, |it| first.max(it.offset + 1));
            let records = partition.fetch(from, LONG_POLL).await?;
            lag.set(
                records
                    .first()
                    .map_or(0, |it| Time::now().0.as_second() - it.written_at)
                    .max(0),
            );
            for batch in records.chunks(BATCH) {
                if !self.handle(&mut place, batch).await? {
                    break;
                }
            }
            *failures = Failures::default();
            if records.len() < BATCH / 5 {
                tokio::time::sleep(LINGER).await;
            }
            place = self.place().await?;
        }
    }

    /// False if somebody else has moved the place.
    async fn handle(&self, place: &mut Option<Position>, batch: &[Fetched]) -> Result<bool, HandleError> {
        match self.apply(place, batch, None).await {
            Err(HandleError::Poison(_) | HandleError::Failed(_) | HandleError::TooSlow(_)) => {}
            done => return done,
        }
        for one in batch.chunks(1) {
            let mut failures = Failures::default();
            let is_done = loop {
                match self.apply(place, one, None).await {
                    Err(HandleError::Failed(why)) if failures.0 < ATTEMPTS => failures.back_off(self.name, why).await,
                    Err(HandleError::Poison(why) | HandleError::Failed(why)) => {
                        break self.apply(place, one, Some(why)).await?;
                    }
                    done => break done?,
                }
            };
            if !is_done {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// With a reason, the record is set aside instead.
    async fn apply(
        &self,
        place: &mut Option<Position>,
        batch: &[Fetched],
        reason: Option<String>,
    ) -> Result<bool, HandleError> {
        let Some(Fetched { offset, message, .. }) = batch.last() else {
            return Ok(true);
        };
        let _turn = self.turn.lock().await;
        let mut transaction = self.pool.begin().await?;
        let advance = match *place {
            None => self.query("insert into %_offsets values ($1, $2, $3, $4, $5) on conflict do nothing"),
            Some(from) => self
                .query("update %_offsets set last_offset = $6, last_id = $7 where (consumer, topic, partition, last_offset, last_id) = ($1, $2, $3, $4, $5)")
                .bind(from.offset)
                .bind(from.id),
        };
        if transaction.execute(advance.bind(offset).bind(message.id)).await? == 0 {
            return Ok(false);
        }
        let valid = batch.iter().filter(|it| it.written_at >= self.stream.restored_at);
        let messages = Vec::from_iter(valid.map(|it| it.message.clone()));
        if let Some(reason) = reason {
            tracing::error!("{}: offset {offset} of {} is set aside: {reason}", self.name, self.id);
            let keep = self.query("insert into %_set_aside values ($1, $2, $3, $4, $5, $6, $7) on conflict do nothing");
            transaction
                .execute(
                    keep.bind(offset)
                        .bind(&message.kind)
                        .bind(&message.payload)
                        .bind(reason.replace('\0', "")),
                )
                .await?;
        } else if messages.iter().any(|it| it.id.is_nil() || it.kind.is_empty()) {
            return Err(HandleError::Poison("it lacks the header ce_id or ce_type".into()));
        } else if !messages.is_empty() {
            self.projection.apply(&mut transaction, &messages).await?;
        }
        transaction.commit().await?;
        *place = Some(Position {
            offset: *offset,
            id: message.id,
        });
        Ok(true)
    }

    /// Of the last record that was handled. Also counts those that were set aside.
    async fn place(&self) -> Result<Option<Position>, StoreError> {
        let select = self.query(
            "select last_offset, last_id, (select count(*) from %_set_aside where (consumer, topic, partition) = ($1, $2, $3)) \
             from %_offsets where (consumer, topic, partition) = ($1, $2, $3)",
        );
        let read = |row: &PgRow| {
            Ok((
                Position {
                    offset: row.try_get(0)?,
                    id: row.try_get(1)?,
                },
                row.try_get(2)?,
            ))
        };
        let _turn = self.turn.lock().await;
        let (place, set_aside) = self.pool.fetch_optional(select, read).await?.unzip();
        self.metrics
            .set_aside
            .with_label_values(&self.labels())
            .set(set_aside.unwrap_or_default());
        Ok(place)
    }

    /// `%` is the prefix, and the first three parameters are bound.
    fn query(&self, text: &str) -> Query<'static, Postgres, PgArguments> {
        sqlx::query(AssertSqlSafe(text.replace('%', self.prefix)))
            .bind(self.name)
            .bind(self.id.topic)
            .bind(self.id.number)
    }

    fn labels(&self) -> [String; 2] {
        [self.name.into(), self.id.to_string()]
    }
}
