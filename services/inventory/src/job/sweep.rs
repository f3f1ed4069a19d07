//! Releases the stock of orders that were not paid in time. One worker does so when the next reservation is due, and the
//! result is the same if several do.

use crate::databases::Databases;
use crate::decide::{Command, Outcome};
use crate::store::execute::{PartCommand, execute};
use crate::store::reservation;
use futures::future::join_all;
use prometheus::{IntGauge, Registry};
use shop_kit_backoff::Backoff;
use shop_kit_postgres::{Pool, StoreError};
use shop_kit_wake::{Alarm, Job};
use std::time::{Duration, Instant};
use tokio_util::sync::CancellationToken;

const EXPIRY: Job = Job::new("inventory.expiry");
/// Reservations in one statement, few enough that checkouts wait only briefly for their slots.
const BATCH: i64 = 50;
/// Reservations that become due within this time expire together.
const SHORTEST_SLEEP: Duration = Duration::from_secs(5);
/// A new reservation lasts much longer than this, so it needs no announcement.
const LONGEST_SLEEP: Duration = Duration::from_secs(60);
/// The other workers check this often, in case the owner is broken. Reconciliation reports a reservation only later.
const BACKUP_INTERVAL: Duration = Duration::from_secs(180);

/// Reservations that are due and still hold stock.
pub fn due_gauge(registry: &Registry) -> prometheus::Result<IntGauge> {
    let gauge = IntGauge::new(
        "shop_reservations_overdue",
        "Expired reservations that still hold stock.",
    )?;
    registry.register(Box::new(gauge.clone()))?;
    Ok(gauge)
}

pub async fn expire_until_stopped(databases: &Databases, overdue: &IntGauge, stop: &CancellationToken) {
    let (alarm, mut backoff) = (Alarm::new(EXPIRY), Backoff::new(SHORTEST_SLEEP, LONGEST_SLEEP));
    let mut checked_at: Option<Instant> = None;
    loop {
        let delay = if alarm.is_owner() || checked_at.is_none_or(|at| at.elapsed() >= BACKUP_INTERVAL) {
            checked_at = Some(Instant::now());
            match expire_due(databases, overdue).await {
                Ok(delay) => {
                    backoff.reset();
                    delay
                }
                Err(error) => {
                    tracing::warn!("expiry of reservations: {error}");
                    backoff.next_delay()
                }
            }
        } else {
            overdue.set(0);
            LONGEST_SLEEP
        };
        if stop.run_until_cancelled(tokio::time::sleep(delay)).await.is_none() {
            return;
        }
    }
}

/// Returns the time until the next check. This takes one statement in each database in which nothing is due.
pub async fn expire_due(databases: &Databases, overdue: &IntGauge) -> Result<Duration, StoreError> {
    let route = databases.route().await?;
    let expire_in = |pool: Pool| async move {
        let mut count = 0;
        let delay = expire_due_in(&pool, &mut count).await;
        (count, delay)
    };
    let results = join_all(route.all().into_iter().map(expire_in)).await;
    overdue.set(results.iter().map(|(count, _)| count).sum());
    // The transfer brings reservations that may be due already.
    let longest = if route.is_in_transit() {
        SHORTEST_SLEEP
    } else {
        LONGEST_SLEEP
    };
    results
        .into_iter()
        .try_fold(longest, |shortest, (_, delay)| Ok(shortest.min(delay?)))
}

async fn expire_due_in(pool: &Pool, overdue: &mut i64) -> Result<Duration, StoreError> {
    let mut expiry = reservation::expiry(pool).await?;
    if expiry.overdue > 0 {
        // The gauge keeps this value if the expiry fails.
        *overdue = expiry.overdue;
        expire(pool).await?;
        expiry = reservation::expiry(pool).await?;
    }
    *overdue = expiry.overdue;
    let delay = expiry.next_in.unwrap_or(LONGEST_SLEEP);
    Ok(delay.clamp(SHORTEST_SLEEP, LONGEST_SLEEP))
}

/// Expires all reservations that are due, and returns how many this call has expired.
pub async fn expire(pool: &Pool) -> Result<usize, StoreError> {
    let mut expired = 0;
    loop {
        let due = reservation::due(pool, BATCH).await?;
        if due.is_empty() {
            return Ok(expired);
        }
        let command = |(order, part)| PartCommand {
            part,
            command: Command::Expire { order },
        };
        let commands = Vec::from_iter(due.into_iter().map(command));
        let outcomes = execute(pool, commands.as_slice()).await?;
        expired += outcomes.iter().filter(|outcome| **outcome == Outcome::Released).count();
    }
}
