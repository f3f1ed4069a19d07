//! Sessions, in the account's shard. A session is one row, whatever the number of its refreshes; ending it removes the
//! row. Refreshing is one statement, so that of two at once only one makes a new token.

use crate::refresh_token::RefreshToken;
use crate::store::user::StoredUser;
use crate::store::{event, publish, time};
use shop_contract::api::Role;
use shop_contract::api::user::Session;
use shop_contract::event::{AccountEvent, USER_LOGGED_OUT};
use shop_kit_postgres::{Pool, ShardedPool, StoreError, Time, Transaction, parsed, purge};
use sqlx::Row;
use sqlx::postgres::PgRow;
use uuid::Uuid;

/// How long a session lasts without a refresh, in seconds; with refreshes it lasts three times as long at most.
pub const LIFETIME_SECONDS: i64 = 30 * 24 * 3600;
/// Of the operator's test customers, which never refresh.
const SYNTHETIC_SECONDS: i64 = 600;
/// Sessions of one account; a new one ends the least recently used. No event tells of that, so those of staff stay while
/// they have a token.
const MOST: i64 = 50;
/// For so long a refresh may be repeated, by another tab or after a lost answer.
const GRACE_SECONDS: f64 = 30.0;

/// What a refreshed access token says.
pub struct Refreshed {
    pub token: RefreshToken,
    /// It began at the identity provider.
    pub is_bounded: bool,
    pub role: Role,
    pub synthetic: bool,
}

/// Begins a session of an account whose password was verified, and ends those beyond the limit. False when its credentials
/// or rights were changed since: the row's lock waits for a change under way, and lets none come between.
pub async fn begin(
    shards: &ShardedPool,
    token: &RefreshToken,
    user_agent: Option<&str>,
    verified: &StoredUser,
    max_hours: Option<i32>,
) -> Result<bool, StoreError> {
    let lifetime = if verified.synthetic {
        SYNTHETIC_SECONDS
    } else {
        LIFETIME_SECONDS
    };
    let query = sqlx::query(
        "with account as (select id from users where id = $2 and password_hash = $8 and role = $9 \
         and (totp_step is not null) = $10 and deleted_at is null and locked_at is null for share), \
         surplus as (delete from user_sessions where ($9 = 'customer' or refreshed_at < now() - interval '15 minutes') \
         and id in (select user_sessions.id from user_sessions \
         join account on account.id = user_id order by refreshed_at desc, user_sessions.id desc offset $6)) \
         insert into user_sessions (id, user_id, family_hash, current_hash, user_agent, expires_at, ends_at) \
         select $1, id, $3, $4, $5, least(now() + make_interval(secs => $7), ends_at), ends_at \
         from account, (values (now() + make_interval(hours => $11))) as bound (ends_at)",
    )
    .bind(token.session)
    .bind(token.user)
    .bind(token.family_hash())
    .bind(token.own_hash())
    .bind(user_agent)
    .bind(MOST - 1)
    .bind(lifetime as f64)
    .bind(&verified.password_hash)
    .bind(verified.account.role.to_string())
    .bind(verified.account.second_factor)
    .bind(max_hours);
    Ok(shards.of_user(token.user)?.pool.execute(query).await? == 1)
}

/// Replaces the token by the next; `None` when it is not valid (any more).
pub async fn refresh(shards: &ShardedPool, token: &RefreshToken) -> Result<Option<Refreshed>, StoreError> {
    let (pool, salt) = (shards.of_user(token.user)?.pool, rand::random());
    let with_token = |statement: &'static str| {
        sqlx::query(statement)
            .bind(token.session)
            .bind(token.user)
            .bind(token.family_hash())
            .bind(token.own_hash())
    };
    let read = |row: &PgRow| {
        Ok(Refreshed {
            is_bounded: row.try_get::<Option<Time>, _>("ends_at")?.is_some(),
            token: token.next(&row.try_get("salt")?),
            role: parsed(row, "role")?,
            synthetic: row.try_get("synthetic")?,
        })
    };
    let first = with_token(
        "update user_sessions set previous_hash = $4, current_hash = $5, salt = $7, refreshed_at = now(), expires_at = \
         least(ends_at, now() + make_interval(secs => $6), user_sessions.created_at + 3 * make_interval(secs => $6)) \
         from users where users.id = user_sessions.user_id and users.deleted_at is null and locked_at is null \
         and user_sessions.id = $1 and user_sessions.user_id = $2 and family_hash = $3 and current_hash = $4 \
         and expires_at > now() returning salt, ends_at, users.role, users.synthetic",
    );
    let first = first
        .bind(token.next(&salt).own_hash())
        .bind(LIFETIME_SECONDS as f64)
        .bind(salt);
    if let Some(refreshed) = pool.fetch_optional(first, read).await? {
        return Ok(Some(refreshed));
    }
    let repeated = with_token(
        "select salt, ends_at, role, synthetic from user_sessions join users on users.id = user_id where user_sessions.id = $1 \
         and user_id = $2 and family_hash = $3 and previous_hash = $4 and refreshed_at > now() - make_interval(secs => $5)",
    );
    pool.fetch_optional(repeated.bind(GRACE_SECONDS), read).await
}

pub async fn exists(shards: ShardedPool, user: Uuid, session: Uuid) -> Result<bool, StoreError> {
    let query = sqlx::query("select exists (select from user_sessions where id = $1)").bind(session);
    shards.of_user(user)?.pool.fetch_one(query, |row| row.try_get(0)).await
}

/// Ends the session of a token that was issued here and used before; false when it was never issued.
pub async fn end_reused(shards: &ShardedPool, token: &RefreshToken) -> Result<bool, StoreError> {
    let issued = sqlx::query("select from user_sessions where id = $1 and family_hash = $2");
    let issued = issued.bind(token.session).bind(token.family_hash());
    Ok(shards.of_user(token.user)?.pool.execute(issued).await? == 1 && end(shards, token.user, token.session).await?)
}

/// False when the account has no such session.
pub async fn end(shards: &ShardedPool, user: Uuid, session: Uuid) -> Result<bool, StoreError> {
    let mut transaction = shards.of_user(user)?.pool.begin().await?;
    let delete = "delete from user_sessions where user_id = $1 and id = $2 returning id";
    let is_ended = end_by(&mut transaction, delete, user, Some(session)).await?;
    transaction.commit().await.map(|()| is_ended)
}

/// Ends all sessions of an account but one.
pub async fn end_others(transaction: &mut Transaction, user: Uuid, but: Option<Uuid>) -> Result<(), StoreError> {
    let delete = "delete from user_sessions where user_id = $1 and id is distinct from $2 returning id";
    end_by(transaction, delete, user, but).await.map(drop)
}

async fn end_by(
    transaction: &mut Transaction,
    delete: &'static str,
    user: Uuid,
    session: Option<Uuid>,
) -> Result<bool, StoreError> {
    let delete = sqlx::query(delete).bind(user).bind(session);
    let sessions = transaction.fetch_all(delete, |row| row.try_get(0)).await?;
    if sessions.is_empty() {
        return Ok(false);
    }
    publish(
        transaction,
        USER_LOGGED_OUT,
        AccountEvent {
            sessions,
            ..event(user)
        },
    )
    .await
    .map(|()| true)
}

/// The sessions of an account that have not expired, newest first, older than `before`.
pub async fn list(
    shards: &ShardedPool,
    user: Uuid,
    current: Option<Uuid>,
    before: Option<Uuid>,
    limit: i64,
) -> Result<Vec<Session>, StoreError> {
    let query = sqlx::query(
        "select id, user_agent, created_at, refreshed_at, expires_at from user_sessions \
         where user_id = $1 and id < $2 and expires_at > now() order by id desc limit $3",
    );
    let read = |row: &PgRow| {
        let id: Uuid = row.try_get("id")?;
        Ok(Session {
            id,
            current: current == Some(id),
            user_agent: row.try_get("user_agent")?,
            created_at: time(row, "created_at")?,
            refreshed_at: time(row, "refreshed_at")?,
            expires_at: time(row, "expires_at")?,
        })
    };
    let query = query.bind(user).bind(before.unwrap_or(Uuid::max())).bind(limit);
    shards.of_user(user)?.pool.fetch_all(query, read).await
}

/// Removes sessions that have expired.
pub async fn sweep(pool: &Pool) -> Result<(), StoreError> {
    purge(pool, "user_sessions", "expires_at < now()").await.map(drop)
}
