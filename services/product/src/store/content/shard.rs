//! The statements on a shard of `content`. Storing a row again is harmless, and reports whether it has been there for `age`.

use super::{Reference, RevisionRow, columns, read_reference};
use shop_kit_postgres::{Pool, StoreError};
use sqlx::Row;
use sqlx::postgres::PgRow;
use std::num::NonZeroU16;
use std::time::Duration;

/// A replaced description is kept this long, because the table `products` can be restored from a backup of 90 days ago.
const REPLACED_KEPT: Duration = Duration::from_hours(100 * 24);

pub async fn descriptions(pool: Pool, wanted: Vec<Reference>) -> Result<Vec<(Reference, String)>, StoreError> {
    let (products, digests) = columns(&wanted);
    let select = sqlx::query(
        "select product_id, digest, description from unnest($1::uuid[], $2::bytea[]) as wanted (product_id, digest) \
         join content_descriptions using (product_id, digest) where content_descriptions.product_id = any($1)",
    );
    let read = |row: &PgRow| Ok((read_reference(row)?, row.try_get(2)?));
    pool.fetch_all(select.bind(products).bind(digests), read).await
}

/// Stores the current descriptions of products, and marks their others as replaced. Returns those that are at least `age` old.
pub async fn store_descriptions(
    pool: Pool,
    descriptions: Vec<(Reference, String)>,
    age: Duration,
) -> Result<Vec<Reference>, StoreError> {
    let (products, digests) = columns(descriptions.iter().map(|(reference, _)| reference));
    let texts = Vec::from_iter(descriptions.into_iter().map(|(_, text)| text));
    let store = sqlx::query(
        "with given as (select * from unnest($1::uuid[], $2::bytea[], $3::text[]) as given (product_id, digest, description)), \
         added as (insert into content_descriptions (product_id, digest, description) \
             select * from given order by product_id on conflict do nothing), \
         marked as (update content_descriptions as known set replaced_at = case when known.digest <> given.digest then now() end \
             from given where known.product_id = given.product_id and known.product_id = any($1) \
                 and (known.digest = given.digest) = (known.replaced_at is not null)) \
         select product_id, digest from given join content_descriptions as known using (product_id, digest, description) \
         where known.product_id = any($1) and stored_at <= now() - $4",
    );
    pool.fetch_all(store.bind(products).bind(digests).bind(texts).bind(age), read_reference)
        .await
}

/// Returns the IDs of the revisions that are at least `age` old. A revision replaces a different one with its ID, which a
/// catalogue that has lost commits can assign again.
pub async fn store_revisions(pool: Pool, revisions: Vec<RevisionRow>, age: Duration) -> Result<Vec<i64>, StoreError> {
    let store = sqlx::query(
        "with given as (select product_id, id, version, actor, at, changes \
             from unnest($1::text[]) as encoded, jsonb_populate_record(null::content_revisions, encoded::jsonb)), \
         added as (insert into content_revisions as known (product_id, id, version, actor, at, changes) \
             select * from given order by product_id, id on conflict (product_id, id) do update \
             set (version, actor, at, changes, stored_at) = (excluded.version, excluded.actor, excluded.at, excluded.changes, now()) \
             where (known.at, known.changes) <> (excluded.at, excluded.changes)) \
         select id from given where (select (known.at, known.changes) = (given.at, given.changes) and stored_at <= now() - $2 \
             from content_revisions as known where (known.product_id, known.id) = (given.product_id, given.id))",
    );
    let rows = Vec::from_iter(revisions.into_iter().map(|it| it.json));
    pool.fetch_all(store.bind(rows).bind(age), |row| row.try_get(0)).await
}

/// The next descriptions that were replaced long enough ago to be deleted.
pub async fn expired_descriptions(pool: &Pool) -> Result<Vec<Reference>, StoreError> {
    let select = sqlx::query(
        "select product_id, digest from content_descriptions where replaced_at < now() - $1 order by replaced_at limit 1000",
    );
    pool.fetch_all(select.bind(REPLACED_KEPT), read_reference).await
}

/// Deletes these descriptions if they are still expired, except for those `in_use`, which no longer count as replaced.
pub async fn delete_descriptions(pool: &Pool, expired: &[Reference], in_use: &[Reference]) -> Result<(), StoreError> {
    let (products, digests) = columns(expired);
    let settle = sqlx::query(
        "with given as (select * from unnest($1::uuid[], $2::bytea[], $3::boolean[]) as given (product_id, digest, is_used)), \
         kept as (update content_descriptions as known set replaced_at = null from given \
             where (known.product_id, known.digest) = (given.product_id, given.digest) and is_used) \
         delete from content_descriptions as known using given \
         where (known.product_id, known.digest) = (given.product_id, given.digest) and not is_used and replaced_at < now() - $4",
    );
    let are_used = Vec::from_iter(expired.iter().map(|it| in_use.contains(it)));
    let settle = settle.bind(products).bind(digests).bind(are_used).bind(REPLACED_KEPT);
    pool.execute(settle).await.map(drop)
}

/// Deletes up to a thousand expired revisions, and returns how many.
pub async fn delete_expired_revisions(pool: &Pool, months: NonZeroU16) -> Result<u64, StoreError> {
    let delete = sqlx::query(
        "delete from content_revisions where ctid = any(array( \
             select ctid from content_revisions where at < now() - make_interval(months => $1) order by at limit 1000))",
    );
    pool.execute(delete.bind(i32::from(months.get()))).await
}
