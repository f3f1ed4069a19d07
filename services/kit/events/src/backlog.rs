//! The relay's side of the outbox: which rows wait, and which are done with.

use crate::Tables;
use crate::replay::rows::IS_SCHEDULED;
use shop_kit_postgres::{Pool, StoreError, Transaction};
use sqlx::postgres::PgRow;
use sqlx::{AssertSqlSafe, Row};
use uuid::Uuid;

/// Of a backlog, no more rows than this are counted, so that a long one costs no long statement.
const MAX_COUNTED: i64 = 100_000;
/// Rows that expire are changed so many at a time.
const BATCH: i64 = 5_000;
/// The `published_at` of a row that is past its retention for RabbitMQ and is kept only for the stream. The restore in
/// `operator/sentinel/src/backup/sql/events.sql` uses the same value. See docs/decisions/broker-refill.md.
pub(crate) const EXPIRED: &str = "timestamptz 'epoch'";
const PUBLISHED: &str = "published_at = now(), attempts = attempts + 1";
/// Puts rows that RabbitMQ refused behind the others, by up to a minute each time.
const POSTPONED: &str = "attempts = attempts + 1, \
    retry_at = now() + least(60, power(2, least(attempts, 10))) * interval '1 second'";

/// A row the relay has claimed.
pub(crate) struct Claimed {
    pub id: Uuid,
    pub kind: String,
    pub payload: String,
}

/// What is not published yet.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Backlog {
    pub rows: i64,
    pub oldest_seconds: f64,
    /// Rows that are scheduled for a replay. The other fields leave them out.
    pub to_replay: i64,
}

pub(crate) fn claimed(row: &PgRow) -> sqlx::Result<Claimed> {
    Ok(Claimed {
        id: row.try_get("id")?,
        kind: row.try_get("kind")?,
        payload: row.try_get("payload")?,
    })
}

pub(crate) async fn mark_published(
    transaction: &mut Transaction,
    tables: &Tables,
    ids: &[Uuid],
) -> Result<(), StoreError> {
    change_rows(transaction, tables, PUBLISHED, ids).await
}

pub(crate) async fn postpone(transaction: &mut Transaction, tables: &Tables, ids: &[Uuid]) -> Result<(), StoreError> {
    change_rows(transaction, tables, POSTPONED, ids).await
}

pub(crate) async fn mark_published_unlocked(pool: &Pool, tables: &Tables, ids: &[Uuid]) -> Result<(), StoreError> {
    change_unlocked_rows(pool, tables, PUBLISHED, ids).await
}

pub(crate) async fn postpone_unlocked(pool: &Pool, tables: &Tables, ids: &[Uuid]) -> Result<(), StoreError> {
    change_unlocked_rows(pool, tables, POSTPONED, ids).await
}

/// Uses asynchronous commit, like the transaction that claims rows. See docs/decisions/durability.md.
async fn change_unlocked_rows(pool: &Pool, tables: &Tables, change: &str, ids: &[Uuid]) -> Result<(), StoreError> {
    if ids.is_empty() {
        return Ok(());
    }
    let statement = format!(
        "update {} set {change} where id = any($1) and published_at is null \
         and (select set_config('synchronous_commit', 'off', true)) is not null",
        tables.outbox
    );
    let query = sqlx::query(AssertSqlSafe(statement)).bind(ids);
    pool.execute(query).await.map(drop)
}

pub(crate) async fn change_rows(
    transaction: &mut Transaction,
    tables: &Tables,
    change: &str,
    ids: &[Uuid],
) -> Result<(), StoreError> {
    if ids.is_empty() {
        return Ok(());
    }
    let statement = format!("update {} set {change} where id = any($1)", tables.outbox);
    let query = sqlx::query(AssertSqlSafe(statement)).bind(ids);
    transaction.execute(query).await.map(drop)
}

pub(crate) async fn backlog(pool: &Pool, tables: &Tables) -> Result<Backlog, StoreError> {
    let statement = format!(
        "select count(*) as rows, \
         coalesce(extract(epoch from now() - min(created_at)), 0)::double precision as oldest, \
         (select count(*) from (select from {outbox} where {IS_SCHEDULED} limit $1) as scheduled) as to_replay \
         from (select created_at from {outbox} where published_at is null limit $1) as waiting",
        outbox = tables.outbox
    );
    let read = |row: &PgRow| {
        Ok(Backlog {
            rows: row.try_get("rows")?,
            oldest_seconds: row.try_get("oldest")?,
            to_replay: row.try_get("to_replay")?,
        })
    };
    let query = sqlx::query(AssertSqlSafe(statement)).bind(MAX_COUNTED);
    pool.fetch_one(query, read).await
}

/// Whether at least so many events wait that RabbitMQ has never taken. Those that a restore publishes again take no more room.
pub async fn has_unsent(pool: &Pool, tables: &Tables, count: u32) -> Result<bool, StoreError> {
    let statement = format!(
        "select count(*) = $1 from (select from {} where published_at is null \
         and (attempts = 0 or retry_at > created_at) order by id limit $1) as unsent",
        tables.outbox
    );
    let query = sqlx::query(AssertSqlSafe(statement)).bind(i64::from(count));
    pool.fetch_one(query, |row| row.try_get(0)).await
}

/// Seconds for which the next event for the stream has waited.
pub(crate) async fn unstreamed_for(pool: &Pool, tables: &Tables) -> Result<f64, StoreError> {
    let statement = format!(
        "select extract(epoch from now() - created_at)::double precision from {} \
         where stream_offset is null order by position, id limit 1",
        tables.outbox
    );
    Ok(pool
        .fetch_optional(sqlx::query(AssertSqlSafe(statement)), |row| row.try_get(0))
        .await?
        .unwrap_or_default())
}

/// Removes what was published more than an hour ago, until when it may have to be published again, unless the stream still
/// needs it; and inbox rows older than a week. The relay calls it every minute.
pub async fn purge(pool: &Pool, tables: &Tables, has_stream: bool) -> Result<(), StoreError> {
    if !has_stream {
        shop_kit_postgres::purge(pool, tables.outbox, "published_at < now() - interval '1 hour'").await?;
    // A Kafka that is away may come back empty.
    } else if unstreamed_for(pool, tables).await? < 60.0 {
        let done = "published_at < now() - interval '1 hour' and stream_offset is not null";
        shop_kit_postgres::purge(pool, tables.outbox, done).await?;
    } else {
        expire(pool, tables).await?;
    }
    shop_kit_postgres::purge(pool, tables.inbox, "handled_at < now() - interval '7 days'").await?;
    Ok(())
}

/// Marks the rows that [`purge`] would remove if the stream did not need them, so that RabbitMQ never gets them again.
async fn expire(pool: &Pool, tables: &Tables) -> Result<(), StoreError> {
    let outbox = tables.outbox;
    let statement = format!(
        "update {outbox} set published_at = {EXPIRED} where id = any(array(select id from {outbox} \
         where published_at > {EXPIRED} and published_at < now() - interval '1 hour' \
         limit {BATCH} for update skip locked))"
    );
    while pool.execute(sqlx::query(AssertSqlSafe(statement.clone()))).await? == BATCH.unsigned_abs() {}
    Ok(())
}
