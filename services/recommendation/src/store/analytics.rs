//! Sales and the funnel by hour.

use crate::analytics::{FunnelStep, HourlySums};
use shop_contract::api::recommendation::{CLICK_ADDED_TO_CART, CLICK_VIEWED, FunnelCounts, HourlyFunnel, HourlySales};
use shop_kit_postgres::{Pool, StoreError, Time, Transaction, parsed};
use sqlx::Row;
use sqlx::postgres::PgRow;

/// One writer at a time: refunds and cohorts are read before they are changed. All would wait for this hour's row anyway.
pub async fn lock(transaction: &mut Transaction) -> Result<(), StoreError> {
    let lock = "select pg_advisory_xact_lock(hashtextextended('analytics', 0))";
    transaction.execute(lock).await.map(drop)
}

pub async fn add(transaction: &mut Transaction, sums: &HourlySums) -> Result<(), StoreError> {
    let hours: Vec<i64> = sums.sales.keys().map(|(hour, _)| *hour).collect();
    let currencies: Vec<&str> = sums.sales.keys().map(|(_, currency)| currency.as_str()).collect();
    let orders: Vec<i64> = sums.sales.values().map(|sum| sum.orders).collect();
    let items: Vec<i64> = sums.sales.values().map(|sum| sum.items).collect();
    let revenue_minor: Vec<i64> = sums.sales.values().map(|sum| sum.revenue_minor).collect();
    let refunded_minor: Vec<i64> = sums.sales.values().map(|sum| sum.refunded_minor).collect();
    let insert = sqlx::query(
        "insert into analytics_sales as known (hour, currency, orders, items, revenue_minor, refunded_minor) \
         select to_timestamp(hour), currency, orders, items, revenue_minor, refunded_minor \
         from unnest($1::bigint[], $2::text[], $3::bigint[], $4::bigint[], $5::bigint[], $6::bigint[]) \
         as new (hour, currency, orders, items, revenue_minor, refunded_minor) on conflict (hour, currency) do update set \
         orders = known.orders + excluded.orders, items = known.items + excluded.items, \
         revenue_minor = known.revenue_minor + excluded.revenue_minor, refunded_minor = known.refunded_minor + excluded.refunded_minor",
    );
    let insert = insert.bind(hours).bind(currencies).bind(orders);
    transaction
        .execute(insert.bind(items).bind(revenue_minor).bind(refunded_minor))
        .await?;
    add_steps(transaction, sums).await
}

async fn add_steps(transaction: &mut Transaction, sums: &HourlySums) -> Result<(), StoreError> {
    let hours: Vec<i64> = sums.funnel.keys().map(|(hour, ..)| *hour).collect();
    let steps: Vec<String> = sums.funnel.keys().map(|(_, step, _)| step.to_string()).collect();
    let reasons: Vec<&str> = sums.funnel.keys().map(|(.., reason)| reason.as_str()).collect();
    let counts: Vec<i64> = sums.funnel.values().copied().collect();
    let insert = sqlx::query(
        "insert into analytics_funnel as known (hour, step, reason, count) \
         select to_timestamp(hour), step, reason, count from unnest($1::bigint[], $2::text[], $3::text[], $4::bigint[]) \
         as new (hour, step, reason, count) \
         on conflict (hour, step, reason) do update set count = known.count + excluded.count",
    );
    let insert = insert.bind(hours).bind(steps).bind(reasons).bind(counts);
    transaction.execute(insert).await.map(drop)
}

/// The hours between two times in seconds since 1970, the second not included; in their order.
pub async fn sales(pool: &Pool, from: i64, to: i64) -> Result<Vec<HourlySales>, StoreError> {
    let select = sqlx::query(
        "select hour, currency, orders, items, revenue_minor, refunded_minor from analytics_sales \
         where hour >= to_timestamp($1) and hour < to_timestamp($2) order by hour, currency",
    );
    let read = |row: &PgRow| {
        Ok(HourlySales {
            hour: hour(row)?,
            currency: row.try_get("currency")?,
            orders: row.try_get("orders")?,
            items: row.try_get("items")?,
            revenue_minor: row.try_get("revenue_minor")?,
            refunded_minor: row.try_get("refunded_minor")?,
        })
    };
    pool.fetch_all(select.bind(from).bind(to), read).await
}

pub async fn funnel(pool: &Pool, from: i64, to: i64) -> Result<Vec<HourlyFunnel>, StoreError> {
    let select = sqlx::query(
        "select * from (select hour, step, reason, count from analytics_funnel union all \
             select hour, case kind when $3 then 'viewed' else 'added_to_cart' end, reason, count \
             from analytics_clicks where kind in ($3, $4)) as steps \
         where hour >= to_timestamp($1) and hour < to_timestamp($2) order by hour, step, reason",
    );
    let read = |row: &PgRow| {
        let step: FunnelStep = parsed(row, "step")?;
        Ok((hour(row)?, step, row.try_get("reason")?, row.try_get("count")?))
    };
    let select = select.bind(from).bind(to).bind(CLICK_VIEWED).bind(CLICK_ADDED_TO_CART);
    let rows: Vec<(String, FunnelStep, String, i64)> = pool.fetch_all(select, read).await?;
    let mut hours: Vec<HourlyFunnel> = Vec::new();
    for (hour, step, reason, count) in rows {
        let mut last = hours.pop_if(|last| last.hour == hour).unwrap_or_else(|| HourlyFunnel {
            hour,
            counts: FunnelCounts::default(),
        });
        match step {
            FunnelStep::Viewed => *last.counts.viewed.get_or_insert(0) += count,
            FunnelStep::AddedToCart => *last.counts.added_to_cart.get_or_insert(0) += count,
            FunnelStep::Registered => last.counts.registered += count,
            FunnelStep::Placed => last.counts.placed += count,
            FunnelStep::Confirmed => last.counts.confirmed += count,
            FunnelStep::Cancelled => *last.counts.cancelled.entry(reason).or_default() += count,
        }
        hours.push(last);
    }
    Ok(hours)
}

/// RFC 3339, without a fraction.
fn hour(row: &PgRow) -> sqlx::Result<String> {
    let Time(hour) = row.try_get("hour")?;
    Ok(hour.to_string())
}
