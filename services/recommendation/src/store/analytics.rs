//! Sales and the funnel by hour.

use super::cohorts;
use crate::analytics::{FunnelStep, HourlySums};
use shop_contract::api::recommendation::{CLICK_ADDED_TO_CART, CLICK_VIEWED, FunnelCounts, HourlyFunnel, HourlySales};
use shop_kit_postgres::{Pool, StoreError, Time, Transaction, parsed};
use shop_kit_wake::Job;
use sqlx::postgres::PgRow;
use sqlx::{AssertSqlSafe, Row};
use uuid::Uuid;

/// Announced when the figures behind the gauges may have changed.
pub const GAUGES: Job = Job::new("recommendation.gauges");

/// One writer at a time: refunds and cohorts are read before they are changed. All would wait for this hour's row anyway.
/// The commit wakes the gauges.
pub async fn lock(transaction: &mut Transaction) -> Result<(), StoreError> {
    transaction.after_commit(|| shop_kit_wake::announce(GAUGES));
    let lock = "select pg_advisory_xact_lock(hashtextextended('analytics', 0))";
    transaction.execute(lock).await.map(drop)
}

/// An order or a customer that the inbox did not have for a consumer.
pub struct NewStep {
    pub consumer: String,
    pub id: Uuid,
    pub has_refunds: bool,
}

/// Records orders and customers in the inbox, each for its consumer, and returns those that are new. Only under [`lock`].
pub async fn record_steps(
    transaction: &mut Transaction,
    steps: Vec<(String, Uuid)>,
) -> Result<Vec<NewStep>, StoreError> {
    if steps.is_empty() {
        return Ok(Vec::new());
    }
    let (consumers, ids): (Vec<String>, Vec<Uuid>) = steps.into_iter().unzip();
    let insert = sqlx::query(
        "insert into recommendation_inbox (consumer, event_id) select * from unnest($1::text[], $2::uuid[]) \
         on conflict do nothing returning consumer, event_id, \
         (select true from analytics_refunds where order_id = event_id) is not null as has_refunds",
    );
    let read = |row: &PgRow| {
        Ok(NewStep {
            consumer: row.try_get("consumer")?,
            id: row.try_get("event_id")?,
            has_refunds: row.try_get("has_refunds")?,
        })
    };
    transaction.fetch_all(insert.bind(consumers).bind(ids), read).await
}

/// Adds to the sales, the funnel and the cohorts. `customers` holds each buyer with the month of the order.
pub async fn add(
    transaction: &mut Transaction,
    sums: &HourlySums,
    customers: Vec<(Uuid, i32)>,
) -> Result<(), StoreError> {
    let (users, months): (Vec<Uuid>, Vec<i32>) = customers.into_iter().unzip();
    let statement = format!(
        "with sales as (insert into analytics_sales as known (hour, currency, orders, items, revenue_minor, refunded_minor) \
             select to_timestamp(hour), currency, orders, items, revenue_minor, refunded_minor \
             from unnest($3::bigint[], $4::text[], $5::bigint[], $6::bigint[], $7::bigint[], $8::bigint[]) \
             as new (hour, currency, orders, items, revenue_minor, refunded_minor) on conflict (hour, currency) do update set \
             orders = known.orders + excluded.orders, items = known.items + excluded.items, \
             revenue_minor = known.revenue_minor + excluded.revenue_minor, refunded_minor = known.refunded_minor + excluded.refunded_minor), \
         funnel as (insert into analytics_funnel as known (hour, step, reason, count) \
             select to_timestamp(hour), step, reason, count from unnest($9::bigint[], $10::text[], $11::text[], $12::bigint[]) \
             as new (hour, step, reason, count) \
             on conflict (hour, step, reason) do update set count = known.count + excluded.count), {}",
        cohorts::ADD
    );
    let insert = sqlx::query(AssertSqlSafe(statement))
        .bind(users)
        .bind(months)
        .bind(Vec::from_iter(sums.sales.keys().map(|(hour, _)| *hour)))
        .bind(Vec::from_iter(sums.sales.keys().map(|(_, currency)| currency.as_str())))
        .bind(Vec::from_iter(sums.sales.values().map(|sum| sum.orders)))
        .bind(Vec::from_iter(sums.sales.values().map(|sum| sum.items)))
        .bind(Vec::from_iter(sums.sales.values().map(|sum| sum.revenue_minor)))
        .bind(Vec::from_iter(sums.sales.values().map(|sum| sum.refunded_minor)))
        .bind(Vec::from_iter(sums.funnel.keys().map(|(hour, ..)| *hour)))
        .bind(Vec::from_iter(sums.funnel.keys().map(|(_, step, _)| step.to_string())))
        .bind(Vec::from_iter(sums.funnel.keys().map(|(.., reason)| reason.as_str())))
        .bind(Vec::from_iter(sums.funnel.values().copied()));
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
