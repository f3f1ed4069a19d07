//! Markets and vouchers.

use shop_contract::api::pricing::{Market, Voucher, VoucherTerms};
use shop_kit_postgres::{Pool, StoreError, Transaction};
use sqlx::postgres::PgRow;
use sqlx::types::Json;
use sqlx::{AssertSqlSafe, Row};
use uuid::Uuid;

/// An SQL expression for the [`Market`] in a row of `product_markets`.
pub const MARKET: &str = "market || jsonb_build_object('shipping_tax_follows_goods', shipping_tax_follows_goods)";

pub async fn markets(pool: &Pool) -> Result<Vec<(String, Market)>, StoreError> {
    let select = sqlx::query(AssertSqlSafe(format!(
        "select country, {MARKET} as market from product_markets"
    )));
    pool.fetch_all(select, |row| Ok((row.try_get("country")?, read_market(row)?)))
        .await
}

pub async fn put_market(pool: &Pool, country: &str, market: &Market) -> Result<(), StoreError> {
    let upsert = sqlx::query(
        "insert into product_markets values ($1, $2 - 'shipping_tax_follows_goods', $3) \
         on conflict (country) do update set market = excluded.market, shipping_tax_follows_goods = $3",
    );
    let upsert = upsert.bind(country).bind(Json(market));
    pool.execute(upsert.bind(market.shipping_tax_follows_goods))
        .await
        .map(drop)
}

/// Returns how many were removed.
pub async fn remove_market(pool: &Pool, country: &str) -> Result<u64, StoreError> {
    pool.execute(sqlx::query("delete from product_markets where country = $1").bind(country))
        .await
}

/// Whether some market charges tax, and none has a rate for this class.
pub async fn is_unknown_tax_class(transaction: &mut Transaction, class: &str) -> Result<bool, StoreError> {
    let select = sqlx::query(
        "select bool_or((market ->> 'tax_rate_ppm')::int > 0) is true and bool_or(market -> 'tax_classes' ? $1) is not true \
         from product_markets",
    );
    transaction.fetch_one(select.bind(class), |row| row.try_get(0)).await
}

/// The first 1,000 tax classes that products use, each with its number of products, counted up to 1,000.
pub async fn tax_classes_in_use(pool: &Pool) -> Result<Vec<(String, i32)>, StoreError> {
    let select = "with recursive classes (name) as ( \
             select min(tax_class) from products where deleted_at is null \
             union all select (select min(tax_class) from products where tax_class > classes.name and deleted_at is null) \
             from classes where name is not null) \
         select name, (select count(*)::int from ( \
             select from products where tax_class = classes.name and deleted_at is null limit 1000) as counted) \
         from classes where name is not null limit 1000";
    pool.fetch_all(sqlx::query(select), |row| Ok((row.try_get(0)?, row.try_get(1)?)))
        .await
}

pub async fn vouchers(pool: &Pool, after: &str, limit: i64) -> Result<Vec<Voucher>, StoreError> {
    let select = sqlx::query("select id, code, terms from product_vouchers where code > $1 order by code limit $2");
    pool.fetch_all(select.bind(after).bind(limit), read_voucher).await
}

/// One that exists keeps its id, and so its uses.
pub async fn put_voucher(pool: &Pool, code: &str, terms: &VoucherTerms) -> Result<Voucher, StoreError> {
    let upsert = "insert into product_vouchers (code, terms) values ($1, $2) \
         on conflict (code) do update set terms = $2 returning id, code, terms";
    pool.fetch_one(sqlx::query(upsert).bind(code).bind(Json(terms)), read_voucher)
        .await
}

/// Returns how many were removed.
pub async fn remove_voucher(pool: &Pool, code: &str) -> Result<u64, StoreError> {
    let remove = "with removed as (delete from product_vouchers where code = $1 returning id, code) \
         insert into product_removed_vouchers (id, code) table removed";
    pool.execute(sqlx::query(remove).bind(code)).await
}

/// The numbers and IDs of vouchers that were removed at least 30 days ago. Until then, a restore of the table can bring
/// a voucher back together with its uses. Only the last removal of a voucher counts.
pub async fn removed_vouchers(pool: &Pool, after: i64, limit: i64) -> Result<Vec<(i64, Uuid)>, StoreError> {
    let select = sqlx::query(
        "select number, id from product_removed_vouchers as removed \
         where number > $1 and removed_at < now() - interval '30 days' \
         and not exists (select from product_vouchers where code = removed.code and id = removed.id) \
         and not exists (select from product_removed_vouchers where id = removed.id and number > removed.number) \
         order by number limit $2",
    );
    pool.fetch_all(select.bind(after).bind(limit), |row| {
        Ok((row.try_get(0)?, row.try_get(1)?))
    })
    .await
}

fn read_market(row: &PgRow) -> sqlx::Result<Market> {
    Ok(row.try_get::<Json<_>, _>("market")?.0)
}

fn read_voucher(row: &PgRow) -> sqlx::Result<Voucher> {
    Ok(Voucher {
        id: row.try_get("id")?,
        code: row.try_get("code")?,
        terms: row.try_get::<Json<_>, _>("terms")?.0,
    })
}
