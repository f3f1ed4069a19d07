//! The seed command: stock for named products, or for all published ones that never had any.

use crate::databases::Route;
use crate::stock_slots::slots_for;
use crate::store::change::{ChangeOutcome, set};
use crate::store::slot;
use anyhow::bail;
use shop_kit_postgres::{Batches, StoreError};
use uuid::Uuid;

const BATCH: u32 = 5_000;

/// Gives `quantity` to each published product that never had stock; returns how many that were.
pub async fn seed_catalogue(route: &Route, quantity: i32) -> Result<u64, StoreError> {
    let (mut batches, mut seeded, mut after) = (Batches::of_at_most(BATCH), 0, Uuid::nil());
    while let Some((count, last)) = batches.run(|size| seed_batch(route, quantity, after, size)).await? {
        (seeded, after) = (seeded + count, last);
    }
    Ok(seeded)
}

/// Returns the number of products that were seeded and the last one that was looked at, or `None` at the end.
async fn seed_batch(route: &Route, quantity: i32, after: Uuid, size: u32) -> Result<Option<(u64, Uuid)>, StoreError> {
    let products = slot::products_without_stock(&route.catalog, after, size.into()).await?;
    let Some(&last) = products.last() else { return Ok(None) };
    let mut seeded = 0;
    for (pool, products) in route.group(products, |product| *product)? {
        seeded += slot::seed(&pool, &products, quantity, slots_for(i64::from(quantity))).await?;
    }
    Ok(Some((seeded, last)))
}

/// Changes each of these to exactly `quantity` units on hand.
pub async fn set_products(route: &Route, products: &[Uuid], quantity: i32) -> anyhow::Result<()> {
    route.bring_products(products).await?;
    for product in products {
        let mut transaction = route.of_product(*product)?.begin().await?;
        match set(&mut transaction, *product, quantity).await? {
            ChangeOutcome::Done { .. } => transaction.commit().await?,
            ChangeOutcome::Reserved { free } => {
                bail!("product {product} cannot be set to {quantity}: only {free} are free")
            }
            ChangeOutcome::TooMany | ChangeOutcome::NoStock => bail!("product {product} cannot be set to {quantity}"),
        }
    }
    Ok(())
}
