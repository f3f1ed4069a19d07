//! Checks the engine's indexes, and removes those that are left over.

use super::Indexer;
use crate::search::engine::layout;
use crate::store::search::Index;
use crate::store::search_build;
use anyhow::Result;
use serde_json::{Map, Value};
use std::time::{Duration, Instant};

/// An index is also red for a moment after its members have started.
const RED_GRACE: Duration = Duration::from_secs(60);
/// A new index without replicas is red whenever a member restarts, and may hold hours of loading.
const RED_GRACE_OF_BUILD: Duration = Duration::from_secs(900);
/// A replaced index is kept for this long, which is much longer than a search that has begun on it may take.
const DELETION_GRACE: Duration = Duration::from_secs(30);

impl Indexer<'_> {
    /// Forgets those that cannot be used, so that [`Self::build`] makes another.
    pub(super) async fn check_indexes(&mut self) -> Result<()> {
        let (found, health) = (
            self.indexes().await?,
            self.client.get("_cluster/health?level=indices").await?,
        );
        let in_use = Vec::from_iter(in_use(self.client.alias(), &found));
        if (self.progress.building.as_ref()).is_some_and(|index| in_use == [&index.name]) {
            // The switch was interrupted after the alias had moved.
            self.finish_build().await?;
        }
        self.red_since
            .retain(|name, _| health["indices"][name]["status"] == "red");
        if let Some(live) = self.progress.live.clone() {
            let flaw = self.flaw(&live, found.get(&live.name), &health, RED_GRACE);
            let is_elsewhere = in_use != [&live.name];
            if let Some(flaw) = flaw.or(is_elsewhere.then_some("is not what the alias stands for")) {
                tracing::warn!("search index: {} {flaw}; a new one is built", live.name);
                self.progress.live = None;
            } else {
                let shards = health["indices"][&live.name]["number_of_shards"].as_i64();
                self.live_shards = shards.unwrap_or(self.live_shards);
            }
        }
        if let Some(building) = self.progress.building.clone()
            && let Some(flaw) = self
                .flaw_of_build(&building, found.get(&building.name), &health)
                .await?
        {
            tracing::warn!("search index: {} {flaw}; a new one is built", building.name);
            self.abandon_build();
            self.note_failed_build();
        }
        self.remove_left_over(&found, in_use).await
    }

    fn flaw(&mut self, index: &Index, found: Option<&Value>, health: &Value, grace: Duration) -> Option<&'static str> {
        let stays_red = health["indices"][&index.name]["status"] == "red" && {
            let since = self.red_since.entry(index.name.clone()).or_insert_with(Instant::now);
            since.elapsed() > grace
        };
        Some(match found {
            None => "is missing",
            Some(_) if !layout::can_serve(self.client.alias(), &index.name) => "is of another release",
            Some(it) if layout::digest(it["mappings"].clone()) != index.mapping => {
                self.progress.set_aside = Some(index.name.clone());
                "has another mapping and is set aside"
            }
            Some(it) if it["settings"]["index"]["verified_before_close"] == "true" => "is closed",
            Some(_) if stays_red => "is red",
            Some(_) => return None,
        })
    }

    async fn flaw_of_build(
        &mut self,
        index: &Index,
        found: Option<&Value>,
        health: &Value,
    ) -> Result<Option<&'static str>> {
        let has_live = self.progress.live.is_some();
        if let Some(flaw) = self.flaw(index, found, health, RED_GRACE_OF_BUILD) {
            return Ok(Some(flaw));
        }
        let is_full = found.is_some_and(|it| it["settings"]["index"]["blocks"]["read_only_allow_delete"] == "true");
        Ok(if !layout::is_of_this_release(self.client.alias(), &index.name) {
            Some("is of another release")
        } else if is_full && has_live {
            // A full volume also blocks the writes to the index in use.
            Some("has filled a volume, which needs room for two indexes")
        } else if search_build::is_loaded(self.pool, &index.name).await?.is_none() {
            Some("is unknown to the database")
        } else {
            None
        })
    }

    async fn remove_left_over(&mut self, found: &Map<String, Value>, in_use: Vec<&String>) -> Result<()> {
        let mut needed = in_use;
        needed.extend(self.progress.building.as_ref().map(|index| &index.name));
        needed.extend(&self.progress.set_aside);
        let alias = self.client.alias();
        let is_left_over = |name: &&String| layout::is_of_any_release(alias, name) && !needed.contains(name);
        let with_time = |name: &String| {
            let known = self.left_over.get(name).copied();
            (name.clone(), known.unwrap_or_else(|| Instant::now() + DELETION_GRACE))
        };
        self.left_over = found.keys().filter(is_left_over).map(with_time).collect();
        if self.progress != self.saved || !self.left_over.is_empty() {
            // This shows that no later holder of the lease has made one of those that were found. It also ends a build of
            // an earlier release, whose index gets no more changes.
            self.save().await?;
        }
        for (name, due) in &self.left_over {
            if *due <= Instant::now()
                && let Err(error) = self.client.delete(name).await
            {
                tracing::warn!("search index: {name} is left over: {error}");
            }
        }
        Ok(())
    }

    /// By name; also those that only have the alias.
    pub(super) async fn indexes(&self) -> Result<Map<String, Value>> {
        let alias = self.client.alias();
        let found = self.client.get(&format!("{alias}*?expand_wildcards=all")).await?;
        Ok(serde_json::from_value(found)?)
    }
}

/// Those that a search reaches.
pub(super) fn in_use<'a>(alias: &'a str, found: &'a Map<String, Value>) -> impl Iterator<Item = &'a String> {
    found
        .keys()
        .filter(move |name| *name == alias || found[*name]["aliases"].get(alias).is_some())
}
