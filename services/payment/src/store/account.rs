//! What this service has to know of accounts.

use crate::databases::{Databases, Location, Route};
use crate::store::copy::Selection;
use shop_contract::event::AccountEvent;
use shop_kit_postgres::{Pool, StoreError, purge};
use sqlx::Row;
use uuid::Uuid;

/// Twice is the same as once.
pub async fn apply(route: Route<'_>, event: &AccountEvent) -> Result<(), StoreError> {
    let query = if route.location() == Location::Central {
        let query = sqlx::query(
            "with merged as (update payments set user_id = $1 where user_id = any($2)) \
             insert into payment_ended_sessions (id) select unnest($3::uuid[]) on conflict do nothing",
        );
        query.bind(event.user_id).bind(&event.guests).bind(&event.sessions)
    } else if event.guests.is_empty() {
        return Ok(());
    } else {
        route.bring(Selection::Customers(&event.guests)).await?;
        // Online resharding places each row by its own `user_id`.
        let query = sqlx::query(
            "with merged as (update payments set user_id = $1 where user_id = any($2) returning id, order_id), \
             refunds as (update payment_refunds set user_id = $1 where payment_id = any(array(select id from merged))), \
             addresses as (update payment_addresses set user_id = $1 where payment_id = any(array(select id from merged))), \
             keys as (delete from payment_idempotency where owner = any($2) returning *), \
             kept as (insert into payment_idempotency \
                 select $1, key, fingerprint, token, status, location, body, created_at from keys on conflict do nothing) \
             update provider_ledger set user_id = $1 where order_id = any(array(select order_id from merged))",
        );
        query.bind(event.user_id).bind(&event.guests)
    };
    route.of_user(event.user_id)?.execute(query).await.map(drop)
}

/// A shard has the sessions of `user`. The database `payments` only learns from events which sessions have ended.
pub async fn is_logged_in(databases: Databases, user: Uuid, session: Uuid) -> Result<bool, StoreError> {
    let route = databases.current_route().await?;
    let select = match route.location() {
        Location::Central => "select not exists (select from payment_ended_sessions where id = $1)",
        Location::InTransit { .. } | Location::Shards => "select exists (select from user_sessions where id = $1)",
    };
    let pool = route.of_user(user)?;
    pool.fetch_one(sqlx::query(select).bind(session), |row| row.try_get(0))
        .await
}

pub async fn remove_old(central: &Pool) -> Result<(), StoreError> {
    purge(
        central,
        "payment_ended_sessions",
        "ended_at < now() - interval '1 hour'",
    )
    .await
    .map(drop)
}
