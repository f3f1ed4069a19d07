//! The shards of `orders`, `inventory` or `content`, by a shard map whose file is read again whenever it changes.
//! Never goes back to a lower generation; a map that cannot be read leaves the last good one in force.

use crate::map_file::{MapFile, POLL};
use crate::routes::{Purpose, Routes};
use crate::{Credentials, OrdersSettings, Pool, ShardsError, StoreError, Timeouts};
use shop_contract::bucket::{Bucket, bucket_of, bucket_of_key};
use shop_contract::shard_map::ShardMap;
use shop_kit_telemetry::Scope;
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// One shard and its pool.
#[derive(Clone, Debug)]
pub struct Shard {
    pub index: u16,
    pub pool: Pool,
}

/// Cloning shares everything.
#[derive(Clone)]
pub struct ShardedPool {
    routes: Arc<Routes>,
}

impl ShardedPool {
    /// Reads the map, which has to be there, and watches it until `stop`.
    pub fn open(settings: OrdersSettings, stop: CancellationToken) -> Result<Self, ShardsError> {
        let file = MapFile::new(&settings.shard_map);
        let this = Self {
            routes: Routes::new(file.read()?, None, &settings.credentials, settings.timeouts),
        };
        tokio::spawn(this.clone().watch(file, stop));
        Ok(this)
    }

    pub(crate) fn of_map(map: ShardMap, credentials: &Credentials, timeouts: Timeouts) -> Self {
        Self {
            routes: Routes::new(map, None, credentials, timeouts),
        }
    }

    /// The map's primary addresses, for migrations.
    pub fn read_map(path: &Path) -> Result<ShardMap, ShardsError> {
        MapFile::new(path).read()
    }

    /// The shard a customer lies in, which the current request's span and log lines name from now on.
    pub fn of_user(&self, user: Uuid) -> Result<Shard, StoreError> {
        let shard = self.of_bucket(bucket_of(user))?;
        Scope::current().set_shard(shard.index);
        Ok(shard)
    }

    /// What belongs to customers, by the shards they lie in.
    pub fn group_by_user<T>(
        &self,
        items: impl IntoIterator<Item = T>,
        user_of: impl Fn(&T) -> Uuid,
    ) -> Result<Vec<(Shard, Vec<T>)>, StoreError> {
        self.group(items, |item| self.of_user(user_of(item)))
    }

    /// The same for any other ID, such as a product's.
    pub fn group_by_id<T>(
        &self,
        items: impl IntoIterator<Item = T>,
        id_of: impl Fn(&T) -> Uuid,
    ) -> Result<Vec<(Shard, Vec<T>)>, StoreError> {
        self.group(items, |item| self.of_key(id_of(item).as_bytes()))
    }

    fn group<T>(
        &self,
        items: impl IntoIterator<Item = T>,
        shard_of: impl Fn(&T) -> Result<Shard, StoreError>,
    ) -> Result<Vec<(Shard, Vec<T>)>, StoreError> {
        let mut groups: BTreeMap<u16, (Shard, Vec<T>)> = BTreeMap::new();
        for item in items {
            let mut shard = shard_of(&item)?;
            // A move may part them.
            shard.pool.purpose = Purpose::Shard(self.routes.clone(), shard.index);
            let (_, group) = groups.entry(shard.index).or_insert_with(|| (shard, Vec::new()));
            group.push(item);
        }
        Ok(groups.into_values().collect())
    }

    /// The shard of any other key, such as an e-mail address.
    pub fn of_key(&self, key: &[u8]) -> Result<Shard, StoreError> {
        self.of_bucket(bucket_of_key(key))
    }

    pub fn all(&self) -> Vec<Shard> {
        self.routes.all()
    }

    /// Reads every shard at the same time, and the new ones instead if they take over meanwhile.
    pub async fn read_all<T, F>(&self, read: impl Fn(Shard) -> F) -> Vec<Result<T, StoreError>>
    where
        F: Future<Output = Result<T, StoreError>>,
    {
        loop {
            let generation = self.generation();
            let answers = futures::future::join_all(self.all().into_iter().map(&read)).await;
            if self.generation() == generation {
                return answers;
            }
        }
    }

    /// A shard by its index, when the map still has it.
    pub fn get(&self, index: u16) -> Option<Shard> {
        self.all().into_iter().find(|it| it.index == index)
    }

    pub fn generation(&self) -> u64 {
        self.routes.generation()
    }

    pub fn of_bucket(&self, bucket: Bucket) -> Result<Shard, StoreError> {
        self.routes.of_bucket(bucket).ok_or_else(|| StoreError::Unavailable {
            tier: "postgres/orders".into(),
            detail: format!("bucket {} is in no shard of the map", bucket.0),
        })
    }

    async fn watch(self, mut file: MapFile, stop: CancellationToken) {
        let mut tick = tokio::time::interval(POLL);
        loop {
            tokio::select! {
                () = stop.cancelled() => return,
                _ = tick.tick() => {}
            }
            match file.changed() {
                Ok(None) => {}
                Ok(Some(map)) => self.routes.take(map),
                Err(error) => tracing::error!("{error}; the last good map stays in force"),
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shop_contract::shard_map::Address;
    use shop_kit_config::Secret;
    use std::time::{Duration, Instant};

    fn map(generation: u64, shards: u16) -> String {
        let at = |port| Address {
            host: "127.0.0.1".to_owned(),
            port,
        };
        let map = ShardMap::even(generation, shards, |index| (at(10 + index), at(20 + index)));
        serde_json::to_string(&map).unwrap()
    }

    async fn until(what: &str, holds: impl Fn() -> bool) {
        let begun = Instant::now();
        while !holds() {
            assert!(begun.elapsed() < Duration::from_secs(60), "not within 60 s: {what}");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    #[tokio::test]
    async fn a_newer_map_is_taken_and_an_older_or_broken_one_is_not() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("shard-map.json");
        std::fs::write(&path, map(2, 1)).unwrap();
        let credentials = Credentials {
            external: None,
            database: "orders".into(),
            user: "orders".into(),
            password: Secret::new("x"),
            tls: None,
        };
        let settings = OrdersSettings {
            credentials,
            shard_map: path.clone(),
            timeouts: Timeouts::default(),
        };
        let shards = ShardedPool::open(settings, CancellationToken::new()).unwrap();
        assert_eq!((shards.generation(), shards.all().len()), (2, 1));

        std::fs::write(&path, map(3, 2)).unwrap();
        until("generation 3", || shards.generation() == 3).await;
        assert_eq!(shards.all().len(), 2);

        std::fs::write(&path, map(1, 4)).unwrap();
        std::fs::write(&path, "{").unwrap();
        std::fs::write(&path, map(4, 2)).unwrap();
        until("generation 4", || shards.generation() == 4).await;
        shards.routes.take(ShardMap::parse(&map(3, 1)).unwrap());
        assert_eq!((shards.generation(), shards.all().len()), (4, 2));
        let shard = shards.of_user(Uuid::from_u128(7)).unwrap();
        assert_eq!(**shard.pool.tier(), *format!("postgres/orders/{}", shard.index));
    }

    #[tokio::test]
    async fn a_missing_map_is_named() {
        let error = ShardedPool::read_map(Path::new("/nowhere/shard-map.json")).unwrap_err();
        assert!(error.to_string().contains("/nowhere/shard-map.json"), "{error}");
    }
}
