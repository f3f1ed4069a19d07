//! Reads which events have been handled. `changes` records them together with their effects.

use shop_contract::event::PAYMENT_WORK;
use shop_kit_postgres::{Pool, StoreError};
use sqlx::Row;
use uuid::Uuid;

/// Returns those of `events` that are in the inbox.
pub async fn handled(pool: &Pool, events: &[Uuid]) -> Result<Vec<Uuid>, StoreError> {
    let select = sqlx::query("select event_id from payment_inbox where consumer = $1 and event_id = any($2)");
    pool.fetch_all(select.bind(PAYMENT_WORK.name).bind(events), |row| row.try_get(0))
        .await
}
