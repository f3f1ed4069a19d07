//! How far a scan has come. Written only after everything before it was checked, so what is interrupted is checked twice
//! rather than not at all.

use crate::check::Sums;
use shop_contract::api::reconciliation::MoneyTotal;
use shop_kit_postgres::{Pool, StoreError};
use sqlx::Row;
use uuid::Uuid;

/// Over orders that settled since the last round.
pub const RECENT_ORDERS: &str = "recent";
/// Over the orders of yesterday and today, again and again.
pub const LATEST_DAYS: &str = "latest-days";
/// Over all earlier orders, again and again.
pub const EARLIER_DAYS: &str = "earlier-days";
/// Over all products, again and again.
pub const ALL_PRODUCTS: &str = "stock";

#[derive(Clone, Debug, Default)]
pub struct Cursor {
    pub position: Uuid,
    /// Of the day of `position`, up to it.
    pub sums: Sums,
    /// Since the scan began.
    pub age_seconds: i64,
    /// This scan or an earlier one has.
    pub has_ended: bool,
}

pub async fn read(pool: &Pool, name: &str) -> Result<Cursor, StoreError> {
    let select = "select position, sums, has_ended, extract(epoch from now() - started_at)::bigint as age_seconds \
         from reconciliation_cursors where name = $1";
    let cursor = pool.fetch_optional(sqlx::query(select).bind(name), |row| {
        let sums: Vec<MoneyTotal> = serde_json::from_str(row.try_get("sums")?).unwrap_or_default();
        Ok(Cursor {
            position: row.try_get("position")?,
            sums: sums.into_iter().collect(),
            age_seconds: row.try_get("age_seconds")?,
            has_ended: row.try_get("has_ended")?,
        })
    });
    Ok(cursor.await?.unwrap_or_default())
}

/// A nil position begins the scan again, and the largest ends it.
pub async fn write(pool: &Pool, name: &str, position: Uuid, sums: &Sums) -> Result<(), StoreError> {
    let totals: Vec<&MoneyTotal> = sums.0.values().collect();
    let sums = serde_json::to_string(&totals).unwrap_or_else(|_| "[]".to_owned());
    let upsert = sqlx::query(
        "insert into reconciliation_cursors as cursor (name, position, sums, has_ended) values ($1, $2, $3, $5) \
         on conflict (name) do update set position = excluded.position, sums = excluded.sums, has_ended = cursor.has_ended or $5, \
         started_at = case when excluded.position = $4 then now() else cursor.started_at end",
    );
    let upsert = upsert.bind(name).bind(position).bind(sums).bind(Uuid::nil());
    pool.execute(upsert.bind(position.is_max())).await.map(drop)
}
