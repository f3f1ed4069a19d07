//! The monthly partitions of a shard. The migration holds the functions that create and detach them.

use shop_kit_postgres::month::Month;
use shop_kit_postgres::{Pool, StoreError};
use sqlx::Row;

/// Detaching waits for every statement that uses the orders, and later statements wait behind it: no longer than this.
const LOCK_TIMEOUT: &str = "set local lock_timeout = '500ms'";

/// Selects the names of the partitions of `orders`.
pub(super) const NAMES: &str = "select inhrelid::regclass::text from pg_inherits where inhparent = 'orders'::regclass";

pub async fn list(pool: &Pool) -> Result<Vec<Month>, StoreError> {
    let names: Vec<String> = pool.fetch_all(sqlx::query(NAMES), |row| row.try_get(0)).await?;
    Ok(months(&names))
}

pub(super) fn months(names: &[String]) -> Vec<Month> {
    names
        .iter()
        .filter_map(|name| Month::of_partition("orders", name))
        .collect()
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
