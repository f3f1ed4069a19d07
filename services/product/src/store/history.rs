//! Who changed what of a product, and the prices that it had.

use crate::edit;
use shop_contract::api::product::{CatalogProduct, FieldChange, Revision, Variant};
use shop_kit_postgres::{Pool, StoreError, Time, Transaction};
use sqlx::postgres::PgRow;
use sqlx::types::Json;
use sqlx::{AssertSqlSafe, Row};
use std::collections::HashMap;
use std::num::NonZeroU16;
use uuid::Uuid;

/// Directive 98/6/EC, Article 6a.
const PRIOR_PRICE_DAYS: i32 = 30;

/// After the product was written.
pub async fn add(
    transaction: &mut Transaction,
    product: Uuid,
    actor: Uuid,
    changes: Vec<FieldChange>,
) -> Result<(), StoreError> {
    let insert = "insert into product_revisions (product_id, version, actor, changes) \
         select id, version, $2, $3 from products where id = $1";
    transaction
        .execute(sqlx::query(insert).bind(product).bind(actor).bind(Json(changes)))
        .await
        .map(drop)
}

/// Newest first, each with its position. `table` is that of the catalogue or of a shard.
pub async fn list(
    pool: &Pool,
    table: &'static str,
    product: Uuid,
    before: i64,
    limit: i64,
) -> Result<Vec<(i64, Revision)>, StoreError> {
    let select = format!(
        "select id, version, actor, at, changes from {table} where product_id = $1 and id < $2 order by id desc limit $3"
    );
    let read = |row: &PgRow| {
        let revision = Revision {
            version: row.try_get("version")?,
            by: row.try_get("actor")?,
            at: row.try_get::<Time, _>("at")?.to_string(),
            changes: row.try_get::<Json<_>, _>("changes")?.0,
        };
        Ok((row.try_get("id")?, revision))
    };
    pool.fetch_all(
        sqlx::query(AssertSqlSafe(select))
            .bind(product)
            .bind(before)
            .bind(limit),
        read,
    )
    .await
}

/// Deletes the expired ones among the thousand revisions that follow the position `after`, and returns the position of the
/// last one that it deleted. Positions grow with time, so this needs no index on the time.
pub async fn delete_expired(pool: &Pool, after: i64, months: NonZeroU16) -> Result<Option<i64>, StoreError> {
    let delete = sqlx::query(
        "with deleted as (delete from product_revisions \
             where id = any(array(select id from product_revisions where id > $1 order by id limit 1000)) \
             and at < now() - make_interval(months => $2) returning id) \
         select max(id) from deleted",
    );
    pool.fetch_one(delete.bind(after).bind(i32::from(months.get())), |row| row.try_get(0))
        .await
}

/// Notes the prices and sales that end with a change, and gives each sale that begins its prior price. Deletes the
/// product's prices that are too old to be one.
pub async fn note_prices(
    transaction: &mut Transaction,
    before: Option<&CatalogProduct>,
    after: &mut CatalogProduct,
) -> Result<(), StoreError> {
    let before = before.filter(|it| it.status.is_sold());
    let (old, mut new) = (before.map(edit::items).unwrap_or_default(), edit::items(after));
    let goes_on = before.is_some_and(|it| it.currency == after.currency) && after.status.is_sold();
    let price = |it: &Variant| (it.id, it.price_minor, it.compare_at_minor.is_some());
    let same = |one: &Variant, other: &Variant| goes_on && price(one) == price(other);
    let ended = Vec::from_iter(old.iter().filter(|old| !new.iter().any(|new| same(old, new))));
    let note = sqlx::query(
        "insert into product_past_prices select id, $2, price_minor from jsonb_populate_recordset(null::product_past_prices, $1) \
         on conflict (id, currency, price_minor) do update set ended_at = now()",
    );
    transaction
        .execute(note.bind(Json(ended)).bind(before.map(|it| &it.currency)))
        .await?;
    let lowest = sqlx::query(
        "with expired as (delete from product_past_prices where id = any($1) and ended_at <= now() - make_interval(days => $3)) \
         select id, min(price_minor) from product_past_prices \
         where id = any($1) and currency = $2 and ended_at > now() - make_interval(days => $3) group by id",
    );
    let lowest = lowest
        .bind(Vec::from_iter(new.iter().map(|it| it.id)))
        .bind(&after.currency)
        .bind(PRIOR_PRICE_DAYS);
    let lowest = transaction
        .fetch_all(lowest, |row| Ok((row.try_get(0)?, row.try_get(1)?)))
        .await?;
    let lowest = HashMap::<Uuid, i64>::from_iter(lowest);
    for item in &mut new {
        item.prior_price_minor = match old.iter().find(|old| same(old, item)) {
            Some(old) => old.prior_price_minor,
            None => item.compare_at_minor.and(lowest.get(&item.id).copied()),
        };
    }
    edit::set_items(after, new);
    Ok(())
}
