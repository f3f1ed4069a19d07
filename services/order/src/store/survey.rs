//! Finds out in one statement what the sweep has to do in a shard, and reads the values of its metrics.

use crate::store::order::OLD_SYNTHETIC;
use crate::store::{IDEMPOTENCY, partition};
use shop_kit_idempotency::EXPIRED;
use shop_kit_postgres::month::Month;
use shop_kit_postgres::{Pool, StoreError};
use sqlx::postgres::PgRow;
use sqlx::{AssertSqlSafe, Row};

/// Ages of orders, the values of a metric's label.
pub const AGES: [&str; 4] = ["under_1m", "under_5m", "under_15m", "over_15m"];

pub struct Survey {
    /// How many orders wait for their payment, by age in the order of [`AGES`]. Test orders do not count, nor those that
    /// may still be waiting for their customer.
    pub unpaid: [i64; 4],
    /// The months that have partitions.
    pub months: Vec<Month>,
    pub has_old_synthetic_orders: bool,
    pub has_expired_keys: bool,
    pub has_due_erasures: bool,
}

pub async fn survey(pool: &Pool) -> Result<Survey, StoreError> {
    // `min` reads the start of an index. With `exists`, the planner may scan a table in which it expects an early match.
    let select = format!(
        "select count(*) filter (where age < interval '1 minute'), \
         count(*) filter (where age >= interval '1 minute' and age < interval '5 minutes'), \
         count(*) filter (where age >= interval '5 minutes' and age < interval '15 minutes'), \
         count(*) filter (where age >= interval '15 minutes'), \
         array({names}) as partitions, \
         (select min(created_at) from orders where {OLD_SYNTHETIC}) is not null as synthetic_orders, \
         (select min(created_at) from {IDEMPOTENCY} where {EXPIRED}) is not null as keys, \
         coalesce((select min(due_at) from order_erasures where due_at <= now()), \
             (select min(evidence_due_at) from order_erasures where evidence_due_at <= now())) is not null as erasures \
         from (select now() - created_at as age from orders where status = 'placed' and not synthetic \
         and not (record ? 'authentication_required' and created_at > now() - interval '18 minutes')) as unpaid",
        names = partition::NAMES
    );
    pool.fetch_one(sqlx::query(AssertSqlSafe(select)), read).await
}

fn read(row: &PgRow) -> sqlx::Result<Survey> {
    let partitions: Vec<String> = row.try_get("partitions")?;
    Ok(Survey {
        unpaid: [row.try_get(0)?, row.try_get(1)?, row.try_get(2)?, row.try_get(3)?],
        months: partition::months(&partitions),
        has_old_synthetic_orders: row.try_get("synthetic_orders")?,
        has_expired_keys: row.try_get("keys")?,
        has_due_erasures: row.try_get("erasures")?,
    })
}
