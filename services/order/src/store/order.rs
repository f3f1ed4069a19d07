//! Reads orders and their history, and removes the operator's test orders.

use crate::store::customer::IS_GUEST;
use crate::store::row::{COLUMNS, StoredOrder, read, with_lines_in};
use serde::Serialize;
use shop_contract::api::{OrderStatus, RESERVATION_TTL};
use shop_kit_postgres::month::id_range;
use shop_kit_postgres::{Pool, Shard, ShardedPool, StoreError, Time};
use sqlx::{AssertSqlSafe, Row};
use std::ops::RangeInclusive;
use uuid::Uuid;

/// Of this customer, when `user` is given.
pub async fn find(shard: &Shard, user: Option<Uuid>, id: Uuid) -> Result<Option<StoredOrder>, StoreError> {
    let range = id_range(&[id]);
    let statement = format!(
        "/* select orders */ {} select {COLUMNS} from orders \
         where id = $1 and id {range} and ($2::uuid is null or user_id = $2)",
        with_lines_in(&range)
    );
    let query = sqlx::query(AssertSqlSafe(statement)).bind(id).bind(user);
    shard.pool.fetch_optional(query, |row| read(row, shard.index)).await
}

/// Looks in every shard, because an order's id does not tell its customer. A shard that does not answer is an error only
/// when no other has the order.
pub async fn find_in_all_shards(shards: &ShardedPool, id: Uuid) -> Result<Option<(Shard, StoredOrder)>, StoreError> {
    let results = shards
        .read_all(|shard| async move { find(&shard, None, id).await })
        .await;
    let mut failure = None;
    for result in results {
        match result {
            Ok(Some(order)) => return Ok(Some((shards.of_user(order.order.user_id)?, order))),
            Ok(None) => {}
            Err(error) => failure = Some(error),
        }
    }
    failure.map_or(Ok(None), Err)
}

/// `ids` are those of a number.
pub async fn find_by_number(shard: &Shard, ids: &RangeInclusive<Uuid>) -> Result<Vec<StoredOrder>, StoreError> {
    let statement = format!("select {COLUMNS} from orders where id between $1 and $2");
    let query = sqlx::query(AssertSqlSafe(statement)).bind(ids.start()).bind(ids.end());
    let mut found = shard.pool.fetch_all(query, |row| read(row, shard.index)).await?;
    found.retain(|it| it.order.number == shop_contract::order_number::of(*ids.start()));
    Ok(found)
}

/// A customer's unpaid orders whose stock may still be reserved.
pub struct Reserving {
    pub count: i64,
    /// The age in seconds of those that are cancelled, newest first. Their stock comes back by an event, which may wait too.
    pub cancelled: Vec<i32>,
}

/// With `guest`, the orders of all guests with that e-mail address, who are in one shard.
pub async fn reserving(shard: &Shard, user: Uuid, guest: Option<&str>) -> Result<Reserving, StoreError> {
    let since = (Time::now().0 - RESERVATION_TTL).as_millisecond().unsigned_abs();
    let first = uuid::Builder::from_unix_timestamp_millis(since, &[0; 10]).into_uuid();
    let range = id_range(&[first, Uuid::now_v7()]);
    let users = match guest {
        Some(_) => format!("any($1 || array(select id from users where {IS_GUEST} and email = $3))"),
        None => "$1".to_owned(),
    };
    let query = sqlx::query(AssertSqlSafe(format!(
        "select count(*), coalesce(array_agg(extract(epoch from now() - created_at)::int order by id desc) \
         filter (where status <> 'placed'), '{{}}') from orders where user_id = {users} and id >= $2 and id {range} \
         and (status = 'placed' or cancel_reason in ('customer', 'payment_declined') \
         and record ->> 'decline_reason' is distinct from 'provider_busy' \
         and not exists (select from order_history where order_id = orders.id and order_id {range} and status = 'confirmed'))"
    )));
    shard
        .pool
        .fetch_one(query.bind(user).bind(first).bind(guest), |row| {
            Ok(Reserving {
                count: row.try_get(0)?,
                cancelled: row.try_get(1)?,
            })
        })
        .await
}

/// A customer's orders, newest first, older than `before`.
pub async fn list(
    shard: &Shard,
    user: Uuid,
    status: Option<OrderStatus>,
    before: Option<Uuid>,
    limit: i64,
) -> Result<Vec<StoredOrder>, StoreError> {
    let statement = format!(
        "select {COLUMNS} from orders where user_id = $1 and id < $2 and ($3::text is null or status = $3) \
         order by orders.id desc limit $4"
    );
    let query = sqlx::query(AssertSqlSafe(statement))
        .bind(user)
        .bind(before.unwrap_or(Uuid::max()))
        .bind(status.map(|status| status.to_string()))
        .bind(limit);
    shard.pool.fetch_all(query, |row| read(row, shard.index)).await
}

/// The contract's `HistoryEntry`, with values as they are stored: those of a later version too.
#[derive(Clone, Debug, Serialize)]
pub struct HistoryEntry {
    pub status: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cancel_reason: Option<String>,
    pub by: String,
    pub at: String,
}

/// Every transition after `placed`, oldest first.
pub async fn history(shard: &Shard, id: Uuid) -> Result<Vec<HistoryEntry>, StoreError> {
    let query = sqlx::query(
        "select status, cancel_reason, actor, at from order_history where order_id = $1 \
         order by array_position(array['confirmed', 'packing', 'shipped', 'delivered', 'cancelled'], status)",
    );
    let read = |row: &sqlx::postgres::PgRow| {
        Ok(HistoryEntry {
            status: row.try_get("status")?,
            cancel_reason: row.try_get("cancel_reason")?,
            by: row.try_get("actor")?,
            at: row.try_get::<Time, _>("at")?.to_string(),
        })
    };
    shard.pool.fetch_all(query.bind(id), read).await
}

/// An SQL condition that selects the test orders which [`delete_synthetic`] removes.
pub(super) const OLD_SYNTHETIC: &str = "synthetic and created_at < now() - interval '10 minutes'";

/// Deletes test orders older than ten minutes. By id: `purge` deletes by ctid, which is unique only within a partition.
pub async fn delete_synthetic(pool: &Pool) -> Result<u64, StoreError> {
    let delete =
        format!("delete from orders where id = any(array(select id from orders where {OLD_SYNTHETIC} limit 1000))");
    pool.execute(sqlx::query(AssertSqlSafe(delete))).await
}
