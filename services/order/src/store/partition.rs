//! The monthly partitions of a shard. The migration holds the functions that create and detach them.

use crate::month::Month;
use jiff::Timestamp;
use shop_kit_postgres::{Pool, StoreError};
use sqlx::Row;
use uuid::Uuid;

/// Detaching waits for every statement that uses the orders, and later statements wait behind it: no longer than this.
const LOCK_TIMEOUT: &str = "set local lock_timeout = '500ms'";

/// Selects the names of the partitions of `orders`.
pub(super) const NAMES: &str = "select inhrelid::regclass::text from pg_inherits where inhparent = 'orders'::regclass";

/// An SQL condition without its left side, `between '…' and '…'`, that holds for all `ids`. It limits a statement to the
/// current month's partition if that has all of them.
///
/// The bounds are literals, because PostgreSQL locks all partitions of a generic plan before it looks at parameters. A
/// statement therefore has two texts in each month, whatever the IDs are. See docs/decisions/checkout.md.
pub fn id_range(ids: &[Uuid]) -> String {
    let current = Month::of(Timestamp::now()).ids();
    let range = current.filter(|range| ids.iter().all(|id| range.contains(id)));
    let range = range.unwrap_or(Uuid::nil()..=Uuid::max());
    format!("between '{}' and '{}'", range.start(), range.end())
}

pub async fn list(pool: &Pool) -> Result<Vec<Month>, StoreError> {
    let names: Vec<String> = pool.fetch_all(sqlx::query(NAMES), |row| row.try_get(0)).await?;
    Ok(months(&names))
}

pub(super) fn months(names: &[String]) -> Vec<Month> {
    names.iter().filter_map(|name| Month::of_partition(name)).collect()
}

pub async fn create(pool: &Pool, month: Month) -> Result<(), StoreError> {
    let query = sqlx::query("select create_order_partitions($1::date)").bind(month.to_string());
    pool.execute(query).await.map(drop)
}

/// Returns false, and detaches nothing, while an order of that month is open.
pub async fn detach(pool: &Pool, month: Month) -> Result<bool, StoreError> {
    let mut transaction = pool.begin().await?;
    transaction.execute(LOCK_TIMEOUT).await?;
    let query = sqlx::query("select detach_order_partitions($1::date)").bind(month.to_string());
    let detached = transaction.fetch_one(query, |row| row.try_get(0)).await?;
    transaction.commit().await?;
    Ok(detached)
}
