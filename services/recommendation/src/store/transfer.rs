//! The state of the transfer into the database `analytics`. Each database has one row of it, and the migration describes the
//! columns.

use super::copy::TABLES;
use shop_contract::database::RELAY_LOCK;
use shop_kit_postgres::{Pool, StoreError, Transaction};
use sqlx::postgres::PgRow;
use sqlx::{AssertSqlSafe, Row};
use uuid::Uuid;

/// The row in `catalog`.
#[derive(Clone, Copy, Debug)]
pub struct State {
    pub pass: i32,
    pub percent: i32,
    pub step: Option<Uuid>,
    pub previous_step: Option<Uuid>,
    pub is_frozen: bool,
    pub is_finished: bool,
    /// The transfer finished so long ago that no failover can have undone the switch.
    pub is_settled: bool,
    pub is_due_for_emptying: bool,
}

/// The row in `analytics`.
#[derive(Clone, Debug, Default)]
pub struct Progress {
    pub step: Uuid,
    pub pass: i32,
    pub relation: Option<String>,
    pub position: Option<String>,
    pub checked: i64,
    pub total: i64,
    pub has_differed: bool,
    pub is_open: bool,
}

/// An entry of the log.
pub struct Change {
    pub id: i64,
    pub relation: String,
    pub key: String,
}

const SELECT_STATE: &str = "select pass, percent, step, previous_step, is_frozen, finished_at is not null as is_finished, \
     (finished_at < now() - interval '1 hour') is true as is_settled, \
     (finished_at < now() - interval '7 days' and emptied_at is null) is true as is_due_for_emptying from recommendation_transfer";

fn state_of(row: &PgRow) -> sqlx::Result<State> {
    Ok(State {
        pass: row.try_get("pass")?,
        percent: row.try_get("percent")?,
        step: row.try_get("step")?,
        previous_step: row.try_get("previous_step")?,
        is_frozen: row.try_get("is_frozen")?,
        is_finished: row.try_get("is_finished")?,
        is_settled: row.try_get("is_settled")?,
        is_due_for_emptying: row.try_get("is_due_for_emptying")?,
    })
}

/// Returns `None` until the transfer has begun.
pub async fn read(catalog: &Pool) -> Result<Option<State>, StoreError> {
    catalog.fetch_optional(sqlx::query(SELECT_STATE), state_of).await
}

pub async fn state(catalog: &mut Transaction) -> Result<Option<State>, StoreError> {
    catalog.fetch_optional(sqlx::query(SELECT_STATE), state_of).await
}

pub async fn is_open(analytics: &Pool) -> Result<bool, StoreError> {
    let select = sqlx::query("select exists (select from recommendation_transfer_copy where is_open)");
    analytics.fetch_one(select, |row| row.try_get(0)).await
}

pub async fn progress(analytics: &mut Transaction) -> Result<Option<Progress>, StoreError> {
    let select = sqlx::query(
        "select step, pass, relation, position::text, checked, total, has_differed, is_open from recommendation_transfer_copy",
    );
    let read = |row: &PgRow| {
        Ok(Progress {
            step: row.try_get("step")?,
            pass: row.try_get("pass")?,
            relation: row.try_get("relation")?,
            position: row.try_get("position")?,
            checked: row.try_get("checked")?,
            total: row.try_get("total")?,
            has_differed: row.try_get("has_differed")?,
            is_open: row.try_get("is_open")?,
        })
    };
    analytics.fetch_optional(select, read).await
}

/// Begins one database's transaction of a step. Returns `None` while another worker takes a step, or while a restore point is
/// being created, which must not have a step in only one of the databases.
pub async fn lock(pool: &Pool) -> Result<Option<Transaction>, StoreError> {
    let mut transaction = pool.begin().await?;
    // The statistics of a table that is being filled would justify reading all of it for each key.
    let select = sqlx::query(
        "select pg_try_advisory_xact_lock(hashtextextended('recommendation_transfer', 0)) and pg_try_advisory_xact_lock_shared($1), \
         set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true)",
    );
    if transaction
        .fetch_one(select.bind(RELAY_LOCK), |row| row.try_get(0))
        .await?
    {
        return Ok(Some(transaction));
    }
    transaction.rollback().await.map(|()| None)
}

/// Lets this transaction change tables that are closed to the service.
pub async fn exempt(transaction: &mut Transaction) -> Result<(), StoreError> {
    let set = "set local shop.analytics_transfer = 'on'";
    transaction.execute(set).await.map(drop)
}

/// Returns false if the transfer has to wait for an in-place restore.
pub async fn begin(catalog: &mut Transaction) -> Result<bool, StoreError> {
    catalog
        .execute("lock table recommendation_transfer in row exclusive mode")
        .await?;
    let insert = "insert into recommendation_transfer select where to_regnamespace('shop_restored') is null";
    Ok(catalog.execute(insert).await? == 1)
}

/// Closes the tables of `analytics` to the service until the switch, and has later sales queued for the mirror.
pub async fn prepare(analytics: &mut Transaction) -> Result<(), StoreError> {
    let close = |table: &str| {
        format!(
            "create or replace trigger recommendation_closed before insert or update or delete on {table} \
             for each statement execute function recommendation_refuse_until_open();"
        )
    };
    let create = format!(
        "{} create or replace trigger recommendation_mirrored after insert or update or delete on recommendation_best_sellers \
         for each row execute function recommendation_queue_for_mirror()",
        TABLES.map(close).concat()
    );
    analytics.execute(AssertSqlSafe(create)).await.map(drop)
}

/// Deletes the entries of the log that the last step has applied.
pub async fn forget_applied(catalog: &mut Transaction) -> Result<(), StoreError> {
    let delete = sqlx::query(
        "delete from recommendation_transfer_log where id = any((select applied from recommendation_transfer)::bigint[])",
    );
    catalog.execute(delete).await.map(drop)
}

pub async fn changes(catalog: &mut Transaction, limit: usize) -> Result<Vec<Change>, StoreError> {
    let select = sqlx::query("select id, relation, key::text from recommendation_transfer_log order by id limit $1");
    let read = |row: &PgRow| {
        Ok(Change {
            id: row.try_get(0)?,
            relation: row.try_get(1)?,
            key: row.try_get(2)?,
        })
    };
    catalog.fetch_all(select.bind(limit as i64), read).await
}

/// Whether the log has each of these keys.
pub async fn are_logged(catalog: &mut Transaction, relation: &str, keys: &[String]) -> Result<bool, StoreError> {
    let select = sqlx::query(
        "select not exists (select unnest($2::text[])::jsonb except select key from recommendation_transfer_log where relation = $1)",
    );
    catalog
        .fetch_one(select.bind(relation).bind(keys), |row| row.try_get(0))
        .await
}

/// Records a step in both databases under a new ID. `progress` still has the ID of the step on which it is based.
pub async fn record_step(
    catalog: &mut Transaction,
    analytics: &mut Transaction,
    progress: &Progress,
    applied: &[i64],
) -> Result<(), StoreError> {
    let (step, percent) = (Uuid::now_v7(), (100 * progress.checked / progress.total.max(1)).min(99));
    let upsert = sqlx::query(
        "insert into recommendation_transfer_copy values (true, $1, $2, $3, $4::jsonb, $5, $6, $7, $8) on conflict (single) do update \
         set (step, pass, relation, position, checked, total, has_differed, is_open) = ($1, $2, $3, $4::jsonb, $5, $6, $7, $8)",
    );
    let upsert = upsert.bind(step).bind(progress.pass).bind(&progress.relation);
    let upsert = upsert
        .bind(&progress.position)
        .bind(progress.checked)
        .bind(progress.total);
    analytics
        .execute(upsert.bind(progress.has_differed).bind(progress.is_open))
        .await?;
    let update = sqlx::query(
        "update recommendation_transfer set step = $1, previous_step = $2, applied = $3, pass = $4, percent = $5",
    );
    let update = update.bind(step).bind(progress.step).bind(applied);
    catalog
        .execute(update.bind(progress.pass).bind(percent))
        .await
        .map(drop)
}

/// Waits for the open writers of the old tables, and refuses all later ones.
pub async fn freeze(catalog: &mut Transaction) -> Result<(), StoreError> {
    let freeze = "set local lock_timeout = '1s'; select pg_advisory_xact_lock(hashtextextended('recommendation_freeze', 0)); \
         update recommendation_transfer set is_frozen = true";
    catalog.execute(freeze).await.map(drop)
}

/// Lets the service write to the old tables again. `analytics` must not be open.
pub async fn unfreeze(catalog: &mut Transaction) -> Result<(), StoreError> {
    let update = "update recommendation_transfer set is_frozen = false, finished_at = null";
    catalog.execute(update).await.map(drop)
}

/// Records that `analytics` is open. The old tables are frozen again in case a failover has undone that.
pub async fn finish(catalog: &mut Transaction) -> Result<(), StoreError> {
    freeze(catalog).await?;
    let finish = "delete from recommendation_transfer_log; \
         update recommendation_transfer set finished_at = coalesce(finished_at, now()), percent = 100, applied = '{}'";
    catalog.execute(finish).await.map(drop)
}

/// Empties the old tables, unless the catalogue is being moved. The mirror stays, and so does the one row of the training.
pub async fn empty(catalog: &Pool) -> Result<(), StoreError> {
    let mut transaction = catalog.begin().await?;
    let claim = "update recommendation_transfer set emptied_at = now() \
         where emptied_at is null and finished_at is not null and to_regnamespace('shop_move') is null";
    if transaction.execute(claim).await? == 1 {
        exempt(&mut transaction).await?;
        let tables = Vec::from_iter(TABLES.into_iter().filter(|it| *it != "recommendation_training")).join(", ");
        let truncate = format!(
            "set local lock_timeout = '2s'; alter table recommendation_sales disable trigger recommendation_sales_emptied; \
             truncate {tables}, recommendation_transfer_log; \
             alter table recommendation_sales enable trigger recommendation_sales_emptied"
        );
        transaction.execute(AssertSqlSafe(truncate)).await?;
    }
    transaction.commit().await
}
