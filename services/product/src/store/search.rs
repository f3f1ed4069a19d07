//! Synonyms, and what the database knows of the search engine's index: who writes it, how far that is, and what it lacks.

use crate::search::engine::layout::SOURCES;
use crate::store::next_due;
use serde::{Deserialize, Serialize};
use shop_contract::api::product::{SearchIndex, Synonyms};
use shop_kit_postgres::{Pool, StoreError, Transaction};
use shop_kit_wake::Job;
use sqlx::postgres::PgRow;
use sqlx::types::Json;
use sqlx::{AssertSqlSafe, Row};
use std::time::Duration;
use uuid::Uuid;

/// The writing of pending products.
pub const JOB: Job = Job::new("product.index");

/// What the next holder of the lease goes on with.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Progress {
    pub live: Option<Index>,
    /// Earlier releases do not know this key, so they discard the index instead of continuing to build it in their way.
    #[serde(rename = "build")]
    pub building: Option<Index>,
    pub set_aside: Option<String>,
    /// The last movement of stock that was looked at.
    pub stock_through: Option<i64>,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct Index {
    pub name: String,
    /// A digest of it, as the engine showed it at first.
    pub mapping: String,
    /// When it was begun.
    pub rebuilds_asked: i64,
}

/// What the holder of the lease has to do.
pub struct Tasks {
    pub rebuilds_asked: i64,
    /// The number of published products, as estimated by the last `ANALYZE` or `VACUUM`.
    pub products: i64,
    /// A digest of which category is below which.
    pub categories: String,
    /// The ID of the newest stock movement that no order has caused, or zero.
    pub last_stock_movement: i64,
    /// The time until the next pending product is due.
    pub next_due: Option<Duration>,
}

pub async fn synonyms(pool: &Pool) -> Result<Synonyms, StoreError> {
    let select = sqlx::query("select terms from product_synonyms order by place");
    let groups = pool
        .fetch_all(select, |row| Ok(row.try_get::<Json<_>, _>(0)?.0))
        .await?;
    Ok(Synonyms { groups })
}

pub async fn put_synonyms(pool: &Pool, synonyms: &Synonyms) -> Result<(), StoreError> {
    let mut transaction = pool.begin().await?;
    transaction
        .execute("lock table product_synonyms in exclusive mode; delete from product_synonyms")
        .await?;
    let insert = sqlx::query(
        "insert into product_synonyms select place, terms, folded, string_to_array(product_text(folded), ' ') \
         from jsonb_array_elements($1) with ordinality as groups (terms, place), lateral ( \
             select array_agg(product_text(product_folded_words(term))) as folded \
             from jsonb_array_elements_text(terms) as term) as forms",
    );
    transaction.execute(insert.bind(Json(&synonyms.groups))).await?;
    transaction.commit().await
}

/// Without what only the engine knows.
pub async fn index(pool: &Pool) -> Result<SearchIndex, StoreError> {
    let select =
        "select progress, rebuilds_asked, (select count(*) from product_search_pending) from product_search_index";
    let read = |row: &PgRow| {
        let (Json(progress), asked): (Json<Progress>, i64) = (row.try_get(0)?, row.try_get(1)?);
        Ok(SearchIndex {
            rebuilding: progress.building.is_some()
                || progress.live.as_ref().is_none_or(|live| live.rebuilds_asked != asked),
            name: progress.live.map(|live| live.name),
            pending: row.try_get(2)?,
            set_aside: progress.set_aside,
            ..SearchIndex::default()
        })
    };
    Ok(pool
        .fetch_optional(sqlx::query(select), read)
        .await?
        .unwrap_or_default())
}

pub async fn ask_for_rebuild(pool: &Pool) -> Result<(), StoreError> {
    let update = "update product_search_index set rebuilds_asked = rebuilds_asked + 1";
    pool.execute(sqlx::query(update)).await.map(drop)
}

/// Extends the lease and reads the holder's tasks. Returns `None` if another worker has the lease.
pub async fn renew_lease(pool: &Pool, holder: Uuid, time: Duration) -> Result<Option<Tasks>, StoreError> {
    let update = sqlx::query(
        "update product_search_index set held_until = now() + $2 where holder = $1 returning rebuilds_asked, \
         md5(array(select (slug, parent) from product_categories where parent is not null order by slug)::text) as categories, \
         (select greatest(reltuples, 0)::bigint from pg_class where oid = 'products_published'::regclass) as products, \
         (select coalesce(max(id), 0) from stock_movements_of_merchants) as last_stock_movement, \
         (select extract(epoch from min(due_at) - now())::float8 from product_search_pending) as next_due",
    );
    let read = |row: &PgRow| {
        Ok(Tasks {
            rebuilds_asked: row.try_get("rebuilds_asked")?,
            products: row.try_get("products")?,
            categories: row.try_get("categories")?,
            last_stock_movement: row.try_get("last_stock_movement")?,
            next_due: next_due(row)?,
        })
    };
    pool.fetch_optional(update.bind(holder).bind(time), read).await
}

/// The time until the lease of another worker ends, which is zero if `holder` can take the lease now.
pub async fn lease_wait(pool: &Pool, holder: Uuid) -> Result<Duration, StoreError> {
    let select = sqlx::query(
        "select extract(epoch from max(held_until) - now())::float8 as next_due \
         from product_search_index where holder is distinct from $1",
    );
    Ok(pool.fetch_one(select.bind(holder), next_due).await?.unwrap_or_default())
}

/// `None` while another has it.
pub async fn take_lease(pool: &Pool, holder: Uuid, time: Duration) -> Result<Option<Progress>, StoreError> {
    let upsert = sqlx::query(
        "insert into product_search_index as lease (holder, held_until) values ($1, now() + $2) on conflict (single) \
         do update set holder = $1, held_until = now() + $2 where lease.held_until <= now() or lease.holder = $1 \
         returning progress",
    );
    pool.fetch_optional(upsert.bind(holder).bind(time), |row| {
        Ok(row.try_get::<Json<_>, _>(0)?.0)
    })
    .await
}

/// Whether it was still this holder's.
pub async fn keep_lease(pool: &Pool, holder: Uuid, time: Duration) -> Result<bool, StoreError> {
    let update = sqlx::query("update product_search_index set held_until = now() + $2 where holder = $1");
    Ok(pool.execute(update.bind(holder).bind(time)).await? > 0)
}

/// Whether the lease was still this holder's.
pub async fn save(pool: &Pool, holder: Uuid, progress: &Progress) -> Result<bool, StoreError> {
    let update = sqlx::query("update product_search_index set progress = $2 where holder = $1");
    Ok(pool.execute(update.bind(holder).bind(Json(progress))).await? > 0)
}

/// Products or variants, each with the seconds after which it is due. In one order, so that two writers cannot deadlock.
pub async fn add_pending(transaction: &mut Transaction, items: &[(Uuid, i32)]) -> Result<(), StoreError> {
    let (ids, seconds): (Vec<Uuid>, Vec<i32>) = items.iter().copied().unzip();
    // The holder of the lease learns of later items when it renews the lease.
    if seconds.contains(&0) {
        transaction.after_commit(|| shop_kit_wake::announce(JOB));
    }
    let upsert = sqlx::query(
        "insert into product_search_pending as known \
         select coalesce((select product_id from product_items where id = item), item), false, \
             now() + make_interval(secs => min(seconds)) \
         from unnest($1::uuid[], $2::integer[]) as changed (item, seconds) group by 1 order by 1 \
         on conflict (product_id, is_edit) do update set token = excluded.token, due_at = least(known.due_at, excluded.due_at)",
    );
    transaction.execute(upsert.bind(ids).bind(seconds)).await.map(drop)
}

/// The products that are due, the tokens of all their rows, and the time until the next other row is due. Edits do not wait
/// behind the others.
pub async fn due(pool: &Pool, limit: usize) -> Result<(Vec<Uuid>, Vec<Uuid>, Option<Duration>), StoreError> {
    let select = sqlx::query(
        "select coalesce(array_agg(distinct product_id), '{}'), coalesce(array_agg(token), '{}'), \
             (select extract(epoch from min(due_at) - now())::float8 from product_search_pending where due_at > now()) as next_due \
         from product_search_pending where product_id = any( \
             array(select product_id from product_search_pending where due_at <= now() and is_edit order by due_at limit $1) \
             || array(select product_id from product_search_pending where due_at <= now() order by due_at limit $1))",
    );
    let read = |row: &PgRow| Ok((row.try_get(0)?, row.try_get(1)?, next_due(row)?));
    pool.fetch_one(select.bind(limit as i64), read).await
}

/// What has changed again since [`due`] goes to the end of the queue, and no lock of a pending row is waited for. During a
/// build, the products are noted for the new index.
pub async fn settle(pool: &Pool, holder: Uuid, ids: &[Uuid], tokens: &[Uuid]) -> Result<(), StoreError> {
    let settle = sqlx::query(
        "with written as materialized ( \
             select token from product_search_pending \
             where product_id = any($2) and exists (select from product_search_index where holder = $1) for update skip locked \
         ), noted as ( \
             insert into product_search_changes (product_id) select distinct unnest($2::uuid[]) \
             from product_search_index where holder = $1 and progress #>> '{build,name}' is not null \
             on conflict (product_id) do update set token = excluded.token \
         ), done as ( \
             delete from product_search_pending where product_id = any($2) and token in (table written) and token = any($3) \
         ) update product_search_pending set due_at = greatest(due_at, now()) \
         where product_id = any($2) and token in (table written) and token <> all($3)",
    );
    pool.execute(settle.bind(holder).bind(ids).bind(tokens)).await.map(drop)
}

/// The last of the next movements of stock, and the items among them that were seeded, which makes no event.
pub async fn seeded_stock(pool: &Pool, after: Option<i64>) -> Result<(i64, Vec<Uuid>), StoreError> {
    let select = sqlx::query(
        "select coalesce(max(id), (select max(id) from stock_movements_of_merchants), 0), \
             coalesce(array_agg(product_id) filter (where kind = 'seeded'), '{}') \
         from (select * from stock_movements_of_merchants where id > $1 order by id limit 10000) as next",
    );
    pool.fetch_one(select.bind(after), |row| Ok((row.try_get(0)?, row.try_get(1)?)))
        .await
}

/// As the documents of the next products should have them.
pub async fn digests(pool: &Pool, after: Uuid, limit: usize) -> Result<Vec<(Uuid, String)>, StoreError> {
    let select = format!(
        "select id, md5(source::text) from ({SOURCES} and id > $1 order by id limit {limit}) as source order by id"
    );
    let select = sqlx::query(AssertSqlSafe(select)).bind(after);
    pool.fetch_all(select, |row| Ok((row.try_get(0)?, row.try_get(1)?)))
        .await
}
