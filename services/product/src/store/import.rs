//! Imports, and the products that they still have to write. The lock of an import's row keeps other workers out.

use crate::file::{Entry, File, Header};
use serde::Deserialize;
use shop_contract::api::import::ProductImport;
use shop_contract::problem::FieldError;
use shop_kit_postgres::{Pool, StoreError, Transaction, purge};
use shop_kit_wake::Job;
use sqlx::postgres::PgRow;
use sqlx::types::Json;
use sqlx::{AssertSqlSafe, Row};
use uuid::Uuid;

pub const JOB: Job = Job::new("product.imports");

/// Entries in one statement.
const BATCH: usize = 500;
/// Kept of one import.
const MAX_ERRORS: i32 = 1_000;

#[derive(Debug, Deserialize, utoipa::IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct ImportOptions {
    /// Of the prices of products whose rows name none (ISO 4217).
    pub currency: Option<String>,
    /// Change products whose handle exists; without it they are skipped.
    #[serde(default)]
    pub overwrite: bool,
    /// Write nothing, and tell what would happen.
    #[serde(default)]
    pub dry_run: bool,
}

/// The next product of an import.
pub struct Next {
    pub import: Uuid,
    pub by: Uuid,
    pub options: ImportOptions,
    pub header: Header,
    pub entry: Entry,
}

pub enum Outcome {
    Created,
    Updated,
    Unchanged,
    Skipped,
    Failed(Vec<FieldError>),
}

pub async fn insert(pool: &Pool, by: Uuid, options: &ImportOptions, file: &File) -> Result<ProductImport, StoreError> {
    let insert = sqlx::query(
        "insert into product_imports (id, by, dry_run, overwrite, currency, remaining, ignored_columns, header) \
         values ($1, $2, $3, $4, $5, $6, $7, $8) returning to_jsonb(product_imports)",
    );
    let insert = insert
        .bind(Uuid::now_v7())
        .bind(by)
        .bind(options.dry_run)
        .bind(options.overwrite);
    let insert = insert.bind(&options.currency).bind(file.entries.len() as i32);
    let insert = insert.bind(&file.ignored_columns).bind(Json(&file.header));
    let mut transaction = pool.begin().await?;
    let import = transaction.fetch_one(insert, read).await?;
    for (index, entries) in file.entries.chunks(BATCH).enumerate() {
        let insert = sqlx::query(
            "insert into product_import_entries select $1, $2 + 1 - ordinality, value from jsonb_array_elements($3) with ordinality",
        );
        let first = (file.entries.len() - index * BATCH) as i32;
        transaction
            .execute(insert.bind(import.id).bind(first).bind(Json(entries)))
            .await?;
    }
    transaction.after_commit(|| shop_kit_wake::announce(JOB));
    transaction.commit().await.map(|()| import)
}

pub async fn any_unfinished(pool: &Pool) -> Result<bool, StoreError> {
    let select = sqlx::query("select exists (select from product_imports where remaining > 0)");
    pool.fetch_one(select, |row| row.try_get(0)).await
}

pub async fn find(pool: &Pool, id: Uuid) -> Result<Option<ProductImport>, StoreError> {
    let select = sqlx::query("select to_jsonb(product_imports) from product_imports where id = $1");
    pool.fetch_optional(select.bind(id), read).await
}

/// Of the oldest import, so that files take effect in the order they came. `None` also while another worker is at it.
pub async fn take_next(transaction: &mut Transaction) -> Result<Option<Next>, StoreError> {
    let lock = "select id from product_imports where remaining > 0 \
         and id = (select id from product_imports where remaining > 0 order by id limit 1) for no key update skip locked";
    let Some(id) = transaction
        .fetch_optional(sqlx::query(lock), |row| row.try_get::<Uuid, _>(0))
        .await?
    else {
        return Ok(None);
    };
    let take = sqlx::query(
        "delete from product_import_entries using product_imports where id = $1 and import_id = $1 and countdown = remaining \
         returning by, currency, overwrite, dry_run, header, entry",
    );
    let read = |row: &PgRow| {
        Ok(Next {
            import: id,
            by: row.try_get("by")?,
            options: ImportOptions {
                currency: row.try_get("currency")?,
                overwrite: row.try_get("overwrite")?,
                dry_run: row.try_get("dry_run")?,
            },
            header: row.try_get::<Json<_>, _>("header")?.0,
            entry: row.try_get::<Json<_>, _>("entry")?.0,
        })
    };
    transaction.fetch_one(take.bind(id), read).await.map(Some)
}

/// In the transaction of [`take_next`].
pub async fn count(transaction: &mut Transaction, import: Uuid, outcome: Outcome) -> Result<(), StoreError> {
    let (column, errors) = match outcome {
        Outcome::Created => ("created", None),
        Outcome::Updated => ("updated", None),
        Outcome::Unchanged => ("unchanged", None),
        Outcome::Skipped => ("skipped", None),
        Outcome::Failed(errors) => ("failed", Some(Json(errors))),
    };
    let update = format!(
        "update product_imports set remaining = remaining - 1, {column} = {column} + 1, errors = case \
         when $2 is not null and jsonb_array_length(errors) < {MAX_ERRORS} \
         then jsonb_path_query_array(errors || $2, '$[0 to {MAX_ERRORS} - 1]') else errors end where id = $1"
    );
    let update = sqlx::query(AssertSqlSafe(update)).bind(import).bind(errors);
    transaction.execute(update).await.map(drop)
}

pub async fn remove_old(pool: &Pool) -> Result<(), StoreError> {
    let old = "remaining = 0 and at < now() - interval '30 days'";
    purge(pool, "product_imports", old).await.map(drop)
}

fn read(row: &PgRow) -> sqlx::Result<ProductImport> {
    Ok(row.try_get::<Json<_>, _>(0)?.0)
}
