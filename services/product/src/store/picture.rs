//! Uploads, and which pictures are needed. A trigger on `products` keeps `product_picture_uses`.

use shop_contract::api::picture::{NewPicture, Picture};
use shop_kit_postgres::{Pool, StoreError, Transaction, parsed};
use shop_kit_wake::Job;
use sqlx::postgres::PgRow;
use sqlx::{AssertSqlSafe, Row};
use std::time::Duration;
use uuid::Uuid;

pub const JOB: Job = Job::new("product.pictures");

const IS_USED: &str = "exists (select from product_picture_uses as uses where uses.name = product_pictures.name)";
/// For so long the files of a picture that nobody needs are kept: a catalogue may be restored from a backup of 90 days ago.
const KEPT_DAYS: u32 = 100;

pub struct Upload {
    pub id: Uuid,
    pub content_type: String,
    pub sha256: String,
    /// With this one.
    pub attempts: i32,
}

pub async fn begin_upload(pool: &Pool, id: Uuid, file: &NewPicture) -> Result<(), StoreError> {
    let insert = sqlx::query("insert into product_uploads (id, content_type, sha256) values ($1, $2, $3)");
    pool.execute(insert.bind(id).bind(&file.content_type).bind(&file.sha256))
        .await
        .map(drop)
}

pub async fn complete_upload(pool: &Pool, id: Uuid) -> Result<(), StoreError> {
    let update =
        "update product_uploads set status = 'processing', due_at = now() where id = $1 and status = 'uploading'";
    let updated = pool.execute(sqlx::query(update).bind(id)).await;
    // Also after an error, because the update may have been committed.
    shop_kit_wake::announce(JOB);
    updated.map(drop)
}

/// The time until the next upload can be taken, if any is waiting or being processed.
pub async fn next_upload_due(pool: &Pool) -> Result<Option<Duration>, StoreError> {
    let select = "select extract(epoch from min(due_at) - now())::float8 as next_due \
         from product_uploads where status = 'processing'";
    pool.fetch_one(sqlx::query(select), super::next_due).await
}

pub async fn find_upload(pool: &Pool, id: Uuid) -> Result<Option<Picture>, StoreError> {
    let select = sqlx::query("select status, url, reason from product_uploads where id = $1");
    let read = |row: &PgRow| {
        Ok(Picture {
            status: parsed(row, "status")?,
            url: row.try_get("url")?,
            reason: row.try_get("reason")?,
        })
    };
    pool.fetch_optional(select.bind(id), read).await
}

/// For a minute it is this worker's.
pub async fn take_upload(pool: &Pool) -> Result<Option<Upload>, StoreError> {
    let update = "update product_uploads set attempts = attempts + 1, due_at = now() + interval '1 minute' where id = (\
         select id from product_uploads where status = 'processing' and due_at <= now() \
         order by due_at limit 1 for update skip locked) returning id, content_type, sha256, attempts";
    let read = |row: &PgRow| {
        Ok(Upload {
            id: row.try_get(0)?,
            content_type: row.try_get(1)?,
            sha256: row.try_get(2)?,
            attempts: row.try_get(3)?,
        })
    };
    pool.fetch_optional(sqlx::query(update), read).await
}

/// After a failure that was not the file's.
pub async fn put_back(pool: &Pool, id: Uuid) -> Result<(), StoreError> {
    let update =
        "update product_uploads set attempts = attempts - 1, due_at = now() + interval '10 seconds' where id = $1";
    pool.execute(sqlx::query(update).bind(id)).await.map(drop)
}

/// With the picture's address, or the reason for its refusal.
pub async fn finish_upload(pool: &Pool, id: Uuid, verdict: &Result<String, String>) -> Result<(), StoreError> {
    let update = "update product_uploads set status = case when $2 is null then 'refused' else 'ready' end, url = $2, reason = $3 \
         where id = $1 and status = 'processing'";
    let update = sqlx::query(update)
        .bind(id)
        .bind(verdict.as_ref().ok())
        .bind(verdict.as_ref().err());
    pool.execute(update).await.map(drop)
}

pub async fn old_upload(pool: &Pool) -> Result<Option<Uuid>, StoreError> {
    let select = "select id from product_uploads where created_at < now() - interval '1 day' limit 1";
    pool.fetch_optional(sqlx::query(select), |row| row.try_get(0)).await
}

pub async fn forget_upload(pool: &Pool, id: Uuid) -> Result<(), StoreError> {
    pool.execute(sqlx::query("delete from product_uploads where id = $1").bind(id))
        .await
        .map(drop)
}

/// Before its files are written. For a day it is shown without a product.
pub async fn announce(pool: &Pool, name: &str) -> Result<(), StoreError> {
    let upsert = "insert into product_pictures values ($1, now() + interval '1 day') \
         on conflict (name) do update set released_at = excluded.released_at";
    pool.execute(sqlx::query(upsert).bind(name)).await.map(drop)
}

pub async fn is_shown(pool: &Pool, name: &str) -> Result<bool, StoreError> {
    pool.fetch_one(was_needed(name, 0), |row| row.try_get(0)).await
}

/// Whether a product may be given it: the sweep is at least a day away.
pub async fn is_kept(transaction: &mut Transaction, name: &str) -> Result<bool, StoreError> {
    transaction
        .fetch_one(was_needed(name, KEPT_DAYS - 1), |row| row.try_get(0))
        .await
}

fn was_needed(name: &str, days: u32) -> sqlx::query::Query<'_, sqlx::Postgres, sqlx::postgres::PgArguments> {
    let select = format!(
        "select exists (select from product_pictures where name = $1 and (released_at > now() - interval '{days} days' or {IS_USED}))"
    );
    sqlx::query(AssertSqlSafe(select)).bind(name)
}

/// Settles one that was released long ago, and tells whether its files have to be deleted before the commit.
pub async fn take_released(transaction: &mut Transaction) -> Result<Option<(String, bool)>, StoreError> {
    let update = format!(
        "update product_pictures set released_at = null where name = (select name from product_pictures \
         where released_at < now() - interval '{KEPT_DAYS} days' limit 1 for update skip locked) returning name"
    );
    let name: Option<String> = transaction
        .fetch_optional(sqlx::query(AssertSqlSafe(update)), |row| row.try_get(0))
        .await?;
    let Some(name) = name else { return Ok(None) };
    let delete = format!("delete from product_pictures where name = $1 and not {IS_USED}");
    let deleted = transaction
        .execute(sqlx::query(AssertSqlSafe(delete)).bind(&name))
        .await?;
    Ok(Some((name, deleted > 0)))
}
