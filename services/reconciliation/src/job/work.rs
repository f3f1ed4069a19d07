//! The worker: a round every few seconds by the instance that holds the lease, with a rest while nothing is to be done.

use super::rest::rest;
use super::scan::run_round;
use crate::check::Limits;
use crate::metrics::ReconciliationMetrics;
use crate::read::Sources;
use crate::store::lease;
use shop_kit_postgres::{StoreError, Time};
use std::time::Duration;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

const EVERY: Duration = Duration::from_secs(5);
const MAX_ROUND: Duration = Duration::from_secs(50);
/// Longer than a round may take.
const LEASE_SECONDS: f64 = 60.0;

pub async fn work(sources: Sources, limits: Limits, metrics: ReconciliationMetrics, stop: CancellationToken) {
    let holder = Uuid::now_v7();
    while !stop.is_cancelled() {
        let (begun, mut pause) = (Instant::now(), EVERY);
        // Ends before the lease does: another instance may begin then.
        match tokio::time::timeout(MAX_ROUND, round(&sources, &limits, &metrics, holder)).await {
            Ok(Ok(until_next)) => pause = until_next,
            Ok(Err(error)) => tracing::warn!("round: {error}"),
            Err(_) => tracing::warn!("round: not done after {} s", MAX_ROUND.as_secs()),
        }
        stop.run_until_cancelled(tokio::time::sleep_until(begun + pause)).await;
    }
    if let Err(error) = lease::release(&sources.payments, holder).await {
        tracing::info!("the lease is not released and will expire: {error}");
    }
}

/// Returns the time from the beginning of this round to the beginning of the next.
async fn round(
    sources: &Sources,
    limits: &Limits,
    metrics: &ReconciliationMetrics,
    holder: Uuid,
) -> Result<Duration, StoreError> {
    let mut pause = EVERY;
    if lease::acquire(&sources.payments, holder, LEASE_SECONDS).await? {
        let now_seconds = Time::now().0.as_second();
        if run_round(sources, limits, metrics, now_seconds).await? {
            pause = rest(sources, limits, now_seconds).await?.max(EVERY);
        }
    }
    if pause > EVERY {
        // Another instance would otherwise keep asking for the lease during the rest.
        lease::release(&sources.payments, holder).await?;
    }
    metrics.update(sources).await?;
    Ok(pause)
}
