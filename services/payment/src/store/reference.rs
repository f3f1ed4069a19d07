//! A payment's ID at a real provider, what is sent with it, and when the provider is asked for its statement.

use super::copy::Selection;
use super::payment::{COLUMNS, Payment, read};
use crate::databases::Route;
use crate::provider::{Charge, Statement};
use crate::wake::{CALLS, STATEMENTS};
use sha2::{Digest, Sha256};
use shop_contract::api::address::PostalAddress;
use shop_kit_postgres::month::id_range;
use shop_kit_postgres::{Pool, StoreError, Time, Transaction, purge};
use sqlx::postgres::PgRow;
use sqlx::types::Json;
use sqlx::{AssertSqlSafe, Row};
use uuid::Uuid;

/// The columns of a payment that only calls to Stripe need.
pub struct Stored {
    pub reference: Option<String>,
    pub is_test: bool,
    /// Present until the provider has received it.
    pub ship_to: Option<PostalAddress>,
    /// The customer may have the client secret. Cancelling an order erases the stored copy.
    pub is_secret_out: bool,
    pub decline_reason: Option<String>,
    pub is_warning_dismissed: bool,
}

/// An event of the provider that concerns the statement of a payment.
pub struct News<'a> {
    pub event: Option<&'a str>,
    pub reference: &'a str,
}

pub async fn find(pool: &Pool, order: Uuid) -> Result<Stored, StoreError> {
    let select = sqlx::query(AssertSqlSafe(format!(
        "select reference, test_payment is true, (select ship_to from payment_addresses where payment_id = payments.id), \
         client_secret is not null or cancelled, reason, warning_dismissed_by is not null from payments \
         where order_id = $1 and order_id {}",
        id_range(&[order])
    )));
    let read = |row: &PgRow| {
        let ship_to: Option<Json<PostalAddress>> = row.try_get(2)?;
        Ok(Stored {
            reference: row.try_get(0)?,
            is_test: row.try_get(1)?,
            ship_to: ship_to.map(|address| address.0),
            is_secret_out: row.try_get(3)?,
            decline_reason: row.try_get(4)?,
            is_warning_dismissed: row.try_get(5)?,
        })
    };
    pool.fetch_one(select.bind(order), read).await
}

/// Stores the reference and erases the address. Returns false if the payment has a reference or has been given up.
pub async fn attach(pool: &Pool, charge: &Charge, reference: &str, is_test: Option<bool>) -> Result<bool, StoreError> {
    let update = sqlx::query(AssertSqlSafe(format!(
        "with erased as (delete from payment_addresses where payment_id = $1) \
         update payments set reference = $2, test_payment = coalesce($3, test_payment) \
         where order_id = $4 and order_id {} and id = $1 and reference is null and state = 'authorizing'",
        id_range(&[charge.order_id])
    )));
    let update = update.bind(charge.payment_id).bind(reference).bind(is_test);
    Ok(pool.execute(update.bind(charge.order_id)).await? == 1)
}

/// Erases the addresses of payments that ended before the provider received them.
pub async fn remove_unused_addresses(pool: &Pool) -> Result<(), StoreError> {
    let unused =
        "not exists (select from payments where id = payment_id and state = 'authorizing' and reference is null)";
    purge(pool, "payment_addresses", unused).await.map(drop)
}

/// The provider has news of the payment's authentication.
pub async fn wake_authorization(pool: &Pool, reference: &str) -> Result<(), StoreError> {
    let update = "update payments set due_at = now() where reference = $1 and state = 'authorizing' and attempts > 0";
    if pool.execute(sqlx::query(update).bind(reference)).await? > 0 {
        shop_kit_wake::announce(CALLS.in_shard(pool.current_shard()));
    }
    Ok(())
}

/// Makes the statements due, ahead of routine ones. An event counts once, whether it comes from a webhook or from a list.
/// Most of the provider's events do not reveal the customer, so every shard is asked.
pub async fn request_statements(route: Route<'_>, news: &[News<'_>]) -> Result<(), StoreError> {
    if news.is_empty() {
        return Ok(());
    }
    let references = Vec::from_iter(news.iter().map(|it| it.reference));
    route.bring(Selection::References(&references)).await?;
    let requested = route.in_all(|pool| async move { request_statements_in(&pool, news).await });
    requested.await.into_iter().collect()
}

async fn request_statements_in(pool: &Pool, news: &[News<'_>]) -> Result<(), StoreError> {
    let id = |event: &str| Uuid::from_slice(&Sha256::digest(event)[..16]).expect("16 bytes");
    let events = Vec::from_iter(news.iter().map(|it| it.event.map_or_else(Uuid::now_v7, id)));
    let references = Vec::from_iter(news.iter().map(|it| it.reference));
    let update = sqlx::query(
        "with unseen as (insert into payment_webhooks (event_id, key, outcome, user_id) \
             select event, reference, 'statement', user_id from unnest($1::uuid[], $2::text[]) as news (event, reference) \
             join payments using (reference) \
             on conflict do nothing returning key) \
         update payments set statement_due_at = 'epoch' where reference = any(array(table unseen))",
    );
    if pool.execute(update.bind(events).bind(references)).await? > 0 {
        shop_kit_wake::announce(STATEMENTS.in_shard(pool.current_shard()));
    }
    Ok(())
}

/// Returns false if the payment is not in review. The statement that follows ends the review, unless the provider's own is open.
pub async fn dismiss_warning(pool: &Pool, payment: Uuid, by: Uuid) -> Result<bool, StoreError> {
    let update =
        "update payments set warning_dismissed_by = $2, statement_due_at = 'epoch' where id = $1 and in_review";
    let is_in_review = pool.execute(sqlx::query(update).bind(payment).bind(by)).await? > 0;
    if is_in_review {
        shop_kit_wake::announce(STATEMENTS.in_shard(pool.current_shard()));
    }
    Ok(is_in_review)
}

/// With the end of their lease.
pub async fn take_due(pool: &Pool, limit: i64) -> Result<Vec<(Payment, Time)>, StoreError> {
    let update = format!(
        "update payments set statement_due_at = now() + interval '2 minutes' where id = any(array(select id from payments \
         where statement_due_at <= now() order by statement_due_at limit $1 for update skip locked)) returning statement_due_at, {COLUMNS}"
    );
    let read = |row: &PgRow| Ok(read(row)?.ok().zip(Some(row.try_get(0)?)));
    let due = pool
        .fetch_all(sqlx::query(AssertSqlSafe(update)).bind(limit), read)
        .await?;
    Ok(due.into_iter().flatten().collect())
}

/// No statement is read until the provider has news of the payment.
pub async fn give_up_statement(pool: &Pool, payment: Uuid, lease: Time) -> Result<(), StoreError> {
    let update = "update payments set statement_due_at = null where id = $1 and statement_due_at = $2";
    pool.execute(sqlx::query(update).bind(payment).bind(lease))
        .await
        .map(drop)
}

/// Locks the payment and stores its dispute and review, which are read again daily while they are open. Returns false if there
/// was news meanwhile, in which case another statement is due. A dismissal without a warning does not count for a later one.
pub async fn settle(
    transaction: &mut Transaction,
    payment: Uuid,
    lease: Time,
    statement: &Statement,
) -> Result<bool, StoreError> {
    let update = sqlx::query(
        "update payments set dispute = $3, in_review = $4, warning_dismissed_by = case when $5 then warning_dismissed_by end, \
         statement_due_at = case when $3 ->> 'status' = 'open' or $4 then now() + interval '1 day' end \
         where id = $1 and statement_due_at = $2",
    );
    let update = update.bind(payment).bind(lease);
    let update = update
        .bind(statement.dispute.as_ref().map(Json))
        .bind(statement.in_review)
        .bind(statement.has_warning);
    Ok(transaction.execute(update).await? == 1)
}
