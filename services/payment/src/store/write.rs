//! Updates of single columns of a payment that are not part of its state machine.

use crate::wake;
use shop_kit_postgres::{Pool, StoreError, Transaction};
use shop_kit_telemetry::trace::SpanContext;
use uuid::Uuid;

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

/// Keeps the reason while the declined payment is being cancelled at the provider.
pub async fn set_decline_reason(pool: &Pool, payment: Uuid, reason: &str) -> Result<(), StoreError> {
    let update = "update payments set reason = $2 where id = $1 and state = 'authorizing' and reason is null";
    pool.execute(sqlx::query(update).bind(payment).bind(reason))
        .await
        .map(drop)
}

/// The provider has revealed that the payment was made in its test mode.
pub async fn mark_as_test(pool: &Pool, payment: Uuid) -> Result<(), StoreError> {
    let update = "update payments set test_payment = true where id = $1 and test_payment is not true";
    pool.execute(sqlx::query(update).bind(payment)).await.map(drop)
}

/// Has the provider asked at once. A customer cannot cause more than some dozen calls by it.
pub async fn resume(pool: &Pool, payment: Uuid) -> Result<(), StoreError> {
    let update = "update payments set due_at = now() where id = $1 and client_secret is not null and attempts < 40";
    if pool.execute(sqlx::query(update).bind(payment)).await? > 0 {
        shop_kit_wake::announce(wake::CALLS.in_shard(pool.current_shard()));
    }
    Ok(())
}
