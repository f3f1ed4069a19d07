//! Products. Every change raises the version and appends its event in the same transaction.

use crate::TABLES;
use shop_contract::api::product::{CatalogProduct, NewPrice, NewProduct, ProductChange};
use shop_contract::event::{PRODUCT_CHANGED, ProductChanged};
use shop_kit_events::append;
use shop_kit_postgres::{Pool, StoreError, Time, Transaction};
use sqlx::postgres::{PgArguments, PgRow};
use sqlx::query::Query;
use sqlx::types::Json;
use sqlx::{AssertSqlSafe, Postgres, Row};
use std::collections::BTreeMap;
use uuid::Uuid;

pub(crate) const COLUMNS: &str =
    "id, name, description, category, brand, attributes, price_minor, currency, published, version";

/// Of a removed product only the version is left.
#[derive(Clone, Debug, PartialEq)]
pub enum Found {
    Product(CatalogProduct),
    Removed { id: Uuid, version: i64 },
}

/// Published or not, in no order; unknown ids are missing.
pub async fn find(pool: &Pool, ids: &[Uuid]) -> Result<Vec<Found>, StoreError> {
    find_newer(pool, ids, &vec![0; ids.len()]).await
}

/// Only products with a version above the one given for their id; versions begin with 1.
pub async fn find_newer(pool: &Pool, ids: &[Uuid], versions: &[i64]) -> Result<Vec<Found>, StoreError> {
    let select = format!(
        "select {COLUMNS}, deleted_at is not null as removed \
         from products join unnest($1::uuid[], $2::bigint[]) as known (known_id, known_version) on id = known_id \
         where version > known_version"
    );
    let read = |row: &PgRow| {
        let product = read(row)?;
        Ok(match row.try_get("removed")? {
            true => Found::Removed {
                id: product.id,
                version: product.version,
            },
            false => Found::Product(product),
        })
    };
    let select = sqlx::query(AssertSqlSafe(select)).bind(ids).bind(versions);
    pool.fetch_all(select, read).await
}

pub async fn insert(transaction: &mut Transaction, id: Uuid, new: &NewProduct) -> Result<CatalogProduct, StoreError> {
    let insert = format!(
        "insert into products (id, name, description, category, brand, attributes, price_minor, currency, published) \
         values ($1, $2, $3, $4, $5, $6, $7, $8, $9) returning {COLUMNS}"
    );
    let insert = sqlx::query(AssertSqlSafe(insert))
        .bind(id)
        .bind(&new.name)
        .bind(&new.description)
        .bind(&new.category)
        .bind(&new.brand)
        .bind(Json(&new.attributes))
        .bind(new.price_minor)
        .bind(&new.currency)
        .bind(new.published);
    append_changed(transaction, id).await?;
    transaction.fetch_one(insert, read).await
}

/// `None` when there is no such product; the same below.
pub async fn change(
    transaction: &mut Transaction,
    id: Uuid,
    change: &ProductChange,
) -> Result<Option<CatalogProduct>, StoreError> {
    let update = format!(
        "update products set version = version + 1, name = coalesce($2, name), \
         description = coalesce($3, description), category = coalesce($4, category), brand = coalesce($5, brand), \
         attributes = coalesce($6, attributes), published = coalesce($7, published) \
         where id = $1 and deleted_at is null returning {COLUMNS}"
    );
    let update = sqlx::query(AssertSqlSafe(update))
        .bind(id)
        .bind(&change.name)
        .bind(&change.description)
        .bind(&change.category)
        .bind(&change.brand)
        .bind(change.attributes.as_ref().map(Json))
        .bind(change.published);
    run_update(transaction, id, update).await
}

pub async fn set_price(
    transaction: &mut Transaction,
    id: Uuid,
    price: &NewPrice,
) -> Result<Option<CatalogProduct>, StoreError> {
    let update = format!(
        "update products set version = version + 1, price_minor = $2, currency = $3 \
         where id = $1 and deleted_at is null returning {COLUMNS}"
    );
    let update = sqlx::query(AssertSqlSafe(update)).bind(id);
    run_update(transaction, id, update.bind(price.price_minor).bind(&price.currency)).await
}

/// The row stays; returns what it was.
pub async fn remove(transaction: &mut Transaction, id: Uuid) -> Result<Option<CatalogProduct>, StoreError> {
    let update = format!(
        "update products set version = version + 1, published = false, deleted_at = now() \
         where id = $1 and deleted_at is null returning {COLUMNS}"
    );
    run_update(transaction, id, sqlx::query(AssertSqlSafe(update)).bind(id)).await
}

async fn run_update(
    transaction: &mut Transaction,
    id: Uuid,
    update: Query<'_, Postgres, PgArguments>,
) -> Result<Option<CatalogProduct>, StoreError> {
    let product = transaction.fetch_optional(update, read).await?;
    if product.is_some() {
        append_changed(transaction, id).await?;
    }
    Ok(product)
}

async fn append_changed(transaction: &mut Transaction, product_id: Uuid) -> Result<(), StoreError> {
    let event = ProductChanged {
        event_id: Uuid::now_v7(),
        product_id,
    };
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
pub async fn insert_many(pool: &Pool, products: &[(Uuid, NewProduct)]) -> Result<u64, StoreError> {
    fn column<'a, T>(products: &'a [(Uuid, NewProduct)], of: impl Fn(&'a NewProduct) -> T) -> Vec<T> {
        products.iter().map(|(_, new)| of(new)).collect()
    }
    let ids: Vec<Uuid> = products.iter().map(|(id, _)| *id).collect();
    let attributes: Vec<Json<&BTreeMap<String, String>>> = column(products, |new| Json(&new.attributes));
    let insert = sqlx::query(
        "insert into products (id, name, description, category, brand, attributes, price_minor, currency) \
         select * from unnest($1::uuid[], $2::text[], $3::text[], $4::text[], $5::text[], $6::jsonb[], $7::bigint[], \
         $8::text[]) as new (id) where not exists (select from products where products.id = new.id) \
         on conflict do nothing",
    );
    let insert = insert
        .bind(ids)
        .bind(column(products, |new| new.name.as_str()))
        .bind(column(products, |new| new.description.as_str()))
        .bind(column(products, |new| new.category.as_deref()))
        .bind(column(products, |new| new.brand.as_deref()))
        .bind(attributes)
        .bind(column(products, |new| new.price_minor))
        .bind(column(products, |new| new.currency.as_str()));
    pool.execute(insert).await
}

pub(crate) fn read(row: &PgRow) -> sqlx::Result<CatalogProduct> {
    let Json(attributes) = row.try_get("attributes")?;
    Ok(CatalogProduct {
        id: row.try_get("id")?,
        name: row.try_get("name")?,
        description: row.try_get("description")?,
        category: row.try_get("category")?,
        brand: row.try_get("brand")?,
        attributes,
        price_minor: row.try_get("price_minor")?,
        currency: row.try_get("currency")?,
        published: row.try_get("published")?,
        version: row.try_get("version")?,
    })
}
