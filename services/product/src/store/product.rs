//! Products, each with its variants in one row.

use crate::content::{Content, Stored};
use crate::{TABLES, edit};
use shop_contract::api::product::{CatalogProduct, ProductStatus};
use shop_contract::event::{PRODUCT_CHANGED, ProductChanged, STOCK_COUNTED, StockCounted};
use shop_contract::probe::SYNTHETIC_PRODUCT;
use shop_kit_events::append;
use shop_kit_postgres::{Pool, StoreError, Time, Transaction, parsed};
use sqlx::postgres::PgRow;
use sqlx::types::Json;
use sqlx::{AssertSqlSafe, QueryBuilder, Row};
use uuid::Uuid;

/// The fields of [`CatalogProduct`], and the digest of a description that is stored in the database `content`.
pub(crate) const COLUMNS: &str = "id, status, name, description, language, categories, brand, attributes, image_urls, tax_class, \
    requires_shipping, sku, weight_grams, price_minor, currency, compare_at_minor, prior_price_minor, other_prices, variants, version, \
    description_digest";

/// Of a removed product only the version is left.
#[derive(Clone, Debug, PartialEq)]
pub enum Found {
    Product(Box<CatalogProduct>),
    Removed { id: Uuid, version: i64 },
}

/// Rows of products, each with whether the product was removed. A description may still have to be fetched.
pub struct Rows(Vec<(Stored, bool)>);

impl Rows {
    pub async fn complete(self, content: &Content) -> Result<Vec<Found>, StoreError> {
        let (mut found, present) = self.split();
        found.extend(content.complete(present).await?.into_iter().map(Found::from));
        Ok(found)
    }

    /// See [`Content::complete_list`].
    pub async fn complete_list(self, content: &Content) -> (Vec<Found>, bool) {
        let (mut found, present) = self.split();
        let (present, lacks_descriptions) = content.complete_list(present).await;
        found.extend(present.into_iter().map(Found::from));
        (found, lacks_descriptions)
    }

    /// The removed products, which need no description, and the others.
    fn split(self) -> (Vec<Found>, Vec<Stored>) {
        let (mut removed, mut present) = (Vec::new(), Vec::new());
        for (stored, is_removed) in self.0 {
            let CatalogProduct { id, version, .. } = stored.product;
            match is_removed {
                true => removed.push(Found::Removed { id, version }),
                false => present.push(stored),
            }
        }
        (removed, present)
    }
}

impl From<CatalogProduct> for Found {
    fn from(product: CatalogProduct) -> Self {
        Self::Product(product.into())
    }
}

/// Published or not, in no order; unknown ids are missing.
pub async fn find(pool: &Pool, content: &Content, ids: &[Uuid]) -> Result<Vec<Found>, StoreError> {
    find_rows(pool, ids).await?.complete(content).await
}

/// The part of [`find`] that reads the catalogue.
pub async fn find_rows(pool: &Pool, ids: &[Uuid]) -> Result<Rows, StoreError> {
    let select = format!("select {COLUMNS}, deleted_at is not null as removed from products where id = any($1)");
    let select = sqlx::query(AssertSqlSafe(select)).bind(ids);
    let read = |row: &PgRow| Ok((read(row)?, row.try_get("removed")?));
    pool.fetch_all(select, read).await.map(Rows)
}

/// In the order of the ids.
pub async fn find_published(pool: Pool, ids: Vec<Uuid>) -> Result<Vec<Stored>, StoreError> {
    let select =
        format!("select {COLUMNS} from products where published and id = any($1) order by array_position($1, id)");
    pool.fetch_all(sqlx::query(AssertSqlSafe(select)).bind(ids), read).await
}

/// Newest first.
pub async fn list(
    pool: &Pool,
    status: Option<ProductStatus>,
    sku: Option<&str>,
    before: Uuid,
    limit: i64,
) -> Result<Vec<Stored>, StoreError> {
    let mut select = QueryBuilder::new(format!(
        "select {COLUMNS} from products where deleted_at is null and id <> '{SYNTHETIC_PRODUCT}'"
    ));
    if let Some(status) = status {
        select.push(format!(" and status = '{status}'"));
    }
    if let Some(sku) = sku {
        select
            .push(" and id = (select product_id from product_items where sku = ")
            .push_bind(sku)
            .push(")");
    }
    select
        .push(" and id < ")
        .push_bind(before)
        .push(" order by id desc limit ")
        .push_bind(limit);
    pool.fetch_all(select.build(), read).await
}

pub async fn lock(
    transaction: &mut Transaction,
    content: &Content,
    id: Uuid,
) -> Result<Option<CatalogProduct>, StoreError> {
    let select = format!("select {COLUMNS} from products where id = $1 and deleted_at is null for update");
    let stored = transaction
        .fetch_all(sqlx::query(AssertSqlSafe(select)).bind(id), read)
        .await?;
    Ok(content.complete_locked(stored).await?.pop())
}

/// The product that files call so, also a removed one. That is its id, unless it came from a file.
pub async fn id_of_handle(transaction: &mut Transaction, handle: &str) -> Result<Option<Uuid>, StoreError> {
    let select = sqlx::query(
        "select id from products where id = coalesce((select product_id from product_handles where handle = $1), $2)",
    );
    let id = handle.parse::<Uuid>().ok().filter(|id| *id != SYNTHETIC_PRODUCT);
    transaction
        .fetch_optional(select.bind(handle).bind(id), |row| row.try_get(0))
        .await
}

/// Takes it from a product that was removed.
pub async fn set_handle(transaction: &mut Transaction, id: Uuid, handle: &str) -> Result<(), StoreError> {
    let upsert = "insert into product_handles values ($1, $2) on conflict (handle) do update set product_id = $2";
    transaction
        .execute(sqlx::query(upsert).bind(handle).bind(id))
        .await
        .map(drop)
}

/// Each with its handle, oldest first.
pub async fn with_handles(pool: &Pool, after: Uuid, limit: i64) -> Result<Vec<(String, Stored)>, StoreError> {
    let select = format!(
        "select {COLUMNS}, coalesce((select handle from product_handles where product_id = id), id::text) as handle \
         from products where deleted_at is null and id <> '{SYNTHETIC_PRODUCT}' and id > $1 order by id limit $2"
    );
    let select = sqlx::query(AssertSqlSafe(select)).bind(after).bind(limit);
    pool.fetch_all(select, |row| Ok((row.try_get("handle")?, read(row)?)))
        .await
}

/// A new product or a locked one, with its event. Returns the position of an item whose SKU is taken: then do not commit.
/// With `keeps_description`, a description that is stored in the database `content` stays there.
pub async fn write(
    transaction: &mut Transaction,
    product: &CatalogProduct,
    keeps_description: bool,
) -> Result<Option<usize>, StoreError> {
    let upsert = format!(
        "with old as (delete from product_items where product_id = $2) \
         insert into products ({COLUMNS}) select {COLUMNS} from jsonb_populate_record(null::products, $1) \
         on conflict (id) do update set ({COLUMNS}) = (select {COLUMNS} from jsonb_populate_record(null::products, case \
             when $3 and products.description = '' \
             then $1 || jsonb_build_object('description', '', 'description_digest', products.description_digest) else $1 end))"
    );
    let upsert = sqlx::query(AssertSqlSafe(upsert)).bind(Json(product)).bind(product.id);
    transaction.execute(upsert.bind(keeps_description)).await?;
    let items = edit::items(product);
    let insert = sqlx::query(
        "insert into product_items select id, $1, sku from jsonb_populate_recordset(null::product_items, $2) \
         order by sku, id on conflict do nothing returning id",
    );
    let insert = insert.bind(product.id).bind(Json(&items));
    let written: Vec<Uuid> = transaction.fetch_all(insert, |row| row.try_get(0)).await?;
    append_changed(transaction, product.id).await?;
    Ok(items.iter().position(|item| !written.contains(&item.id)))
}

/// Returns those of the SKUs that belong to another product than `owner`.
pub async fn taken_skus(
    transaction: &mut Transaction,
    skus: &[&str],
    owner: Option<Uuid>,
) -> Result<Vec<String>, StoreError> {
    let select = sqlx::query("select sku from product_items where sku = any($1) and product_id is distinct from $2");
    transaction
        .fetch_all(select.bind(skus).bind(owner), |row| row.try_get(0))
        .await
}

/// Tells the inventory service to set the stock of a variant, or of a product without variants.
pub async fn count_stock(transaction: &mut Transaction, item: Uuid, on_hand: i32) -> Result<(), StoreError> {
    let event = StockCounted {
        event_id: Uuid::now_v7(),
        product_id: item,
        on_hand,
    };
    append(transaction, &TABLES, event.event_id, STOCK_COUNTED, &event).await
}

/// The row stays, and its SKUs are free.
pub async fn remove(transaction: &mut Transaction, id: Uuid) -> Result<(), StoreError> {
    let update = "with items as (delete from product_items where product_id = $1) \
         update products set version = version + 1, status = 'withdrawn', deleted_at = now() where id = $1";
    transaction.execute(sqlx::query(update).bind(id)).await?;
    append_changed(transaction, id).await
}

async fn append_changed(transaction: &mut Transaction, product_id: Uuid) -> Result<(), StoreError> {
    let event = ProductChanged {
        event_id: Uuid::now_v7(),
        product_id,
    };
    // A trigger has marked the product for the search index, which must not depend on the event.
    transaction.after_commit(|| shop_kit_wake::announce(super::search::JOB));
    append(transaction, &TABLES, event.event_id, PRODUCT_CHANGED, &event).await
}

/// From the outbox, whether they are published or not. An event's id begins with its time.
pub async fn changed_since(pool: &Pool, since: Time, limit: usize) -> Result<Vec<ProductChanged>, StoreError> {
    let first = Uuid::from_u128((since.0.as_millisecond() as u128) << 80);
    let select = "select id, (payload::json ->> 'product_id')::uuid from product_outbox \
         where id >= $1 and kind = $2 order by id limit $3";
    let select = sqlx::query(select).bind(first).bind(PRODUCT_CHANGED).bind(limit as i64);
    let read = |row: &PgRow| {
        Ok(ProductChanged {
            event_id: row.try_get(0)?,
            product_id: row.try_get(1)?,
        })
    };
    pool.fetch_all(select, read).await
}

/// For the seed: adds products that do not exist and returns how many. Appends no events: nobody can have cached them. Known
/// ids are left out first, because computing `search` is most of the work.
pub async fn insert_many(pool: &Pool, products: &[CatalogProduct]) -> Result<u64, StoreError> {
    let insert = format!(
        "insert into products ({COLUMNS}) select {COLUMNS} from jsonb_populate_recordset(null::products, $1) as new \
         where not exists (select from products where products.id = new.id) on conflict do nothing"
    );
    pool.execute(sqlx::query(AssertSqlSafe(insert)).bind(Json(products)))
        .await
}

pub(crate) fn read(row: &PgRow) -> sqlx::Result<Stored> {
    let product = CatalogProduct {
        id: row.try_get("id")?,
        status: parsed(row, "status")?,
        name: row.try_get("name")?,
        description: row.try_get("description")?,
        language: row.try_get("language")?,
        categories: row.try_get("categories")?,
        brand: row.try_get("brand")?,
        attributes: row.try_get::<Json<_>, _>("attributes")?.0,
        image_urls: row.try_get("image_urls")?,
        tax_class: row.try_get("tax_class")?,
        requires_shipping: row.try_get("requires_shipping")?,
        sku: row.try_get("sku")?,
        weight_grams: row.try_get("weight_grams")?,
        price_minor: row.try_get("price_minor")?,
        currency: row.try_get("currency")?,
        compare_at_minor: row.try_get("compare_at_minor")?,
        prior_price_minor: row.try_get("prior_price_minor")?,
        other_prices: row.try_get::<Json<_>, _>("other_prices")?.0,
        variants: row.try_get::<Json<_>, _>("variants")?.0,
        version: row.try_get("version")?,
    };
    let digest: Option<Vec<u8>> = row.try_get("description_digest")?;
    Ok(Stored {
        digest: digest.filter(|_| product.description.is_empty()),
        product,
    })
}
