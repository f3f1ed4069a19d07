//! Writes the pending products to the index in use, and finds those that differ from the database.

use super::Indexer;
use super::bulk::{self, BATCH};
use crate::search::engine::client::entries;
use crate::store::document::documents;
use crate::store::search;
use anyhow::Result;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::time::{Duration, Instant};
use uuid::Uuid;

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
        let more = ids.len() >= BATCH;
        if let Some(live) = &self.progress.live {
            bulk::write(
                self.client,
                &live.name,
                documents(self.pool, self.content, &ids).await?,
                !more,
            )
            .await?;
        }
        search::settle(self.pool, self.holder, &ids, &tokens).await?;
        Ok(more)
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
        let wanted = search::digests(self.pool, after, COMPARED).await?;
        // The engine visits every ID in the range, however few it returns, so the range ends where the database's page does.
        let through = wanted.get(COMPARED - 1).map_or(Uuid::max(), |(id, _)| *id);
        let request = json!({
            "size": COMPARED, "sort": ["id"], "query": {"range": {"id": {"gt": after, "lte": through}}},
            "stored_fields": "_none_", "docvalue_fields": ["digest"], "track_total_hits": false,
        });
        let answer = self.client.search(&live.name, &request, COMPARISON_TIMEOUT).await?;
        let read = |hit: &Value| {
            let digest = hit["fields"]["digest"][0].as_str().unwrap_or_default();
            Some((hit["sort"][0].as_str()?.parse().ok()?, digest.to_owned()))
        };
        let indexed = Vec::from_iter(entries(&answer["hits"]["hits"]).filter_map(read));
        let pages = [indexed, wanted];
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
