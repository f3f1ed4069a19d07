//! Read-only transactions at a primary. A standby may lag, so its answer counts as none.

use shop_kit_postgres::{Pool, StoreError, Transaction};
use sqlx::postgres::{PgArguments, PgRow};
use sqlx::query::Query;
use sqlx::{Postgres, Row};

/// All statements of the transaction see the same snapshot.
pub(super) async fn snapshot(pool: &Pool) -> Result<Transaction, StoreError> {
    let mut snapshot = pool.begin_snapshot().await?;
    let in_recovery = sqlx::query("select pg_is_in_recovery()");
    if snapshot.fetch_one(in_recovery, |row| row.try_get(0)).await? {
        return Err(StoreError::Unavailable {
            tier: pool.tier().clone(),
            detail: "a standby answered".to_owned(),
        });
    }
    Ok(snapshot)
}

/// One statement in a snapshot of its own.
pub(super) async fn fetch_all<T>(
    pool: &Pool,
    query: Query<'_, Postgres, PgArguments>,
    read: impl Fn(&PgRow) -> sqlx::Result<T>,
) -> Result<Vec<T>, StoreError> {
    let mut snapshot = snapshot(pool).await?;
    let rows = snapshot.fetch_all(query, read).await?;
    snapshot.commit().await?;
    Ok(rows)
}
