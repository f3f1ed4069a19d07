//! Customers by the month of their first order. A customer's months are a set, so an order may be added twice. Changed only
//! under `analytics::lock`.

use jiff::Timestamp;
use jiff::tz::Offset;
use shop_contract::api::recommendation::Cohort;
use shop_kit_postgres::{Pool, StoreError, Transaction};
use sqlx::postgres::PgRow;
use sqlx::{AssertSqlSafe, Row};
use uuid::Uuid;

/// Cohorts that are listed, this month's included.
const MONTHS: i32 = 13;

pub fn month_of(at: Timestamp) -> i32 {
    let date = Offset::UTC.to_datetime(at);
    12 * i32::from(date.year()) + i32::from(date.month()) - 1
}

/// Adds the customers in `$1`, each with the month in `$2` in which they ordered. The text continues a `with` clause.
pub(super) const ADD: &str = "given as (select coalesce(merged_into, user_id) as user_id, array_agg(month) as months \
         from unnest($1::uuid[], $2::integer[]) as one (user_id, month) \
         left join recommendation_former_users using (user_id) group by 1), \
     changed as (select user_id, known.months as was, array(select distinct unnest(known.months || given.months) order by 1) as months \
         from given left join analytics_customers as known using (user_id) where (known.months @> given.months) is not true), \
     saved as (insert into analytics_customers select user_id, months from changed \
         on conflict (user_id) do update set months = excluded.months) \
     insert into analytics_cohorts as known select first_month, month, sum(sign) from ( \
         select months[1], unnest(months), 1 from changed union all select was[1], unnest(was), -1 from changed \
     ) as change (first_month, month, sign) group by 1, 2 \
     on conflict (first_month, month) do update set customers = known.customers + excluded.customers";

async fn add(transaction: &mut Transaction, orders: Vec<(Uuid, i32)>) -> Result<(), StoreError> {
    if orders.is_empty() {
        return Ok(());
    }
    let (users, months): (Vec<Uuid>, Vec<i32>) = orders.into_iter().unzip();
    let upsert = sqlx::query(AssertSqlSafe(format!("with {ADD}")));
    transaction.execute(upsert.bind(users).bind(months)).await.map(drop)
}

pub async fn merge(transaction: &mut Transaction, user: Uuid, guests: &[Uuid]) -> Result<(), StoreError> {
    let remove = sqlx::query(
        "with gone as (delete from analytics_customers where user_id = any($1) returning months) \
         update analytics_cohorts as known set customers = known.customers - less.customers \
         from (select months[1] as first_month, month, count(*) as customers from gone, unnest(months) as month group by 1, 2) as less \
         where (known.first_month, known.month) = (less.first_month, less.month) returning known.month",
    );
    let orders = transaction
        .fetch_all(remove.bind(guests), |row| Ok((user, row.try_get(0)?)))
        .await?;
    add(transaction, orders).await
}

pub async fn list(pool: &Pool) -> Result<Vec<Cohort>, StoreError> {
    let select = sqlx::query(
        "select first_month, array_agg(coalesce(customers, 0) order by month) \
         from generate_series($1 - $2 + 1, $1) as first_month cross join generate_series(first_month, $1) as month \
         left join analytics_cohorts using (first_month, month) group by 1 having sum(customers) > 0 order by 1",
    );
    let read = |row: &PgRow| {
        let month: i32 = row.try_get(0)?;
        Ok(Cohort {
            month: format!("{}-{:02}", month / 12, month % 12 + 1),
            customers: row.try_get(1)?,
        })
    };
    pool.fetch_all(select.bind(month_of(Timestamp::now())).bind(MONTHS), read)
        .await
}
