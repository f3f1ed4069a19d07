//! The outbox rows that are scheduled for a replay. Such a row has a `published_at` a thousand years after its creation.
//! It therefore stays out of the index of new events, is never purged, and can be found by age in the index of
//! published events.

use crate::Tables;
use crate::backlog::{Claimed, EXPIRED, change_rows, claimed};
use shop_kit_postgres::{Pool, StoreError, Time, Transaction};
use sqlx::postgres::PgRow;
use sqlx::{AssertSqlSafe, Row};
use uuid::Uuid;

pub(crate) const IS_SCHEDULED: &str = "published_at > timestamptz '2900-01-01 00:00+00'";
/// New events wait for at most one statement that schedules this many rows.
const SCHEDULED_AT_ONCE: i64 = 2_000;
/// Moves a row back in the order of the replay, first by a minute, and then by as much as it has moved already, up to an
/// hour. The row stays scheduled however often that happens.
const MOVED_BACK: &str = "published_at = greatest(timestamptz '2901-01-01 00:00+00', published_at - least(interval '1 hour', \
    greatest(interval '1 minute', created_at + interval '1000 years' - published_at)))";

pub(super) struct Scheduled {
    pub id: Uuid,
    pub kind: String,
    /// The row's place in the order of the replay.
    pub key: Time,
    /// Whether the event may belong to an order that still has its stock reserved.
    pub is_urgent: bool,
}

/// Schedules the latest of the events that were published until `until`. Returns the `until` of the next call, or `None`
/// if no such event is left.
pub(crate) async fn schedule(pool: &Pool, tables: &Tables, until: Time) -> Result<Option<Time>, StoreError> {
    let outbox = tables.outbox;
    let statement = format!(
        "with next as (select id, published_at from {outbox} where published_at > {EXPIRED} and published_at <= $1 \
             order by published_at desc limit {SCHEDULED_AT_ONCE}), \
         scheduled as (update {outbox} set published_at = created_at + interval '1000 years' \
             where id = any(array(select id from next))) \
         select case when count(*) = {SCHEDULED_AT_ONCE} then min(published_at) end from next"
    );
    let query = sqlx::query(AssertSqlSafe(statement)).bind(until);
    pool.fetch_one(query, |row| row.try_get(0)).await
}

/// Reads the newest scheduled rows up to the key `until`, without locking them.
pub(super) async fn newest(
    pool: &Pool,
    tables: &Tables,
    until: Option<Time>,
    limit: usize,
) -> Result<Vec<Scheduled>, StoreError> {
    let statement = format!(
        "select id, kind, published_at, created_at > now() - interval '15 minutes' as is_urgent from {} \
         where {IS_SCHEDULED} and published_at <= coalesce($1, timestamptz 'infinity') \
         order by published_at desc limit {limit}",
        tables.outbox
    );
    let read = |row: &PgRow| {
        Ok(Scheduled {
            id: row.try_get("id")?,
            kind: row.try_get("kind")?,
            key: row.try_get("published_at")?,
            is_urgent: row.try_get("is_urgent")?,
        })
    };
    pool.fetch_all(sqlx::query(AssertSqlSafe(statement)).bind(until), read)
        .await
}

/// Locks those of the rows that are still scheduled and that no other relay has locked. `is true` keeps the planner from
/// reading all scheduled rows through their index, whose statistics say that there are none.
pub(super) async fn claim(
    transaction: &mut Transaction,
    tables: &Tables,
    ids: &[Uuid],
) -> Result<Vec<Claimed>, StoreError> {
    let statement = format!(
        "select id, kind, payload from {} where id = any($1) and ({IS_SCHEDULED}) is true \
         order by id for update skip locked",
        tables.outbox
    );
    let query = sqlx::query(AssertSqlSafe(statement)).bind(ids);
    transaction.fetch_all(query, claimed).await
}

/// Puts rows that RabbitMQ has refused behind older ones, which it may take.
pub(super) async fn postpone(transaction: &mut Transaction, tables: &Tables, ids: &[Uuid]) -> Result<(), StoreError> {
    change_rows(transaction, tables, MOVED_BACK, ids).await
}
