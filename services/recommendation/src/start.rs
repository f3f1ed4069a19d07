//! Starts the API, the worker and the migrations of this service. Listens nowhere: a process may hold several services.

use crate::best_sellers::BestSellers;
use crate::config::{ApiConfig, Storage, WorkConfig};
use crate::databases::Route;
use crate::http::click::Clicks;
use crate::job::gauges::Gauges;
use crate::job::transfer::{BATCH, Transfer, percent_gauge};
use crate::router::{AppState, router};
use crate::store::transfer;
use crate::{MIGRATIONS_TABLE, job, migrator};
use axum::Router;
use futures::FutureExt;
use futures::future::BoxFuture;
use prometheus::Registry;
use shop_contract::stream::CLICKS;
use shop_kit_events::EventMetrics;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

pub fn api(config: ApiConfig, registry: &Registry, stop: CancellationToken) -> BoxFuture<'_, anyhow::Result<Router>> {
    async move {
        let databases = config.storage.open();
        let (following, until) = (databases.clone(), stop.clone());
        tokio::spawn(async move { until.run_until_cancelled(following.follow()).await });
        let sender = config.stream.map(|it| it.sender(CLICKS, registry, stop)).transpose()?;
        let clicks = sender.map(|it| Clicks::new(registry, move |key, click| it.offer(key, click)));
        Ok(router(AppState {
            clicks: clicks.transpose()?,
            best_sellers: BestSellers::new(databases.clone()),
            databases,
            verifier: config.verifier,
        }))
    }
    .boxed()
}

/// Returns after `stop`.
pub fn work(config: WorkConfig, registry: &Registry, stop: CancellationToken) -> BoxFuture<'_, anyhow::Result<()>> {
    async move {
        let metrics = EventMetrics::new(registry)?;
        let databases = config.storage.open();
        let gauges = &Gauges::new(registry, config.broker.stream.is_some())?;
        let show = |route: Route, stop: CancellationToken| async move {
            stop.run_until_cancelled(gauges.run(&route.pool)).await;
        };
        let transfer = match databases.analytics.clone() {
            Some(analytics) => Some(Transfer {
                databases: databases.clone(),
                analytics,
                may_begin: config.storage.may_begin_transfer,
                batch: BATCH,
                percent: percent_gauge(registry)?,
            }),
            None => None,
        };
        let transfer = async {
            if let Some(transfer) = &transfer {
                stop.run_until_cancelled(transfer.run()).await;
            }
        };
        tokio::join!(
            job::work::work(databases.clone(), config.broker, metrics, stop.clone()),
            databases.run_job(&stop, show),
            Box::pin(transfer),
        );
        Ok(())
    }
    .boxed()
}

/// Both databases have the same tables. A pod without the database `analytics` does not start once the transfer has begun.
pub fn migrate(storage: Storage, deadline: Instant) -> BoxFuture<'static, anyhow::Result<()>> {
    async move {
        storage.catalog.migrate(migrator(), MIGRATIONS_TABLE, deadline).await?;
        if let Some(analytics) = storage.analytics {
            return Ok(analytics.migrate(migrator(), MIGRATIONS_TABLE, deadline).await?);
        }
        let read = |pool| async move { transfer::read(&pool).await };
        let state = storage.catalog.read_at_start(deadline, read).await?;
        anyhow::ensure!(
            state.is_none(),
            "this shop's recommendations and analytics are stored in the database analytics: set spec.postgres.analytics"
        );
        Ok(())
    }
    .boxed()
}
