//! Deletes old rows in small batches, so that no statement holds its locks for long.

use crate::{Pool, StoreError};
use sqlx::AssertSqlSafe;

const BATCH: u64 = 5_000;

/// Deletes the rows of `table` for which `condition` holds and returns how many there were. Both are constants of the
/// program: they become part of the statement.
pub async fn purge(pool: &Pool, table: &'static str, condition: &'static str) -> Result<u64, StoreError> {
    // The condition is repeated because a `ctid` also names a row in every other partition of the table.
    let statement = format!(
        "delete from {table} where ctid = any(array(select ctid from {table} where {condition} limit {BATCH})) \
         and ({condition})"
    );
    let mut purged = 0;
    loop {
        let deleted = pool.execute(sqlx::query(AssertSqlSafe(statement.clone()))).await?;
        purged += deleted;
        if deleted < BATCH {
            return Ok(purged);
        }
    }
}
