//! The directory: e-mail address → account, in the shard of the address. A log-in reads one row here and one in the
//! account's shard, however many shards there are.

use crate::email::Email;
use shop_contract::bucket::{bucket_of, bucket_of_key};
use shop_kit_postgres::{ShardedPool, StoreError};
use sqlx::Row;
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
pub async fn claim(shards: &ShardedPool, email: &Email, user: Uuid) -> Result<Uuid, StoreError> {
    // The update changes nothing; it makes the row that was in the way come back, in the same statement.
    let query = sqlx::query(
        "insert into user_emails (email, user_id) values ($1, $2) \
         on conflict (email) do update set email = excluded.email returning user_id",
    );
    let (query, pool) = (
        query.bind(email.as_str()).bind(user),
        shards.of_key(email.as_str().as_bytes())?.pool,
    );
    pool.fetch_one(query, |row| row.try_get(0)).await
}

pub async fn find(shards: &ShardedPool, email: &Email) -> Result<Option<Uuid>, StoreError> {
    let query = sqlx::query("select user_id from user_emails where email = $1").bind(email.as_str());
    let pool = shards.of_key(email.as_str().as_bytes())?.pool;
    pool.fetch_optional(query, |row| row.try_get(0)).await
}

/// Frees an address, unless somebody else has it meanwhile.
pub async fn release(shards: &ShardedPool, email: &str, user: Uuid) -> Result<(), StoreError> {
    let query = sqlx::query("delete from user_emails where email = $1 and user_id = $2");
    let pool = shards.of_key(email.as_bytes())?.pool;
    pool.execute(query.bind(email).bind(user)).await.map(drop)
}
