//! Refunds, each under a key of its own and written before the provider is called. A caller that passes a transaction
//! has locked the payment, so the sums hold.

use crate::effects::Call;
use crate::provider::{Charge, Key, Reversal};
use crate::wake;
use shop_contract::event::CreditEvent;
use shop_kit_postgres::{Pool, StoreError, Time, Transaction, traceparent};
use sqlx::Row;
use sqlx::postgres::PgRow;
use std::time::Duration;
use uuid::Uuid;

/// The reason of a refund that failed before it was done.
pub const NOT_TAKEN: &str = "the bank did not take it";

/// A refund that support asked for.
pub struct NewRefund<'a> {
    pub id: Uuid,
    pub payment_id: Uuid,
    pub amount_minor: i64,
    pub reason: Option<&'a str>,
    pub requested_by: Uuid,
}

/// Wakes the job that calls the provider for refunds, after the commit.
pub fn announce(transaction: &mut Transaction) {
    let job = wake::CALLS.in_shard(transaction.shard());
    transaction.after_commit(move || shop_kit_wake::announce(job));
}

/// The sum of the refunds the provider has not answered.
pub async fn pending_minor(transaction: &mut Transaction, payment: Uuid) -> Result<i64, StoreError> {
    let select = "select coalesce(sum(amount_minor), 0)::bigint from payment_refunds where payment_id = $1 and state = 'pending'";
    let select = sqlx::query(select).bind(payment);
    transaction.fetch_one(select, |row| row.try_get(0)).await
}

/// The sum of the refunds that support has asked for and that have not failed.
pub async fn requested_minor(transaction: &mut Transaction, payment: Uuid) -> Result<i64, StoreError> {
    let select = "select coalesce(sum(amount_minor), 0)::bigint from payment_refunds \
         where payment_id = $1 and requested_by is not null and state <> 'declined'";
    transaction
        .fetch_one(sqlx::query(select).bind(payment), |row| row.try_get(0))
        .await
}

/// Returns when it was created.
pub async fn insert(transaction: &mut Transaction, refund: &NewRefund<'_>) -> Result<Time, StoreError> {
    let insert = "insert into payment_refunds (id, payment_id, order_id, user_id, amount_minor, reason, requested_by) \
         select $1, id, order_id, user_id, $3, $4, $5 from payments where id = $2 returning created_at";
    let insert = sqlx::query(insert).bind(refund.id).bind(refund.payment_id);
    let insert = insert
        .bind(refund.amount_minor)
        .bind(refund.reason)
        .bind(refund.requested_by);
    announce(transaction);
    transaction.fetch_one(insert, |row| row.try_get(0)).await
}

/// Adds a refund of what is neither refunded nor being refunded; the provider is called after `delay`.
pub async fn insert_remaining(transaction: &mut Transaction, payment: Uuid, delay: Duration) -> Result<(), StoreError> {
    let insert = sqlx::query(
        "insert into payment_refunds (id, payment_id, order_id, user_id, amount_minor, reason, due_at) \
         select $1, id, order_id, user_id, rest, 'the order was cancelled', now() + $3 * interval '1 second' \
         from (select id, order_id, user_id, amount_minor - refunded_minor - (select coalesce(sum(amount_minor), 0) from payment_refunds \
         where payment_id = payments.id and state = 'pending') as rest from payments where id = $2) as remaining \
         where rest > 0",
    );
    let insert = insert.bind(Uuid::now_v7()).bind(payment).bind(delay.as_secs_f64());
    announce(transaction);
    transaction.execute(insert).await.map(drop)
}

/// Adds a refund of what the order has granted since it was last heard of, as far as there is money left. Its id follows from the
/// credit, so that a restored shop finds the refund that the original has made.
pub async fn insert_credit(transaction: &mut Transaction, credit: &CreditEvent) -> Result<(), StoreError> {
    let insert = sqlx::query(
        "with owed as (select id, user_id, least($3 - credited_minor, amount_minor - refunded_minor - (select coalesce(sum(amount_minor), 0) \
                 from payment_refunds where payment_id = payments.id and state = 'pending')) as amount \
             from payments where order_id = $2 and credited_minor < $3 and state in ('captured', 'refunding', 'refunded')), \
         heard as (update payments set credited_minor = $3 where order_id = $2 and exists (table owed)) \
         insert into payment_refunds (id, payment_id, order_id, user_id, amount_minor, reason) \
         select md5($1)::uuid, id, $2, user_id, amount, 'goods were returned or cancelled' from owed where amount > 0 on conflict do nothing",
    );
    announce(transaction);
    transaction
        .execute(
            insert
                .bind(format!("{} {}", credit.order_id, credit.credited_minor))
                .bind(credit.order_id)
                .bind(credit.credited_minor),
        )
        .await
        .map(drop)
}

/// Of refunds that were done and have failed since. The money can be refunded anew. Returns the refunded total
/// before and after, if there were any.
pub async fn take_back(
    transaction: &mut Transaction,
    payment: Uuid,
    failed: &[Uuid],
) -> Result<Option<(i64, i64)>, StoreError> {
    let update = sqlx::query(
        "with failed as (update payment_refunds set state = 'declined', reason = 'the bank has sent it back' \
             where payment_id = $1 and id = any($2) and state = 'done' returning amount_minor) \
         update payments set state = 'captured', refunded_minor = greatest(0, refunded_minor - (select sum(amount_minor) from failed)) \
         where id = $1 and exists (table failed) returning (select refunded_minor from payments where id = $1), refunded_minor",
    );
    transaction
        .fetch_optional(update.bind(payment).bind(failed), |row| {
            Ok((row.try_get(0)?, row.try_get(1)?))
        })
        .await
}

/// Adds one that the provider reports, unless it is known.
pub async fn insert_reported(
    transaction: &mut Transaction,
    payment: Uuid,
    reversal: &Reversal,
) -> Result<(), StoreError> {
    let insert = sqlx::query(
        "insert into payment_refunds (id, payment_id, order_id, user_id, amount_minor, reason) \
         select $1, id, order_id, user_id, $3, $4 from payments where id = $2 on conflict do nothing",
    );
    transaction
        .execute(
            insert
                .bind(reversal.refund)
                .bind(payment)
                .bind(reversal.amount_minor)
                .bind(reversal.reason),
        )
        .await
        .map(drop)
}

/// Ends a pending refund and returns its amount; `None` when it had ended before.
pub async fn end(
    transaction: &mut Transaction,
    refund: Uuid,
    declined: Option<&str>,
) -> Result<Option<i64>, StoreError> {
    let update = sqlx::query(
        "update payment_refunds set state = case when $2::text is null then 'done' else 'declined' end, \
         reason = coalesce($2, reason) where id = $1 and state = 'pending' returning amount_minor",
    );
    let update = update.bind(refund).bind(declined);
    transaction.fetch_optional(update, |row| row.try_get(0)).await
}

/// Counts a call without an answer; `delay` says how long to wait after so many.
pub async fn retry(
    transaction: &mut Transaction,
    refund: Uuid,
    delay: impl FnOnce(i32) -> Duration,
) -> Result<(), StoreError> {
    let count =
        "update payment_refunds set attempts = attempts + 1 where id = $1 and state = 'pending' returning attempts";
    let attempts = transaction.fetch_optional(sqlx::query(count).bind(refund), |row| row.try_get(0));
    let Some(attempts) = attempts.await? else { return Ok(()) };
    let update = "update payment_refunds set due_at = now() + $2 * interval '1 second' where id = $1";
    let update = sqlx::query(update).bind(refund).bind(delay(attempts).as_secs_f64());
    announce(transaction);
    transaction.execute(update).await.map(drop)
}

pub async fn set_pending_reason(pool: &Pool, refund: Uuid, reason: &str) -> Result<(), StoreError> {
    let update = "update payment_refunds set pending_reason = $2 where id = $1 and pending_reason is distinct from $2";
    pool.execute(sqlx::query(update).bind(refund).bind(reason))
        .await
        .map(drop)
}

/// The age of the oldest pending refund in seconds, or 0. Refunds that wait for the end of a dispute do not count.
pub async fn oldest_pending_seconds(pool: &Pool) -> Result<i64, StoreError> {
    let select = sqlx::query(
        "select coalesce(extract(epoch from now() - min(created_at)), 0)::bigint from payment_refunds \
         where state = 'pending' and (select dispute ->> 'status' from payments where id = payment_id) is distinct from 'open'",
    );
    pool.fetch_one(select, |row| row.try_get(0)).await
}

/// The calls of refunds that are due; no provider takes one during a dispute. For the time of `lease` nobody else takes them.
pub async fn take_due(pool: &Pool, lease: Duration, limit: i64) -> Result<Vec<Call>, StoreError> {
    let update = sqlx::query(
        "update payment_refunds as refund set due_at = now() + $1 * interval '1 second' from payments as payment \
         where payment.id = refund.payment_id and refund.id = any(array(select id from payment_refunds \
         where state = 'pending' and due_at <= now() \
         and not exists (select from payments where id = payment_id and dispute ->> 'status' = 'open') order by due_at limit $2 for update skip locked)) \
         returning refund.id, refund.payment_id, refund.amount_minor, payment.order_id, payment.user_id, payment.token, \
         payment.currency, payment.synthetic, payment.traceparent",
    );
    let read = |row: &PgRow| {
        let charge = Charge {
            payment_id: row.try_get("payment_id")?,
            order_id: row.try_get("order_id")?,
            user_id: row.try_get("user_id")?,
            token: row.try_get("token")?,
            amount_minor: row.try_get("amount_minor")?,
            currency: row.try_get("currency")?,
            synthetic: row.try_get("synthetic")?,
        };
        let key = Key::Refund {
            payment: charge.payment_id,
            refund: row.try_get("id")?,
        };
        let cause = traceparent(row)?;
        Ok(Call {
            key,
            charge,
            cause,
            payment: None,
        })
    };
    pool.fetch_all(update.bind(lease.as_secs_f64()).bind(limit), read).await
}
