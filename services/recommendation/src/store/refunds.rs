//! The refunds that were counted, by order. They are counted only under `analytics::lock`.

use crate::refunds::Refunds;
use shop_kit_postgres::{Pool, StoreError, Transaction, purge};
use sqlx::Row;
use sqlx::postgres::PgRow;
use sqlx::types::Json;
use std::collections::BTreeMap;
use uuid::Uuid;

pub async fn of(transaction: &mut Transaction, orders: &[Uuid]) -> Result<BTreeMap<Uuid, Refunds>, StoreError> {
    let select = sqlx::query("select order_id, refunds from analytics_refunds where order_id = any($1)");
    let read = |row: &PgRow| Ok((row.try_get(0)?, row.try_get::<Json<Refunds>, _>(1)?.0));
    Ok(BTreeMap::from_iter(
        transaction.fetch_all(select.bind(orders), read).await?,
    ))
}

pub async fn save(transaction: &mut Transaction, orders: &BTreeMap<Uuid, Refunds>) -> Result<(), StoreError> {
    let upsert = sqlx::query(
        "insert into analytics_refunds select key::uuid, value from jsonb_each($1) \
         on conflict (order_id) do update set refunds = excluded.refunds",
    );
    transaction.execute(upsert.bind(Json(orders))).await.map(drop)
}

/// Those of `orders` that the inbox has for `consumer`.
pub async fn counted(transaction: &mut Transaction, consumer: &str, orders: &[Uuid]) -> Result<Vec<Uuid>, StoreError> {
    let select = sqlx::query("select event_id from recommendation_inbox where consumer = $1 and event_id = any($2)");
    transaction
        .fetch_all(select.bind(consumer).bind(orders), |row| row.try_get(0))
        .await
}

/// Forgets the orders that have had no refund for two years, by which time no chargeback can follow. An order's ID begins with
/// its milliseconds, so the primary key finds the orders that are old enough.
pub async fn remove_old(pool: &Pool) -> Result<(), StoreError> {
    let is_old = "order_id < rpad(lpad(to_hex((extract(epoch from now() - interval '2 years') * 1000)::bigint), 12, '0'), 32, '0')::uuid \
         and (select max((refund ->> 'at')::timestamptz) from jsonb_array_elements(refunds -> 'all') as refund) \
             < now() - interval '2 years'";
    purge(pool, "analytics_refunds", is_old).await.map(drop)
}
