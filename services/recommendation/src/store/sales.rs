//! Units sold by day, and the best sellers of the last days.

use super::FOR_SALE;
use shop_kit_postgres::{Pool, StoreError};
use sqlx::postgres::PgRow;
use sqlx::{AssertSqlSafe, Row};
use uuid::Uuid;

/// Days that count for best sellers, today included.
pub(super) const DAYS: i32 = 7;
/// Rows removed by one statement.
const BATCH: u64 = 1_000;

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

/// Products for sale that share a category with any of `products` and are not `excluded`, with the units sold, most first. So that
/// a large category costs no more, the candidates are the shop's first 200 best sellers and any 100 of the category.
pub async fn of_same_category(
    pool: &Pool,
    products: &[Uuid],
    excluded: &[Uuid],
    limit: i64,
) -> Result<Vec<(Uuid, f64)>, StoreError> {
    let fits = "published and categories && array(select unnest(categories) from products where id = any($1))";
    let select = format!(
        "select * from (select product_id, coalesce(quantity, 0)::double precision as score from ( \
             select id from products where {fits} and id = any(array( \
                 select product_id from recommendation_best_sellers order by quantity desc, product_id limit 200)) \
             union (select id from products where {fits} limit 100)) as near (product_id) \
         left join recommendation_best_sellers using (product_id) where product_id <> all($2) order by 2 desc, 1 offset 0) as candidate \
         where exists (select from products where id = any($1) and categories <> '{{}}') and {FOR_SALE} \
         order by score desc, product_id limit $3"
    );
    let select = sqlx::query(AssertSqlSafe(select))
        .bind(products)
        .bind(excluded)
        .bind(limit);
    pool.fetch_all(select, |row| Ok((row.try_get(0)?, row.try_get(1)?)))
        .await
}
