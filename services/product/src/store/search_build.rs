//! The state of an index build: the ranges of product IDs that workers load, and the products that change meanwhile.

use super::document::{Document, documents_in};
use super::search::{self, Progress};
use crate::content::Content;
use shop_kit_postgres::{Pool, Reads, StoreError, Transaction};
use shop_kit_wake::Job;
use sqlx::Row;
use sqlx::postgres::PgRow;
use sqlx::types::Json;
use std::time::Duration;
use uuid::Uuid;

/// The loading of ranges.
pub const JOB: Job = Job::new("product.index-load");
/// The version of every loaded document. It is lower than that of any change, so a late load cannot undo a change.
pub const LOADED_VERSION: i64 = 1;
/// The changes that one transaction makes pending. After a restore, all changes of a long build can be left.
const MOVED_CHANGES: usize = 1_000;
const READ_TIMEOUT: Duration = Duration::from_secs(5);

/// The products after `loaded_through`, up to and including `last_id`.
#[derive(Clone, Debug, PartialEq)]
pub struct Range {
    pub index: String,
    pub loaded_through: Uuid,
    pub last_id: Uuid,
}

/// The next documents of a range.
pub struct Batch {
    pub documents: Vec<Document>,
    /// How far the range is loaded once the documents are written.
    pub through: Uuid,
}

/// Saves `progress`, which names a new build, with one range for all products. Returns whether `holder` has the lease.
pub async fn begin(pool: &Pool, holder: Uuid, progress: &Progress) -> Result<bool, StoreError> {
    let Some(mut transaction) = replace_build(pool, holder, progress).await? else {
        return Ok(false);
    };
    let insert =
        sqlx::query("insert into product_search_ranges (index_name, loaded_through, last_id) values ($1, $2, $3)");
    let name = progress.building.as_ref().map(|index| &index.name);
    transaction
        .execute(insert.bind(name).bind(Uuid::nil()).bind(Uuid::max()))
        .await?;
    transaction.after_commit(|| shop_kit_wake::announce(JOB));
    transaction.commit().await.map(|()| true)
}

/// Makes the changes that the new index still lacks pending, and then saves `progress`, in which that index is live. Returns
/// whether `holder` has the lease.
pub async fn finish(pool: &Pool, holder: Uuid, progress: &Progress) -> Result<bool, StoreError> {
    let mut from = Some(Uuid::nil());
    while let Some(id) = from {
        from = move_changes(pool, holder, id).await?;
    }
    let Some(transaction) = replace_build(pool, holder, progress).await? else {
        return Ok(false);
    };
    transaction.commit().await.map(|()| true)
}

/// Makes the next changes pending. Returns the ID to continue from, if there may be more.
async fn move_changes(pool: &Pool, holder: Uuid, from: Uuid) -> Result<Option<Uuid>, StoreError> {
    let mut transaction = pool.begin().await?;
    let delete = sqlx::query(
        "delete from product_search_changes where product_id = any(array( \
             select product_id from product_search_changes where product_id >= $2 order by product_id limit $3)) \
         and exists (select from product_search_index where holder = $1) returning product_id",
    );
    let delete = delete.bind(holder).bind(from).bind(MOVED_CHANGES as i64);
    let items: Vec<(Uuid, i32)> = transaction.fetch_all(delete, |row| Ok((row.try_get(0)?, 0))).await?;
    search::add_pending(&mut transaction, &items).await?;
    transaction.commit().await?;
    let last = items.iter().map(|(id, _)| *id).max();
    Ok(last.filter(|_| items.len() == MOVED_CHANGES))
}

async fn replace_build(pool: &Pool, holder: Uuid, progress: &Progress) -> Result<Option<Transaction>, StoreError> {
    let mut transaction = pool.begin().await?;
    let update = sqlx::query("update product_search_index set progress = $2 where holder = $1");
    if transaction.execute(update.bind(holder).bind(Json(progress))).await? == 0 {
        return Ok(None);
    }
    transaction.execute("delete from product_search_ranges").await?;
    Ok(Some(transaction))
}

/// Whether an index whose name starts with `prefix` is being built and has ranges that are not loaded.
pub async fn has_open_ranges(pool: &Pool, prefix: &str) -> Result<bool, StoreError> {
    let select = sqlx::query(
        "select exists (select from product_search_ranges where loaded_through < last_id and starts_with(index_name, $1) \
         and index_name = (select progress #>> '{build,name}' from product_search_index))",
    );
    pool.fetch_one(select.bind(prefix), |row| row.try_get(0)).await
}

/// Returns `None` if the database has no ranges of this index, as after a restore.
pub async fn is_loaded(pool: &Pool, index: &str) -> Result<Option<bool>, StoreError> {
    let select = sqlx::query(
        "select not exists (select from product_search_ranges where index_name = $1 and loaded_through < last_id) \
         from product_search_ranges where index_name = $1 limit 1",
    );
    pool.fetch_optional(select.bind(index), |row| row.try_get(0)).await
}

/// Leases the first `size` products of a range that nobody holds. The rest of that range stays free.
pub async fn take_range(
    pool: &Pool,
    prefix: &str,
    holder: Uuid,
    size: i64,
    time: Duration,
) -> Result<Option<Range>, StoreError> {
    let take = sqlx::query(
        "with free as materialized ( \
             select index_name, loaded_through, last_id from product_search_ranges \
             where loaded_through < last_id and held_until <= now() and starts_with(index_name, $1) \
                 and index_name = (select progress #>> '{build,name}' from product_search_index) \
             order by last_id limit 1 for update \
         ), cut as materialized ( \
             select *, (select id from products where published and id > loaded_through and id < last_id \
                 order by id offset $3 - 1 limit 1) as boundary from free \
         ), rest as ( \
             update product_search_ranges as rest set loaded_through = boundary, holder = null from cut \
             where (rest.index_name, rest.last_id) = (cut.index_name, cut.last_id) and boundary is not null \
         ) insert into product_search_ranges (index_name, last_id, loaded_through, holder, held_until) \
         select index_name, coalesce(boundary, last_id), loaded_through, $2, now() + $4 from cut \
         on conflict (index_name, last_id) do update set holder = excluded.holder, held_until = excluded.held_until \
         returning index_name, loaded_through, last_id",
    );
    let read = |row: &PgRow| {
        Ok(Range {
            index: row.try_get(0)?,
            loaded_through: row.try_get(1)?,
            last_id: row.try_get(2)?,
        })
    };
    pool.fetch_optional(take.bind(prefix).bind(holder).bind(size).bind(time), read)
        .await
}

/// Records that the range is loaded as far as `through`, and extends its lease. Returns whether `holder` still had it.
pub async fn advance(
    pool: &Pool,
    holder: Uuid,
    range: &Range,
    through: Uuid,
    time: Duration,
) -> Result<bool, StoreError> {
    let update = sqlx::query(
        "update product_search_ranges set loaded_through = $5, held_until = now() + $6 \
         where holder = $1 and index_name = $2 and last_id = $3 and loaded_through = $4",
    );
    let update = update.bind(holder).bind(&range.index).bind(range.last_id);
    let update = update.bind(range.loaded_through).bind(through).bind(time);
    Ok(pool.execute(update).await? > 0)
}

pub async fn release_ranges(pool: &Pool, holder: Uuid) -> Result<(), StoreError> {
    let update = "update product_search_ranges set holder = null, held_until = '-infinity' \
        where holder = $1 and loaded_through < last_id";
    pool.execute(sqlx::query(update).bind(holder)).await.map(drop)
}

/// Reads a standby that has replayed the beginning of the build, because every later change is written again after the
/// load. Otherwise reads the primary. Returns `None` if the build has ended.
pub async fn batch(
    reads: &Reads,
    primary: &Pool,
    content: &Content,
    range: &Range,
    limit: usize,
) -> Result<Option<Batch>, StoreError> {
    let read = |pool: Pool| async move {
        match batch_of(pool.clone(), content, range, limit).await {
            // A shard of `content` has failed, which is no reason to turn to the primary.
            Err(StoreError::Unavailable { tier, detail }) if tier != *pool.tier() => {
                Ok(Err(StoreError::Unavailable { tier, detail }))
            }
            other => other.map(Ok),
        }
    };
    match reads.run(read).await?? {
        None => batch_of(primary.clone(), content, range, limit).await,
        found => Ok(found),
    }
}

async fn batch_of(pool: Pool, content: &Content, range: &Range, limit: usize) -> Result<Option<Batch>, StoreError> {
    // A transaction keeps all statements on one server.
    let mut transaction = pool.begin_read_only(READ_TIMEOUT).await?;
    let select = sqlx::query(
        "select array(select id from products where published and id > $2 and id <= $3 order by id limit $4) \
         from product_search_index where progress #>> '{build,name}' = $1",
    );
    let select = select.bind(&range.index).bind(range.loaded_through).bind(range.last_id);
    let read = |row: &PgRow| row.try_get::<Vec<Uuid>, _>(0);
    let Some(ids) = transaction.fetch_optional(select.bind(limit as i64), read).await? else {
        return Ok(None);
    };
    let mut documents = documents_in(&mut transaction, content, &ids).await?;
    for document in &mut documents {
        document.version = LOADED_VERSION;
    }
    let through = ids.get(limit - 1).copied().unwrap_or(range.last_id);
    Ok(Some(Batch { documents, through }))
}

/// The next changed products, and their tokens.
pub async fn changes(pool: &Pool, limit: usize) -> Result<(Vec<Uuid>, Vec<Uuid>), StoreError> {
    let select = sqlx::query("select product_id, token from product_search_changes order by product_id limit $1");
    let read = |row: &PgRow| Ok((row.try_get::<Uuid, _>(0)?, row.try_get::<Uuid, _>(1)?));
    let rows = pool.fetch_all(select.bind(limit as i64), read).await?;
    Ok(rows.into_iter().unzip())
}

/// Removes the changes that were written, unless the product has changed again. It waits for no lock.
pub async fn settle_changes(pool: &Pool, holder: Uuid, ids: &[Uuid], tokens: &[Uuid]) -> Result<(), StoreError> {
    let delete = sqlx::query(
        "delete from product_search_changes where product_id = any(array( \
             select product_id from product_search_changes where product_id = any($2) and token = any($3) \
             and exists (select from product_search_index where holder = $1) for update skip locked))",
    );
    pool.execute(delete.bind(holder).bind(ids).bind(tokens)).await.map(drop)
}
