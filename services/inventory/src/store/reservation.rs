//! Rows of `inventory_reservations`.

use crate::reservation::{Allocation, Reservation};
use crate::store::snapshot::Layout;
use crate::store::{Held, Part};
use shop_kit_postgres::{Pool, StoreError, parsed};
use sqlx::postgres::PgRow;
use sqlx::{AssertSqlSafe, Row};
use std::time::Duration;
use uuid::Uuid;

/// SQL conditions that select the reservations which ended so long ago that no event about them is under way. Those of sold
/// orders stay longer, because an order may be cancelled.
pub(super) const OLD: [&str; 2] = [
    "state <> 'reserved' and state <> 'claimed' and settled_at < now() - interval '7 days'",
    "state = 'claimed' and settled_at < now() - interval '180 days'",
];

/// When the reservations that hold stock expire.
pub struct Expiry {
    /// How many of them are due.
    pub overdue: i64,
    /// The time until the first of them is due, if there is one.
    pub next_in: Option<Duration>,
}

/// Reads a row of the table, or of what `inventory_reserve` returns.
pub(crate) fn read(order: Uuid, row: &PgRow) -> sqlx::Result<Reservation> {
    let (products, slots): (Vec<Uuid>, Vec<i16>) = (row.try_get("products")?, row.try_get("slots")?);
    let quantities: Vec<i32> = row.try_get("quantities")?;
    let allocations = products.into_iter().zip(slots).zip(quantities);
    let allocations = allocations.map(|((product, slot), quantity)| Allocation {
        product,
        slot,
        quantity,
    });
    Ok(Reservation {
        order,
        state: parsed(row, "state")?,
        allocations: allocations.collect(),
        expires_at: row.try_get("expires_at")?,
    })
}

/// The lines that a shard has of these orders.
pub async fn lines(shard: &Pool, orders: &[Uuid]) -> Result<Vec<Held>, StoreError> {
    let query = sqlx::query(
        "select order_id, product_id, state, products, slots, quantities, expires_at from inventory_reservations \
         where order_id = any($1)",
    );
    let held = |row: &PgRow| Ok((row.try_get("product_id")?, read(row.try_get("order_id")?, row)?));
    shard.fetch_all(query.bind(orders), held).await
}

/// The orders and parts whose reservations are due and still hold stock, oldest first.
pub async fn due(pool: &Pool, limit: i64) -> Result<Vec<(Uuid, Part)>, StoreError> {
    let query = sqlx::query(AssertSqlSafe(format!(
        "select order_id, {} from inventory_reservations where state = 'reserved' and expires_at <= now() \
         order by expires_at limit $1",
        Layout::of(pool.shard()).part
    )));
    pool.fetch_all(query.bind(limit), |row| Ok((row.try_get(0)?, row.try_get(1)?)))
        .await
}

/// The newest orders that together have reserved at least `units` of a product.
pub async fn newest_holding(pool: &Pool, product: Uuid, units: i64) -> Result<Vec<Uuid>, StoreError> {
    let query = sqlx::query(
        "select order_id from ( \
             select order_id, sum(sum(quantity)) over (order by order_id desc) - sum(quantity) as held_by_newer \
             from inventory_reservations, unnest(products, quantities) as part (product, quantity) \
             where state = 'reserved' and product = $1 group by order_id) as orders \
         where held_by_newer < $2",
    );
    pool.fetch_all(query.bind(product).bind(units), |row| row.try_get(0))
        .await
}

pub async fn expiry(pool: &Pool) -> Result<Expiry, StoreError> {
    let query = sqlx::query(
        "select (select count(*) from inventory_reservations where state = 'reserved' and expires_at <= now()), \
         extract(epoch from (select min(expires_at) from inventory_reservations where state = 'reserved') - now())::float8",
    );
    let read = |row: &PgRow| {
        let seconds: Option<f64> = row.try_get(1)?;
        Ok(Expiry {
            overdue: row.try_get(0)?,
            next_in: seconds.map(|seconds| Duration::try_from_secs_f64(seconds).unwrap_or_default()),
        })
    };
    pool.fetch_one(query, read).await
}

/// Deletes the reservations that ended long ago.
pub async fn purge(pool: &Pool) -> Result<(), StoreError> {
    for condition in OLD {
        shop_kit_postgres::purge(pool, "inventory_reservations", condition).await?;
    }
    Ok(())
}
