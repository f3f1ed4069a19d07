//! Starts the API, the worker and the migrations of this service. Listens nowhere: a process may hold several services.

use crate::best_sellers::BestSellers;
use crate::config::{ApiConfig, WorkConfig};
use crate::http::click::Clicks;
use crate::job::gauges::Gauges;
use crate::router::{AppState, router};
use crate::{MIGRATIONS_TABLE, job, migrator};
use axum::Router;
use futures::FutureExt;
use futures::future::BoxFuture;
use prometheus::Registry;
use shop_contract::stream::CLICKS;
use shop_kit_events::EventMetrics;
use shop_kit_postgres::DatabaseSettings;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

pub fn api(config: ApiConfig, registry: &Registry, stop: CancellationToken) -> BoxFuture<'_, anyhow::Result<Router>> {
    async move {
        let pool = config.catalog.pool();
        let sender = config.stream.map(|it| it.sender(CLICKS, registry, stop)).transpose()?;
        let clicks = sender.map(|it| Clicks::new(registry, move |key, click| it.offer(key, click)));
        Ok(router(AppState {
            clicks: clicks.transpose()?,
            best_sellers: BestSellers::new(pool.clone()),
            pool,
            verifier: config.verifier,
        }))
    }
    .boxed()
}

/// Returns after `stop`.
pub fn work(config: WorkConfig, registry: &Registry, stop: CancellationToken) -> BoxFuture<'_, anyhow::Result<()>> {
    async move {
        let metrics = EventMetrics::new(registry)?;
        let (pool, gauges) = (
            config.catalog.pool(),
            Gauges::new(registry, config.broker.stream.is_some())?,
        );
        tokio::join!(
            job::work::work(pool.clone(), config.broker, metrics, stop.clone()),
            stop.run_until_cancelled(gauges.run(&pool)),
        );
        Ok(())
    }
    .boxed()
}

pub fn migrate(catalog: DatabaseSettings, deadline: Instant) -> BoxFuture<'static, anyhow::Result<()>> {
    async move { Ok(catalog.migrate(migrator(), MIGRATIONS_TABLE, deadline).await?) }.boxed()
}
