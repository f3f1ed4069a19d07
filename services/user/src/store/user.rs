//! Accounts, each in the shard of its id.

use crate::email::Email;
use crate::password::NO_HASH;
use crate::store::time;
use shop_contract::api::Role;
use shop_contract::api::user::Account;
use shop_kit_postgres::{ShardedPool, StoreError, Transaction, parsed};
use sqlx::Row;
use sqlx::postgres::PgRow;
use uuid::Uuid;

/// An account as it is written; a new one is a customer's.
pub struct NewUser<'a> {
    pub id: Uuid,
    pub email: &'a Email,
    pub name: &'a str,
    pub password_hash: &'a str,
    pub synthetic: bool,
}

/// An account as it is read.
pub struct StoredUser {
    pub account: Account,
    pub password_hash: String,
    pub synthetic: bool,
}

/// The time it was made, or `None` when there is an account of that id already.
pub async fn insert(transaction: &mut Transaction, user: &NewUser<'_>) -> Result<Option<String>, StoreError> {
    let query = sqlx::query(
        "insert into users (id, email, name, password_hash, synthetic) values ($1, $2, $3, $4, $5) \
         on conflict do nothing returning created_at",
    )
    .bind(user.id)
    .bind(user.email.as_str())
    .bind(user.name)
    .bind(user.password_hash)
    .bind(user.synthetic);
    transaction.fetch_optional(query, |row| time(row, "created_at")).await
}

/// Whether the id was ever used, by a deleted account too.
pub async fn exists(shards: &ShardedPool, id: Uuid) -> Result<bool, StoreError> {
    let query = sqlx::query("select exists (select from users where id = $1)").bind(id);
    shards.of_user(id)?.pool.fetch_one(query, |row| row.try_get(0)).await
}

pub async fn find(shards: &ShardedPool, id: Uuid) -> Result<Option<StoredUser>, StoreError> {
    let query = sqlx::query(
        "select id, email, name, role, password_hash, synthetic, created_at from users \
         where id = $1 and deleted_at is null",
    );
    let read = |row: &PgRow| {
        Ok(StoredUser {
            account: account(row)?,
            password_hash: row.try_get("password_hash")?,
            synthetic: row.try_get("synthetic")?,
        })
    };
    shards.of_user(id)?.pool.fetch_optional(query.bind(id), read).await
}

pub async fn rename(shards: &ShardedPool, id: Uuid, name: &str) -> Result<Option<Account>, StoreError> {
    let query = sqlx::query(
        "update users set name = $2 where id = $1 and deleted_at is null returning id, email, name, role, created_at",
    );
    let query = query.bind(id).bind(name);
    shards.of_user(id)?.pool.fetch_optional(query, account).await
}

/// False when there is no such account, or only a synthetic one or a guest.
pub async fn set_role(shards: &ShardedPool, id: Uuid, role: Role) -> Result<bool, StoreError> {
    let query = sqlx::query(
        "update users set role = $2 where id = $1 and deleted_at is null and not synthetic and password_hash <> $3",
    );
    let query = query.bind(id).bind(role.to_string()).bind(NO_HASH);
    Ok(shards.of_user(id)?.pool.execute(query).await? == 1)
}

/// Replaces the hash `old`; false when it is not the account's any more.
pub async fn change_password(
    transaction: &mut Transaction,
    id: Uuid,
    old: &str,
    new: &str,
) -> Result<bool, StoreError> {
    let query =
        sqlx::query("update users set password_hash = $3 where id = $1 and password_hash = $2 and deleted_at is null");
    Ok(transaction.execute(query.bind(id).bind(old).bind(new)).await? == 1)
}

fn account(row: &PgRow) -> sqlx::Result<Account> {
    Ok(Account {
        id: row.try_get("id")?,
        email: row.try_get("email")?,
        name: row.try_get("name")?,
        role: parsed(row, "role")?,
        created_at: time(row, "created_at")?,
    })
}
