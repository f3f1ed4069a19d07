//! What becomes of carts and orders with their account. See docs/accounts.md.

use shop_contract::event::AccountEvent;
use shop_kit_postgres::{Pool, ShardedPool, StoreError, Transaction, erase_in_former_schemas};
use sqlx::Row;
use uuid::Uuid;

/// Accounts that one statement erases.
const BATCH: i64 = 200;
/// An order in the schema that a restore has left is never shipped from there, so an open one loses its address too.
const ERASE_FORMER: [&str; 3] = [
    "delete from FORMER.carts where user_id = $1[1]::uuid",
    "delete from FORMER.order_idempotency where owner = $1[1]::uuid",
    "update FORMER.orders set ship_to = null, payment_token = '' where user_id = $1[1]::uuid",
];

/// Reads the table of `user`, so that a checkout needs no pod of that service.
pub async fn is_logged_in(shards: ShardedPool, user: Uuid, session: Uuid) -> Result<bool, StoreError> {
    let query = sqlx::query("select exists (select from user_sessions where id = $1)").bind(session);
    shards.of_user(user)?.pool.fetch_one(query, |row| row.try_get(0)).await
}

/// Not their carts: anybody can be a guest with any address.
pub async fn merge(transaction: &mut Transaction, event: &AccountEvent) -> Result<(), StoreError> {
    let query = sqlx::query(
        "with carts as (delete from carts where user_id = any($2)) update orders set user_id = $1 where user_id = any($2)",
    );
    transaction
        .execute(query.bind(event.user_id).bind(&event.guests))
        .await
        .map(drop)
}

pub async fn note_deleted(transaction: &mut Transaction, user: Uuid) -> Result<(), StoreError> {
    let query = sqlx::query("insert into order_erasures (user_id) values ($1) on conflict do nothing");
    transaction.execute(query.bind(user)).await?;
    erase_in_former_schemas(transaction, &ERASE_FORMER, &[user.to_string()]).await
}

/// An order keeps its address until it has been shipped. Each account is looked at again after an hour, for those orders
/// and for a checkout that was under way.
pub async fn erase_deleted(pool: &Pool) -> Result<(), StoreError> {
    let erase = "with due as (select user_id, created_at < now() - interval '1 hour' and not exists (select from orders \
                 where user_id = erasure.user_id and status in ('placed', 'confirmed', 'packing')) as is_done \
             from order_erasures as erasure where due_at <= now() limit $1 for update skip locked), \
         carts as (delete from carts where user_id in (select user_id from due)), \
         answers as (delete from order_idempotency where owner in (select user_id from due)), \
         closed as (update orders set ship_to = null, payment_token = '' where user_id = any(array(select user_id from due)) \
             and status not in ('placed', 'confirmed', 'packing') and payment_token <> ''), \
         done as (delete from order_erasures where user_id in (select user_id from due where is_done)), \
         later as (update order_erasures set due_at = now() + interval '1 hour' where user_id in (select user_id from due where not is_done)) \
         select from due";
    while pool.execute(sqlx::query(erase).bind(BATCH)).await? == BATCH.unsigned_abs() {}
    Ok(())
}
