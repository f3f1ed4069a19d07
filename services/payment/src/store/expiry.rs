//! Deletes expired payments from the database `payments`, which has no partitions.

use shop_kit_postgres::{Pool, StoreError, Time};
use sqlx::Row;
use uuid::Uuid;

/// The number of orders in one transaction.
pub const BATCH: i64 = 500;

/// Deletes the expired payments among the next orders between two IDs, with their refunds and ledger rows. A payment stays if it
/// is unfinished, or if money has moved since `cutoff`. Returns where to continue, or `None` at the end.
pub async fn delete_batch(central: &Pool, after: Uuid, before: Uuid, cutoff: Time) -> Result<Option<Uuid>, StoreError> {
    // While the database is being moved, every deletion would have to be replicated and verified.
    let next = sqlx::query(
        "with bound as (select least($2, orders_before) as id from payment_retention where to_regnamespace('shop_move') is null) \
         (select order_id from payments where order_id > $1 and order_id < (table bound) order by order_id limit $3) union \
         (select distinct order_id from provider_ledger where order_id > $1 and order_id < (table bound) order by order_id limit $3) \
         order by order_id limit $3",
    );
    let next = next.bind(after).bind(before).bind(BATCH);
    let mut orders: Vec<Uuid> = central.fetch_all(next, |row| row.try_get(0)).await?;
    if orders.is_empty() {
        return Ok(None);
    }
    // The lock has its own statement, so that the deletion sees every refund that was added before it.
    let lock = sqlx::query("select order_id from payments where order_id = any($1) for update skip locked");
    let payments = sqlx::query(
        "delete from payments as p where order_id = any($1) \
         and state in ('new', 'declined', 'captured', 'voided', 'refunded', 'tombstone') \
         and statement_due_at is null and not in_review and dispute ->> 'status' is distinct from 'open' \
         and not exists (select from payment_refunds where payment_id = p.id and (state = 'pending' or created_at >= $2)) \
         and not exists (select from provider_ledger where order_id = p.order_id and at >= $2)",
    );
    let ledger = sqlx::query(
        "delete from provider_ledger as l where order_id = any($1) and at < $2 \
         and not exists (select from payments where order_id = l.order_id)",
    );
    let mut transaction = central.begin().await?;
    let locked: Vec<Uuid> = transaction.fetch_all(lock.bind(&orders), |row| row.try_get(0)).await?;
    transaction.execute(payments.bind(locked).bind(cutoff)).await?;
    transaction.execute(ledger.bind(&orders).bind(cutoff)).await?;
    transaction.commit().await.map(|()| orders.pop())
}
