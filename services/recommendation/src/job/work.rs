//! The worker: a consumer for recommendations, one for analytics, and the sweep, until told to stop.

use crate::job::analytics::AnalyticsHandler;
use crate::job::purchases::{PurchaseHandler, Unpruned};
use crate::job::sweep::{EVERY, sweep};
use shop_contract::event::{ANALYTICS_WORK, RECOMMENDATION_WORK};
use shop_kit_events::{Broker, Consumer, EventMetrics};
use shop_kit_postgres::Pool;
use shop_kit_process::run_periodically;
use tokio_util::sync::CancellationToken;

pub async fn work(pool: Pool, broker: Broker, metrics: EventMetrics, stop: CancellationToken) {
    let unpruned = Unpruned::default();
    let purchases = PurchaseHandler {
        pool: pool.clone(),
        unpruned: unpruned.clone(),
    };
    let analytics = AnalyticsHandler { pool: pool.clone() };
    let purchases = Consumer::new(RECOMMENDATION_WORK, broker.clone(), purchases, stop.clone());
    let analytics = Consumer::new(ANALYTICS_WORK, broker, analytics, stop.clone());
    // After midnight it has a whole day to remove.
    let sweep = || async {
        stop.run_until_cancelled(sweep(&pool, unpruned.take()))
            .await
            .unwrap_or(Ok(()))
    };
    tokio::join!(
        purchases.metrics(metrics.clone()).linger().run(),
        analytics.metrics(metrics).linger().run(),
        run_periodically("sweep", EVERY, &stop, sweep),
    );
}
