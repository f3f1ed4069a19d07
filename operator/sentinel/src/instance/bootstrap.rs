//! Decides when Patroni may start on this member's volume. Only an interrupted bootstrap or clone is modified: Patroni would
//! run the partial database, or wait for manual action.
//! See docs/decisions/interrupted-startup.md and docs/decisions/deletion.md.

use super::api::{Api, annotation};
use super::volume::Volume;
use anyhow::{Context, Result, bail};
use reqwest::Method;
use serde_json::{Value, json};
use std::time::{Duration, Instant};

/// The time that other members get to appear, or to create the cluster's first database.
pub const WAIT_FOR_OTHERS: Duration = Duration::from_secs(60);
/// An addition to Patroni's sync record, which names no member while replication is asynchronous.
const LAST_PRIMARY: &str = "shop-operator.io/last-primary";
/// Absent until a member begins to create the cluster's database, then empty, and finally its system identifier.
const INITIALIZE: &str = "initialize";

pub struct Member<A> {
    pub api: A,
    pub volume: Volume,
    /// The name of the Patroni cluster.
    pub scope: String,
    /// The name of the pod.
    pub name: String,
    /// Whether the cluster's first database is a clone of the other region's.
    pub follows_other_region: bool,
}

/// What has to follow an inspection of the volume.
#[derive(Debug, PartialEq, Eq)]
enum Next {
    Start,
    Wait,
    /// Patroni waits for the member that began the bootstrap, so the record of that must be removed first.
    ReleaseBootstrap,
}

impl<A: Api> Member<A> {
    pub fn pod(&self) -> String {
        format!("pods/{}", self.name)
    }

    pub fn is_first(&self) -> bool {
        self.name.ends_with("-0")
    }

    fn record(&self, kind: &str) -> String {
        format!("endpoints/{}-{kind}", self.scope)
    }

    pub async fn cluster_has_database(&self) -> Result<bool> {
        let config = self.api.get(&self.record("config")).await?;
        Ok(annotation(&config, INITIALIZE).is_some_and(|identifier| !identifier.is_empty()))
    }

    /// Fails if the newest data is in another volume, and no other member has started the cluster within `patience`.
    pub async fn wait_for_turn(&self, patience: Duration) -> Result<()> {
        const UNTOUCHED: &str = "the database is left as it is";
        let (began, mut waited) = (Instant::now(), Duration::ZERO);
        loop {
            let config = self.api.get(&self.record("config")).await?;
            let has_files = !self.volume.entries().context(UNTOUCHED)?.is_empty();
            let has_data = has_files || self.volume.is_unfinished().context(UNTOUCHED)?;
            let sync = self.api.get(&self.record("sync")).await?;
            let others = self.newest_elsewhere(&config, &sync, has_data);
            if others.is_empty() {
                let next = self.repair(annotation(&config, INITIALIZE), waited >= patience);
                match next.context(UNTOUCHED)? {
                    Next::Start => return Ok(()),
                    Next::ReleaseBootstrap if self.release_bootstrap(&config).await? => return Ok(()),
                    Next::ReleaseBootstrap | Next::Wait => {}
                }
            } else if waited >= patience || others == [&self.name] {
                bail!(self.way_out(&others, has_files));
            }
            if waited.is_zero() {
                println!("waiting for the member that has the database or creates it");
            }
            tokio::time::sleep(Duration::from_secs(1)).await;
            waited = began.elapsed();
        }
    }

    /// The members that must have the newest data, unless this member has it. Like the volumes, Patroni's sync record
    /// outlives a deleted shop. Without it, the first member to start would lead, and the others would discard their data.
    fn newest_elsewhere<'a>(&self, config: &Value, sync: &'a Value, has_data: bool) -> Vec<&'a str> {
        let listed = |key| {
            let names = annotation(sync, key).unwrap_or_default().split(',');
            names.filter(|name| !name.is_empty())
        };
        let mut names = Vec::from_iter(listed("leader").chain(listed("sync_standby")));
        if annotation(config, "config").is_some() {
            // Patroni follows the record itself, but it would wait forever for data that was only in this volume.
            let is_lost = names == [&self.name] && !has_data;
            return if is_lost { names } else { Vec::new() };
        }
        if names.is_empty() {
            names.extend(listed(LAST_PRIMARY));
        }
        if has_data && names.contains(&self.name.as_str()) {
            names.clear();
        }
        names
    }

    /// The shop's condition quotes the first 160 characters of this message.
    fn way_out(&self, others: &[&str], has_files: bool) -> String {
        let (name, record) = (&self.name, format!("{}-sync", self.scope));
        let start_empty = format!("kubectl delete endpoints {record}, and create the shop again");
        if others == [name] {
            return format!("its volume is empty: data are lost. To start empty: {start_empty}");
        }
        let choice = if has_files {
            format!("If they are lost: kubectl annotate --overwrite endpoints {record} leader={name}")
        } else {
            format!("If no volume has data any more: {start_empty}")
        };
        format!("the newest data are in {}. {choice}", others.join(" and "))
    }

    /// `identifier` is the value of [`INITIALIZE`].
    fn repair(&self, identifier: Option<&str>, has_waited: bool) -> Result<Next> {
        let volume = &self.volume;
        let has_database = identifier.is_some_and(|identifier| !identifier.is_empty());
        if has_database {
            // A new clone needs the space.
            volume.remove_incomplete()?;
        }
        let (is_unfinished, entries) = (volume.is_unfinished()?, volume.entries()?);
        if entries.is_empty() {
            volume.mark_unfinished()?;
            return Ok(match (is_unfinished && identifier == Some(""), has_waited) {
                (false, _) => Next::Start,
                // Another member may be creating the database.
                (true, false) => Next::Wait,
                (true, true) => Next::ReleaseBootstrap,
            });
        }
        let is_partial_clone = volume.is_partial_clone(&entries)?;
        let is_partial = is_partial_clone || (is_unfinished && volume.is_partial_bootstrap(&entries, identifier)?);
        if !is_partial {
            if volume.is_unstarted_clone(&entries)? {
                volume.start_once_as_standby()?;
            }
            return Ok(Next::Start);
        }
        if has_database {
            volume.set_aside()?;
            return self.repair(identifier, has_waited);
        }
        let needs_local_source = is_partial_clone || (identifier.is_none() && !self.is_first());
        if needs_local_source && !self.follows_other_region {
            // The shop was recreated over its volumes, and the database may be in another member's.
            return Ok(Next::Wait);
        }
        // This member began the bootstrap, and its database has never served a client.
        volume.set_aside()?;
        Ok(identifier.map_or(Next::Start, |_| Next::ReleaseBootstrap))
    }

    /// Returns false if the record has changed since it was read.
    async fn release_bootstrap(&self, config: &Value) -> Result<bool> {
        let version = config["metadata"]["resourceVersion"].as_str();
        let version = version.context("Patroni's config record has no resourceVersion")?;
        let patch = json!({"metadata": {"resourceVersion": version, "annotations": {INITIALIZE: null}}});
        self.api.patch(&self.record("config"), &patch).await
    }

    /// Records that this member has become the primary.
    pub async fn record_primary(&self) -> Result<()> {
        // Patroni finds its records by their labels.
        let lock = self.api.get(&format!("endpoints/{}", self.scope)).await?;
        let labels = lock["metadata"].get("labels").context("the leader lock is missing")?;
        let (name, path) = (format!("{}-sync", self.scope), self.record("sync"));
        let record = json!({"metadata": {"name": name, "labels": labels, "annotations": {LAST_PRIMARY: self.name}}});
        if !self.api.patch(&path, &record).await?
            && self.api.send(Method::POST, "endpoints", Some(&record)).await?.is_none()
        {
            // Patroni has created the record in the meantime.
            self.api.patch(&path, &record).await?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests;
