//! Units sold by day, and the best sellers of the last days.

use super::FOR_SALE;
use crate::purchases::PurchaseCounts;
use shop_kit_postgres::{Pool, StoreError, Transaction};
use sqlx::postgres::PgRow;
use sqlx::{AssertSqlSafe, Row};
use uuid::Uuid;

/// Days that count for best sellers, today included.
const DAYS: i32 = 7;
/// Rows removed by one statement.
const BATCH: u64 = 1_000;

/// After `pairs::add`, whose locks keep others from the same products. A trigger adds up the days.
pub async fn add(transaction: &mut Transaction, counts: &PurchaseCounts) -> Result<(), StoreError> {
    let days: Vec<&str> = counts.sales.keys().map(|(day, _)| day.as_str()).collect();
    let products: Vec<Uuid> = counts.sales.keys().map(|(_, product)| *product).collect();
    let quantities: Vec<i64> = counts.sales.values().copied().collect();
    let insert = sqlx::query(
        "insert into recommendation_sales as known (day, product_id, quantity) \
         select day::date, product_id, quantity from unnest($1::text[], $2::uuid[], $3::bigint[]) \
         as new (day, product_id, quantity) where day::date > (now() at time zone 'utc')::date - $4 \
         on conflict (day, product_id) do update set quantity = known.quantity + excluded.quantity",
    );
    let insert = insert.bind(days).bind(products).bind(quantities).bind(DAYS);
    transaction.execute(insert).await.map(drop)
}

/// Products that can be bought, with the units sold, most first.
pub async fn best_sellers(pool: &Pool, limit: i64) -> Result<Vec<(Uuid, i64)>, StoreError> {
    let select = format!(
        "select product_id, quantity from recommendation_best_sellers as candidate where {FOR_SALE} \
         order by quantity desc, product_id limit $1"
    );
    let read = |row: &PgRow| Ok((row.try_get("product_id")?, row.try_get("quantity")?));
    pool.fetch_all(sqlx::query(AssertSqlSafe(select)).bind(limit), read)
        .await
}

/// Removes days that no longer count. Products that are being counted just now are left for the next call, so nobody deadlocks.
pub async fn remove_old(pool: &Pool) -> Result<(), StoreError> {
    let delete = "delete from recommendation_sales where ctid = any(array( \
         select sale.ctid from recommendation_sales as sale \
         cross join lateral (select from recommendation_items where product_id = sale.product_id for update skip locked) as item \
         where day <= (now() at time zone 'utc')::date - $1 order by day limit $2))";
    while pool.execute(sqlx::query(delete).bind(DAYS).bind(BATCH as i64)).await? == BATCH {}
    Ok(())
}
