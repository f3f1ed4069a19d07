//! The seed command: stock for named products, or for all published ones that never had any.

use crate::databases::Route;
use crate::stock_slots::slots_for;
use crate::store::change::{ChangeOutcome, set};
use crate::store::slot;
use anyhow::bail;
use shop_kit_postgres::StoreError;
use uuid::Uuid;

const BATCH: i64 = 5_000;

/// Gives `quantity` to each published product that never had stock; returns how many that were.
pub async fn seed_catalogue(route: &Route, quantity: i32) -> Result<u64, StoreError> {
    let (mut seeded, mut after) = (0, Uuid::nil());
    loop {
        let products = slot::products_without_stock(&route.catalog, after, BATCH).await?;
        let Some(last) = products.last() else { return Ok(seeded) };
        after = *last;
        for (pool, products) in route.group(products, |product| *product)? {
            seeded += slot::seed(&pool, &products, quantity, slots_for(i64::from(quantity))).await?;
        }
    }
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
