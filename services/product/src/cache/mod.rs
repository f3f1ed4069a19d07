//! Cache-aside: Redis first, else the database, whose answer is kept for the next reader. What does not exist is cached too,
//! for a shorter time. Concurrent misses of one key load once. While its Redis server is down, every read of a key loads.
//!
//! Entries carry their product's version and never give way to an older one, so a change written to the cache is not undone
//! by a load that began before it and ends after it. Entries live much longer ([`Kind::Product`]) than a load may take
//! ([`MAX_LOAD`]), so the newer one is still there.
//!
//! Single products are also cached in the process, for a second ([`LOCAL_TTL`]): for so long a reader may not see a change
//! made by another process. A Redis that fails over may lose its last writes. Prices that are charged are therefore compared
//! with the primary: [`Cache::get_many`] alone is not enough.
//! See docs/decisions/product-cache.md.

mod entry;
mod local;
mod metrics;
mod redis;
mod single_flight;

pub use entry::Entry;
pub use local::TTL as LOCAL_TTL;
pub use metrics::CacheMetrics;
pub use redis::{Down, RedisCache};

use local::LocalCache;
use rand::RngExt;
use shop_kit_postgres::StoreError;
use single_flight::SingleFlight;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::{Duration, Instant};

/// What a longer load found is not cached.
const MAX_LOAD: Duration = Duration::from_secs(20);
/// Of what does not exist.
const ABSENT_TTL: Duration = Duration::from_secs(30);
/// Of everything in a standby region, where no worker writes changes to the cache.
const STANDBY_TTL: Duration = Duration::from_secs(5);

/// What is cached.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// One product, by id.
    Product,
    /// First pages of lists and searches. They are not invalidated, so they live only seconds.
    Page,
    /// Counts over everything found, and suggestions, which take longer to read than a page.
    Facets,
    Categories,
}

/// Cloning shares everything.
#[derive(Clone)]
pub struct Cache {
    redis: Option<RedisCache>,
    local: Arc<LocalCache>,
    loads: Arc<SingleFlight<Entry>>,
    metrics: CacheMetrics,
    is_in_standby: Arc<AtomicBool>,
}

impl Kind {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Product => "product",
            Self::Page => "page",
            Self::Facets => "facets",
            Self::Categories => "categories",
        }
    }

    fn ttl(self) -> Duration {
        Duration::from_secs(match self {
            Self::Product => 300,
            Self::Page => 5,
            Self::Facets | Self::Categories => 60,
        })
    }
}

impl Cache {
    /// Without Redis nothing is cached.
    pub fn new(redis: Option<RedisCache>, metrics: CacheMetrics) -> Self {
        Self {
            redis,
            local: Arc::default(),
            loads: Arc::default(),
            metrics,
            is_in_standby: Arc::default(),
        }
    }

    /// Whether the catalogue may be the copy of a standby region, whose entries must expire soon.
    pub fn is_in_standby(&self) -> bool {
        self.is_in_standby.load(Relaxed)
    }

    pub fn set_in_standby(&self, is_in_standby: bool) {
        self.is_in_standby.store(is_in_standby, Relaxed);
    }

    /// A standby region has its own keys, because Redis may still have long-lived entries from the region's active turn.
    fn name(&self, kind: Kind, key: &str) -> String {
        let role = if self.is_in_standby() { "standby:" } else { "" };
        format!("{}:{role}{key}", kind.name())
    }

    fn ttl(&self, kind: Kind, entry: &Entry) -> Duration {
        let longest = if self.is_in_standby() {
            STANDBY_TTL
        } else {
            Duration::MAX
        };
        ttl(kind, entry).min(longest)
    }

    /// The entry of `key`, or what `load` finds.
    pub async fn get<F>(&self, kind: Kind, key: &str, load: F) -> Result<Entry, StoreError>
    where
        F: Future<Output = Result<Entry, StoreError>> + Send + 'static,
    {
        match self.get_local(kind, key) {
            Some(entry) => Ok(entry),
            None => Ok(self.get_shared(kind, key, |_| load).await?.0),
        }
    }

    /// It may lack a change that another process has made within [`LOCAL_TTL`].
    pub fn get_local(&self, kind: Kind, key: &str) -> Option<Entry> {
        let entry = self.local.get(&self.name(kind, key), Instant::now());
        entry.inspect(|_| self.metrics.local_hit(kind))
    }

    /// From Redis, or what `load` finds. That and the caller are told if the key's server is down. What is loaded then is not
    /// cached, so it may come from a replica.
    pub async fn get_shared<F>(
        &self,
        kind: Kind,
        key: &str,
        load: impl FnOnce(Option<Down>) -> F,
    ) -> Result<(Entry, Option<Down>), StoreError>
    where
        F: Future<Output = Result<Entry, StoreError>> + Send + 'static,
    {
        let Some(redis) = &self.redis else {
            self.metrics.loaded(kind);
            return Ok((load(None).await?, None));
        };
        let (name, now) = (self.name(kind, key), Instant::now());
        let cached = redis.get(&name).await;
        self.metrics.read(kind, &cached);
        if let Ok(Some(entry)) = cached {
            // From the time before Redis was asked: a later change may be missing in the answer.
            self.put_local(kind, &name, &entry, now);
            return Ok((entry, None));
        }
        let down = cached.err();
        let (this, key, load) = (self.clone(), name.clone(), load(down));
        let load = async move {
            this.metrics.loaded(kind);
            let begun = Instant::now();
            let entry = load.await?;
            Ok(match down {
                Some(Down) => entry,
                None => this.put_newer(kind, &key, entry, begun).await,
            })
        };
        let (entry, shared) = self.loads.run(&name, load).await;
        if shared {
            self.metrics.saved(kind);
        }
        Ok((entry?, down))
    }

    /// What Redis has of these keys, in their order; `None` is a miss.
    pub async fn get_many(&self, kind: Kind, keys: &[String]) -> Vec<Option<Entry>> {
        let Some(redis) = &self.redis else {
            return vec![None; keys.len()];
        };
        let names: Vec<String> = keys.iter().map(|key| self.name(kind, key)).collect();
        let cached = redis.get_many(&names).await;
        cached.iter().for_each(|entry| self.metrics.read(kind, entry));
        cached.into_iter().map(|entry| entry.unwrap_or_default()).collect()
    }

    /// Caches what was loaded because [`Cache::get_many`] missed it or had an older version. `begun` is when the load began.
    /// Returns the newer one of this entry and the one that is cached by now.
    pub async fn fill(&self, kind: Kind, key: &str, entry: Entry, begun: Instant) -> Entry {
        self.metrics.loaded(kind);
        self.put_newer(kind, &self.name(kind, key), entry, begun).await
    }

    /// Writes a change through: later readers get it or a newer one. While Redis is down, the change's event writes it later.
    pub async fn put(&self, kind: Kind, key: &str, entry: &Entry) -> Result<(), Down> {
        let Some(redis) = &self.redis else { return Ok(()) };
        let name = self.name(kind, key);
        // A load in progress may have read the old version: new readers must not wait for it.
        self.loads.forget(&name);
        self.put_local(kind, &name, entry, Instant::now());
        redis.put_newer(&name, entry, self.ttl(kind, entry)).await.map(drop)
    }

    /// Ids that never existed stay out, or requests with random ids would push out the products that are wanted.
    fn put_local(&self, kind: Kind, name: &str, entry: &Entry, now: Instant) {
        if kind == Kind::Product && entry.version > 0 {
            self.local.put(name, entry, now);
        }
    }

    async fn put_newer(&self, kind: Kind, name: &str, entry: Entry, begun: Instant) -> Entry {
        let Some(redis) = self.redis.as_ref().filter(|_| begun.elapsed() <= MAX_LOAD) else {
            return entry;
        };
        let newer = redis.put_newer(name, &entry, self.ttl(kind, &entry)).await;
        newer.ok().flatten().unwrap_or(entry)
    }
}

/// With a jitter of a tenth, so that entries written together do not expire together. A removed product is cached as long as
/// an existing one, because its version has to outlive slow loads.
fn ttl(kind: Kind, entry: &Entry) -> Duration {
    let never_existed = entry.body.is_none() && entry.version == 0;
    let ttl = if never_existed { ABSENT_TTL } else { kind.ttl() };
    ttl.mul_f64(rand::rng().random_range(0.9..1.1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_standby_region_keeps_a_product_apart_and_only_for_seconds() {
        let cache = Cache::new(None, CacheMetrics::new(&prometheus::Registry::new()).unwrap());
        let ttl = || cache.ttl(Kind::Product, &Entry::found(1, "{}"));
        assert!(ttl() > MAX_LOAD);
        assert_eq!(cache.name(Kind::Product, "a"), "product:a");
        cache.set_in_standby(true);
        assert_eq!(ttl(), STANDBY_TTL);
        assert_ne!(cache.name(Kind::Product, "a"), "product:a");
    }
}
