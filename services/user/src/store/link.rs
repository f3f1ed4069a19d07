//! Links that were mailed. Only a hash of a token is kept, so each is made when its mail is handed over.

use crate::link::{LinkToken, Purpose};
use shop_kit_postgres::{Pool, StoreError, Transaction, purge};
use sqlx::Row;
use uuid::Uuid;

/// Returns the token.
pub async fn issue(pool: &Pool, user: Uuid, purpose: Purpose, email: &str) -> Result<String, StoreError> {
    let token = LinkToken::new(user);
    let query = sqlx::query(
        "insert into user_links (hash, user_id, purpose, email, expires_at) values ($1, $2, $3, $4, now() + make_interval(hours => $5))",
    );
    let query = query.bind(token.hash()).bind(user).bind(purpose.name()).bind(email);
    pool.execute(query.bind(purpose.lifetime_hours())).await?;
    Ok(token.text())
}

/// Uses a link up. Returns the address that it was sent to, if it was valid.
pub async fn redeem(
    transaction: &mut Transaction,
    token: &LinkToken,
    purpose: Purpose,
) -> Result<Option<String>, StoreError> {
    let query = sqlx::query(
        "delete from user_links where hash = $1 and user_id = $2 and purpose = $3 and expires_at > now() returning email",
    );
    let query = query.bind(token.hash()).bind(token.user).bind(purpose.name());
    transaction.fetch_optional(query, |row| row.try_get(0)).await
}

pub async fn revoke(transaction: &mut Transaction, user: Uuid, purpose: Purpose) -> Result<(), StoreError> {
    let query = sqlx::query("delete from user_links where user_id = $1 and purpose = $2");
    transaction
        .execute(query.bind(user).bind(purpose.name()))
        .await
        .map(drop)
}

pub async fn sweep(pool: &Pool) -> Result<(), StoreError> {
    purge(pool, "user_links", "expires_at < now()").await.map(drop)
}
