//! Clicks by hour.

use shop_contract::api::recommendation::{CLICK_CLICKED, CLICK_SHOWN, ClickShare};
use shop_kit_postgres::{Pool, StoreError, Transaction, parsed};
use sqlx::Row;
use sqlx::postgres::PgRow;

/// Each with its hour, kind and reason.
pub async fn add(transaction: &mut Transaction, clicks: Vec<(i64, String, String)>) -> Result<(), StoreError> {
    if clicks.is_empty() {
        return Ok(());
    }
    let (hours, kinds, reasons): (Vec<_>, Vec<_>, Vec<_>) = clicks.into_iter().collect();
    let insert = sqlx::query(
        "insert into analytics_clicks as known select to_timestamp(hour), kind, reason, count(*) \
         from unnest($1::bigint[], $2::text[], $3::text[]) as new (hour, kind, reason) group by 1, 2, 3 \
         on conflict (hour, kind, reason) do update set count = known.count + excluded.count",
    );
    transaction
        .execute(insert.bind(hours).bind(kinds).bind(reasons))
        .await
        .map(drop)
}

pub async fn shares(pool: &Pool, from: i64, to: i64) -> Result<Vec<ClickShare>, StoreError> {
    let select = sqlx::query(
        "select reason, coalesce(sum(count) filter (where kind = $3), 0)::bigint as shown, \
             coalesce(sum(count) filter (where kind = $4), 0)::bigint as clicked from analytics_clicks \
         where hour >= to_timestamp($1) and hour < to_timestamp($2) and reason <> '' group by 1 order by 1",
    );
    let read = |row: &PgRow| {
        Ok(ClickShare {
            reason: parsed(row, "reason")?,
            shown: row.try_get("shown")?,
            clicked: row.try_get("clicked")?,
        })
    };
    pool.fetch_all(select.bind(from).bind(to).bind(CLICK_SHOWN).bind(CLICK_CLICKED), read)
        .await
}
