//! Outbox rows → Kafka, in the order of their `position`, by one relay at a time. Each row is marked with its offset, so
//! there is no cursor that could pass a transaction which commits late.

use super::partition::{PartitionId, Partitions, Position, record};
use super::{Failures, Stream, StreamError, StreamMetrics};
use crate::turns::{Role, Turns};
use futures::future::try_join_all;
use shop_contract::stream::Streamed;
use shop_kit_postgres::{Pool, StoreError, Time, Transaction};
use sqlx::postgres::PgRow;
use sqlx::{AssertSqlSafe, Row};
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::time::Instant;
use uuid::Uuid;

const BATCH: usize = 500;
/// Half of what Kafka takes at once.
const BATCH_BYTES: usize = 512 * 1024;
/// Events gather for this long after a batch, and while another relay has the outbox.
const PAUSE: Duration = Duration::from_millis(150);
/// Between two looks whether Kafka still has what it took.
const CHECK_INTERVAL: Duration = Duration::from_secs(30);
/// The offset of what is no business event.
const LEFT_OUT: i64 = -1;

struct Event {
    id: Uuid,
    kind: String,
    created_at: Time,
    offset: Option<i64>,
    streamed: Option<Streamed>,
}

/// How a turn ended.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Turn {
    Empty,
    Written,
    /// More events can be written at once.
    Unfinished,
    /// Another relay has the outbox.
    Locked,
}

struct Relay<'a> {
    stream: &'a Stream,
    outbox: &'static str,
    metrics: &'a StreamMetrics,
    partitions: Partitions,
    checked: Option<Instant>,
}

impl Stream {
    /// Until there is no pool any more.
    pub(crate) async fn relay(
        &self,
        outbox: &'static str,
        pool: impl Fn() -> Option<Pool>,
        mut turns: Turns,
        metrics: &StreamMetrics,
    ) {
        let anew = || Relay {
            stream: self,
            outbox,
            metrics,
            partitions: Partitions::default(),
            checked: None,
        };
        let (mut relay, mut failures) = (anew(), Failures::default());
        while let Some(pool) = pool() {
            // The lock on the outbox lets a backup write too. It merely comes later than the owner.
            let is_backup = turns.role() == Role::Backup;
            if !is_backup {
                turns.begin();
            }
            match relay.turn(&pool).await {
                Ok(Turn::Unfinished) => failures = Failures::default(),
                Ok(Turn::Locked) if !is_backup => tokio::time::sleep(PAUSE).await,
                Ok(turn) => {
                    failures = Failures::default();
                    let limit = turns.end(turn == Turn::Written);
                    if turn == Turn::Written {
                        tokio::time::sleep(PAUSE).await;
                    }
                    turns.wait(limit).await;
                }
                Err(error) => {
                    relay = anew();
                    failures
                        .back_off(&format!("streaming {outbox} of {}", pool.tier()), error)
                        .await;
                }
            }
        }
    }
}

impl Relay<'_> {
    async fn turn(&mut self, pool: &Pool) -> Result<Turn, StreamError> {
        if self.checked.is_none_or(|at| at.elapsed() > CHECK_INTERVAL) {
            self.refill_if_lost(pool).await?;
            self.checked = Some(Instant::now());
        }
        if pool.execute(AssertSqlSafe(self.waiting(1))).await? == 0 {
            return Ok(Turn::Empty);
        }
        let Some(mut transaction) = self.lock(pool).await? else {
            return Ok(Turn::Locked);
        };
        let mut events = transaction
            .fetch_all(sqlx::query(AssertSqlSafe(self.waiting(BATCH))), read)
            .await?;
        let (found, mut bytes) = (events.len(), 0);
        events.retain(|event| {
            let fits = bytes < BATCH_BYTES;
            bytes += event.streamed.as_ref().map_or(0, |it| it.payload.len());
            fits
        });
        let closed = events
            .iter()
            .filter_map(|event| event.partition(self.stream))
            .find(|id| !self.partitions.0.contains_key(id));
        if let Some(id) = closed {
            // The saga needs the connection to the database more.
            transaction.rollback().await?;
            self.partitions.open(self.stream, id).await?;
            return Ok(Turn::Unfinished);
        }
        let mut offsets = BTreeMap::from_iter(events.iter().map(|event| (event.id, LEFT_OUT)));
        offsets.extend(self.write(&events).await?);
        let (ids, offsets): (Vec<Uuid>, Vec<i64>) = offsets.into_iter().unzip();
        let mark = format!(
            "update {} set stream_offset = ($2::bigint[])[array_position($1, id)] where id = any($1::uuid[])",
            self.outbox
        );
        transaction
            .execute(sqlx::query(AssertSqlSafe(mark)).bind(ids).bind(offsets))
            .await?;
        transaction.commit().await?;
        Ok(if found == BATCH || events.len() < found {
            Turn::Unfinished
        } else {
            Turn::Written
        })
    }

    fn waiting(&self, limit: usize) -> String {
        format!(
            "select {COLUMNS} from {} where stream_offset is null order by position, id limit {limit}",
            self.outbox
        )
    }

    /// `None` while another relay has this outbox. A mark that a crash undoes is an event written twice.
    async fn lock(&self, pool: &Pool) -> Result<Option<Transaction>, StoreError> {
        let mut transaction = pool.begin_async_commit().await?;
        let lock = sqlx::query("select where pg_try_advisory_xact_lock(hashtextextended('stream ' || $1, 0))");
        Ok((transaction.execute(lock.bind(self.outbox)).await? == 1).then_some(transaction))
    }

    async fn write(&self, events: &[Event]) -> Result<Vec<(Uuid, i64)>, StreamError> {
        let mut writes = Vec::new();
        for partition in self.partitions.0.values() {
            let (mut ids, mut records) = (Vec::new(), Vec::new());
            for event in events
                .iter()
                .filter(|event| event.partition(self.stream) == Some(partition.id))
            {
                ids.push(event.id);
                records.extend(
                    event
                        .streamed
                        .clone()
                        .map(|it| record(it.key, event.id, &event.kind, it.payload, event.created_at)),
                );
            }
            writes.push(async move {
                partition
                    .write(records)
                    .await
                    .map(|offsets| ids.into_iter().zip(offsets))
            });
        }
        let written = try_join_all(writes).await?;
        let delay = self.metrics.delay.with_label_values(&[self.outbox]);
        for event in events.iter().filter(|event| event.streamed.is_some()) {
            delay.observe(Time::now().0.duration_since(event.created_at.0).as_secs_f64());
        }
        Ok(written.into_iter().flatten().collect())
    }

    /// If the oldest event that Kafka took is not where it was put, all that the outbox still has wait again.
    async fn refill_if_lost(&mut self, pool: &Pool) -> Result<(), StreamError> {
        let outbox = self.outbox;
        let oldest = format!(
            "select {COLUMNS} from (select * from {outbox} order by id limit 5000) as old where stream_offset >= 0 limit 1"
        );
        let oldest = pool.fetch_optional(sqlx::query(AssertSqlSafe(oldest)), read).await?;
        let Some((partition, known)) = oldest.and_then(|it| {
            Some((
                it.partition(self.stream)?,
                Position {
                    offset: it.offset?,
                    id: it.id,
                },
            ))
        }) else {
            return Ok(());
        };
        if !self
            .partitions
            .open(self.stream, partition)
            .await?
            .has_lost(known)
            .await?
        {
            return Ok(());
        }
        let mut transaction = self
            .lock(pool)
            .await?
            .ok_or_else(|| partition.error("has lost events, and another relay is at work"))?;
        let unchanged = format!("select from {outbox} where id = $1 and stream_offset = $2");
        if transaction
            .execute(sqlx::query(AssertSqlSafe(unchanged)).bind(known.id).bind(known.offset))
            .await?
            == 0
        {
            return Ok(());
        }
        let unmark = format!(
            "with next as (select id from {outbox} where id > $1 order by id limit 5000), \
             unmarked as (update {outbox} set stream_offset = null where id = any(array(table next)) and stream_offset >= 0) \
             select id from next order by id offset 4999"
        );
        let mut after = Some(Uuid::nil());
        while let Some(id) = after {
            after = transaction
                .fetch_optional(sqlx::query(AssertSqlSafe(unmark.clone())).bind(id), |row| {
                    row.try_get(0)
                })
                .await?;
        }
        tracing::warn!(
            outbox,
            "{partition} has lost its events: those of the last hour are written again"
        );
        Ok(transaction.commit().await?)
    }
}

impl Event {
    fn partition(&self, stream: &Stream) -> Option<PartitionId> {
        self.streamed
            .as_ref()
            .map(|it| PartitionId::of(stream, it.topic, it.key))
    }
}

const COLUMNS: &str = "id, kind, payload, created_at, stream_offset";

fn read(row: &PgRow) -> sqlx::Result<Event> {
    let (id, kind): (Uuid, String) = (row.try_get("id")?, row.try_get("kind")?);
    Ok(Event {
        streamed: Streamed::of(id, &kind, row.try_get("payload")?),
        created_at: row.try_get("created_at")?,
        offset: row.try_get("stream_offset")?,
        id,
        kind,
    })
}
