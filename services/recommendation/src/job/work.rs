//! The worker: a consumer for recommendations, one for analytics, the sweep, and what a stream adds, until told to stop.

use crate::job::analytics::AnalyticsHandler;
use crate::job::projection::{AnalyticsProjection, TOPICS};
use crate::job::purchases::{PurchaseHandler, Unpruned};
use crate::job::sweep::{EVERY, sweep};
use crate::job::training::{LOOK_EVERY, learn, train_if_due};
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
    let analytics = Consumer::new(ANALYTICS_WORK, broker.clone(), analytics, stop.clone());
    // After midnight it has a whole day to remove.
    let sweep = || async {
        stop.run_until_cancelled(sweep(&pool, unpruned.take()))
            .await
            .unwrap_or(Ok(()))
    };
    let streamed = async {
        let Some(stream) = &broker.stream else { return };
        let train = || train_if_due(&pool, learn(stream), &stop);
        tokio::join!(
            stream.follow(
                "analytics",
                &TOPICS,
                &pool,
                "recommendation",
                &AnalyticsProjection,
                &metrics,
                &stop
            ),
            run_periodically("training", LOOK_EVERY, &stop, train),
        );
    };
    tokio::join!(
        Box::pin(streamed),
        purchases.metrics(metrics.clone()).linger().run(),
        analytics.metrics(metrics.clone()).linger().run(),
        run_periodically("sweep", EVERY, &stop, sweep),
    );
}
