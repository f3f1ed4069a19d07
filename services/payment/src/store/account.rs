//! What this service has to know of accounts, whose shards it cannot ask.

use shop_contract::event::AccountEvent;
use shop_kit_postgres::{Pool, StoreError, purge};
use sqlx::Row;
use uuid::Uuid;

/// Twice is the same as once.
pub async fn apply(pool: &Pool, event: &AccountEvent) -> Result<(), StoreError> {
    let query = sqlx::query(
        "with merged as (update payments set user_id = $1 where user_id = any($2)) \
         insert into payment_ended_sessions (id) select unnest($3::uuid[]) on conflict do nothing",
    );
    pool.execute(query.bind(event.user_id).bind(&event.guests).bind(&event.sessions))
        .await
        .map(drop)
}

pub async fn is_logged_in(pool: Pool, session: Uuid) -> Result<bool, StoreError> {
    let query = sqlx::query("select not exists (select from payment_ended_sessions where id = $1)");
    pool.fetch_one(query.bind(session), |row| row.try_get(0)).await
}

pub async fn remove_old(pool: &Pool) -> Result<(), StoreError> {
    purge(pool, "payment_ended_sessions", "ended_at < now() - interval '1 hour'")
        .await
        .map(drop)
}
