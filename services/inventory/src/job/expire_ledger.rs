//! Deletes the old part of the stock ledger, in a shop that has chosen a retention period. See docs/retention.md.

use crate::databases::Databases;
use crate::store::expiry::{self, Cutoff};
use futures::future::join_all;
use shop_kit_postgres::{Pool, StoreError};
use shop_kit_process::run_periodically;
use shop_kit_wake::{Alarm, Job};
use std::num::NonZeroU16;
use std::time::Duration;
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

const EXPIRY: Job = Job::new("inventory.expire-ledger");
const INTERVAL: Duration = Duration::from_secs(600);

pub async fn work(databases: &Databases, keep_months: Option<NonZeroU16>, stop: &CancellationToken) {
    let Some(months) = keep_months else { return };
    let alarm = &Alarm::new(EXPIRY);
    let round = || async move {
        match alarm.is_owner() {
            true => expire(databases, months).await,
            false => Ok(()),
        }
    };
    let rounds = run_periodically("expiry of the stock ledger", INTERVAL, stop, round);
    stop.run_until_cancelled(rounds).await;
}

/// Does nothing during the transfer, which would copy the deleted rows again.
pub async fn expire(databases: &Databases, months: NonZeroU16) -> Result<(), StoreError> {
    let route = databases.route().await?;
    let Some(cutoff) = Cutoff::keeping(months).filter(|_| !route.is_in_transit()) else {
        return Ok(());
    };
    let orders_before = expiry::orders_before(&route.catalog).await?.min(cutoff.id);
    let expire_in = |pool: Pool| async move {
        let of_merchants = expire_changes(&pool, cutoff).await;
        of_merchants.and(expire_orders(&pool, cutoff, orders_before).await)
    };
    join_all(route.all().into_iter().map(expire_in))
        .await
        .into_iter()
        .collect()
}

async fn expire_changes(pool: &Pool, cutoff: Cutoff) -> Result<(), StoreError> {
    let (mut movement, mut change) = (0, Uuid::nil());
    while let Some(last) = paced(expiry::delete_merchant_movements(pool, cutoff, movement)).await? {
        movement = last;
    }
    while let Some(last) = paced(expiry::delete_changes(pool, cutoff, change)).await? {
        change = last;
    }
    Ok(())
}

async fn expire_orders(pool: &Pool, cutoff: Cutoff, orders_before: Uuid) -> Result<(), StoreError> {
    while paced(expiry::delete_other_months(pool, cutoff, orders_before)).await? {}
    for partition in expiry::partitions_before(pool, orders_before).await? {
        let Some(through) = partition.expired_through(pool, cutoff).await? else {
            continue;
        };
        if pool.shard().is_some() {
            let mut product = None;
            while let Some(last) = paced(partition.complete_balances(pool, product, through)).await? {
                product = Some(last);
            }
        }
        if paced(partition.remove(pool, cutoff, through)).await? {
            let (tier, table) = (&**pool.tier(), &partition.name);
            tracing::info!(tier, table, "the stock movements of a month were dropped");
        }
    }
    Ok(())
}

/// The first round can have years to delete. Resting as long as a step took leaves the database half of the time.
async fn paced<T>(step: impl Future<Output = T>) -> T {
    let begun = Instant::now();
    let result = step.await;
    sleep(begun.elapsed()).await;
    result
}
