//! Rows of `inventory_reservations`.

use crate::reservation::{Allocation, Reservation};
use shop_contract::api::RESERVATION_TTL;
use shop_kit_postgres::{Pool, StoreError, Time, Transaction, parsed};
use sqlx::Row;
use sqlx::postgres::{PgArguments, PgRow};
use sqlx::query::Query;
use std::collections::BTreeMap;
use uuid::Uuid;

/// Binds reservations as $1 to $7: their ids and states; the first and last position, from 1, of each one's allocations;
/// and the products, slots and quantities of all allocations.
fn bind<'q>(
    query: Query<'q, sqlx::Postgres, PgArguments>,
    reservations: &[&Reservation],
) -> Query<'q, sqlx::Postgres, PgArguments> {
    let (mut first, mut last, mut count) = (Vec::new(), Vec::new(), 0);
    for reservation in reservations {
        first.push(count + 1);
        count += reservation.allocations.len() as i32;
        last.push(count);
    }
    let allocations = || reservations.iter().flat_map(|reservation| &reservation.allocations);
    query
        .bind(
            reservations
                .iter()
                .map(|reservation| reservation.order)
                .collect::<Vec<_>>(),
        )
        .bind(
            reservations
                .iter()
                .map(|reservation| reservation.state.to_string())
                .collect::<Vec<_>>(),
        )
        .bind(first)
        .bind(last)
        .bind(allocations().map(|part| part.product).collect::<Vec<_>>())
        .bind(allocations().map(|part| part.slot).collect::<Vec<_>>())
        .bind(allocations().map(|part| part.quantity).collect::<Vec<_>>())
}

/// Locks those that exist, in the order of their ids.
pub async fn lock(transaction: &mut Transaction, orders: &[Uuid]) -> Result<BTreeMap<Uuid, Reservation>, StoreError> {
    let query = sqlx::query(
        "select order_id, state, products, slots, quantities, expires_at from inventory_reservations \
         where order_id = any($1) order by order_id for update",
    );
    let read = |row: &PgRow| read(row.try_get("order_id")?, row);
    let locked = transaction.fetch_all(query.bind(orders), read).await?;
    Ok(locked
        .into_iter()
        .map(|reservation| (reservation.order, reservation))
        .collect())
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

/// Inserts reservations, given in the order of their ids, and returns when each expires. One that another transaction has
/// inserted meanwhile is missing in the result.
pub async fn insert(transaction: &mut Transaction, new: &[&Reservation]) -> Result<BTreeMap<Uuid, Time>, StoreError> {
    if new.is_empty() {
        return Ok(BTreeMap::new());
    }
    let query = sqlx::query(
        "insert into inventory_reservations as r (order_id, state, products, slots, quantities, expires_at, settled_at) \
         select n.order_id, n.state, ($5::uuid[])[n.first:n.last], ($6::smallint[])[n.first:n.last], \
             ($7::integer[])[n.first:n.last], now() + make_interval(secs => $8), \
             case when n.state <> 'reserved' then now() end \
         from unnest($1::uuid[], $2::text[], $3::integer[], $4::integer[]) as n (order_id, state, first, last) \
         order by n.order_id on conflict do nothing returning r.order_id, r.expires_at",
    );
    let read = |row: &PgRow| Ok((row.try_get("order_id")?, row.try_get("expires_at")?));
    let inserted = transaction
        .fetch_all(bind(query, new).bind(RESERVATION_TTL.as_secs_f64()), read)
        .await?;
    Ok(inserted.into_iter().collect())
}

/// Updates locked reservations.
pub async fn update(transaction: &mut Transaction, changed: &[&Reservation]) -> Result<(), StoreError> {
    if changed.is_empty() {
        return Ok(());
    }
    let query = sqlx::query(
        "update inventory_reservations r set state = n.state, settled_at = now(), \
             products = ($5::uuid[])[n.first:n.last], slots = ($6::smallint[])[n.first:n.last], \
             quantities = ($7::integer[])[n.first:n.last] \
         from unnest($1::uuid[], $2::text[], $3::integer[], $4::integer[]) as n (order_id, state, first, last) \
         where r.order_id = n.order_id",
    );
    transaction.execute(bind(query, changed)).await.map(drop)
}

/// Locks reservations that are due and that no other transaction has locked.
pub async fn lock_due(transaction: &mut Transaction, limit: i64) -> Result<Vec<Uuid>, StoreError> {
    let query = sqlx::query(
        "select order_id from inventory_reservations where state = 'reserved' and expires_at <= now() \
         order by expires_at limit $1 for update skip locked",
    );
    transaction.fetch_all(query.bind(limit), |row| row.try_get(0)).await
}

/// How many reservations are due and still hold stock; grows when no worker runs.
pub async fn count_due(pool: &Pool) -> Result<i64, StoreError> {
    let query = "select count(*) from inventory_reservations where state = 'reserved' and expires_at <= now()";
    pool.fetch_one(sqlx::query(query), |row| row.try_get(0)).await
}

/// Deletes reservations that ended so long ago that no event about them is under way. Those of sold orders stay longer,
/// because an order may be cancelled.
pub async fn purge(pool: &Pool) -> Result<(), StoreError> {
    for condition in [
        "state <> 'reserved' and state <> 'claimed' and settled_at < now() - interval '7 days'",
        "state = 'claimed' and settled_at < now() - interval '180 days'",
    ] {
        shop_kit_postgres::purge(pool, "inventory_reservations", condition).await?;
    }
    Ok(())
}
