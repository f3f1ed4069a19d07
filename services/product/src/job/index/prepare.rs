//! Makes a loaded index ready for searches: current, replicated and warm. Every step can be repeated.

use super::bulk::{self, BATCH};
use crate::content::Content;
use crate::search::engine::{self, Client, layout};
use crate::store::document::documents;
use crate::store::search_build;
use anyhow::{Result, ensure};
use reqwest::Method;
use serde_json::Value;
use shop_kit_postgres::Pool;
use std::time::{Duration, Instant};
use tokio::time::sleep;
use uuid::Uuid;

const POLL: Duration = Duration::from_secs(1);
/// If no replica has been copied for this long, the missing ones cannot be assigned to a node.
const STALLED_AFTER: Duration = Duration::from_secs(60);

pub(super) struct Preparation {
    pub client: Client,
    pub pool: Pool,
    pub content: Content,
    pub holder: Uuid,
    pub index: String,
    /// The index in use.
    pub live: Option<String>,
}

impl Preparation {
    /// Waits for the load. It runs in a task of its own, so that it never delays the writes to the index in use.
    pub async fn run(self) -> Result<()> {
        let (client, index) = (&self.client, &self.index);
        while search_build::is_loaded(&self.pool, index).await? != Some(true) {
            sleep(POLL).await;
        }
        self.catch_up().await?;
        // A replica then starts from complete segments, and has no operations to replay.
        client.get(&format!("{index}/_flush")).await?;
        let (path, settings) = (format!("{index}/_settings"), layout::serving_settings());
        client.send(Method::PUT, &path, &settings).await?;
        self.wait_for_replicas().await?;
        self.catch_up().await?;
        if let Err(error) = engine::warm(client, &self.pool, index).await {
            tracing::warn!("search index: {index} is not warmed up: {error:#}");
        }
        self.catch_up().await
    }

    /// Writes the products that have changed since the build began, and makes all documents searchable.
    pub async fn catch_up(&self) -> Result<()> {
        let (client, pool, index) = (&self.client, &self.pool, &self.index);
        loop {
            let (ids, tokens) = search_build::changes(pool, BATCH).await?;
            if !ids.is_empty() {
                bulk::write(client, index, documents(pool, &self.content, &ids).await?, false).await?;
                search_build::settle_changes(pool, self.holder, &ids, &tokens).await?;
            }
            if ids.len() < BATCH {
                break;
            }
        }
        let refreshed = client.get(&format!("{index}/_refresh")).await?;
        let shards = &refreshed["_shards"];
        ensure!(shards["failed"] == 0, "{index} cannot be refreshed: {shards}");
        Ok(())
    }

    async fn wait_for_replicas(&self) -> Result<()> {
        let mut copied_at = Instant::now();
        loop {
            let health = self.client.get("_cluster/health?level=indices").await?;
            let new = &health["indices"][&self.index];
            if new["status"] == "green" {
                return Ok(());
            } else if new["initializing_shards"] != 0 {
                copied_at = Instant::now();
            } else if copied_at.elapsed() > STALLED_AFTER {
                let live = self.live.as_ref().map(|live| &health["indices"][live]);
                ensure!(
                    is_as_redundant(new, live),
                    "no node takes the missing shards of {}: see whether the nodes run and their volumes have room",
                    self.index
                );
                return Ok(());
            }
            sleep(POLL).await;
        }
    }
}

/// Whether an index that lacks replicas is still no worse than the one in use, judging by the health of both.
fn is_as_redundant(new: &Value, live: Option<&Value>) -> bool {
    let copies = |health: &Value| Some(health["active_shards"].as_f64()? / health["number_of_shards"].as_f64()?);
    new["status"] == "yellow" && copies(new) >= live.and_then(copies)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn an_index_that_lacks_replicas_never_replaces_a_more_redundant_one() {
        let health =
            |status, shards, active| json!({"status": status, "number_of_shards": shards, "active_shards": active});
        let new = health("yellow", 3, 6);
        assert!(!is_as_redundant(&new, Some(&health("green", 1, 3))));
        assert!(is_as_redundant(&new, Some(&health("yellow", 1, 2))));
        assert!(is_as_redundant(&new, None));
        assert!(!is_as_redundant(&health("red", 3, 6), None));
    }
}
