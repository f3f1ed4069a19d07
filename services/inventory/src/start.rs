//! Starts the API and the worker and runs the migrations, each from its settings. Reads no environment and does nothing to
//! the process as a whole, because all services may run in one.

use crate::batcher::{BatchMetrics, BatchSettings, ReservationBatcher};
use crate::config::{ApiConfig, Storage, WorkConfig};
use crate::databases::Databases;
use crate::job::sweep::due_gauge;
use crate::job::transfer::{Transfer, percent_gauge};
use crate::job::work::Worker;
use crate::router::{AppState, router};
use crate::store::transfer;
use crate::{MIGRATIONS_TABLE, migrator, shard_migrator};
use anyhow::Context;
use axum::Router;
use futures::FutureExt;
use futures::future::BoxFuture;
use prometheus::Registry;
use shop_kit_events::EventMetrics;
use shop_kit_postgres::{ProductShardSettings, Reads};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

/// The batcher ends with the router, not with `stop`: requests under way are still served while the process drains.
pub fn api(config: ApiConfig, registry: &Registry, stop: CancellationToken) -> BoxFuture<'_, anyhow::Result<Router>> {
    async move {
        let (databases, metrics) = (config.storage.open(), BatchMetrics::new(registry)?);
        let following = databases.clone();
        tokio::spawn(async move { stop.run_until_cancelled(following.follow()).await });
        Ok(router(AppState {
            reads: Reads::of_catalog(&config.storage.catalog, databases.catalog.clone()),
            batcher: ReservationBatcher::new(databases.clone(), BatchSettings::default(), metrics),
            databases,
            verifier: config.verifier,
        }))
    }
    .boxed()
}

pub fn work(config: WorkConfig, registry: &Registry, stop: CancellationToken) -> BoxFuture<'_, anyhow::Result<()>> {
    async move {
        let storage = config.storage;
        let shards = storage.shards.as_ref().map(ProductShardSettings::open);
        let databases = Databases::new(storage.catalog.pool(), shards.clone());
        let transfer = match storage.shards.zip(shards) {
            Some((settings, shards)) => Some(Transfer {
                databases: databases.clone(),
                settings,
                shards,
                may_begin: storage.may_begin_transfer,
                percent: percent_gauge(registry)?,
            }),
            None => None,
        };
        let worker = Worker {
            databases,
            transfer,
            broker: config.broker,
            ledger_months: config.ledger_months,
            metrics: EventMetrics::new(registry)?,
            overdue: due_gauge(registry)?,
        };
        worker.run(stop).await;
        Ok(())
    }
    .boxed()
}

/// The shards get their tables from the transfer, so they are migrated here only after it has begun.
pub fn migrate(storage: Storage, deadline: Instant) -> BoxFuture<'static, anyhow::Result<()>> {
    async move {
        storage.catalog.migrate(migrator(), MIGRATIONS_TABLE, deadline).await?;
        let read = |pool| async move { transfer::read(&pool).await };
        let progress = storage.catalog.read_at_start(deadline, read).await?;
        if progress.is_some() {
            let hint = "this shop's stock is stored in the database inventory: set spec.postgres.inventory";
            let shards = storage.shards.context(hint)?;
            shards.migrate(shard_migrator, MIGRATIONS_TABLE, deadline).await?;
        }
        Ok(())
    }
    .boxed()
}
