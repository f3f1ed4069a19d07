//! The catalogue's mirror of `recommendation_best_sellers`, which the search ranking reads. A row of the mirror is written only
//! when the ranking would change, which is when the quantity has doubled or halved.

use shop_kit_postgres::{Pool, StoreError, Transaction};
use shop_kit_wake::Job;
use sqlx::Row;
use sqlx::postgres::PgRow;
use uuid::Uuid;

/// Announced when sales have been counted in the database `analytics`.
pub const MIRROR: Job = Job::new("recommendation.mirror");

/// The products of one statement.
const BATCH: usize = 2_000;

/// Sends the oldest queued changes to the catalogue. Returns whether more may be waiting.
pub async fn send_changes(analytics: &Pool, catalog: &Pool) -> Result<bool, StoreError> {
    let select = sqlx::query("select exists (select from recommendation_mirror_changes)");
    if !analytics.fetch_one(select, |row| row.try_get::<bool, _>(0)).await? {
        return Ok(false);
    }
    let mut transaction = lock(analytics).await?;
    let take = sqlx::query(
        "delete from recommendation_mirror_changes \
         where id = any(array(select id from recommendation_mirror_changes order by id limit $1)) returning product_id",
    );
    let products: Vec<Uuid> = transaction
        .fetch_all(take.bind(BATCH as i64), |row| row.try_get(0))
        .await?;
    send(&mut transaction, catalog, &products).await?;
    transaction.commit().await.map(|()| products.len() == BATCH)
}

/// Corrects the mirror of the products that follow `after` in either database, for the changes that a failover or a restore has
/// lost. Returns the product after which the comparison continues, or `None` at the end.
pub async fn compare(analytics: &Pool, catalog: &Pool, after: Uuid) -> Result<Option<Uuid>, StoreError> {
    let mut products: Vec<Uuid> = Vec::new();
    for pool in [analytics, catalog] {
        let select =
            sqlx::query("select product_id from recommendation_best_sellers where product_id > $1 order by 1 limit $2");
        let select = select.bind(after).bind(BATCH as i64);
        products.extend(pool.fetch_all(select, |row| row.try_get::<Uuid, _>(0)).await?);
    }
    products.sort_unstable();
    products.dedup();
    products.truncate(BATCH);
    let mut transaction = lock(analytics).await?;
    send(&mut transaction, catalog, &products).await?;
    transaction.commit().await.map(|()| products.get(BATCH - 1).copied())
}

/// One worker at a time reads quantities and sends them, so an older quantity does not replace a newer one.
async fn lock(analytics: &Pool) -> Result<Transaction, StoreError> {
    let mut transaction = analytics.begin().await?;
    let lock = sqlx::query(
        "select pg_advisory_xact_lock(hashtextextended('recommendation_mirror', 0)) from recommendation_transfer_copy where is_open",
    );
    if transaction.execute(lock).await? == 0 {
        return Err(StoreError::Unavailable {
            tier: analytics.tier().clone(),
            detail: "the transfer has not completed".to_owned(),
        });
    }
    Ok(transaction)
}

async fn send(analytics: &mut Transaction, catalog: &Pool, products: &[Uuid]) -> Result<(), StoreError> {
    if products.is_empty() {
        return Ok(());
    }
    let select = sqlx::query(
        "select product_id, quantity from (select distinct unnest($1::uuid[]) as product_id) as given \
         left join recommendation_best_sellers using (product_id)",
    );
    let read = |row: &PgRow| Ok((row.try_get::<Uuid, _>(0)?, row.try_get::<Option<i64>, _>(1)?));
    let sold = analytics.fetch_all(select.bind(products), read).await?;
    let (products, quantities): (Vec<_>, Vec<_>) = sold.into_iter().unzip();
    let write = sqlx::query(
        "with given as (select * from unnest($1::uuid[], $2::bigint[]) as given (product_id, quantity)), \
         unsold as (delete from recommendation_best_sellers where product_id = any(array(select product_id from given where quantity is null))) \
         insert into recommendation_best_sellers select * from given where quantity is not null and recommendation_sales_level(quantity) \
             <> recommendation_sales_level((select quantity from recommendation_best_sellers where product_id = given.product_id)) \
         on conflict (product_id) do update set quantity = excluded.quantity",
    );
    catalog.execute(write.bind(products).bind(quantities)).await.map(drop)
}
