//! Removes what is no longer needed: expired sessions and links, old guests, mails, notifications, deliveries and kept answers, and the
//! directory's entries of deleted accounts. (Old events are removed by their relay.)

use crate::IDEMPOTENCY;
use crate::store::{directory, guest, link, mail, notification, session, webhook};
use futures::future::join_all;
use shop_kit_postgres::{Pool, ShardedPool, StoreError};

/// Every shard; one that fails holds up no other.
pub async fn sweep_all(shards: &ShardedPool) -> Result<(), StoreError> {
    let all = shards.all();
    let swept = join_all(all.iter().map(|shard| sweep(shards, &shard.pool))).await;
    swept.into_iter().collect()
}

/// One shard.
pub async fn sweep(shards: &ShardedPool, pool: &Pool) -> Result<(), StoreError> {
    session::sweep(pool).await?;
    mail::sweep(pool).await?;
    notification::sweep(pool).await?;
    webhook::sweep(pool).await?;
    shop_kit_idempotency::purge(pool, IDEMPOTENCY).await?;
    link::sweep(pool).await?;
    guest::sweep(pool).await?;
    directory::settle(shards, pool).await
}
