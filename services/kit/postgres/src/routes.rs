//! Where a pool leads after its database has moved. A database that is closed to services says who serves in its place, so
//! a process needs no new file and no restart in order to follow. See docs/decisions/moves.md.

use crate::acquire_timeout::Attempts;
use crate::database::shard_tier;
use crate::pool::within;
use crate::{Credentials, Pool, Shard, Timeouts};
use shop_contract::bucket::{Bucket, bucket_of};
use shop_contract::gate::{ENTER, NOTE, Note};
use shop_contract::shard_map::{Address, ShardMap};
use sqlx::{AssertSqlSafe, Executor, Row};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::{Arc, PoisonError, RwLock, RwLockReadGuard};
use std::time::{Duration, Instant};
use uuid::Uuid;

/// Between two looks at a closed database, by all of a pool together: the first, and the longest.
const LOOKS: [Duration; 2] = [Duration::from_millis(15), Duration::from_millis(100)];

#[derive(Debug)]
pub(crate) struct Routes {
    credentials: Credentials,
    timeouts: Timeouts,
    /// Of a database without shards.
    tier: Option<String>,
    table: RwLock<Table>,
}

#[derive(Debug)]
struct Table {
    map: ShardMap,
    pools: BTreeMap<u16, (Address, Pool)>,
}

/// What a pool is for.
#[derive(Clone, Debug)]
pub(crate) enum Purpose {
    /// One server, whatever becomes of its data.
    Server,
    /// All that is in a shard, which no other could answer for.
    Shard(Arc<Routes>, u16),
    /// Whoever has it.
    Bucket(Arc<Routes>, Bucket),
}

impl Routes {
    pub fn new(map: ShardMap, tier: Option<String>, credentials: &Credentials, timeouts: Timeouts) -> Arc<Self> {
        let table = RwLock::new(Table {
            map: map.clone(),
            pools: BTreeMap::new(),
        });
        let routes = Self {
            credentials: credentials.clone(),
            timeouts,
            tier,
            table,
        };
        routes.take(map);
        Arc::new(routes)
    }

    fn table(&self) -> RwLockReadGuard<'_, Table> {
        self.table.read().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn generation(&self) -> u64 {
        self.table().map.generation
    }

    /// Unless it is of a lower generation. Pools of shards that have not moved stay.
    pub fn take(&self, map: ShardMap) {
        let mut table = self.table.write().unwrap_or_else(PoisonError::into_inner);
        if map.generation < table.map.generation {
            return;
        }
        if map != table.map {
            let (database, shards) = (&self.credentials.database, map.shards.len());
            tracing::info!(database, generation = map.generation, shards, "shard map taken");
        }
        let pools = map.shards.iter().map(|shard| {
            let tier = self
                .tier
                .clone()
                .unwrap_or_else(|| shard_tier(&self.credentials, shard.index));
            let mut known = table.pools.values();
            let pool = match known.find(|(at, pool)| *at == shard.pooler && **pool.tier() == tier) {
                Some((_, pool)) => pool.clone(),
                None => Pool::lazy(&tier, &shard.pooler, &self.credentials, self.timeouts),
            };
            (shard.index, (shard.pooler.clone(), pool))
        });
        table.pools = pools.collect();
        table.map = map;
    }

    pub fn all(self: &Arc<Self>) -> Vec<Shard> {
        let shard = |(&index, (_, pool)): (&u16, &(Address, Pool))| Shard {
            index,
            pool: pool.with(Purpose::Shard(self.clone(), index)),
        };
        self.table().pools.iter().map(shard).collect()
    }

    pub fn of_bucket(self: &Arc<Self>, bucket: Bucket) -> Option<Shard> {
        let table = self.table();
        let index = table.map.shard_of(bucket)?.index;
        let pool = table.pools.get(&index)?.1.with(Purpose::Bucket(self.clone(), bucket));
        Some(Shard { index, pool })
    }
}

impl Pool {
    /// From the pool of a shard, one that follows this customer.
    pub fn of_user(&self, user: Uuid) -> Self {
        match &self.purpose {
            Purpose::Shard(routes, _) => self.with(Purpose::Bucket(routes.clone(), bucket_of(user))),
            _ => self.clone(),
        }
    }

    /// Its shard is no longer in the map.
    pub(crate) fn has_left(&self) -> bool {
        matches!(&self.purpose, Purpose::Shard(routes, index) if !routes.table().pools.contains_key(index))
    }

    pub(crate) fn current(&self) -> Cow<'_, Self> {
        let Purpose::Bucket(routes, bucket) = &self.purpose else {
            return Cow::Borrowed(self);
        };
        routes
            .of_bucket(*bucket)
            .map_or(Cow::Borrowed(self), |it| Cow::Owned(it.pool))
    }

    /// After a refusal: waits until this database is open, or [`Pool::current`] is another. False if it was open at once.
    pub(crate) async fn wait_at_gate(&self, attempts: &mut Attempts) -> sqlx::Result<bool> {
        let away = |why| Err(std::io::Error::other(why).into());
        let (refused, mut was_closed) = (Instant::now(), false);
        let Ok(mut open_at) = tokio::time::timeout(attempts.left(), self.open_at.lock()).await else {
            return away("it is closed for a move");
        };
        while *open_at < refused && Arc::ptr_eq(&self.open_at, &self.current().open_at) {
            if attempts.left().is_zero() {
                return away("it is closed for a move");
            }
            let asked = Instant::now();
            let found = self.note_if_closed(attempts).await;
            if found.is_err() && attempts.again().await {
                continue;
            }
            let Some(note) = found? else {
                *open_at = asked;
                return Ok(was_closed);
            };
            was_closed = true;
            let (Purpose::Shard(routes, _) | Purpose::Bucket(routes, _)) = &self.purpose else {
                return away("it is closed for a move");
            };
            match note.map.filter(|it| it.generation > routes.generation()) {
                Some(map) => routes.take(map),
                None if self.has_left() => return away("its customers have moved"),
                None => tokio::time::sleep((refused.elapsed() / 10).clamp(LOOKS[0], LOOKS[1])).await,
            }
        }
        Ok(true)
    }

    async fn note_if_closed(&self, attempts: &mut Attempts) -> sqlx::Result<Option<Note>> {
        let mut connection = self.acquire(attempts).await?;
        let rows = connection.fetch_all(AssertSqlSafe(format!("select {NOTE} where not ({ENTER})")));
        let rows = within(self.limit(), rows).await?;
        connection.release();
        rows.first().map(|row| row.try_get(0).map(Note::parse)).transpose()
    }
}
