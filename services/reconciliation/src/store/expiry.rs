//! What keeps old orders from expiring, and the deletion of this service's own expired records.

use shop_kit_postgres::{Pool, StoreError, Time};
use sqlx::Row;
use uuid::Uuid;

/// The number of rows that one statement deletes.
const BATCH: i64 = 500;

/// The oldest order that awaits a decision, a refund or a repair.
///
/// A lost order that is refunded after its reservation was deleted cannot return its stock. Its finding `cancelled_released`
/// therefore lasts until its movements expire, and must not keep them. Money that was not returned has a finding of its own.
pub async fn oldest_unresolved(pool: &Pool) -> Result<Option<Uuid>, StoreError> {
    let select = sqlx::query(
        "select order_id from reconciliation_lost_orders where settled_at is null and decision in ('few', 'waiting', 'refund') \
         union all select split_part(object, '/', 2)::uuid from reconciliation_findings \
         where resolved_at is null and starts_with(object, 'order/') and invariant <> 'cancelled_released' \
         order by 1 limit 1",
    );
    pool.fetch_optional(select, |row| row.try_get(0)).await
}

/// Writes the row of `payment_retention` or `stock_retention`, if it has changed.
pub async fn set_orders_before(pool: &Pool, table: &'static str, order: Uuid) -> Result<(), StoreError> {
    let upsert = sqlx::query(sqlx::AssertSqlSafe(format!(
        "insert into {table} (orders_before) select $1 where not exists (select from {table} where orders_before = $1) \
         on conflict (single) do update set orders_before = excluded.orders_before"
    )));
    pool.execute(upsert.bind(order)).await.map(drop)
}

/// Deletes the next audit entries between two IDs, except those of objects with an open finding. Returns where to continue, or
/// `None` at the end.
pub async fn delete_audit(pool: &Pool, after: Uuid, before: Uuid) -> Result<Option<Uuid>, StoreError> {
    let delete = sqlx::query(
        "with next as (select id from reconciliation_audit where id > $1 and id < $2 order by id limit $3), \
         deleted as (delete from reconciliation_audit as entry where id = any(array(table next)) \
             and not exists (select from reconciliation_findings where object = entry.object and resolved_at is null)) \
         select id from next order by id desc limit 1",
    );
    let delete = delete.bind(after).bind(before).bind(BATCH);
    pool.fetch_optional(delete, |row| row.try_get(0)).await
}

/// Deletes a batch of the lost orders that were settled or kept before `cutoff`. Returns whether there were any.
///
/// A kept order would be found lost again, so it stays until it is before `orders_before`. The row of a settled order puts a
/// second loss on hold, as the age of the order does after 30 days.
pub async fn delete_lost_orders(pool: &Pool, cutoff: Time, orders_before: Uuid) -> Result<bool, StoreError> {
    let delete = sqlx::query(
        "delete from reconciliation_lost_orders where order_id = any(array( \
             select order_id from reconciliation_lost_orders where found_at < least($1, now() - interval '31 days') \
             and (settled_at < $1 or (settled_at is null and decision = 'keep' and decided_at < $1 and order_id < $2)) \
             order by found_at limit $3 for update skip locked))",
    );
    Ok(pool
        .execute(delete.bind(cutoff).bind(orders_before).bind(BATCH))
        .await?
        > 0)
}
