//! Products bought together: counts that only grow, and the score computed from them when they are read.

use super::for_sale;
use crate::databases::Route;
use shop_kit_postgres::{Pool, StoreError};
use sqlx::postgres::PgRow;
use sqlx::{AssertSqlSafe, Row};
use uuid::Uuid;

/// Of each product, so many others are scored, those most often ordered with it.
const SCORED_PAIRS: i64 = 100;
/// A product with more than `PRUNED_ABOVE` others keeps so many, those most often ordered with it. The room between
/// the two lets a new pair grow.
const KEPT_PAIRS: i64 = 200;
const PRUNED_ABOVE: i64 = 400;

/// Products for sale that were bought with any of `products`, without those in `excluded`: best first, with the sum of their scores.
pub async fn bought_with(
    route: &Route,
    products: &[Uuid],
    excluded: &[Uuid],
    limit: i64,
) -> Result<Vec<(Uuid, f64)>, StoreError> {
    let (is_for_sale, fetched) = for_sale::clauses(route, limit);
    let select = format!(
        "select * from (select pair.other_id as product_id, sum(pair.orders / sqrt(own.orders::double precision * other.orders) \
             * pair.orders / (pair.orders + 3.0::double precision)) as score \
         from unnest($1::uuid[]) as given (product_id) \
         join recommendation_items as own using (product_id) \
         cross join lateral (select other_id, orders from recommendation_pairs \
             where product_id = given.product_id order by orders desc, other_id limit $4) as pair \
         join recommendation_items as other on other.product_id = pair.other_id \
         where pair.other_id <> all($2) group by 1 order by 2 desc, 1 offset 0) as candidate \
         where {is_for_sale} order by score desc, product_id limit $3"
    );
    let select = sqlx::query(AssertSqlSafe(select))
        .bind(products)
        .bind(excluded)
        .bind(fetched)
        .bind(SCORED_PAIRS);
    let read = |row: &PgRow| Ok((row.try_get("product_id")?, row.try_get("score")?));
    for_sale::keep(route, route.pool.fetch_all(select, read).await?, limit).await
}

/// Removes the weakest pairs of these products.
pub async fn prune(pool: &Pool, products: &[Uuid]) -> Result<(), StoreError> {
    let delete = sqlx::query(
        "delete from recommendation_pairs as pair using (select product_id, other_id, \
             row_number() over (partition by product_id order by orders desc, other_id) as place, \
             count(*) over (partition by product_id) as pairs \
             from recommendation_pairs where product_id = any($1)) as ranked \
         where pair.product_id = ranked.product_id and pair.other_id = ranked.other_id \
             and ranked.place > $2 and ranked.pairs > $3",
    );
    pool.execute(delete.bind(products).bind(KEPT_PAIRS).bind(PRUNED_ABOVE))
        .await
        .map(drop)
}
