//! The guard of synchronous replication. In the active region it records at the witness which shards are in sync, and sets
//! their barriers accordingly. In the standby region it claims the next epoch when the active region is lost. It runs in
//! the link, so a cut link does not close the shop while the operator is down.

mod hearing;
mod pace;
mod rules;
mod shard;
#[cfg(test)]
mod tests;

use anyhow::{Context, Result};
use futures::future::{BoxFuture, join_all};
pub(crate) use hearing::Hearing;
use rules::{Facts, Leader};
use shard::Shard;
use shop_plan::datastore::region::Record;
use shop_plan::datastore::witness::{Reading, Ruling};
use sqlx::postgres::PgConnectOptions;
use std::collections::BTreeMap;
use std::time::{Duration, Instant};
use tokio::time::timeout;

/// For one request to the witness.
const WITNESS_LIMIT: Duration = Duration::from_secs(2);

/// A ruling, and the version of the object in which the witness keeps it.
#[derive(Clone, Debug)]
pub struct Stored {
    pub ruling: Ruling,
    pub resource_version: String,
}

/// A linearizable store for one ruling.
pub trait Witness: Send + Sync {
    fn read(&self) -> BoxFuture<'_, Result<Option<Stored>>>;

    /// Stores a ruling if the object still has this version, or is still missing. Returns false otherwise.
    fn replace<'a>(&'a self, resource_version: Option<&'a str>, ruling: &'a Ruling) -> BoxFuture<'a, Result<bool>>;
}

pub struct Guard {
    witness: Box<dyn Witness>,
    shards: BTreeMap<String, Shard>,
    failover_after: Duration,
    started: Instant,
    witness_up_since: Option<Instant>,
}

impl Guard {
    /// `shards` has a superuser's login to the database of each shard, by label.
    pub fn new(
        witness: Box<dyn Witness>,
        shards: BTreeMap<String, PgConnectOptions>,
        failover_after: Duration,
    ) -> Self {
        Self {
            witness,
            shards: shards.into_iter().map(|(label, it)| (label, Shard::new(it))).collect(),
            failover_after,
            started: Instant::now(),
            witness_up_since: None,
        }
    }

    /// Reads the leaders and the witness, and makes the changes that are due.
    pub(crate) async fn step(&mut self, own: &Record, hearing: &Hearing) -> Reading {
        let leaders = self.read_leaders(&own.region).await;
        let facts = Facts {
            own,
            peer: &hearing.peer(),
            leaders: &leaders,
            failover_after: self.failover_after,
            witness_uptime: self.witness_up_since.map(|it| it.elapsed()).unwrap_or_default(),
        };
        let reading = self.update_witness(&facts).await;
        self.witness_up_since = reading
            .is_ok()
            .then(|| self.witness_up_since.unwrap_or_else(Instant::now));
        let ruling = reading.as_ref().ok().and_then(Option::as_ref);
        let writes = self.shards.iter_mut().filter_map(|(label, shard)| {
            let setting = facts.setting(label, ruling)?;
            Some(async move {
                match (shard.write(&setting).await, &setting.standby) {
                    (Ok(false), _) => {}
                    (Ok(true), Some(standby)) => {
                        tracing::info!(shard = label, standby, "commits wait for the standby region")
                    }
                    (Ok(true), None) => tracing::warn!(shard = label, "commits do not wait for the standby region"),
                    (Err(error), _) => {
                        tracing::warn!(shard = label, error = format!("{error:#}"), "cannot set the barrier")
                    }
                }
            })
        });
        join_all(Vec::from_iter(writes)).await;
        reading.map_err(|error| format!("{error:#}"))
    }

    async fn read_leaders(&mut self, region: &str) -> BTreeMap<String, Leader> {
        let (started, mut reads) = (self.started, Vec::new());
        for (label, shard) in &mut self.shards {
            reads.push(async move { (label.clone(), shard.read(label, region, || started.elapsed()).await) });
        }
        join_all(reads).await.into_iter().collect()
    }

    /// Returns the newest ruling that the witness is known to have stored.
    async fn update_witness(&self, facts: &Facts<'_>) -> Result<Option<Ruling>> {
        let stored = timeout(WITNESS_LIMIT, self.witness.read())
            .await
            .context("no answer in time")??;
        let (found, version) = stored.map(|it| (it.ruling, it.resource_version)).unzip();
        let Some(next) = facts.next(found.as_ref()) else {
            return Ok(found);
        };
        let written = timeout(WITNESS_LIMIT, self.witness.replace(version.as_deref(), &next)).await;
        if !written.context("no answer to a write in time")?? {
            return Ok(found);
        }
        for (shard, reason) in found.iter().flat_map(|before| facts.given_up(before, &next)) {
            tracing::warn!(shard, reason, "the witness no longer records the shard as protected");
        }
        if found.is_none_or(|it| it.epoch != next.epoch) {
            tracing::warn!(epoch = next.epoch, "the witness has recorded this region as the writer");
        }
        Ok(Some(next))
    }
}
