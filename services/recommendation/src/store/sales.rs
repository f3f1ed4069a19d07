//! Units sold by day, and the best sellers of the last days.

use super::for_sale::{self, FOR_SALE, PAGE};
use crate::databases::Route;
use shop_kit_postgres::{Pool, Reads, StoreError};
use sqlx::postgres::PgRow;
use sqlx::{AssertSqlSafe, Row};
use std::collections::HashSet;
use uuid::Uuid;

/// Days that count for best sellers, today included.
pub(super) const DAYS: i32 = 7;
/// Rows removed by one statement.
const BATCH: u64 = 1_000;

/// Whether a row of `products` is published and shares a category with one of the products in `$1`.
const FITS: &str = "published and categories && array(select unnest(categories) from products where id = any($1))";

/// Products that can be bought, with the units sold, most first.
pub async fn ranking(route: &Route, limit: i64) -> Result<Vec<(Uuid, i64)>, StoreError> {
    if route.catalog.is_none() {
        return best_sellers(&route.pool, limit).await;
    }
    let (mut ranking, mut seen, mut after) = (Vec::new(), HashSet::new(), (Uuid::nil(), i64::MAX));
    loop {
        let mut page = most_sold(&route.pool, after, PAGE).await?;
        let next = page.get(PAGE - 1).copied();
        // A product whose quantity has fallen since an earlier page comes again.
        page.retain(|it| seen.insert(it.0));
        ranking.extend(for_sale::keep(route, page, limit - ranking.len() as i64).await?);
        match next {
            Some(next) if (ranking.len() as i64) < limit => after = next,
            _ => return Ok(ranking),
        }
    }
}

/// The products that rank below `after`, whether or not they are for sale.
async fn most_sold(pool: &Pool, after: (Uuid, i64), limit: usize) -> Result<Vec<(Uuid, i64)>, StoreError> {
    let select = sqlx::query(
        "select product_id, quantity from recommendation_best_sellers where quantity <= $2 and (quantity < $2 or product_id > $1) \
         order by quantity desc, product_id limit $3",
    );
    let select = select.bind(after.0).bind(after.1).bind(limit as i64);
    pool.fetch_all(select, |row| Ok((row.try_get(0)?, row.try_get(1)?)))
        .await
}

/// The [`ranking`] of a shop that has this service's tables in the catalogue.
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
    route: &Route,
    products: &[Uuid],
    excluded: &[Uuid],
    limit: i64,
) -> Result<Vec<(Uuid, f64)>, StoreError> {
    if let Some(catalog) = &route.catalog {
        let candidates = rank_same_category(&route.pool, catalog, products, excluded).await?;
        return for_sale::keep(route, candidates, limit).await;
    }
    let select = format!(
        "select * from (select product_id, coalesce(quantity, 0)::double precision as score from ( \
             select id from products where {FITS} and id = any(array( \
                 select product_id from recommendation_best_sellers order by quantity desc, product_id limit 200)) \
             union (select id from products where {FITS} limit 100)) as near (product_id) \
         left join recommendation_best_sellers using (product_id) where product_id <> all($2) order by 2 desc, 1 offset 0) as candidate \
         where exists (select from products where id = any($1) and categories <> '{{}}') and {FOR_SALE} \
         order by score desc, product_id limit $3"
    );
    let select = sqlx::query(AssertSqlSafe(select))
        .bind(products)
        .bind(excluded)
        .bind(limit);
    let read = |row: &PgRow| Ok((row.try_get(0)?, row.try_get(1)?));
    route.pool.fetch_all(select, read).await
}

/// The candidates of [`of_same_category`], from two databases.
async fn rank_same_category(
    analytics: &Pool,
    catalog: &Reads,
    products: &[Uuid],
    excluded: &[Uuid],
) -> Result<Vec<(Uuid, f64)>, StoreError> {
    let best = most_sold(analytics, (Uuid::nil(), i64::MAX), 200).await?;
    let best = &Vec::from_iter(best.into_iter().map(|it| it.0));
    let find = |pool: Pool| async move {
        let select = sqlx::query(AssertSqlSafe(format!(
            "select id from (select id from products where {FITS} and id = any($2) \
                 union (select id from products where {FITS} limit 100)) as near \
             where id <> all($3) and exists (select from products where id = any($1) and categories <> '{{}}')"
        )));
        let select = select.bind(products).bind(best).bind(excluded);
        pool.fetch_all(select, |row| row.try_get(0)).await
    };
    let near: Vec<Uuid> = catalog.run(find).await?;
    if near.is_empty() {
        return Ok(Vec::new());
    }
    let select = sqlx::query(
        "select product_id, coalesce(quantity, 0)::double precision from unnest($1::uuid[]) as near (product_id) \
         left join recommendation_best_sellers using (product_id) order by 2 desc, 1",
    );
    let read = |row: &PgRow| Ok((row.try_get(0)?, row.try_get(1)?));
    analytics.fetch_all(select.bind(near), read).await
}
