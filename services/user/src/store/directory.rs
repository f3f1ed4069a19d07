//! The directory: e-mail address → account, in the shard of the address. A log-in reads one row here and one in the
//! account's shard, however many shards there are. No transaction spans both, so the account's shard notes in
//! `user_emails_to_release` which entries may be wrong, and from when on.

use crate::email::Email;
use crate::store::former;
use shop_contract::api::user::Account;
use shop_contract::bucket::{bucket_of, bucket_of_key};
use shop_kit_postgres::{Pool, ShardedPool, StoreError, Transaction};
use sqlx::Row;
use sqlx::postgres::PgRow;
use uuid::Uuid;

/// For a new account: in the bucket of its address, so that no other shard has to be up for a log-in. Takes as many tries as
/// there are buckets, on average.
pub fn new_id(email: &Email) -> Uuid {
    let bucket = bucket_of_key(email.as_str().as_bytes());
    let mut id = Uuid::now_v7();
    while bucket_of(id) != bucket {
        // Its last 32 bits are random.
        let (high, low) = id.as_u64_pair();
        id = Uuid::from_u64_pair(high, low >> 32 << 32 | u64::from((low as u32).wrapping_add(1)));
    }
    id
}

/// Claims an address for `user`. Returns who has it now: `user`, or the one who was first.
pub async fn claim(shards: &ShardedPool, email: &str, user: Uuid) -> Result<Uuid, StoreError> {
    // The update changes nothing; it makes the row that was in the way come back, in the same statement.
    let query = sqlx::query(
        "insert into user_emails (email, user_id) values ($1, $2) \
         on conflict (email) do update set email = excluded.email returning user_id",
    );
    let (query, pool) = (query.bind(email).bind(user), shards.of_key(email.as_bytes())?.pool);
    pool.fetch_one(query, |row| row.try_get(0)).await
}

pub async fn find(shards: &ShardedPool, email: &Email) -> Result<Option<Uuid>, StoreError> {
    let query = sqlx::query("select user_id from user_emails where email = $1").bind(email.as_str());
    let pool = shards.of_key(email.as_str().as_bytes())?.pool;
    pool.fetch_optional(query, |row| row.try_get(0)).await
}

/// Claims an address that an account is about to change to. It is freed in ten minutes if the change is not made. False if
/// it is somebody else's, or is being freed.
pub async fn claim_another(shards: &ShardedPool, email: &str, user: Uuid) -> Result<bool, StoreError> {
    let note = sqlx::query(
        "insert into user_emails_to_release as old (email, user_id, created_at) values ($1, $2, now() + interval '10 minutes') \
         on conflict (email) do update set created_at = excluded.created_at where old.user_id = $2 and old.created_at > now()",
    );
    let is_noted = shards.of_user(user)?.pool.execute(note.bind(email).bind(user)).await? == 1;
    Ok(is_noted && claim(shards, email, user).await? == user)
}

/// In the transaction in which the account changes to an address that it has claimed.
pub async fn replace(transaction: &mut Transaction, before: &Account, email: &str) -> Result<(), StoreError> {
    let keep = sqlx::query("delete from user_emails_to_release where email = $1 and user_id = $2");
    release_later(transaction, before).await?;
    transaction.execute(keep.bind(email).bind(before.id)).await.map(drop)
}

/// In the transaction in which the account loses its address.
pub async fn release_later(transaction: &mut Transaction, account: &Account) -> Result<(), StoreError> {
    let note = sqlx::query(
        "insert into user_emails_to_release (email, user_id) values ($1, $2) on conflict (email) do update set user_id = $2, created_at = now()",
    );
    transaction
        .execute(note.bind(&account.email).bind(account.id))
        .await
        .map(drop)
}

/// Makes the directory agree with the accounts of one shard. An entry whose own shard is lost holds up no other.
pub async fn settle(shards: &ShardedPool, accounts: &Pool) -> Result<(), StoreError> {
    let due = sqlx::query(
        "select email, user_id, exists (select from users where id = user_id and users.email = noted.email), created_at::text \
         from user_emails_to_release as noted where created_at <= now() order by noted.created_at desc limit 1000",
    );
    let read = |row: &PgRow| Ok((row.try_get(0)?, row.try_get(1)?, row.try_get(2)?, row.try_get(3)?));
    let due: Vec<(String, Uuid, bool, String)> = accounts.fetch_all(due, read).await?;
    let (mut lost, mut outcome) = (Vec::new(), Ok(()));
    for (email, user, is_in_use, noted_at) in due {
        let shard = shards.of_key(email.as_bytes())?;
        if lost.contains(&shard.index) {
            continue;
        }
        let change = sqlx::query(match is_in_use {
            true => "insert into user_emails (email, user_id) values ($1, $2) on conflict do nothing",
            false => "delete from user_emails where email = $1 and user_id = $2",
        });
        let changed = match shard.pool.execute(change.bind(&email).bind(user)).await {
            Ok(_) if !is_in_use => former::release(&shard.pool, &email, user).await,
            other => other.map(drop),
        };
        if let Err(error) = changed {
            lost.push(shard.index);
            outcome = Err(error);
            continue;
        }
        let done = sqlx::query(
            "delete from user_emails_to_release where email = $1 and user_id = $2 and created_at = $3::timestamptz",
        );
        accounts.execute(done.bind(email).bind(user).bind(noted_at)).await?;
    }
    outcome
}

pub async fn try_to_settle(shards: &ShardedPool, accounts: &Pool) {
    if let Err(error) = settle(shards, accounts).await {
        tracing::info!("an address stays in the directory until the next sweep: {error}");
    }
}
