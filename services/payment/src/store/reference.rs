//! A payment's id at a real provider, and when that is asked for its statement.

use super::payment::{COLUMNS, Payment, read};
use crate::wake::{CALLS, STATEMENTS};
use shop_contract::api::payment::Dispute;
use shop_kit_postgres::{Pool, StoreError, Time, Transaction};
use sqlx::postgres::PgRow;
use sqlx::types::Json;
use sqlx::{AssertSqlSafe, Row};
use uuid::Uuid;

pub async fn find(pool: &Pool, payment: Uuid) -> Result<Option<String>, StoreError> {
    let select = sqlx::query("select reference from payments where id = $1").bind(payment);
    pool.fetch_one(select, |row| row.try_get(0)).await
}

/// False if it has one, or has been given up.
pub async fn attach(pool: &Pool, payment: Uuid, reference: &str) -> Result<bool, StoreError> {
    let update = sqlx::query(
        "update payments set reference = $2, statement_due_at = created_at + interval '1 day' \
         where id = $1 and reference is null and state = 'authorizing'",
    );
    Ok(pool.execute(update.bind(payment).bind(reference)).await? == 1)
}

/// The provider has news of it: of its authentication, or of money that goes back.
pub async fn wake(pool: &Pool, reference: &str, is_reversal: bool) -> Result<(), StoreError> {
    let update = sqlx::query(match is_reversal {
        // Before those that are only routine.
        true => "update payments set statement_due_at = 'epoch' where reference = $1",
        false => "update payments set due_at = now() where reference = $1 and state = 'authorizing' and attempts > 0",
    });
    if pool.execute(update.bind(reference)).await? > 0 {
        shop_kit_wake::announce(if is_reversal { STATEMENTS } else { CALLS });
    }
    Ok(())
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

/// Locks the payment. False if there was news meanwhile, or its capture is not written yet: then it is asked again.
pub async fn settle(
    transaction: &mut Transaction,
    payment: Uuid,
    lease: Time,
    dispute: Option<&Dispute>,
) -> Result<bool, StoreError> {
    let update = sqlx::query(
        "update payments set dispute = $3, statement_due_at = case when $3 ->> 'status' = 'open' then now() + interval '1 day' end \
         where id = $1 and statement_due_at = $2 and state not in ('authorizing', 'authorized', 'capturing')",
    );
    Ok(transaction
        .execute(update.bind(payment).bind(lease).bind(dispute.map(Json)))
        .await?
        == 1)
}
