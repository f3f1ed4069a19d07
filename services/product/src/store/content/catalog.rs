//! Finds what the catalogue has yet to move, and removes it there once a shard has it.

use super::{Reference, RevisionRow, columns, read_reference};
use shop_kit_postgres::{Pool, StoreError};
use sqlx::Row;
use sqlx::postgres::PgRow;
use uuid::Uuid;

/// The descriptions or revisions in one step.
const BATCH: i64 = 200;
/// A revision of a product with many variants is large, so a batch also ends at this size.
const BATCH_BYTES: i64 = 4 << 20;

/// Queues the next products that have a description. Returns the IDs of all products that it has read, in order.
pub async fn queue_existing(pool: &Pool, after: Uuid) -> Result<Vec<Uuid>, StoreError> {
    let queue = sqlx::query(
        "with next as (select id, description <> '' as has_text from products where id > $1 order by id limit 1000), \
         queued as (insert into product_content_pending select id from next where has_text order by id on conflict do nothing) \
         select id from next order by id",
    );
    pool.fetch_all(queue.bind(after), |row| row.try_get(0)).await
}

/// The next queued products in order, each with its description, which can be empty by now.
pub async fn pending(pool: &Pool, after: Uuid) -> Result<Vec<(Reference, String)>, StoreError> {
    let select = sqlx::query(
        "select product_id, sha256(convert_to(text, 'UTF8')), text from ( \
             select product_id, coalesce((select description from products where id = product_id), '') as text \
             from product_content_pending where product_id > $1 order by product_id limit $2) as next \
         order by product_id",
    );
    let read = |row: &PgRow| Ok((read_reference(row)?, row.try_get(2)?));
    pool.fetch_all(select.bind(after).bind(BATCH), read).await
}

/// Replaces each of these descriptions by its digest, unless it has changed, and takes the products off the queue that have
/// no description in the catalogue afterwards. A product that somebody is editing is left for the next round.
pub async fn release_descriptions(pool: &Pool, references: &[Reference]) -> Result<(), StoreError> {
    if references.is_empty() {
        return Ok(());
    }
    let (products, digests) = columns(references);
    let mut transaction = pool.begin().await?;
    // The documents of the search engine do not change, and the job gives way to merchants.
    let settings = "set local lock_timeout = '300ms'; set local shop.search_backfill = 'on'";
    transaction.execute(settings).await?;
    let update = sqlx::query(
        "update products set description = '', description_digest = digest \
         from unnest($1::uuid[], $2::bytea[]) as moved (product_id, digest) \
         where id = product_id and description <> '' and sha256(convert_to(description, 'UTF8')) = digest \
             and id = any(array(select id from products where id = any($1) for update skip locked))",
    );
    transaction.execute(update.bind(&products).bind(digests)).await?;
    let delete = sqlx::query(
        "delete from product_content_pending where product_id = any($1) and ( \
             product_id = any(array(select id from products where id = any($1) and description = '' for update skip locked)) \
             or not exists (select from products where id = product_id))",
    );
    transaction.execute(delete.bind(&products)).await?;
    transaction.commit().await
}

/// The next revisions, in order.
pub async fn revisions(pool: &Pool, after: i64) -> Result<Vec<RevisionRow>, StoreError> {
    let select = sqlx::query(
        "select id, product_id, json from ( \
             select *, sum(octet_length(json)) over (order by id) - octet_length(json) as bytes_before from ( \
                 select id, product_id, to_jsonb(product_revisions)::text as json from product_revisions \
                 where id > $1 order by id limit $2) as next) as counted \
         where bytes_before < $3 order by id",
    );
    let read = |row: &PgRow| {
        Ok(RevisionRow {
            id: row.try_get(0)?,
            product: row.try_get(1)?,
            json: row.try_get(2)?,
        })
    };
    pool.fetch_all(select.bind(after).bind(BATCH).bind(BATCH_BYTES), read)
        .await
}

pub async fn release_revisions(pool: &Pool, ids: &[i64]) -> Result<(), StoreError> {
    if !ids.is_empty() {
        let delete = sqlx::query("delete from product_revisions where id = any($1)");
        pool.execute(delete.bind(ids)).await?;
    }
    Ok(())
}

/// Those of the descriptions that a product refers to.
pub async fn in_use(pool: &Pool, references: &[Reference]) -> Result<Vec<Reference>, StoreError> {
    let (products, digests) = columns(references);
    let select = sqlx::query(
        "select product_id, digest from unnest($1::uuid[], $2::bytea[]) as given (product_id, digest) \
         where digest = (select description_digest from products where id = product_id)",
    );
    pool.fetch_all(select.bind(products).bind(digests), read_reference)
        .await
}
