//! Builds an index beside the one in use, switches to it, and removes what is left over.

use super::Indexer;
use super::documents::BATCH;
use crate::search::engine::layout;
use crate::store::search::{self, Index};
use anyhow::{Result, ensure};
use reqwest::Method;
use serde_json::{Map, Value, json};
use std::time::{Duration, Instant};
use uuid::Uuid;

/// An index is also red for a moment after its members have started.
const RED_GRACE: Duration = Duration::from_secs(60);

/// Each attempt holds up the index in use.
const PAUSE_AFTER_FAILURE: Duration = Duration::from_secs(120);

impl Indexer<'_> {
    /// Forgets those that cannot be used, so that [`Self::build`] makes another.
    pub(super) async fn check_indexes(&mut self) -> Result<()> {
        let (found, health) = (
            self.indexes().await?,
            self.client.get("_cluster/health?level=indices").await?,
        );
        let (alias, progress) = (self.client.alias(), &mut self.progress);
        let is_red = |index: &Index| health["indices"][&index.name]["status"] == "red";
        let any_is_red = progress.live.iter().chain(&progress.building).any(is_red);
        self.red_since = any_is_red.then(|| self.red_since.unwrap_or_else(Instant::now));
        let stays_red = self.red_since.is_some_and(|since| since.elapsed() > RED_GRACE);
        let in_use = Vec::from_iter(in_use(alias, &found));
        for (place, is_live) in [(&mut progress.live, true), (&mut progress.building, false)] {
            let Some(index) = place else { continue };
            let flaw = match found.get(&index.name) {
                None => "is missing",
                Some(_) if !layout::is_of_this_release(alias, &index.name) => "is of another release",
                Some(it) if layout::digest(it["mappings"].clone()) != index.mapping => {
                    progress.set_aside = Some(index.name.clone());
                    "has another mapping and is set aside"
                }
                Some(it) if it["settings"]["index"]["verified_before_close"] == "true" => "is closed",
                Some(_) if stays_red && is_red(index) => "is red",
                Some(_) if is_live && in_use != [&index.name] => "is not what the alias stands for",
                Some(_) => continue,
            };
            tracing::warn!("search index: {} {flaw}; a new one is built", index.name);
            self.rebuilds.with_label_values(&["failed"]).inc_by(u64::from(!is_live));
            *place = None;
        }
        let mut needed = in_use;
        needed.extend(self.progress.building.as_ref().map(|index| &index.name));
        needed.extend(&self.progress.set_aside);
        let is_left_over = |name: &&String| layout::is_of_any_release(alias, name) && !needed.contains(name);
        let left_over = Vec::from_iter(found.keys().filter(is_left_over).cloned());
        if self.progress != self.saved || !left_over.is_empty() {
            // This also shows that no later holder of the lease has made one of those that were found.
            self.save().await?;
        }
        for name in &left_over {
            if let Err(error) = self.client.delete(name).await {
                tracing::warn!("search index: {name} is left over: {error}");
            }
        }
        Ok(())
    }

    /// One step, if a new index is needed. Returns whether there are more.
    pub(super) async fn build(&mut self, rebuilds_asked: i64) -> Result<bool> {
        match (&self.progress.building, &self.progress.live) {
            (None, Some(live)) if live.rebuilds_asked == rebuilds_asked => return Ok(false),
            (None, Some(_)) if self.failed_at.is_some_and(|at| at.elapsed() < PAUSE_AFTER_FAILURE) => return Ok(false),
            (None, _) => self.begin(rebuilds_asked).await?,
            (Some(Index { name, .. }), _) => {
                let ids = search::published(self.pool, self.progress.built_through, BATCH).await?;
                self.write(name, &search::documents(self.pool, &ids).await?, false)
                    .await?;
                match ids.get(BATCH - 1) {
                    Some(last) => self.progress.built_through = *last,
                    None => self.switch(name.clone()).await?,
                }
            }
        }
        Ok(true)
    }

    async fn begin(&mut self, rebuilds_asked: i64) -> Result<()> {
        let name = layout::new_name(self.client.alias());
        let made = self
            .client
            .send(Method::PUT, &format!("{name}?timeout=10s"), &layout::definition())
            .await?;
        ensure!(
            made["shards_acknowledged"] == true,
            "no member takes a new index: see whether their volumes are full"
        );
        let mapping = layout::digest(self.client.get(&name).await?[&name]["mappings"].clone());
        tracing::info!("search index: building {name}");
        self.progress.built_through = Uuid::nil();
        self.progress.building = Some(Index {
            name,
            mapping,
            rebuilds_asked,
        });
        self.save().await
    }

    async fn switch(&mut self, name: String) -> Result<()> {
        self.client.get(&format!("{name}/_refresh")).await?;
        self.client.get(&format!("{name}/_flush")).await?;
        let (alias, found) = (self.client.alias(), self.indexes().await?);
        let mut actions = vec![json!({"add": {"index": name, "alias": alias}})];
        for old in Vec::from_iter(in_use(alias, &found).filter(|old| **old != name)) {
            let (kept, action) = match old == alias {
                true => (self.copy_namesake().await?, json!({"remove_index": {"index": old}})),
                false => (old.clone(), json!({"remove": {"index": old, "alias": alias}})),
            };
            if !layout::is_of_any_release(alias, old) {
                tracing::warn!("search index: {old} was not made by this shop, and is set aside as {kept}");
                self.progress.set_aside = Some(kept);
            }
            actions.push(action);
        }
        self.save().await?;
        self.client
            .send(Method::POST, "_aliases", &json!({"actions": actions}))
            .await?;
        tracing::info!("search index: {name} is in use");
        self.rebuilds.with_label_values(&["done"]).inc();
        self.progress.live = self.progress.building.take();
        self.comparison = (Instant::now(), Uuid::nil());
        self.save().await
    }

    /// An index that has the alias's name has to go, and cannot be renamed. Returns the name of its copy.
    async fn copy_namesake(&self) -> Result<String> {
        let alias = self.client.alias();
        let (copy, block) = (layout::new_name(alias), json!({"index.blocks.write": true}));
        self.client
            .send(Method::PUT, &format!("{alias}/_settings"), &block)
            .await?;
        let settings = json!({"settings": {"index.auto_expand_replicas": "0-2"}});
        let made = self
            .client
            .send(Method::PUT, &format!("{alias}/_clone/{copy}"), &settings)
            .await?;
        ensure!(
            made["shards_acknowledged"] == true,
            "the index {alias} is in the way and cannot be copied: delete it"
        );
        Ok(copy)
    }

    /// By name; also those that only have the alias.
    async fn indexes(&self) -> Result<Map<String, Value>> {
        let alias = self.client.alias();
        let found = self.client.get(&format!("{alias}*?expand_wildcards=all")).await?;
        Ok(serde_json::from_value(found)?)
    }
}

/// Those that a search reaches.
fn in_use<'a>(alias: &'a str, found: &'a Map<String, Value>) -> impl Iterator<Item = &'a String> {
    found
        .keys()
        .filter(move |name| *name == alias || found[*name]["aliases"].get(alias).is_some())
}
