//! The refunds that were counted, by order. Only under `analytics::lock`.

use crate::refunds::Refunds;
use shop_kit_postgres::{StoreError, Transaction};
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
