//! Carts: one row per customer, lines in the order they were added.

use crate::lines::MAX_LINES;
use shop_contract::api::OrderLine;
use shop_kit_postgres::{Shard, StoreError};
use sqlx::Row;
use sqlx::postgres::PgRow;
use uuid::Uuid;

/// Empty for a customer who has none.
pub async fn find(shard: &Shard, user: Uuid) -> Result<Vec<OrderLine>, StoreError> {
    let query = sqlx::query("select products, quantities from carts where user_id = $1").bind(user);
    shard
        .pool
        .fetch_optional(query, read)
        .await
        .map(Option::unwrap_or_default)
}

/// Sets the quantity of a product and returns the new cart; `None` when the cart is full.
pub async fn put(shard: &Shard, user: Uuid, line: &OrderLine) -> Result<Option<Vec<OrderLine>>, StoreError> {
    let (products, quantities) = columns(std::slice::from_ref(line));
    let query = sqlx::query(
        "insert into carts as cart (user_id, products, quantities) values ($1, $2, $3) \
         on conflict (user_id) do update set \
         products = case when cart.products @> $2 then cart.products else cart.products || $2 end, \
         quantities = case when cart.products @> $2 then \
             cart.quantities[:array_position(cart.products, $2[1]) - 1] || $3 || \
             cart.quantities[array_position(cart.products, $2[1]) + 1:] \
             else cart.quantities || $3 end \
         where cart.products @> $2 or cardinality(cart.products) < $4 returning products, quantities",
    )
    .bind(user)
    .bind(products)
    .bind(quantities)
    .bind(MAX_LINES as i32);
    shard.pool.fetch_optional(query, read).await
}

pub async fn remove(shard: &Shard, user: Uuid, product: Uuid) -> Result<(), StoreError> {
    let query = sqlx::query(
        "update carts set products = array_remove(products, $2), \
         quantities = quantities[:array_position(products, $2) - 1] || quantities[array_position(products, $2) + 1:] \
         where user_id = $1 and products @> array[$2]",
    )
    .bind(user)
    .bind(product);
    shard.pool.execute(query).await.map(drop)
}

pub async fn clear(shard: &Shard, user: Uuid) -> Result<(), StoreError> {
    let query = sqlx::query("delete from carts where user_id = $1").bind(user);
    shard.pool.execute(query).await.map(drop)
}

/// Lines as the columns `products` and `quantities`.
pub fn columns(lines: &[OrderLine]) -> (Vec<Uuid>, Vec<i32>) {
    lines.iter().map(|line| (line.product_id, line.quantity as i32)).unzip()
}

pub(super) fn read(row: &PgRow) -> sqlx::Result<Vec<OrderLine>> {
    let (products, quantities): (Vec<Uuid>, Vec<i32>) = (row.try_get("products")?, row.try_get("quantities")?);
    let line = |(product_id, quantity): (Uuid, i32)| OrderLine {
        product_id,
        quantity: quantity.unsigned_abs(),
    };
    Ok(products.into_iter().zip(quantities).map(line).collect())
}
