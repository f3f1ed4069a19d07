//! The monthly partitions of the payments in a shard. The shard's migration has the functions that create and detach them.

use shop_kit_postgres::month::Month;
use shop_kit_postgres::{Pool, StoreError};
use sqlx::Row;
use uuid::Uuid;

pub async fn list(shard: &Pool) -> Result<Vec<Month>, StoreError> {
    let select = sqlx::query("select inhrelid::regclass::text from pg_inherits where inhparent = 'payments'::regclass");
    let names: Vec<String> = shard.fetch_all(select, |row| row.try_get(0)).await?;
    let months = names.iter().filter_map(|name| Month::of_partition("payments", name));
    Ok(months.collect())
}

pub async fn create(shard: &Pool, month: Month) -> Result<(), StoreError> {
    let first_id = |month: Month| month.ids().map(|ids| *ids.start());
    let select = sqlx::query("select create_payment_partitions($1::date, $2, $3)").bind(month.to_string());
    let select = select.bind(first_id(month)).bind(first_id(month.plus(1)));
    shard.execute(select).await.map(drop)
}

/// Returns false, and detaches nothing, while the month's orders are attached or one of its payments is unfinished.
pub async fn detach(shard: &Pool, month: Month) -> Result<bool, StoreError> {
    let select = sqlx::query("select detach_payment_partitions($1::date)").bind(month.to_string());
    shard.fetch_one(select, |row| row.try_get(0)).await
}

/// The first order from `from` on that has a payment or a ledger row.
pub async fn first_order(pool: &Pool, from: Uuid) -> Result<Option<Uuid>, StoreError> {
    let select = sqlx::query(
        "select least((select order_id from payments where order_id >= $1 order by order_id limit 1), \
         (select order_id from provider_ledger where order_id >= $1 order by order_id limit 1))",
    );
    pool.fetch_one(select.bind(from), |row| row.try_get(0)).await
}
