//! Markets and vouchers.

use shop_contract::api::pricing::{Market, Voucher, VoucherTerms};
use shop_kit_postgres::{Pool, StoreError};
use sqlx::Row;
use sqlx::postgres::PgRow;
use sqlx::types::Json;

pub async fn markets(pool: &Pool) -> Result<Vec<(String, Market)>, StoreError> {
    let select = sqlx::query("select country, market from product_markets");
    pool.fetch_all(select, |row| Ok((row.try_get("country")?, read_market(row)?)))
        .await
}

pub async fn put_market(pool: &Pool, country: &str, market: &Market) -> Result<(), StoreError> {
    let upsert =
        sqlx::query("insert into product_markets values ($1, $2) on conflict (country) do update set market = $2");
    pool.execute(upsert.bind(country).bind(Json(market))).await.map(drop)
}

/// Returns how many were removed.
pub async fn remove_market(pool: &Pool, country: &str) -> Result<u64, StoreError> {
    pool.execute(sqlx::query("delete from product_markets where country = $1").bind(country))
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
    pool.execute(sqlx::query("delete from product_vouchers where code = $1").bind(code))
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
