//! From settings to databases: pools for ordinary statements, and migrations at the primaries. `table` keeps the
//! versions of one service's tables, because several services share a database.

use crate::migrate::{UNREACHABLE, while_unavailable};
use crate::routes::Routes;
use crate::{
    Credentials, DatabaseSettings, OrdersSettings, Pool, ProductShardSettings, Shard, ShardedPool, ShardsError,
    StoreError,
};
use crate::{migrate, migrate_shards};
use shop_contract::bucket::Bucket;
use shop_contract::database::{ORDERS, SHARDED_BY_PRODUCT};
use shop_contract::shard_map::ShardMap;
use sqlx::migrate::Migrator;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

impl DatabaseSettings {
    /// Must be called inside a runtime.
    pub fn pool(&self) -> Pool {
        let map = ShardMap::even(0, 1, |_| (self.pooler.clone(), self.primary.clone()));
        let routes = Routes::new(map, Some(self.tier()), &self.credentials, self.timeouts);
        routes.of_bucket(Bucket(0)).expect("one shard has all buckets").pool
    }

    pub async fn migrate(&self, migrator: Migrator, table: &'static str, deadline: Instant) -> Result<(), StoreError> {
        let (at, role) = (&self.primary, &self.credentials);
        migrate(&self.tier(), at, role, self.timeouts, migrator, table, deadline).await
    }

    /// Reads through the pooler at the start of a process. The pooler can find a new primary later than the migration
    /// has, so this retries until the deadline while the database is unavailable.
    pub async fn read_at_start<T, F>(&self, deadline: Instant, read: impl Fn(Pool) -> F) -> Result<T, StoreError>
    where
        F: Future<Output = Result<T, StoreError>>,
    {
        let pool = self.pool();
        let outcome = while_unavailable(deadline, || read(pool.clone())).await;
        pool.close().await;
        outcome
    }

    fn tier(&self) -> String {
        format!("postgres/{}", self.credentials.database)
    }
}

impl OrdersSettings {
    /// Reads the shard map, which has to be there, and watches it until `stop`.
    pub fn open(&self, stop: CancellationToken) -> Result<ShardedPool, ShardsError> {
        ShardedPool::open(self.clone(), stop)
    }

    /// Every shard that answers; the worker's [`migrate_remaining`](crate::migrate_remaining) sees to the others.
    pub async fn migrate(
        &self,
        migrator: fn() -> Migrator,
        table: &'static str,
        deadline: Instant,
    ) -> Result<(), ShardsError> {
        migrate_shards(self, migrator, table, UNREACHABLE, deadline).await
    }

    /// Pools of the primaries themselves, for what belongs to a migration.
    pub fn primaries(&self) -> Result<Vec<Shard>, ShardsError> {
        let shards = ShardedPool::read_map(&self.shard_map)?.shards.into_iter();
        let pool = |shard: shop_contract::shard_map::Shard| Shard {
            index: shard.index,
            pool: Pool::lazy(
                &shard_tier(&self.credentials, shard.index),
                &shard.primary,
                &self.credentials,
                self.timeouts,
            ),
        };
        Ok(shards.map(pool).collect())
    }
}

impl ProductShardSettings {
    /// Must be called inside a runtime.
    pub fn open(&self) -> ShardedPool {
        ShardedPool::of_map(self.map.clone(), &self.credentials, self.timeouts)
    }

    /// Like [`OrdersSettings::migrate`].
    pub async fn migrate(
        &self,
        migrator: fn() -> Migrator,
        table: &'static str,
        deadline: Instant,
    ) -> Result<(), ShardsError> {
        migrate_shards(self, migrator, table, UNREACHABLE, deadline).await
    }
}

/// What a shard is called in errors and logs.
pub(crate) fn shard_tier(credentials: &Credentials, index: u16) -> String {
    let by_product = SHARDED_BY_PRODUCT.into_iter().find(|it| *it == credentials.database);
    let database = by_product.unwrap_or(ORDERS);
    format!("postgres/{database}/{index}")
}

/// The reverse.
pub(crate) fn shard_of_tier(tier: &str) -> Option<u16> {
    let (_, index) = tier.strip_prefix("postgres/")?.split_once('/')?;
    index.parse().ok()
}
