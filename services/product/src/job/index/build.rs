//! Begins a new index when one is needed, and switches searches to it when it is ready. See docs/decisions/search-builds.md.

use super::Indexer;
use super::failures::Failures;
use super::indexes::in_use;
use super::prepare::Preparation;
use crate::search::engine::layout;
use crate::store::search::{Index, Progress, Tasks};
use crate::store::search_build;
use anyhow::{Context, Result, ensure};
use reqwest::{Method, StatusCode};
use serde_json::{Value, json};
use shop_kit_backoff::Backoff;
use std::time::{Duration, Instant};
use tokio::task::JoinSet;
use uuid::Uuid;

/// A build that fails, for example by filling a volume, can disturb the index in use each time.
const PAUSE_AFTER_FAILURE: Backoff = Backoff::new(Duration::from_secs(240), Duration::from_secs(6 * 3600));
/// Limits the last writes to the new index, during which the changes for the index in use wait.
const LAST_CATCH_UP: Duration = Duration::from_secs(4);

/// What the holder of the lease knows of builds, apart from its progress.
#[derive(Default)]
pub(super) struct Builds {
    /// Has at most one task, which ends with this value.
    preparation: JoinSet<Result<()>>,
    failed_preparations: Failures,
    failures: u32,
    paused_until: Option<Instant>,
    rebuilds_asked: i64,
}

impl Indexer<'_> {
    /// Takes the next step of a build, if one is needed and due.
    pub(super) async fn build(&mut self, tasks: &Tasks) -> Result<()> {
        if self.builds.rebuilds_asked != tasks.rebuilds_asked {
            (self.builds.rebuilds_asked, self.builds.paused_until) = (tasks.rebuilds_asked, None);
        }
        let Some(building) = &self.progress.building else {
            if !self.needs_build(tasks) {
                return Ok(());
            }
            return self.begin(tasks).await.inspect_err(|_| self.note_failed_build());
        };
        if building.rebuilds_asked != tasks.rebuilds_asked {
            tracing::info!("search index: {} is abandoned for another rebuild", building.name);
            self.abandon_build();
            // Deletes the index before the next one needs its room.
            return self.check_indexes().await;
        }
        let preparation = Preparation {
            client: self.client.clone(),
            pool: self.pool.clone(),
            content: self.content.clone(),
            holder: self.holder,
            index: building.name.clone(),
            live: self.progress.live.as_ref().map(|live| live.name.clone()),
        };
        if self.builds.preparation.is_empty() {
            self.builds.preparation.spawn(preparation.run());
        } else if let Some(prepared) = self.builds.preparation.try_join_next() {
            let switch = async {
                prepared??;
                let caught_up = tokio::time::timeout(LAST_CATCH_UP, preparation.catch_up()).await;
                caught_up.context("the new index takes the last changes too slowly")??;
                self.switch(&preparation.index).await
            };
            let switched = switch.await;
            return switched.inspect_err(|_| self.builds.failed_preparations.note(self.rebuilds));
        }
        Ok(())
    }

    fn needs_build(&self, tasks: &Tasks) -> bool {
        let Some(live) = &self.progress.live else { return true };
        let is_outdated = live.rebuilds_asked != tasks.rebuilds_asked
            || !layout::is_of_this_release(self.client.alias(), &live.name)
            || layout::is_outgrown(self.live_shards, tasks.products);
        // The volumes need room for only two indexes, so a replaced one has to go first.
        let mut waits = self.left_over.values().chain(&self.builds.paused_until);
        is_outdated && waits.all(|until| *until <= Instant::now())
    }

    /// Ends the preparation of the new index, and leaves the index to be deleted at once, because no search has used it.
    pub(super) fn abandon_build(&mut self) {
        (self.builds.preparation, self.builds.failed_preparations) = Default::default();
        if let Some(building) = self.progress.building.take() {
            self.left_over.insert(building.name, Instant::now());
        }
    }

    pub(super) fn note_failed_build(&mut self) {
        self.builds.failures += 1;
        self.builds.paused_until = Some(Instant::now() + PAUSE_AFTER_FAILURE.delay_after(self.builds.failures));
        self.rebuilds.with_label_values(&["failed"]).inc();
    }

    async fn begin(&mut self, tasks: &Tasks) -> Result<()> {
        let (name, shards) = (layout::new_name(self.client.alias()), layout::shards(tasks.products));
        let made = self.create(&name, shards).await?;
        ensure!(
            made["shards_acknowledged"] == true,
            "no member takes a new index: see whether their volumes are full"
        );
        let mapping = layout::digest(self.client.get(&name).await?[&name]["mappings"].clone());
        tracing::info!(shards, "search index: building {name}");
        let mut progress = self.progress.clone();
        progress.building = Some(Index {
            name,
            mapping,
            rebuilds_asked: tasks.rebuilds_asked,
        });
        let is_held = search_build::begin(self.pool, self.holder, &progress).await?;
        self.note_saved(is_held, progress)
    }

    /// An index is loaded faster without replicas. It has them from the start if no other index serves.
    async fn create(&self, name: &str, shards: i64) -> Result<Value> {
        let path = format!("{name}?timeout=10s");
        if self.progress.live.is_some() {
            let definition = layout::loading_definition(shards, false);
            match self.client.send(Method::PUT, &path, &definition).await {
                // A cluster with `cluster.routing.allocation.awareness.balance` requires a copy in each zone.
                Err(error) if error.status == Some(StatusCode::BAD_REQUEST) => {
                    tracing::info!("search index: {name} is refused without replicas: {error}");
                }
                made => return Ok(made?),
            }
        }
        let definition = layout::loading_definition(shards, true);
        Ok(self.client.send(Method::PUT, &path, &definition).await?)
    }

    async fn switch(&mut self, name: &str) -> Result<()> {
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
        self.finish_build().await?;
        // Starts the grace period of the replaced index, and reads the shards of the new one.
        self.check_indexes().await
    }

    /// Records that the alias stands for the new index.
    pub(super) async fn finish_build(&mut self) -> Result<()> {
        let progress = Progress {
            live: self.progress.building.clone(),
            building: None,
            ..self.progress.clone()
        };
        let is_held = search_build::finish(self.pool, self.holder, &progress).await?;
        self.note_saved(is_held, progress)?;
        if let Some(live) = &self.progress.live {
            tracing::info!("search index: {} is in use", live.name);
        }
        self.rebuilds.with_label_values(&["done"]).inc();
        self.builds = Builds::default();
        self.comparison = (Instant::now(), Uuid::nil());
        Ok(())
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
}
