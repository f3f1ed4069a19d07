//! Adds up the sales and credits of a period in one shard, from a single snapshot.

use crate::credit;
use crate::period::{Period, first_id};
use crate::store::partition;
use crate::store::row::{COLUMNS, COUNTRY, IS_TEST, StoredOrder, WAS_PAID, read};
use shop_contract::api::order::TaxShare;
use shop_kit_postgres::month::Month;
use shop_kit_postgres::{Shard, StoreError, Time, Transaction};
use sqlx::postgres::PgRow;
use sqlx::{AssertSqlSafe, Row};
use std::collections::BTreeMap;

/// Orders are found by their IDs if they were placed within the period or this close to it. The margin is longer than the
/// hour after which the index of migration 0009 has a payment, to allow for clocks that differ.
const MARGIN_MILLISECONDS: i64 = 70 * 60 * 1000;
/// The planner's estimates for these statements are high enough to start the JIT compiler, which costs more than it saves.
const SETTINGS: &str = "set local jit to off";

/// A currency, a country and a tax rate.
pub type Key = (String, Option<String>, u32);

#[derive(Clone, Copy, Debug, Default)]
pub struct Sums {
    pub sales_gross: i64,
    pub sales_tax: i64,
    pub credits_gross: i64,
    pub credits_tax: i64,
}

#[derive(Default)]
pub struct Totals {
    pub sums: BTreeMap<Key, Sums>,
    /// The months whose orders are in tables that are no longer partitions.
    pub detached: Vec<Month>,
}

impl Totals {
    pub fn add(&mut self, key: Key, more: Sums) {
        let sums = self.sums.entry(key).or_default();
        sums.sales_gross += more.sales_gross;
        sums.sales_tax += more.sales_tax;
        sums.credits_gross += more.credits_gross;
        sums.credits_tax += more.credits_tax;
    }
}

pub async fn totals(shard: &Shard, period: &Period, with_tests: bool) -> Result<Totals, StoreError> {
    let mut transaction = shard.pool.begin_snapshot().await?;
    transaction.execute(SETTINGS).await?;
    let (mut totals, candidates) = (Totals::default(), candidates(period, with_tests));
    add_sales(&mut transaction, &candidates, period, &mut totals).await?;
    add_credits(&mut transaction, &candidates, period, &mut totals).await?;
    let detached = sqlx::query(
        "select relname::text from pg_class where relname like 'orders%' and relkind = 'r' and not relispartition \
         and pg_table_is_visible(oid)",
    );
    totals.detached = partition::months(&transaction.fetch_all(detached, |row| row.try_get(0)).await?);
    transaction.rollback().await?;
    Ok(totals)
}

/// A `from` and a `where` clause for the paid orders that may have a sale or a credit in the period. The bounds are
/// literals, so that the planner leaves out other months. The comparison with infinity makes it expect a narrow range, and
/// therefore use the partial index, for which it has no statistics.
pub fn candidates(period: &Period, with_tests: bool) -> String {
    let first = first_id(period.from.as_millisecond() - MARGIN_MILLISECONDS);
    let end = first_id(period.to.as_millisecond() + MARGIN_MILLISECONDS);
    let from = Time(period.from);
    format!(
        "from (select * from orders where id >= '{first}' and id < '{end}' union all \
             select * from orders where id < '{first}' \
             and (credited_at is not null or confirmed_at - created_at > interval '1 hour') \
             and greatest(credited_at, confirmed_at) between '{from}' and 'infinity') as orders \
         where not synthetic and {WAS_PAID} and ({with_tests} or not {IS_TEST})"
    )
}

async fn add_sales(
    transaction: &mut Transaction,
    candidates: &str,
    period: &Period,
    totals: &mut Totals,
) -> Result<(), StoreError> {
    let select = format!(
        "select currency, country, rate, sum(gross)::bigint as gross, sum(tax)::bigint as tax \
         from (select id, currency, {COUNTRY} as country, charges -> 'shipping' as shipping {candidates} \
             and coalesce(confirmed_at, created_at) >= '{from}' and coalesce(confirmed_at, created_at) < '{to}') as sold, \
         lateral (select tax_rate_ppm as rate, coalesce(total_minor, quantity * price_minor) as gross, tax_minor as tax \
             from order_lines where order_id = sold.id union all \
             select (share ->> 'tax_rate_ppm')::integer, (share ->> 'total_minor')::bigint, (share ->> 'tax_minor')::bigint \
             from jsonb_array_elements(coalesce(shipping -> 'tax_shares', jsonb_build_array(shipping))) as share \
             offset 0) as shares \
         where gross > 0 group by currency, country, rate",
        from = Time(period.from),
        to = Time(period.to),
    );
    let sale = |row: &PgRow| {
        let rate = row.try_get::<i32, _>("rate")?.unsigned_abs();
        let sums = Sums {
            sales_gross: row.try_get("gross")?,
            sales_tax: row.try_get("tax")?,
            ..Sums::default()
        };
        Ok(((row.try_get("currency")?, row.try_get("country")?, rate), sums))
    };
    let query = sqlx::query(AssertSqlSafe(select)).persistent(false);
    for (key, sums) in transaction.fetch_all(query, sale).await? {
        totals.add(key, sums);
    }
    Ok(())
}

/// Reads whole orders, because the credits of earlier releases have to be reconstructed from them.
async fn add_credits(
    transaction: &mut Transaction,
    candidates: &str,
    period: &Period,
    totals: &mut Totals,
) -> Result<(), StoreError> {
    let declare = format!(
        "declare credited no scroll cursor for select {COLUMNS}, {COUNTRY} as country {candidates} \
         and (credited_at is not null or status = 'cancelled' or record ?| array['credited_minor', 'refunded_minor'])"
    );
    transaction
        .execute(sqlx::query(AssertSqlSafe(declare)).persistent(false))
        .await?;
    loop {
        let fetch = sqlx::query("fetch 500 from credited").persistent(false);
        let order = |row: &PgRow| Ok((read(row, 0)?, row.try_get("country")?));
        let orders: Vec<(StoredOrder, Option<String>)> = transaction.fetch_all(fetch, order).await?;
        if orders.is_empty() {
            return Ok(());
        }
        for (mut stored, country) in orders {
            stored.is_paid = true;
            credit::reconstruct(&mut stored);
            for share in credited_shares(&stored, period) {
                let sums = Sums {
                    credits_gross: share.total_minor,
                    credits_tax: share.tax_minor,
                    ..Sums::default()
                };
                totals.add(
                    (stored.order.currency.clone(), country.clone(), share.tax_rate_ppm),
                    sums,
                );
            }
        }
    }
}

fn credited_shares<'a>(stored: &'a StoredOrder, period: &Period) -> impl Iterator<Item = &'a TaxShare> {
    let credits = stored.staff.credits.iter();
    credits
        .filter(|credit| credit.at.parse().is_ok_and(|at| period.contains(at)))
        .flat_map(|credit| &credit.tax_shares)
}
