//! Starts the API and the worker and runs the migrations, each from its settings. Reads no environment and does nothing to
//! the process as a whole, because all services may run in one.

use crate::config::{ApiConfig, WorkConfig};
use crate::job::partitions::maintain;
use crate::job::removed_vouchers::RemovedVouchers;
use crate::metrics::OrderMetrics;
use crate::router::{AppState, router};
use crate::{MIGRATIONS_TABLE, job, migrator};
use axum::Router;
use futures::FutureExt;
use futures::future::{BoxFuture, OptionFuture};
use jiff::Timestamp;
use prometheus::Registry;
use shop_kit_events::EventMetrics;
use shop_kit_postgres::{OrdersSettings, migrate_remaining};
use std::time::Duration;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

/// Of one call to the product service or to inventory, which may wait that long for a new primary of their database.
const TIMEOUT: Duration = Duration::from_secs(5);

pub fn api(config: ApiConfig, registry: &Registry, stop: CancellationToken) -> BoxFuture<'_, anyhow::Result<Router>> {
    async move {
        let shards = config.orders.open(stop)?;
        Ok(router(AppState::new(&config, shards, registry, TIMEOUT)?))
    }
    .boxed()
}

pub fn work(config: WorkConfig, registry: &Registry, stop: CancellationToken) -> BoxFuture<'_, anyhow::Result<()>> {
    async move {
        let shards = config.orders.open(stop.clone())?;
        let (events, orders) = (EventMetrics::new(registry)?, OrderMetrics::new(registry)?);
        let rest = migrate_remaining(config.orders.clone(), migrator, MIGRATIONS_TABLE, stop.clone());
        let vouchers = config
            .product_url
            .as_deref()
            .map(|url| RemovedVouchers::new(url, config.tls.as_ref()));
        let vouchers = OptionFuture::from(vouchers.transpose()?.map(|it| it.run(shards.clone())));
        let work = job::work::work(shards, config, events, orders, stop.clone());
        tokio::join!(work, rest, stop.run_until_cancelled(vouchers));
        Ok(())
    }
    .boxed()
}

/// Migrates every shard that answers and creates the partitions of the coming months there. The worker migrates the others.
pub fn migrate(settings: OrdersSettings, deadline: Instant) -> BoxFuture<'static, anyhow::Result<()>> {
    async move {
        settings.migrate(migrator, MIGRATIONS_TABLE, deadline).await?;
        for shard in settings.primaries()? {
            let maintained = maintain(&shard.pool, Timestamp::now(), None).await;
            shard.pool.close().await;
            match maintained {
                Err(error) if error.is_unavailable() => tracing::warn!("partitions: {error}"),
                maintained => drop(maintained?),
            }
        }
        Ok(())
    }
    .boxed()
}
