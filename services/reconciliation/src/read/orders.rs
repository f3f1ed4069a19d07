//! Orders of one shard.

use super::snapshot::{fetch_ids, select_ids};
use crate::facts::OrderRow;
use shop_contract::api::{PricedLine, RESERVATION_TTL};
use shop_kit_postgres::{Shard, StoreError, Time, Transaction, parsed, parsed_optional};
use sqlx::postgres::{PgArguments, PgRow};
use sqlx::query::Query;
use sqlx::{Postgres, Row};
use std::collections::HashMap;
use uuid::Uuid;

/// Late orders read at a time.
const LATE_BATCH: i64 = 200;

pub(super) async fn read(
    mut snapshot: Transaction,
    shard: u16,
    ids: &[Uuid],
) -> Result<HashMap<Uuid, OrderRow>, StoreError> {
    let orders = sqlx::query(
        "select id, user_id, status, total_minor, currency, cancel_reason, payment_token, synthetic, created_at, record, \
         extract(epoch from now() - coalesce((select max(at) from order_history where order_id = orders.id), created_at))\
         ::bigint as status_seconds \
         from orders where id = any($1)",
    );
    let lines = sqlx::query(
        "select order_id, product_id, quantity, price_minor from order_lines where order_id = any($1) \
         order by order_id, position",
    );
    let read = |row: &PgRow| Ok((row.try_get("id")?, order(shard, row)?));
    let orders = snapshot.fetch_all(orders.bind(ids), read).await?;
    let lines = snapshot.fetch_all(lines.bind(ids), line).await?;
    snapshot.commit().await?;
    let mut orders: HashMap<Uuid, OrderRow> = orders.into_iter().collect();
    for (order, line) in lines {
        orders.entry(order).and_modify(|order| order.lines.push(line));
    }
    Ok(orders)
}

fn order(shard: u16, row: &PgRow) -> sqlx::Result<OrderRow> {
    Ok(OrderRow {
        shard,
        user: row.try_get("user_id")?,
        status: parsed(row, "status")?,
        total_minor: row.try_get("total_minor")?,
        currency: row.try_get("currency")?,
        cancel_reason: parsed_optional(row, "cancel_reason")?,
        synthetic: row.try_get("synthetic")?,
        payment_token: row.try_get("payment_token")?,
        created_at: row.try_get::<Time, _>("created_at")?.to_string(),
        status_seconds: row.try_get("status_seconds")?,
        lines: Vec::new(),
        record: row.try_get::<sqlx::types::Json<_>, _>("record")?.0,
    })
}

fn line(row: &PgRow) -> sqlx::Result<(Uuid, PricedLine)> {
    let line = PricedLine {
        product_id: row.try_get("product_id")?,
        quantity: row.try_get::<i32, _>("quantity")?.unsigned_abs(),
        price_minor: row.try_get("price_minor")?,
    };
    Ok((row.try_get("order_id")?, line))
}

pub(super) fn between(after: Uuid, before: Uuid, limit: i64) -> Query<'static, Postgres, PgArguments> {
    let select = select_ids("select id from orders where id > $1 and id < $2 order by id limit $3");
    select.bind(after).bind(before).bind(limit)
}

/// The first order after this ID that is not a synthetic order.
pub(super) async fn first_of_customers(shard: &Shard, after: Uuid) -> Result<Option<Uuid>, StoreError> {
    let select = select_ids("select id from orders where id > $1 and not synthetic order by id limit 1");
    Ok(fetch_ids(&shard.pool, select.bind(after)).await?.pop())
}

/// The smallest id an order of an attached month can have.
pub(super) async fn first_attached(shard: &Shard) -> Result<Uuid, StoreError> {
    let select = select_ids(
        "select (regexp_match(pg_get_expr(relpartbound, pg_class.oid), 'FROM \\(''([0-9a-f-]+)''\\)'))[1]::uuid as first_id \
         from pg_class join pg_inherits on inhrelid = pg_class.oid where inhparent = 'orders'::regclass \
         order by first_id limit 1",
    );
    let first = fetch_ids(&shard.pool, select).await?;
    Ok(first.first().copied().unwrap_or_default())
}

/// Orders that have been waiting for their payment or their stock for longer than this.
pub(super) async fn late(shard: &Shard, seconds: i64) -> Result<Vec<Uuid>, StoreError> {
    let select = select_ids(
        "select id from orders where status = 'placed' and not synthetic \
         and created_at < now() - ($1 + case when record ? 'authentication_required' then $3 else 0 end) * interval '1 second' \
         order by id limit $2",
    );
    let select = select
        .bind(seconds as f64)
        .bind(LATE_BATCH)
        .bind(RESERVATION_TTL.as_secs_f64());
    fetch_ids(&shard.pool, select).await
}
