//! Tells the catalogue which products of a shard have sold out or come back, because its queries cannot join the shards.

use shop_contract::database::RELAY_LOCK;
use shop_kit_postgres::{Pool, StoreError, Time};
use sqlx::Row;
use sqlx::postgres::PgRow;
use uuid::Uuid;

/// The number of changes in one transaction.
const BATCH: i64 = 1_000;

/// Whether a change has been waiting for at least so many days.
pub async fn has_changes(shard: &Pool, days: i32) -> Result<bool, StoreError> {
    let select = sqlx::query(
        "select ((select min(created_at) from stock_availability_changes) <= now() - make_interval(days => $1)) is true",
    );
    shard.fetch_one(select.bind(days), |row| row.try_get(0)).await
}

/// Sends the oldest changes, which are deleted only after the catalogue has committed. Returns whether it has sent any.
pub async fn send(shard: &Pool, catalog: &Pool) -> Result<bool, StoreError> {
    let mut transaction = shard.begin().await?;
    // One sender at a time keeps the times in the order of the snapshots. The relays' lock keeps the catalogue of a restore
    // point from knowing a change that the point's shard does not have.
    let lock = sqlx::query(
        "select pg_try_advisory_xact_lock(hashtext('stock_availability')) and pg_try_advisory_xact_lock_shared($1)",
    );
    let is_turn: bool = transaction
        .fetch_one(lock.bind(RELAY_LOCK), |row| row.try_get(0))
        .await?;
    if !is_turn {
        return transaction.rollback().await.map(|()| false);
    }
    let take = sqlx::query(
        "with taken as (delete from stock_availability_changes \
             where id = any(array(select id from stock_availability_changes order by created_at limit $1)) returning product_id), \
         changed as (select product_id, exists (select from stock_slots as s \
             where s.product_id = taken.product_id and on_hand > reserved) as in_stock from taken group by product_id) \
         select coalesce(array_agg(product_id), '{}'), coalesce(array_agg(in_stock), '{}'), clock_timestamp() from changed",
    );
    let read = |row: &PgRow| Ok((row.try_get(0)?, row.try_get(1)?, row.try_get(2)?));
    let (products, in_stock, as_of): (Vec<Uuid>, Vec<bool>, Time) =
        transaction.fetch_one(take.bind(BATCH), read).await?;
    let has_any = !products.is_empty();
    if has_any {
        let set = sqlx::query("select set_stock_availability($1, $2, $3)");
        let set = catalog.execute(set.bind(products).bind(in_stock).bind(as_of));
        catalog.unless_away(set).await?;
    }
    transaction.commit().await.map(|()| has_any)
}
