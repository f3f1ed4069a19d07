//! Metrics of the cache, by kind of entry.

use super::{Down, Entry, Kind};
use prometheus::{IntCounterVec, Opts, Registry};

#[derive(Clone)]
pub struct CacheMetrics {
    reads: IntCounterVec,
    loads: IntCounterVec,
    saved: IntCounterVec,
}

impl CacheMetrics {
    pub fn new(registry: &Registry) -> prometheus::Result<Self> {
        let counter = |name: &str, help: &str, labels: &[&str]| {
            let counter = IntCounterVec::new(Opts::new(name, help), labels)?;
            registry.register(Box::new(counter.clone()))?;
            Ok::<_, prometheus::Error>(counter)
        };
        Ok(Self {
            reads: counter(
                "shop_cache_reads_total",
                "Cache reads, by outcome: local (in-process hit), hit, negative (cached absence), miss or down.",
                &["cache", "outcome"],
            )?,
            loads: counter(
                "shop_database_reads_total",
                "Reads that required a database query.",
                &["cache"],
            )?,
            saved: counter(
                "shop_database_reads_saved_total",
                "Reads that were served from the cache or shared a concurrent database query.",
                &["cache"],
            )?,
        })
    }

    /// A read from Redis.
    pub(super) fn read(&self, kind: Kind, cached: &Result<Option<Entry>, Down>) {
        let outcome = match cached {
            Ok(Some(entry)) if entry.body.is_some() => "hit",
            Ok(Some(_)) => "negative",
            Ok(None) => "miss",
            Err(Down) => "down",
        };
        self.reads.with_label_values(&[kind.name(), outcome]).inc();
        if let Ok(Some(_)) = cached {
            self.saved(kind);
        }
    }

    pub(super) fn local_hit(&self, kind: Kind) {
        self.reads.with_label_values(&[kind.name(), "local"]).inc();
        self.saved(kind);
    }

    pub(super) fn saved(&self, kind: Kind) {
        self.saved.with_label_values(&[kind.name()]).inc();
    }

    pub(super) fn loaded(&self, kind: Kind) {
        self.loads.with_label_values(&[kind.name()]).inc();
    }
}
