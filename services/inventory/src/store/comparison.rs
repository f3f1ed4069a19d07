//! The statements with which `stock_availability` is compared with the shards.

use shop_kit_postgres::{Pool, StoreError};
use sqlx::Row;
use sqlx::postgres::PgRow;
use uuid::Uuid;

/// Products in the order of their IDs, and whether each is in stock.
pub type Page = Vec<(Uuid, bool)>;

/// The last product that this pass has compared. `None` until the transfer has finished.
pub async fn position(catalog: &Pool) -> Result<Option<Uuid>, StoreError> {
    let select = sqlx::query("select compared_through from stock_transfer where finished_at is not null");
    catalog.fetch_optional(select, |row| row.try_get(0)).await
}

pub async fn set_position(catalog: &Pool, product: Uuid) -> Result<(), StoreError> {
    let update = sqlx::query("update stock_transfer set compared_through = $1 where compared_through <> $1");
    catalog.execute(update.bind(product)).await.map(drop)
}

pub async fn in_catalog(catalog: &Pool, after: Uuid, limit: usize) -> Result<Page, StoreError> {
    let select = sqlx::query(
        "select product_id, in_stock from stock_availability where product_id > $1 order by product_id limit $2",
    );
    catalog.fetch_all(select.bind(after).bind(limit as i64), entry).await
}

pub async fn in_shard(shard: &Pool, after: Uuid, through: Uuid, limit: usize) -> Result<Page, StoreError> {
    let select = sqlx::query(
        "select product_id, bool_or(on_hand > reserved) from stock_slots where product_id > $1 and product_id <= $2 \
         group by product_id order by product_id limit $3",
    );
    shard
        .fetch_all(select.bind(after).bind(through).bind(limit as i64), entry)
        .await
}

fn entry(row: &PgRow) -> sqlx::Result<(Uuid, bool)> {
    Ok((row.try_get(0)?, row.try_get(1)?))
}

/// Has the shard send the availability of these products, as if it had changed.
pub async fn send_again(shard: &Pool, products: &[Uuid]) -> Result<(), StoreError> {
    let insert = sqlx::query("insert into stock_availability_changes (product_id) select unnest($1::uuid[])");
    shard.execute(insert.bind(products)).await.map(drop)
}
