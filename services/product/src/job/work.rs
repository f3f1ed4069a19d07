//! The worker: the relay, the consumer that refreshes the cache, imports, the backfill of search data, and the sweep.

use crate::cache::Cache;
use crate::content::Content;
use crate::job::refresh::CacheRefresher;
use crate::{TABLES, job, search};
use shop_contract::event::PRODUCT_WORK;
use shop_kit_events::{Broker, Consumer, EventMetrics, relay_one};
use shop_kit_postgres::Pool;
use shop_kit_process::run_periodically;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

const SWEEP_INTERVAL: Duration = Duration::from_secs(600);

pub async fn work(
    pool: Pool,
    content: Content,
    cache: Cache,
    broker: Broker,
    metrics: EventMetrics,
    stop: CancellationToken,
) {
    let refresher = CacheRefresher {
        pool: pool.clone(),
        content: content.clone(),
        cache,
    };
    let consumer = Consumer::new(PRODUCT_WORK, broker.clone(), refresher, stop.clone());
    let sweep = || job::sweep::sweep(&pool);
    tokio::join!(
        relay_one(pool.clone(), TABLES, broker, metrics.clone(), stop.clone()),
        consumer.metrics(metrics).run(),
        run_periodically("sweep", SWEEP_INTERVAL, &stop, sweep),
        stop.run_until_cancelled(search::backfill::run(&pool)),
        job::import::work(&pool, &content, &stop),
    );
}
