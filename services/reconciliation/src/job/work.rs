//! The worker: a round every few seconds by the instance that holds the lease.

use super::scan::run_round;
use crate::check::Limits;
use crate::metrics::ReconciliationMetrics;
use crate::read::Sources;
use crate::store::lease;
use shop_kit_postgres::Time;
use std::time::Duration;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

const EVERY: Duration = Duration::from_secs(5);
const MAX_ROUND: Duration = Duration::from_secs(50);
/// Longer than a round may take.
const LEASE_SECONDS: f64 = 60.0;

pub async fn work(sources: Sources, limits: Limits, metrics: ReconciliationMetrics, stop: CancellationToken) {
    let holder = Uuid::now_v7();
    let mut tick = tokio::time::interval(EVERY);
    tick.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    loop {
        tokio::select! {
            () = stop.cancelled() => break,
            _ = tick.tick() => {}
        }
        let round = async {
            if lease::acquire(&sources.payments, holder, LEASE_SECONDS).await? {
                run_round(&sources, &limits, &metrics, Time::now().0.as_second()).await?;
            }
            metrics.update(&sources).await
        };
        // Ends before the lease does: another instance may begin then.
        match tokio::time::timeout(MAX_ROUND, round).await {
            Ok(Ok(())) => {}
            Ok(Err(error)) => tracing::warn!("round: {error}"),
            Err(_) => tracing::warn!("round: not done after {} s", MAX_ROUND.as_secs()),
        }
    }
    if let Err(error) = lease::release(&sources.payments, holder).await {
        tracing::info!("the lease is not released and will expire: {error}");
    }
}
