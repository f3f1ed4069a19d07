//! Categories on two levels; `put` keeps it at two.

use shop_contract::api::product::{Category, NewCategory, Subcategory};
use shop_kit_postgres::{Pool, StoreError, Transaction};
use sqlx::Row;
use sqlx::postgres::PgRow;

/// Why a category was not written.
#[derive(Debug, PartialEq, Eq)]
pub enum Refusal {
    /// The parent does not exist or is not on the upper level.
    Parent,
    /// It has subcategories, so it has to stay on the upper level.
    HasChildren,
}

/// Both levels by name.
pub async fn tree(pool: &Pool) -> Result<Vec<Category>, StoreError> {
    let select = "select slug, name, parent from product_categories order by parent nulls first, name, slug";
    let read = |row: &PgRow| Ok((row.try_get("slug")?, row.try_get("name")?, row.try_get("parent")?));
    let rows: Vec<(String, String, Option<String>)> = pool.fetch_all(sqlx::query(select), read).await?;
    let mut tree: Vec<Category> = Vec::new();
    for (slug, name, parent) in rows {
        match parent {
            None => tree.push(Category {
                slug,
                name,
                children: Vec::new(),
            }),
            Some(parent) => {
                if let Some(parent) = tree.iter_mut().find(|category| category.slug == parent) {
                    parent.children.push(Subcategory { slug, name });
                }
            }
        }
    }
    Ok(tree)
}

/// The position of one that does not exist. The others cannot be removed until the transaction ends.
pub async fn first_unknown(transaction: &mut Transaction, slugs: &[String]) -> Result<Option<usize>, StoreError> {
    let select = sqlx::query("select slug from product_categories where slug = any($1) for key share");
    let known: Vec<String> = transaction.fetch_all(select.bind(slugs), |row| row.try_get(0)).await?;
    Ok(slugs.iter().position(|slug| !known.contains(slug)))
}

/// A category and those below it.
pub async fn family(transaction: &mut Transaction, slug: &str) -> Result<Vec<String>, StoreError> {
    let select = sqlx::query("select slug from product_categories where $1 in (slug, parent)");
    transaction.fetch_all(select.bind(slug), |row| row.try_get(0)).await
}

/// Whether it was empty, and is removed; `None` if there is no such category.
pub async fn remove(pool: &Pool, slug: &str) -> Result<Option<bool>, StoreError> {
    let mut transaction = pool.begin().await?;
    // The planner would hope to meet one of its products soon.
    let begin = "lock table product_categories in exclusive mode; set local jit = off; \
         set local enable_seqscan = off; set local enable_indexscan = off";
    transaction.execute(begin).await?;
    let delete = sqlx::query(
        "with removed as (delete from product_categories where slug = $1 \
             and not exists (select from product_categories where parent = $1) \
             and not exists (select from products where categories @> array[$1] and deleted_at is null) returning slug) \
         select exists (table removed) from product_categories where slug = $1",
    );
    let removed = transaction
        .fetch_optional(delete.bind(slug), |row| row.try_get(0))
        .await?;
    transaction.commit().await.map(|()| removed)
}

/// Creates or changes a category. The lock keeps two writers from creating a third level together.
pub async fn put(pool: &Pool, slug: &str, new: &NewCategory) -> Result<Result<(), Refusal>, StoreError> {
    let mut transaction = pool.begin().await?;
    let lock = "lock table product_categories in share row exclusive mode";
    transaction.execute(sqlx::query(lock)).await?;
    if let Some(parent) = &new.parent {
        let select = "select exists (select from product_categories where slug = $1 and parent is null), \
             exists (select from product_categories where parent = $2)";
        let select = sqlx::query(select).bind(parent).bind(slug);
        let read = |row: &PgRow| Ok((row.try_get(0)?, row.try_get(1)?));
        let (upper, has_children): (bool, bool) = transaction.fetch_one(select, read).await?;
        if !upper || parent == slug {
            return Ok(Err(Refusal::Parent));
        }
        if has_children {
            return Ok(Err(Refusal::HasChildren));
        }
    }
    let upsert = "insert into product_categories (slug, name, parent) values ($1, $2, $3) \
         on conflict (slug) do update set name = excluded.name, parent = excluded.parent";
    let upsert = sqlx::query(upsert).bind(slug).bind(&new.name).bind(&new.parent);
    transaction.execute(upsert).await?;
    transaction.commit().await.map(Ok)
}

/// The slug of the category that has this one, or else this name.
pub async fn find(transaction: &mut Transaction, slug: &str, name: &str) -> Result<Option<String>, StoreError> {
    let select = "select slug from product_categories where slug = $1 or lower(name) = lower($2) order by slug <> $1, slug limit 1";
    transaction
        .fetch_optional(sqlx::query(select).bind(slug).bind(name), |row| row.try_get(0))
        .await
}

/// Adds one on the upper level, unless it exists.
pub async fn ensure(transaction: &mut Transaction, slug: &str, name: &str) -> Result<(), StoreError> {
    let insert = sqlx::query("insert into product_categories (slug, name) values ($1, $2) on conflict do nothing");
    transaction.execute(insert.bind(slug).bind(name)).await.map(drop)
}

/// For the seed: adds categories that do not exist, given as slug, name and parent; parents first.
pub async fn insert(pool: &Pool, categories: &[(&str, &str, Option<&str>)]) -> Result<(), StoreError> {
    for (slug, name, parent) in categories {
        let insert = "insert into product_categories (slug, name, parent) values ($1, $2, $3) on conflict do nothing";
        let insert = sqlx::query(insert).bind(slug).bind(name).bind(parent);
        pool.execute(insert).await?;
    }
    Ok(())
}
