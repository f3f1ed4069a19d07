//! Stock and reservations in one shard of the database `inventory`.

use super::snapshot::select_ids;
use super::stock::{self, Hold};
use crate::facts::{ReservationRow, StockFacts};
use shop_contract::database::FIRST_OWN_MOVEMENT;
use shop_kit_postgres::{StoreError, Transaction};
use sqlx::postgres::{PgArguments, PgRow};
use sqlx::query::Query;
use sqlx::{AssertSqlSafe, Postgres, Row};
use uuid::Uuid;

/// A shard's share of some orders.
pub(super) struct Share {
    /// The order, the product and the reservation of each line.
    pub lines: Vec<(Uuid, Uuid, ReservationRow)>,
    /// The order, the product and the units that it has claimed.
    pub claimed: Vec<(Uuid, Uuid, i64)>,
}

/// During the transfer, this leaves out the movements that were copied from the catalogue.
pub(super) async fn of_orders(
    mut snapshot: Transaction,
    orders: &[Uuid],
    is_transferring: bool,
) -> Result<Share, StoreError> {
    let lines = sqlx::query(
        "select order_id, product_id, state, products, quantities, \
           extract(epoch from now() - expires_at)::bigint as expired_seconds \
         from inventory_reservations where order_id = any($1)",
    );
    let line = |row: &PgRow| {
        let (order, reservation) = stock::reservation(row)?;
        Ok((order, row.try_get("product_id")?, reservation))
    };
    // The ID is no condition of the scan, because the index of orders must serve it.
    let claimed = sqlx::query(
        "select order_id, product_id, coalesce(-sum(quantity) filter (where id >= $2), 0)::bigint as quantity \
         from stock_movements where order_id = any($1) group by order_id, product_id",
    );
    let first_movement = if is_transferring { FIRST_OWN_MOVEMENT } else { 0 };
    let claimed = claimed.bind(orders).bind(first_movement);
    let share = Share {
        lines: snapshot.fetch_all(lines.bind(orders), line).await?,
        claimed: snapshot.fetch_all(claimed, stock::units).await?,
    };
    snapshot.commit().await.map(|()| share)
}

/// An order can have several rows here, and must count once towards the limit.
pub(super) fn between(after: Uuid, before: Uuid, limit: i64) -> Query<'static, Postgres, PgArguments> {
    let select = select_ids(
        "select order_id from ( \
           (select distinct order_id from inventory_reservations where order_id > $1 and order_id < $2 order by order_id limit $3) \
           union \
           (select distinct order_id from stock_movements where order_id > $1 and order_id < $2 order by order_id limit $3) \
         ) ids order by order_id limit $3",
    );
    select.bind(after).bind(before).bind(limit)
}

/// Each product has its own position in the ledger, which stays true when shards are split or merged.
const ALL_MOVEMENTS: &str = "(select coalesce(balance.quantity, 0) + coalesce((select sum(quantity) from stock_movements \
      where product_id = level.product_id and id > coalesce(balance.added_through, 0)), 0) \
    from (select) as always left join stock_balances as balance on balance.product_id = level.product_id)";

/// `frozen` is given during the transfer, and has the catalogue's reservations. Those that the shard lacks still count, and
/// the sum of movements has only those since the transfer began.
pub(super) async fn levels(
    mut snapshot: Transaction,
    products: &[Uuid],
    frozen: Option<&[Hold]>,
) -> Result<Vec<StockFacts>, StoreError> {
    let movements = match frozen {
        Some(_) => &format!(
            "(select sum(quantity) from stock_movements where product_id = level.product_id and id >= {FIRST_OWN_MOVEMENT})"
        ),
        None => ALL_MOVEMENTS,
    };
    let select = format!(
        "with held as ( \
           select product_id, sum(quantity) as quantity from ( \
             select product_id, unnest(quantities) as quantity from inventory_reservations \
             where state = 'reserved' and products && $1 \
             union all \
             select product_id, quantity from unnest($2::uuid[], $3::uuid[], $4::bigint[]) as frozen (order_id, product_id, quantity) \
             where not exists (select from inventory_reservations as line \
               where (line.order_id, line.product_id) = (frozen.order_id, frozen.product_id)) \
           ) as parts group by product_id), \
         level as ( \
           select product_id, sum(on_hand) as on_hand, sum(reserved) as reserved \
           from stock_slots where product_id = any($1) group by product_id) \
         select level.product_id, level.on_hand::bigint, level.reserved::bigint, \
           coalesce({movements}, 0)::bigint as movements, coalesce(held.quantity, 0)::bigint as reservations \
         from level left join held using (product_id)"
    );
    let (orders, held, units): (Vec<Uuid>, Vec<Uuid>, Vec<i64>) = frozen.unwrap_or_default().iter().copied().collect();
    let select = sqlx::query(AssertSqlSafe(select)).bind(products);
    let select = select.bind(orders).bind(held).bind(units);
    let levels = snapshot.fetch_all(select, stock::level).await?;
    snapshot.commit().await.map(|()| levels)
}
