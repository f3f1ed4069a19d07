//! Reads and counts the stock of products in whichever database has it.

use crate::databases::Route;
use crate::store::copy;
use crate::store::count::{self, Count};
use crate::store::movement::{self, Entry};
use crate::store::slot::{self, Level};
use futures::future::{join_all, try_join_all};
use shop_kit_postgres::{Pool, StoreError};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use uuid::Uuid;

/// `None` if the product never had stock.
pub async fn level(route: &Route, product: Uuid) -> Result<Option<Level>, StoreError> {
    match slot::level(&route.of_product(product)?, product).await? {
        None if route.is_in_transit() => slot::level(&route.catalog, product).await,
        level => Ok(level),
    }
}

/// Like [`slot::free`].
pub async fn free(route: &Route, products: &[Uuid]) -> Result<Vec<Option<i64>>, StoreError> {
    let read = |(pool, products): (Pool, Vec<Uuid>)| async move {
        let free = slot::free(&pool, &products).await?;
        let known = products
            .into_iter()
            .zip(free)
            .filter_map(|(product, free)| Some((product, free?)));
        Ok::<_, StoreError>(Vec::from_iter(known))
    };
    let groups = route.group(products.to_vec(), |product| *product)?;
    let mut known = BTreeMap::from_iter(try_join_all(groups.into_iter().map(read)).await?.concat());
    let missing = Vec::from_iter(products.iter().copied().filter(|product| !known.contains_key(product)));
    if route.is_in_transit() && !missing.is_empty() {
        known.extend(read((route.catalog.clone(), missing)).await?);
    }
    Ok(products.iter().map(|product| known.get(product).copied()).collect())
}

/// Like [`movement::list`].
pub async fn movements(
    route: &Route,
    product: Uuid,
    before: Option<i64>,
    limit: i64,
) -> Result<Vec<Entry>, StoreError> {
    let mut entries = movement::list(&route.of_product(product)?, product, before, limit).await?;
    if route.is_in_transit() {
        entries.extend(movement::list(&route.catalog, product, before, limit).await?);
        entries.sort_by_key(|entry| Reverse(entry.id));
        entries.dedup_by_key(|entry| entry.id);
        entries.truncate(limit.unsigned_abs() as usize);
    }
    Ok(entries)
}

/// Applies the counts in one transaction for each database. A database that fails does not keep the others from it.
pub async fn count(route: &Route, counts: &[Count]) -> Result<(), StoreError> {
    if let Some(shards) = route.incomplete_shards() {
        route
            .bring_products(&Vec::from_iter(counts.iter().map(|it| it.product)))
            .await?;
        let past = Vec::from_iter(counts.iter().filter_map(|it| Some((it.product, it.taken_at?))));
        if !past.is_empty() {
            copy::history_since(&route.catalog, shards, &past).await?;
        }
    }
    let apply = |(pool, counts): (Pool, Vec<Count>)| async move {
        match pool.shard() {
            Some(_) => pool.unless_away(count::apply(&pool, counts)).await,
            None => count::apply(&pool, counts).await,
        }
    };
    let groups = route.group(counts.to_vec(), |it| it.product)?;
    join_all(groups.into_iter().map(apply)).await.into_iter().collect()
}
