//! Writes the payments of a batch, with one statement for the new ones and one for the others.

use crate::store::payment::Payment;
use shop_kit_postgres::{Pool, StoreError, Transaction};
use shop_kit_telemetry::trace::SpanContext;
use uuid::Uuid;

/// Adds payments whose orders have none. Returns fewer than there are when another transaction was first.
pub async fn insert(transaction: &mut Transaction, payments: &[&Payment]) -> Result<u64, StoreError> {
    let insert = sqlx::query(
        "insert into payments (id, order_id, user_id, state, claimed, cancelled, amount_minor, currency, token, lines, \
         synthetic, traceparent, due_at) \
         select id, order_id, user_id, state, claimed, cancelled, amount_minor, currency, token, lines, synthetic, \
         traceparent, now() + retry_after * interval '1 second' \
         from unnest($1::uuid[], $2::uuid[], $3::uuid[], $4::text[], $5::boolean[], $6::boolean[], $7::bigint[], \
         $8::text[], $9::text[], $10::text[], $11::boolean[], $12::double precision[], $13::text[]) \
         as payment (id, order_id, user_id, state, claimed, cancelled, amount_minor, currency, token, lines, synthetic, \
         retry_after, traceparent) \
         on conflict (order_id) do nothing",
    );
    let insert = insert
        .bind(column(payments, |payment| payment.id))
        .bind(column(payments, |payment| payment.order_id))
        .bind(column(payments, |payment| payment.user_id))
        .bind(column(payments, |payment| payment.state.phase.to_string()))
        .bind(column(payments, |payment| payment.state.claimed))
        .bind(column(payments, |payment| payment.state.cancelled))
        .bind(column(payments, |payment| payment.amount_minor))
        .bind(column(payments, |payment| payment.currency.as_str()))
        .bind(column(payments, |payment| payment.token.as_str()))
        .bind(column(payments, lines))
        .bind(column(payments, |payment| payment.synthetic))
        .bind(column(payments, |payment| payment.retry_after.as_secs_f64()))
        .bind(column(payments, |payment| payment.cause.map(|span| span.to_string())));
    transaction.execute(insert).await
}

/// Writes what may change after `order.placed`.
pub async fn update(transaction: &mut Transaction, payments: &[&Payment]) -> Result<(), StoreError> {
    let update = sqlx::query(
        "update payments set state = new.state, claimed = new.claimed, cancelled = new.cancelled, reason = new.reason, \
         refunded_minor = new.refunded_minor, attempts = new.attempts, traceparent = new.traceparent, \
         client_secret = case when new.state = 'authorizing' and not new.cancelled then client_secret end, \
         due_at = now() + new.retry_after * interval '1 second' \
         from unnest($1::uuid[], $2::text[], $3::boolean[], $4::boolean[], $5::text[], $6::bigint[], $7::integer[], \
         $8::double precision[], $9::text[]) \
         as new (id, state, claimed, cancelled, reason, refunded_minor, attempts, retry_after, traceparent) \
         where payments.id = new.id",
    );
    let update = update
        .bind(column(payments, |payment| payment.id))
        .bind(column(payments, |payment| payment.state.phase.to_string()))
        .bind(column(payments, |payment| payment.state.claimed))
        .bind(column(payments, |payment| payment.state.cancelled))
        .bind(column(payments, |payment| payment.reason.as_deref()))
        .bind(column(payments, |payment| payment.refunded_minor))
        .bind(column(payments, |payment| payment.attempts))
        .bind(column(payments, |payment| payment.retry_after.as_secs_f64()))
        .bind(column(payments, |payment| payment.cause.map(|span| span.to_string())));
    transaction.execute(update).await.map(drop)
}

/// Completes a payment that was added by an event which came before `order.placed`.
pub async fn complete(transaction: &mut Transaction, payment: &Payment) -> Result<(), StoreError> {
    let update = "update payments set amount_minor = $2, currency = $3, token = $4, lines = $5 where id = $1";
    let update = sqlx::query(update).bind(payment.id).bind(payment.amount_minor);
    let update = update.bind(&payment.currency).bind(&payment.token).bind(lines(payment));
    transaction.execute(update).await.map(drop)
}

/// For a call that is due although the payment's state stays as it is.
pub async fn set_cause(
    transaction: &mut Transaction,
    payment: Uuid,
    cause: Option<SpanContext>,
) -> Result<(), StoreError> {
    let update = sqlx::query("update payments set traceparent = $2 where id = $1");
    let update = update.bind(payment).bind(cause.map(|span| span.to_string()));
    transaction.execute(update).await.map(drop)
}

/// False if it was known, or the order is cancelled.
pub async fn await_authentication(
    transaction: &mut Transaction,
    payment: Uuid,
    secret: &str,
) -> Result<bool, StoreError> {
    let update = "update payments set client_secret = $2 where id = $1 and state = 'authorizing' and not cancelled and client_secret is null";
    Ok(transaction
        .execute(sqlx::query(update).bind(payment).bind(secret))
        .await?
        == 1)
}

/// Has the provider asked at once. A customer cannot cause more than some dozen calls by it.
pub async fn resume(pool: &Pool, payment: Uuid) -> Result<(), StoreError> {
    let update = "update payments set due_at = now() where id = $1 and client_secret is not null and attempts < 40";
    pool.execute(sqlx::query(update).bind(payment)).await.map(drop)
}

fn column<'a, T>(payments: &[&'a Payment], of: impl Fn(&'a Payment) -> T) -> Vec<T> {
    payments.iter().copied().map(of).collect()
}

fn lines(payment: &Payment) -> String {
    serde_json::to_string(&payment.lines).expect("structs of plain values become JSON")
}
