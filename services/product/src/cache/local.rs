//! The cache inside this process, in front of Redis: a product that many people read costs Redis one question a second.
//! Entries give way to newer versions only, live about a second and take no more than [`MAX_BYTES`] together. Instead of a
//! list by age there are two generations: the old one is dropped as a whole when the young one is full or a lifetime has
//! passed.

use super::Entry;
use rand::RngExt;
use std::collections::HashMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// With a jitter of a tenth less, so that entries written together do not expire together.
pub const TTL: Duration = Duration::from_secs(1);
/// In both generations.
const MAX_BYTES: usize = 4 << 20;
/// Bytes an entry takes besides its key and body: a rough measurement, rounded up.
const OVERHEAD_BYTES: usize = 160;

pub(super) struct LocalCache(Mutex<Generations>);

struct Generations {
    young: HashMap<String, Held>,
    old: HashMap<String, Held>,
    young_bytes: usize,
    young_since: Instant,
}

struct Held {
    entry: Entry,
    expires: Instant,
}

impl Default for LocalCache {
    fn default() -> Self {
        Self(Mutex::new(Generations {
            young: HashMap::new(),
            old: HashMap::new(),
            young_bytes: 0,
            young_since: Instant::now(),
        }))
    }
}

impl LocalCache {
    pub(super) fn get(&self, name: &str, now: Instant) -> Option<Entry> {
        self.lock().get(name, now).map(|held| held.entry.clone())
    }

    /// Keeps the entry unless there is a newer one.
    pub(super) fn put(&self, name: &str, entry: &Entry, now: Instant) {
        let mut cache = self.lock();
        if cache
            .get(name, now)
            .is_some_and(|held| held.entry.version > entry.version)
        {
            return;
        }
        let bytes = size(name, entry);
        if cache.young_bytes + bytes > MAX_BYTES / 2 || now.saturating_duration_since(cache.young_since) > TTL {
            cache.old = std::mem::take(&mut cache.young);
            (cache.young_bytes, cache.young_since) = (0, now);
        }
        let held = Held {
            entry: entry.clone(),
            expires: now + TTL.mul_f64(rand::rng().random_range(0.9..=1.0)),
        };
        if let Some(replaced) = cache.young.insert(name.to_owned(), held) {
            cache.young_bytes -= size(name, &replaced.entry);
        }
        cache.young_bytes += bytes;
    }

    fn lock(&self) -> MutexGuard<'_, Generations> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Generations {
    fn get(&self, name: &str, now: Instant) -> Option<&Held> {
        let held = self.young.get(name).or_else(|| self.old.get(name))?;
        (now < held.expires).then_some(held)
    }
}

fn size(name: &str, entry: &Entry) -> usize {
    OVERHEAD_BYTES + name.len() + entry.body.as_ref().map_or(0, |body| body.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_entry_expires() {
        let (cache, now) = (LocalCache::default(), Instant::now());
        cache.put("a", &Entry::found(1, "x"), now);
        assert_eq!(cache.get("a", now + TTL.mul_f64(0.89)), Some(Entry::found(1, "x")));
        assert_eq!(cache.get("a", now + TTL), None);
    }

    #[test]
    fn an_older_version_gives_way_and_never_comes_back() {
        let (cache, now) = (LocalCache::default(), Instant::now());
        cache.put("a", &Entry::found(2, "new"), now);
        cache.put("a", &Entry::found(1, "old"), now);
        assert_eq!(cache.get("a", now), Some(Entry::found(2, "new")));
        cache.put("a", &Entry::absent(3), now);
        assert_eq!(cache.get("a", now), Some(Entry::absent(3)));
        // So large that the generations change.
        cache.put("b", &Entry::found(1, "x".repeat(MAX_BYTES / 2)), now);
        assert!(!cache.lock().young.contains_key("a"));
        cache.put("a", &Entry::found(2, "new"), now);
        assert_eq!(cache.get("a", now), Some(Entry::absent(3)));
    }

    #[test]
    fn its_size_is_bounded() {
        let (cache, now) = (LocalCache::default(), Instant::now());
        let body = "x".repeat(20_000);
        for number in 0..1_000 {
            cache.put(&number.to_string(), &Entry::found(1, body.clone()), now);
            // Replaced again and again, an entry counts once.
            cache.put("same", &Entry::found(number, body.clone()), now);
        }
        let held = cache.lock();
        let bytes =
            |map: &HashMap<String, Held>| -> usize { map.iter().map(|(key, held)| size(key, &held.entry)).sum() };
        assert_eq!(bytes(&held.young), held.young_bytes);
        let all = bytes(&held.young) + bytes(&held.old);
        assert!((MAX_BYTES / 4..=MAX_BYTES).contains(&all), "{all}");
        drop(held);
        assert!(cache.get("999", now).is_some() && cache.get("0", now).is_none());
    }
}
