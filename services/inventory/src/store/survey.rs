//! Finds out in one statement which housekeeping is due.

use crate::store::{IDEMPOTENCY, reservation};
use shop_kit_idempotency::EXPIRED;
use shop_kit_postgres::{Pool, StoreError};
use sqlx::postgres::PgRow;
use sqlx::{AssertSqlSafe, Row};

#[derive(Debug, Default, PartialEq, Eq)]
pub struct Survey {
    pub has_old_reservations: bool,
    pub has_expired_keys: bool,
    /// The ledger has no partition for this month or one of the next three.
    pub lacks_partitions: bool,
    /// The ledger has movements that the balances do not include yet.
    pub has_new_movements: bool,
}

pub async fn survey(pool: &Pool) -> Result<Survey, StoreError> {
    let [ended, sold] = reservation::OLD;
    // `min` reads the start of an index. With `exists`, the planner may scan a table in which it expects an early match.
    let select = format!(
        "select coalesce((select min(settled_at) from inventory_reservations where {ended}), \
             (select min(settled_at) from inventory_reservations where {sold})) is not null as reservations, \
         (select min(created_at) from {IDEMPOTENCY} where {EXPIRED}) is not null as keys, \
         exists (select from generate_series(0, 3) as ahead where to_regclass('stock_movements_' \
             || to_char(now() at time zone 'utc' + make_interval(months => ahead), 'YYYY_MM')) is null) as partitions, \
         ((select max(id) from stock_movements) > (select added_through from stock_balances_cursor)) is true as movements"
    );
    pool.fetch_one(sqlx::query(AssertSqlSafe(select)), read).await
}

fn read(row: &PgRow) -> sqlx::Result<Survey> {
    Ok(Survey {
        has_old_reservations: row.try_get("reservations")?,
        has_expired_keys: row.try_get("keys")?,
        lacks_partitions: row.try_get("partitions")?,
        has_new_movements: row.try_get("movements")?,
    })
}
