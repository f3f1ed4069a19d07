//! Outboxes, and how long their oldest event has been waiting.

use super::snapshot::fetch_all;
use super::{Sources, StockPlace};
use crate::facts::OutboxFacts;
use shop_contract::database::INVENTORY;
use shop_kit_postgres::{Pool, Shard, StoreError};
use sqlx::postgres::PgRow;
use sqlx::{AssertSqlSafe, Row};

const IN_SHARDS: &[&str] = &["outbox", "user_outbox"];
const IN_SHARDS_WITH_PAYMENTS: &[&str] = &["outbox", "user_outbox", "payment_outbox"];
const IN_CATALOG: &[&str] = &["inventory_outbox", "product_outbox"];
const IN_STOCK_SHARDS: &[&str] = &["inventory_outbox"];
const IN_PAYMENTS: &[&str] = &["payment_outbox"];

/// Every database except `inventory`, with its outboxes.
pub(super) fn all(sources: &Sources) -> Vec<(Pool, &'static [&'static str])> {
    let tables = match sources.payment_location.includes_shards() {
        true => IN_SHARDS_WITH_PAYMENTS,
        false => IN_SHARDS,
    };
    let in_shards = sources.shards.all().into_iter().map(|shard| (shard.pool, tables));
    let others = [
        (sources.catalog.clone(), IN_CATALOG),
        (sources.payments.clone(), IN_PAYMENTS),
    ];
    in_shards.chain(others).collect()
}

/// The answer of each shard of `inventory`, once the transfer of the stock has begun.
pub(super) async fn of_stock_shards(sources: &Sources) -> Vec<Result<Vec<OutboxFacts>, StoreError>> {
    let of_shard = |Shard { index, pool }| read_as(format!("{INVENTORY}/{index}"), pool, IN_STOCK_SHARDS);
    match sources.locate_stock().await.map(StockPlace::shards) {
        Ok(None) => Vec::new(),
        Ok(Some(shards)) => shards.read_all(of_shard).await,
        Err(error) => vec![Err(error)],
    }
}

/// Reads all outboxes of one database in one statement.
pub(super) async fn read(pool: Pool, tables: &'static [&'static str]) -> Result<Vec<OutboxFacts>, StoreError> {
    let database = pool.tier().trim_start_matches("postgres/").to_owned();
    read_as(database, pool, tables).await
}

async fn read_as(
    database: String,
    pool: Pool,
    tables: &'static [&'static str],
) -> Result<Vec<OutboxFacts>, StoreError> {
    let mut selects = Vec::new();
    for table in tables {
        // Limited, because a long outbox need not be counted to its end.
        selects.push(format!(
            "select pg_is_in_recovery() as is_standby, '{table}'::text as outbox, count(*) as waiting, \
             coalesce(extract(epoch from clock_timestamp() - min(created_at)), 0)::bigint as oldest, \
             (array_agg(kind order by created_at))[1] as kind \
             from (select created_at, kind from {table} where published_at is null order by id limit 10000) waiting"
        ));
    }
    let select = selects.join(" union all ");
    let read = |row: &PgRow| {
        let table: String = row.try_get("outbox")?;
        Ok(OutboxFacts {
            object: format!("outbox/{database}/{table}"),
            waiting: row.try_get("waiting")?,
            oldest_seconds: row.try_get("oldest")?,
            oldest_kind: row.try_get::<Option<String>, _>("kind")?.unwrap_or_default(),
        })
    };
    fetch_all(&pool, sqlx::query(AssertSqlSafe(select)), read).await
}
