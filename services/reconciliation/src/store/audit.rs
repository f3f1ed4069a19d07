//! The audit: an entry per repair, written before it and completed after it. Only `expiry` removes entries.

use crate::invariant::Invariant;
use serde_json::Value;
use shop_contract::api::reconciliation::AuditEntry;
use shop_kit_postgres::{Pool, StoreError, Time};
use sqlx::Row;
use sqlx::postgres::PgRow;
use uuid::Uuid;

pub struct NewEntry {
    pub invariant: Invariant,
    pub object: String,
    pub action: String,
    pub why: String,
    pub before: Value,
}

pub async fn insert(pool: &Pool, entry: &NewEntry) -> Result<Uuid, StoreError> {
    let id = Uuid::now_v7();
    let insert = "insert into reconciliation_audit (id, invariant, object, action, why, before) \
         values ($1, $2, $3, $4, $5, $6)";
    let insert = sqlx::query(insert).bind(id).bind(entry.invariant.to_string());
    let insert = insert.bind(&entry.object).bind(&entry.action).bind(&entry.why);
    pool.execute(insert.bind(entry.before.to_string())).await?;
    Ok(id)
}

/// The objects that were repaired in the last hour.
pub async fn recent(pool: &Pool) -> Result<Vec<String>, StoreError> {
    let since = Time::now().0.as_millisecond().unsigned_abs() - 3_600_000;
    let first = uuid::Builder::from_unix_timestamp_millis(since, &[0; 10]).into_uuid();
    let select = sqlx::query("select distinct object from reconciliation_audit where id > $1").bind(first);
    pool.fetch_all(select, |row| row.try_get(0)).await
}

pub async fn set_error(pool: &Pool, id: Uuid, error: &str) -> Result<(), StoreError> {
    let update = sqlx::query("update reconciliation_audit set error = $2 where id = $1");
    pool.execute(update.bind(id).bind(error)).await.map(drop)
}

/// Completes the entries of an object whose finding is resolved.
pub async fn complete(pool: &Pool, object: &str, after: &Value) -> Result<(), StoreError> {
    let update = "update reconciliation_audit set after = $2 where object = $1 and after is null and error is null";
    let update = sqlx::query(update).bind(object).bind(after.to_string());
    pool.execute(update).await.map(drop)
}

/// Entries older than `before`, newest first.
pub async fn list(pool: &Pool, before: Option<Uuid>, limit: i64) -> Result<Vec<AuditEntry>, StoreError> {
    let select = "select id, at, invariant, object, action, why, before, after, error from reconciliation_audit \
         where id < $1 order by id desc limit $2";
    let select = sqlx::query(select).bind(before.unwrap_or(Uuid::max())).bind(limit);
    pool.fetch_all(select, entry).await
}

fn entry(row: &PgRow) -> sqlx::Result<AuditEntry> {
    let json = |text: &str| serde_json::from_str(text).unwrap_or(Value::Null);
    Ok(AuditEntry {
        id: row.try_get("id")?,
        at: row.try_get::<Time, _>("at")?.to_string(),
        invariant: row.try_get("invariant")?,
        object: row.try_get("object")?,
        action: row.try_get("action")?,
        why: row.try_get("why")?,
        before: json(row.try_get("before")?),
        after: row.try_get::<Option<&str>, _>("after")?.map(json),
        error: row.try_get("error")?,
    })
}
