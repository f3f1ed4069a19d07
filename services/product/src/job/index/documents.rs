//! Writes documents, and finds those that differ from the database.

use super::Indexer;
use crate::search::engine::client::entries;
use crate::store::search::{self, Document};
use anyhow::{Context, Result, bail, ensure};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::time::{Duration, Instant};
use uuid::Uuid;

/// Products written at a time.
pub(super) const BATCH: usize = 200;
const COMPARED: usize = 1_000;
const COMPARISON_TIMEOUT: Duration = Duration::from_secs(10);
/// From the end of one comparison to the next.
const COMPARISON_PAUSE: Duration = Duration::from_secs(600);

impl Indexer<'_> {
    /// Whether more are due.
    pub(super) async fn write_pending(&mut self) -> Result<bool> {
        if self.pending_at.is_none_or(|at| at > Instant::now()) {
            return Ok(false);
        }
        let (ids, tokens, next_due) = search::due(self.pool, BATCH).await?;
        let next_due = if ids.len() >= BATCH {
            Some(Duration::ZERO)
        } else {
            next_due
        };
        self.pending_at = next_due.map(|delay| Instant::now() + delay);
        if ids.is_empty() {
            return Ok(false);
        }
        let (documents, more) = (search::documents(self.pool, &ids).await?, ids.len() >= BATCH);
        if let Some(live) = &self.progress.live {
            self.write(&live.name, &documents, !more).await?;
        }
        if let Some(building) = &self.progress.building
            && let Err(error) = self.write(&building.name, &documents, false).await
        {
            if self.progress.live.is_some() {
                // It must not hold up the one in use, which was just written.
                (self.progress.building, self.failed_at) = (None, Some(Instant::now()));
                self.rebuilds.with_label_values(&["failed"]).inc();
            }
            return Err(error);
        }
        search::settle(self.pool, self.holder, &ids, &tokens).await?;
        Ok(more)
    }

    /// In the place of a document that is refused comes one that says so, and that no search finds.
    pub(super) async fn write(&self, index: &str, documents: &[Document], refresh: bool) -> Result<()> {
        let markers = self.bulk(index, documents, refresh).await?;
        ensure!(
            self.bulk(index, &markers, refresh).await?.is_empty(),
            "{index} takes no documents: rebuild it"
        );
        Ok(())
    }

    /// Returns markers for those that were refused.
    async fn bulk(&self, index: &str, documents: &[Document], refresh: bool) -> Result<Vec<Document>> {
        let (mut lines, mut markers) = (String::new(), Vec::new());
        if documents.is_empty() {
            return Ok(markers);
        }
        for Document { id, version, body } in documents {
            let target = json!({"_id": id, "version": version, "version_type": "external_gte"});
            lines += &match body {
                Some(body) => format!("{}\n{body}\n", json!({"index": target})),
                None => format!("{}\n", json!({"delete": target})),
            };
        }
        let answer = self.client.bulk(index, lines, refresh).await?;
        for (at, document) in documents.iter().enumerate() {
            let item = &answer["items"][at];
            let outcome = item
                .get("index")
                .or(item.get("delete"))
                .context("an answer lacks a document")?;
            let Some(error) = outcome.get("error") else { continue };
            let is_refused = outcome["status"] == 400 && error["type"] != "index_closed_exception";
            let Some(body) = document.body.as_ref().filter(|_| is_refused) else {
                bail!("{index} cannot be written: {} {}", error["type"], error["reason"]);
            };
            tracing::error!(
                "search index: product {} is refused, and not found until it is changed: {}",
                document.id,
                error["reason"]
            );
            let body = Some(json!({"id": document.id, "digest": body["digest"], "refused": true}));
            markers.push(Document { body, ..*document });
        }
        Ok(markers)
    }

    pub(super) async fn note_seeded_stock(&mut self) -> Result<()> {
        let (through, items) = search::seeded_stock(self.pool, self.progress.stock_through).await?;
        self.add_pending(items).await?;
        self.progress.stock_through = Some(through);
        Ok(())
    }

    /// The next products, if it is time. Those that differ become pending.
    pub(super) async fn compare(&mut self) -> Result<()> {
        let (due, after) = self.comparison;
        let Some(live) = self.progress.live.as_ref().filter(|_| due <= Instant::now()) else {
            return Ok(());
        };
        let begun = Instant::now();
        let request = json!({
            "size": COMPARED, "sort": ["id"], "query": {"range": {"id": {"gt": after}}},
            "stored_fields": "_none_", "docvalue_fields": ["digest"], "track_total_hits": false,
        });
        let answer = self.client.search(&live.name, &request, COMPARISON_TIMEOUT).await?;
        let read = |hit: &Value| {
            let digest = hit["fields"]["digest"][0].as_str().unwrap_or_default();
            Some((hit["sort"][0].as_str()?.parse().ok()?, digest.to_owned()))
        };
        let indexed = Vec::from_iter(entries(&answer["hits"]["hits"]).filter_map(read));
        let pages = [indexed, search::digests(self.pool, after, COMPARED).await?];
        // Beyond the end of a full page, nothing is known of that side.
        let end = pages.iter().filter_map(|page| Some(page.get(COMPARED - 1)?.0)).min();
        let [indexed, wanted] = pages.map(BTreeSet::from_iter);
        let mut different = Vec::from_iter(indexed.symmetric_difference(&wanted).map(|(id, _)| *id));
        different.retain(|id| end.is_none_or(|end| *id <= end));
        self.add_pending(different).await?;
        // Searches need the same processors, so it takes a tenth of the time.
        let due = begun + begun.elapsed() * 10;
        self.comparison = end.map_or((Instant::now() + COMPARISON_PAUSE, Uuid::nil()), |end| (due, end));
        Ok(())
    }

    async fn add_pending(&self, items: Vec<Uuid>) -> Result<()> {
        if !items.is_empty() {
            let items = Vec::from_iter(items.into_iter().map(|item| (item, 0)));
            let mut transaction = self.pool.begin().await?;
            search::add_pending(&mut transaction, &items).await?;
            transaction.commit().await?;
        }
        Ok(())
    }
}
