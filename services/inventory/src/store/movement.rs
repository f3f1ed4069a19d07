//! The ledger, `stock_movements`: every change of what is on hand. Rows are never changed, and only `expiry` deletes them.

use shop_contract::api::inventory::{MovementKind, StockMovement};
use shop_kit_postgres::{Pool, StoreError, Time, Transaction, parsed};
use sqlx::Row;
use sqlx::postgres::PgRow;
use uuid::Uuid;

/// Movements that one transaction adds to the balances.
const BALANCED_AT_ONCE: i64 = 5_000;
/// A shard looks each product up in every partition.
const BALANCED_AT_ONCE_IN_SHARD: i64 = 500;

/// A movement with its number in the ledger.
pub struct Entry {
    pub id: i64,
    pub movement: StockMovement,
}

/// A movement that belongs to no order.
pub async fn append_change(
    transaction: &mut Transaction,
    product: Uuid,
    kind: MovementKind,
    quantity: i32,
) -> Result<(), StoreError> {
    let query = sqlx::query("insert into stock_movements (product_id, kind, quantity) values ($1, $2, $3)");
    let query = query.bind(product).bind(kind.to_string()).bind(quantity);
    transaction.execute(query).await.map(drop)
}

/// A product's movements, newest first, older than `before`.
pub async fn list(pool: &Pool, product: Uuid, before: Option<i64>, limit: i64) -> Result<Vec<Entry>, StoreError> {
    let query = sqlx::query(
        "select id, order_id, kind, quantity, created_at from stock_movements \
         where product_id = $1 and id < $2 order by id desc limit $3",
    );
    let query = query.bind(product).bind(before.unwrap_or(i64::MAX)).bind(limit);
    let read = |row: &PgRow| {
        Ok(Entry {
            id: row.try_get("id")?,
            movement: StockMovement {
                kind: parsed(row, "kind")?,
                quantity: row.try_get("quantity")?,
                order_id: row.try_get("order_id")?,
                at: row.try_get::<Time, _>("created_at")?.to_string(),
            },
        })
    };
    pool.fetch_all(query, read).await
}

/// Those of this month and the next three.
pub async fn create_partitions(pool: &Pool) -> Result<(), StoreError> {
    let create = sqlx::query("select create_stock_movement_partitions(now())");
    pool.execute(create).await.map(drop)
}

/// The same from an earlier month on.
pub async fn create_partitions_since(pool: &Pool, since: Time) -> Result<(), StoreError> {
    let create = sqlx::query("select create_stock_movement_partitions($1)");
    pool.execute(create.bind(since)).await.map(drop)
}

/// Adds to each product's balance the movements that the call before has seen, so that a check need not add up all of them.
pub async fn advance_balances(pool: &Pool) -> Result<(), StoreError> {
    let most = pool.shard().map_or(BALANCED_AT_ONCE, |_| BALANCED_AT_ONCE_IN_SHARD);
    let advance = || sqlx::query("select advance_stock_balances($1)").bind(most);
    while pool.fetch_one(advance(), |row| row.try_get(0)).await? {}
    Ok(())
}
