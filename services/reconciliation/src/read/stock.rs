//! Stock and reservations, in the catalogue's database. The shards of `inventory` use the parts that fit their tables too.

use super::snapshot::{fetch_ids, select_ids, snapshot};
use crate::facts::{ReservationRow, StockFacts};
use shop_kit_postgres::{Pool, StoreError, Transaction, parsed};
use sqlx::postgres::{PgArguments, PgRow};
use sqlx::query::Query;
use sqlx::{Postgres, Row};
use std::collections::{BTreeMap, HashMap};
use uuid::Uuid;

/// Expired reservations read at a time.
const EXPIRED_BATCH: i64 = 200;

/// An order, a product, and the units that the order has reserved.
pub(super) type Hold = (Uuid, Uuid, i64);

/// By order.
#[derive(Default)]
pub(super) struct Reservations {
    pub rows: HashMap<Uuid, ReservationRow>,
    /// Units by product, which are zero if all were returned.
    pub claimed: HashMap<Uuid, BTreeMap<Uuid, i64>>,
}

pub(super) async fn of_orders(mut snapshot: Transaction, orders: &[Uuid]) -> Result<Reservations, StoreError> {
    let rows = sqlx::query(
        "select order_id, state, products, quantities, extract(epoch from now() - expires_at)::bigint as expired_seconds \
         from inventory_reservations where order_id = any($1)",
    );
    // A claim is a movement of −n, its return one of +n.
    let movements = sqlx::query(
        "select order_id, product_id, (-sum(quantity))::bigint as quantity from stock_movements \
         where order_id = any($1) group by order_id, product_id",
    );
    let rows = snapshot.fetch_all(rows.bind(orders), reservation).await?;
    let movements = snapshot.fetch_all(movements.bind(orders), units).await?;
    snapshot.commit().await?;
    let mut claimed: HashMap<Uuid, BTreeMap<Uuid, i64>> = HashMap::new();
    for (order, product, quantity) in movements {
        claimed.entry(order).or_default().insert(product, quantity);
    }
    let rows = rows.into_iter().collect();
    Ok(Reservations { rows, claimed })
}

pub(super) fn units(row: &PgRow) -> sqlx::Result<(Uuid, Uuid, i64)> {
    Ok((
        row.try_get("order_id")?,
        row.try_get("product_id")?,
        row.try_get("quantity")?,
    ))
}

pub(super) fn reservation(row: &PgRow) -> sqlx::Result<(Uuid, ReservationRow)> {
    let (products, units): (Vec<Uuid>, Vec<i32>) = (row.try_get("products")?, row.try_get("quantities")?);
    let mut quantities = BTreeMap::new();
    for (product, units) in products.into_iter().zip(units) {
        *quantities.entry(product).or_default() += i64::from(units);
    }
    let reservation = ReservationRow {
        state: parsed(row, "state")?,
        quantities,
        expired_seconds: row.try_get("expired_seconds")?,
        lines: None,
        other_states: Vec::new(),
    };
    Ok((row.try_get("order_id")?, reservation))
}

pub(super) fn between(after: Uuid, before: Uuid, limit: i64) -> Query<'static, Postgres, PgArguments> {
    let select = select_ids(
        "select order_id from ( \
           (select order_id from inventory_reservations where order_id > $1 and order_id < $2 order by order_id limit $3) \
           union \
           (select distinct order_id from stock_movements where order_id > $1 and order_id < $2 order by order_id limit $3) \
         ) ids order by order_id limit $3",
    );
    select.bind(after).bind(before).bind(limit)
}

/// Orders whose reservation expired longer ago than this and still holds stock.
pub(super) async fn expired(pool: &Pool, seconds: i64) -> Result<Vec<Uuid>, StoreError> {
    let select = select_ids(
        "select order_id from inventory_reservations where state = 'reserved' \
         and expires_at < now() - $1 * interval '1 second' order by expires_at limit $2",
    );
    let select = select.bind(seconds as f64).bind(EXPIRED_BATCH);
    fetch_ids(pool, select).await
}

pub(super) fn products_after(product: Uuid, limit: i64) -> Query<'static, Postgres, PgArguments> {
    let select = "select distinct product_id from stock_slots where product_id > $1 order by product_id limit $2";
    select_ids(select).bind(product).bind(limit)
}

pub(super) async fn levels(mut snapshot: Transaction, products: &[Uuid]) -> Result<Vec<StockFacts>, StoreError> {
    let select = sqlx::query(
        "with held as ( \
           select line.product_id, sum(line.quantity) as quantity from inventory_reservations r, \
             unnest(r.products, r.quantities) as line (product_id, quantity) \
           where r.state = 'reserved' and r.products && $1 group by line.product_id), \
         moved as ( \
           select product_id, sum(quantity) as quantity from ( \
             select product_id, quantity from stock_balances where product_id = any($1) union all \
             select product_id, quantity from stock_movements where product_id = any($1) and id > $2 \
           ) as parts group by product_id), \
         level as ( \
           select product_id, sum(on_hand) as on_hand, sum(reserved) as reserved \
           from stock_slots where product_id = any($1) group by product_id) \
         select level.product_id, level.on_hand::bigint, level.reserved::bigint, \
           coalesce(moved.quantity, 0)::bigint as movements, coalesce(held.quantity, 0)::bigint as reservations \
         from level left join moved using (product_id) left join held using (product_id)",
    );
    // Read first, so that the planner knows how few movements come after it.
    let balanced = sqlx::query("select added_through from stock_balances_cursor");
    let balanced: i64 = snapshot.fetch_one(balanced, |row| row.try_get(0)).await?;
    let levels = snapshot.fetch_all(select.bind(products).bind(balanced), level).await?;
    snapshot.commit().await.map(|()| levels)
}

pub(super) fn level(row: &PgRow) -> sqlx::Result<StockFacts> {
    Ok(StockFacts {
        product: row.try_get("product_id")?,
        on_hand: row.try_get("on_hand")?,
        reserved: row.try_get("reserved")?,
        movements: row.try_get("movements")?,
        reservations: row.try_get("reservations")?,
    })
}

pub(super) async fn holds(pool: &Pool, products: &[Uuid]) -> Result<Vec<Hold>, StoreError> {
    let select = sqlx::query(
        "select order_id, product_id, quantity::bigint from inventory_reservations, \
           unnest(products, quantities) as line (product_id, quantity) \
         where state = 'reserved' and products && $1 and product_id = any($1)",
    );
    let mut snapshot = snapshot(pool).await?;
    let holds = snapshot.fetch_all(select.bind(products), units).await?;
    snapshot.commit().await.map(|()| holds)
}
