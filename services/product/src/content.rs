//! Completes what the catalogue has of a product with what was moved to the database `content`.
//! See docs/decisions/content-database.md.

use crate::store::content::{Reference, shard, transfer};
use crate::store::{history, product};
use futures::future::try_join_all;
use shop_contract::api::product::{CatalogProduct, Revision};
use shop_kit_postgres::{Pool, ProductShardSettings, ShardedPool, StoreError};
use std::collections::{BTreeMap, HashMap};
use std::time::Duration;
use uuid::Uuid;

/// How long a list waits for its descriptions. It needs most shards, and is still useful without them.
const LIST_TIMEOUT: Duration = Duration::from_secs(1);

/// How long an edit waits for a description while it holds a connection to the catalogue, which checkouts need too.
const LOCKED_TIMEOUT: Duration = Duration::from_secs(1);
const TIER: &str = "postgres/content";

/// A product as the catalogue has it.
#[derive(Clone, Debug)]
pub struct Stored {
    /// Its description is empty if there is a `digest`.
    pub product: CatalogProduct,
    pub digest: Option<Vec<u8>>,
}

/// The default is a shop without the database. Cloning shares the connections.
#[derive(Clone, Default)]
pub struct Content {
    shards: Option<ShardedPool>,
}

impl Content {
    /// Must be called inside a runtime.
    pub fn open(settings: Option<&ProductShardSettings>) -> Self {
        Self {
            shards: settings.map(ProductShardSettings::open),
        }
    }

    pub fn shards(&self) -> Result<&ShardedPool, StoreError> {
        self.shards.as_ref().ok_or_else(|| StoreError::Unavailable {
            tier: TIER.into(),
            detail: "this process was started without the database".to_owned(),
        })
    }

    /// The shards, if they may have rows. Before the transfer, they do not even have tables.
    pub async fn shards_in_use(&self, catalog: &Pool) -> Result<Option<&ShardedPool>, StoreError> {
        match &self.shards {
            Some(shards) => Ok(transfer::read(catalog).await?.map(|_| shards)),
            None => Ok(None),
        }
    }

    /// Runs `work` in each shard with the items that belong there, and again in the new shards if resharding intervenes.
    pub(crate) async fn in_shards<I, T, F>(
        &self,
        items: &[I],
        product_of: impl Fn(&I) -> Uuid,
        work: impl Fn(Pool, Vec<I>) -> F,
    ) -> Result<Vec<T>, StoreError>
    where
        I: Clone,
        F: Future<Output = Result<Vec<T>, StoreError>>,
    {
        if items.is_empty() {
            return Ok(Vec::new());
        }
        let shards = self.shards()?;
        loop {
            let generation = shards.generation();
            let groups = shards.group_by_id(items.to_vec(), &product_of)?;
            let calls = Vec::from_iter(groups.into_iter().map(|(shard, items)| work(shard.pool, items)));
            let found = try_join_all(calls).await;
            if shards.generation() == generation {
                return Ok(found?.into_iter().flatten().collect());
            }
        }
    }

    /// A text that its shard has lost is logged and left out, so that the product can still be sold and edited.
    pub(crate) async fn descriptions(&self, wanted: &[Reference]) -> Result<HashMap<Reference, String>, StoreError> {
        let found = self.in_shards(wanted, |it| it.product, shard::descriptions).await?;
        let found = HashMap::from_iter(found);
        for Reference { product, .. } in wanted.iter().filter(|it| !found.contains_key(*it)) {
            tracing::error!(%product, "the description is missing from the database content");
        }
        Ok(found)
    }

    /// The products with their descriptions, in the same order.
    pub async fn complete(&self, stored: Vec<Stored>) -> Result<Vec<CatalogProduct>, StoreError> {
        let texts = self.descriptions(&references(&stored)).await?;
        Ok(with_texts(stored, &texts))
    }

    /// Like [`Content::complete`], for a caller that has locked the products.
    pub async fn complete_locked(&self, stored: Vec<Stored>) -> Result<Vec<CatalogProduct>, StoreError> {
        let completed = tokio::time::timeout(LOCKED_TIMEOUT, self.complete(stored)).await;
        completed.map_err(|_| StoreError::Unavailable {
            tier: TIER.into(),
            detail: "the product's shard does not answer".to_owned(),
        })?
    }

    /// Waits until the shard of a product answers, so that an edit spends a failover here and not in its transaction.
    pub async fn wait_for_shard(&self, catalog: &Pool, product: Uuid) -> Result<(), StoreError> {
        if self.shards.is_some() {
            product::find(catalog, self, &[product]).await?;
        }
        Ok(())
    }

    /// Like [`Content::complete`], but the inner error is a product whose description is lost.
    pub async fn complete_strictly(
        &self,
        stored: Vec<Stored>,
    ) -> Result<Result<Vec<CatalogProduct>, Uuid>, StoreError> {
        let wanted = references(&stored);
        let texts = self.descriptions(&wanted).await?;
        let lost = wanted.iter().find(|it| !texts.contains_key(*it));
        Ok(lost.map_or_else(|| Ok(with_texts(stored, &texts)), |it| Err(it.product)))
    }

    /// Like [`Content::complete`], but leaves the descriptions out if a shard fails or is slow. Returns whether it did.
    pub async fn complete_list(&self, stored: Vec<Stored>) -> (Vec<CatalogProduct>, bool) {
        match tokio::time::timeout(LIST_TIMEOUT, self.descriptions(&references(&stored))).await {
            Ok(Ok(texts)) => return (with_texts(stored, &texts), false),
            Ok(Err(error)) => tracing::warn!("a list lacks its descriptions: {error}"),
            Err(_) => tracing::warn!("a list lacks its descriptions: the database content is slow"),
        }
        (with_texts(stored, &HashMap::new()), true)
    }

    /// The history of a product from both databases: newest first, each revision with its position.
    pub async fn history(
        &self,
        catalog: &Pool,
        product: Uuid,
        before: i64,
        limit: i64,
    ) -> Result<Vec<(i64, Revision)>, StoreError> {
        // A revision leaves the catalogue only after it has reached the shard, so reading in this order misses none.
        let recent = history::list(catalog, "product_revisions", product, before, limit).await?;
        let Some(shards) = self.shards_in_use(catalog).await? else {
            return Ok(recent);
        };
        let shard = shards.of_key(product.as_bytes())?.pool;
        let moved = history::list(&shard, "content_revisions", product, before, limit).await?;
        let all = BTreeMap::from_iter(moved.into_iter().chain(recent));
        Ok(all.into_iter().rev().take(limit as usize).collect())
    }
}

impl Stored {
    fn reference(&self) -> Option<Reference> {
        let product = self.product.id;
        self.digest.clone().map(|digest| Reference { product, digest })
    }
}

fn references(stored: &[Stored]) -> Vec<Reference> {
    stored.iter().filter_map(Stored::reference).collect()
}

fn with_texts(stored: Vec<Stored>, texts: &HashMap<Reference, String>) -> Vec<CatalogProduct> {
    let complete = |mut it: Stored| {
        if let Some(text) = it.reference().and_then(|reference| texts.get(&reference)) {
            it.product.description.clone_from(text);
        }
        it.product
    };
    stored.into_iter().map(complete).collect()
}
