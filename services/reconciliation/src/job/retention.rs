//! Tells `payment` and `inventory` which orders no longer need their payments and stock movements, and deletes this service's
//! own old records in a shop that has chosen a retention period. See docs/retention.md.
//!
//! Those services cannot read the orders. If they deleted the rows of an order that is still checked, the order would look
//! unpaid or unclaimed, and a repair would claim its stock a second time.

use crate::read::Sources;
use crate::store::expiry;
use shop_kit_postgres::month::Month;
use shop_kit_postgres::{Pool, StoreError, Time};
use std::num::NonZeroU16;
use std::time::Duration;
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

const INTERVAL: Duration = Duration::from_secs(3600);

/// Needs no lease, because a round is safe to repeat and to run twice at once.
pub async fn work(sources: &Sources, keep_months: Option<NonZeroU16>, stop: &CancellationToken) {
    let rounds = async {
        loop {
            if let Err(error) = round(sources, keep_months).await {
                tracing::warn!("the retention of old records will be checked again in an hour: {error}");
            }
            sleep(INTERVAL).await;
        }
    };
    stop.run_until_cancelled(rounds).await;
}

/// Changes nothing unless every shard of `orders` answers.
pub async fn round(sources: &Sources, keep_months: Option<NonZeroU16>) -> Result<(), StoreError> {
    // The months are read first, because an order can be found lost only while its month is attached.
    let attached = sources.first_attached_order().await?;
    let unresolved = expiry::oldest_unresolved(&sources.payments).await?;
    let orders_before = unresolved.map_or(attached, |order| order.min(attached));
    let for_payments = expiry::set_orders_before(&sources.payments, "payment_retention", orders_before).await;
    let for_stock = expiry::set_orders_before(&sources.catalog, "stock_retention", orders_before).await;
    if let Some((first_id, cutoff)) = keep_months.and_then(oldest_kept) {
        expire(&sources.payments, first_id, cutoff, orders_before).await?;
    }
    for_payments.and(for_stock)
}

/// Rests half of the time.
async fn expire(pool: &Pool, first_id: Uuid, cutoff: Time, orders_before: Uuid) -> Result<(), StoreError> {
    let (mut after, mut begun) = (Uuid::nil(), Instant::now());
    while let Some(last) = expiry::delete_audit(pool, after, first_id).await? {
        sleep(begun.elapsed()).await;
        (after, begun) = (last, Instant::now());
    }
    while expiry::delete_lost_orders(pool, cutoff, orders_before).await? {
        sleep(begun.elapsed()).await;
        begun = Instant::now();
    }
    Ok(())
}

/// The first ID and the start of the oldest month that is kept. Returns `None` if that month is before 1970.
fn oldest_kept(months: NonZeroU16) -> Option<(Uuid, Time)> {
    let month = Month::of(Time::now().0).plus(-i32::from(months.get()));
    Some((*month.ids()?.start(), Time(format!("{month}T00:00:00Z").parse().ok()?)))
}
