//! The worker: a consumer for recommendations, one for analytics, the sweep, and what a stream adds, until told to stop.

use crate::databases::{Databases, Route};
use crate::job::analytics::AnalyticsHandler;
use crate::job::projection::{AnalyticsProjection, TOPICS};
use crate::job::purchases::{PurchaseHandler, Unpruned};
use crate::job::sweep::{PRUNE_EVERY, SWEEP_EVERY, prune, sweep};
use crate::job::{mirror, training};
use shop_contract::event::{ANALYTICS_WORK, RECOMMENDATION_WORK};
use shop_kit_events::{Broker, Consumer, EventMetrics};
use shop_kit_postgres::Pool;
use shop_kit_process::run_periodically;
use tokio_util::sync::CancellationToken;

pub async fn work(databases: Databases, broker: Broker, metrics: EventMetrics, stop: CancellationToken) {
    let unpruned = Unpruned::default();
    let purchases = PurchaseHandler {
        databases: databases.clone(),
        unpruned: unpruned.clone(),
    };
    let analytics = AnalyticsHandler {
        databases: databases.clone(),
    };
    let purchases = Consumer::new(RECOMMENDATION_WORK, broker.clone(), purchases, stop.clone());
    let analytics = Consumer::new(ANALYTICS_WORK, broker.clone(), analytics, stop.clone());
    let jobs = |route, stop| run_jobs(route, &databases.catalog, &broker, &metrics, &unpruned, stop);
    tokio::join!(
        Box::pin(databases.run_job(&stop, jobs)),
        stop.run_until_cancelled(databases.follow()),
        purchases.metrics(metrics.clone()).linger().run(),
        analytics.metrics(metrics.clone()).linger().run(),
    );
}

/// The jobs that start again when the tables change their database.
async fn run_jobs(
    route: Route,
    catalog: &Pool,
    broker: &Broker,
    metrics: &EventMetrics,
    unpruned: &Unpruned,
    stop: CancellationToken,
) {
    let pool = &route.pool;
    let prune = || async {
        stop.run_until_cancelled(prune(pool, unpruned.take()))
            .await
            .unwrap_or(Ok(()))
    };
    // After midnight it has a whole day to remove.
    let sweep = || async { stop.run_until_cancelled(sweep(pool)).await.unwrap_or(Ok(())) };
    let streamed = async {
        let Some(stream) = &broker.stream else { return };
        tokio::join!(
            stream.follow(
                "analytics",
                &TOPICS,
                pool,
                "recommendation",
                &AnalyticsProjection,
                metrics,
                &stop
            ),
            training::work(pool, stream, &stop),
        );
    };
    let mirrored = async {
        if route.catalog.is_some() {
            stop.run_until_cancelled(mirror::run(pool, catalog)).await;
        }
    };
    tokio::join!(
        Box::pin(streamed),
        Box::pin(mirrored),
        run_periodically("pruning", PRUNE_EVERY, &stop, prune),
        run_periodically("sweep", SWEEP_EVERY, &stop, sweep),
    );
}
