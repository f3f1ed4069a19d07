//! What providers have done: one row per idempotency key, or per refund or dispute at Stripe. Each statement stands alone, in no transaction, so that a caller
//! that crashes or rolls back undoes nothing here.

use crate::machine::Operation;
use crate::provider::Charge;
use crate::wake;
use shop_contract::api::payment::{PaymentWebhook, WebhookOutcome};
use shop_kit_postgres::{Pool, StoreError, parsed, purge};
use sqlx::Row;
use sqlx::postgres::PgRow;
use std::collections::HashMap;
use uuid::Uuid;

/// One call.
#[derive(Clone, Debug)]
pub(crate) struct Entry {
    pub key: String,
    pub operation: Operation,
    pub charge: Charge,
    pub declined: Option<&'static str>,
    pub needed_attempts: i32,
}

/// The row of a key after the call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct CallRecord {
    pub attempts: i32,
    pub took_effect: bool,
    pub declined: Option<String>,
}

/// Records calls with different keys in one statement. The first call under a key decides.
pub(crate) async fn record(pool: &Pool, entries: &[Entry]) -> Result<HashMap<String, CallRecord>, StoreError> {
    fn column<T>(entries: &[Entry], of: impl Fn(&Entry) -> T) -> Vec<T> {
        entries.iter().map(of).collect()
    }
    let upsert = sqlx::query(
        "insert into provider_ledger (key, operation, payment_id, order_id, amount_minor, currency, outcome, reason, \
         needed_attempts, synthetic, user_id) \
         select * from unnest($1::text[], $2::text[], $3::uuid[], $4::uuid[], $5::bigint[], $6::text[], $7::text[], \
         $8::text[], $9::integer[], $10::boolean[], $11::uuid[]) \
         on conflict on constraint provider_ledger_pkey do update set attempts = provider_ledger.attempts + 1 \
         returning key, attempts, took_effect, case when outcome = 'declined' then coalesce(reason, '') end as declined",
    );
    let upsert = upsert
        .bind(column(entries, |entry| entry.key.clone()))
        .bind(column(entries, |entry| entry.operation.to_string()))
        .bind(column(entries, |entry| entry.charge.payment_id))
        .bind(column(entries, |entry| entry.charge.order_id))
        .bind(column(entries, |entry| entry.charge.amount_minor))
        .bind(column(entries, |entry| entry.charge.currency.clone()))
        .bind(column(entries, |entry| outcome(entry.declined).to_string()))
        .bind(column(entries, |entry| entry.declined))
        .bind(column(entries, |entry| entry.needed_attempts))
        .bind(column(entries, |entry| entry.charge.synthetic))
        .bind(column(entries, |entry| entry.charge.user_id));
    let read = |row: &PgRow| {
        let recorded = CallRecord {
            attempts: row.try_get("attempts")?,
            took_effect: row.try_get("took_effect")?,
            declined: row.try_get("declined")?,
        };
        Ok((row.try_get("key")?, recorded))
    };
    Ok(pool.fetch_all(upsert, read).await?.into_iter().collect())
}

/// Copies a line of a real provider's statement. What has failed stays so, also after an answer that comes late.
pub(crate) async fn copy(
    pool: &Pool,
    charge: &Charge,
    key: &str,
    operation: Operation,
    amount_minor: i64,
    failure: Option<&str>,
) -> Result<(), StoreError> {
    let upsert = sqlx::query(
        "insert into provider_ledger (key, operation, payment_id, order_id, amount_minor, currency, outcome, synthetic, \
         user_id) values ($1, $2, $3, $4, $5, $6, $7, false, $8) \
         on conflict on constraint provider_ledger_pkey do update set outcome = $7 where $7 = 'declined'",
    );
    let upsert = upsert
        .bind(key)
        .bind(operation.to_string())
        .bind(charge.payment_id)
        .bind(charge.order_id);
    pool.execute(
        upsert
            .bind(amount_minor)
            .bind(&charge.currency)
            .bind(outcome(failure).to_string())
            .bind(charge.user_id),
    )
    .await
    .map(drop)
}

fn outcome(declined: Option<&str>) -> WebhookOutcome {
    match declined {
        Some(_) => WebhookOutcome::Declined,
        None => WebhookOutcome::Done,
    }
}

/// Schedules a webhook about a key, to be delivered so many times.
pub(crate) async fn add_webhook(
    pool: &Pool,
    user: Uuid,
    key: &str,
    declined: Option<&str>,
    times: i32,
) -> Result<(), StoreError> {
    let insert = "insert into provider_webhooks (event_id, key, outcome, reason, deliveries_left, user_id) \
         values ($1, $2, $3, $4, $5, $6)";
    let insert = sqlx::query(insert).bind(Uuid::now_v7()).bind(key);
    let insert = insert.bind(outcome(declined).to_string()).bind(declined).bind(times);
    pool.execute(insert.bind(user)).await?;
    shop_kit_wake::announce(wake::TEST_WEBHOOKS.in_shard(pool.current_shard()));
    Ok(())
}

pub(crate) async fn due_webhooks(pool: &Pool, limit: i64) -> Result<Vec<PaymentWebhook>, StoreError> {
    let select = "select event_id, key, outcome, reason from provider_webhooks where deliveries_left > 0 \
         order by event_id limit $1";
    let read = |row: &PgRow| {
        Ok(PaymentWebhook {
            event_id: row.try_get("event_id")?,
            key: row.try_get("key")?,
            outcome: parsed(row, "outcome")?,
            reason: row.try_get("reason")?,
        })
    };
    pool.fetch_all(sqlx::query(select).bind(limit), read).await
}

pub(crate) async fn count_delivery(pool: &Pool, event_id: Uuid) -> Result<(), StoreError> {
    let update = "update provider_webhooks set deliveries_left = deliveries_left - 1 where event_id = $1";
    pool.execute(sqlx::query(update).bind(event_id)).await.map(drop)
}

/// Removes the operator's synthetic orders after ten minutes, and webhooks that were delivered.
pub async fn remove_old(pool: &Pool) -> Result<(), StoreError> {
    let synthetic = "synthetic and at < now() - interval '10 minutes'";
    purge(pool, "provider_ledger", synthetic).await?;
    purge(pool, "provider_webhooks", "deliveries_left <= 0").await?;
    Ok(())
}
