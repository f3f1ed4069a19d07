//! Deleting an account. Its row stays, because orders point to it, and loses whatever named a person; all other rows
//! go. The directory's row lies in another shard: that it has to be removed is written in the same transaction, and
//! done afterwards, at once by the request or later by the sweep.

use crate::IDEMPOTENCY;
use crate::password::NO_HASH;
use crate::store::directory;
use shop_kit_postgres::{Pool, ShardedPool, StoreError, Transaction};
use sqlx::{AssertSqlSafe, Row};
use uuid::Uuid;

/// Nobody can receive mail there (RFC 2606).
const DELETED_DOMAIN: &str = "deleted.invalid";
/// Of each, the rows of the account in `$1` are removed.
const OWNED: [(&str, &str); 7] = [
    ("user_sessions", "user_id"),
    ("user_addresses", "user_id"),
    ("user_mails", "user_id"),
    ("user_notifications", "user_id"),
    ("user_webhooks", "user_id"),
    ("user_webhook_deliveries", "user_id"),
    (IDEMPOTENCY, "owner"),
];

/// False when there is no such account (any more).
pub async fn delete(shards: &ShardedPool, user: Uuid) -> Result<bool, StoreError> {
    let pool = shards.of_user(user)?.pool;
    let mut transaction = pool.begin().await?;
    if !anonymise(&mut transaction, user).await? {
        return Ok(false);
    }
    transaction.commit().await?;
    if let Err(error) = release_emails(shards, &pool).await {
        tracing::info!("an address stays in the directory until the next sweep: {error}");
    }
    Ok(true)
}

async fn anonymise(transaction: &mut Transaction, user: Uuid) -> Result<bool, StoreError> {
    // The address of a guest may be an account's.
    let release = sqlx::query(
        "with account as (select email, id, password_hash from users where id = $1 and deleted_at is null for update), \
         noted as (insert into user_emails_to_release (email, user_id) select email, id from account where password_hash <> $2 \
             on conflict (email) do update set user_id = excluded.user_id) \
         select from account",
    );
    if transaction.execute(release.bind(user).bind(NO_HASH)).await? == 0 {
        return Ok(false);
    }
    let anonymise = sqlx::query(
        "update users set email = id::text || '@' || $2, name = 'deleted', password_hash = $3, role = 'customer', \
         deleted_at = now() where id = $1",
    );
    transaction
        .execute(anonymise.bind(user).bind(DELETED_DOMAIN).bind(NO_HASH))
        .await?;
    for (table, owner) in OWNED {
        let statement = AssertSqlSafe(format!("delete from {table} where {owner} = $1"));
        transaction.execute(sqlx::query(statement).bind(user)).await?;
    }
    Ok(true)
}

/// Removes from the directory what the accounts deleted in one shard have left there.
pub async fn release_emails(shards: &ShardedPool, deleted_in: &Pool) -> Result<(), StoreError> {
    let query = sqlx::query("select email, user_id from user_emails_to_release order by created_at limit 100");
    let read = |row: &sqlx::postgres::PgRow| Ok((row.try_get("email")?, row.try_get("user_id")?));
    let left: Vec<(String, Uuid)> = deleted_in.fetch_all(query, read).await?;
    for (email, user) in left {
        directory::release(shards, &email, user).await?;
        let done = sqlx::query("delete from user_emails_to_release where email = $1").bind(email);
        deleted_in.execute(done).await?;
    }
    Ok(())
}
