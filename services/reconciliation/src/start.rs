//! Starts the API, the worker and the migrations of this service. Listens nowhere: a process may hold several services.

use crate::config::{ApiConfig, StandbyAddress, WorkConfig};
use crate::job::retention;
use crate::job::work::work as run_worker;
use crate::metrics::ReconciliationMetrics;
use crate::read::{PaymentLocation, Sources, StandbySet, Standbys, StockLocation};
use crate::router::{AppState, router};
use crate::{MIGRATIONS_TABLE, migrator};
use axum::Router;
use futures::FutureExt;
use futures::future::BoxFuture;
use prometheus::Registry;
use shop_kit_postgres::{Credentials, DatabaseSettings, ProductShardSettings};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

pub fn api(config: ApiConfig, _registry: &Registry, _stop: CancellationToken) -> BoxFuture<'_, anyhow::Result<Router>> {
    async move {
        Ok(router(AppState {
            payments: config.payments.pool(),
            verifier: config.verifier,
        }))
    }
    .boxed()
}

/// Returns after `stop`.
pub fn work(config: WorkConfig, registry: &Registry, stop: CancellationToken) -> BoxFuture<'_, anyhow::Result<()>> {
    async move {
        let metrics = ReconciliationMetrics::new(registry)?;
        let sources = sources(&config, stop.clone())?;
        tokio::join!(
            run_worker(sources.clone(), config.limits, metrics, stop.clone()),
            Box::pin(retention::work(&sources, config.keep_months, &stop)),
        );
        Ok(())
    }
    .boxed()
}

pub fn migrate(payments: DatabaseSettings, deadline: Instant) -> BoxFuture<'static, anyhow::Result<()>> {
    async move { Ok(payments.migrate(migrator(), MIGRATIONS_TABLE, deadline).await?) }.boxed()
}

pub fn sources(config: &WorkConfig, stop: CancellationToken) -> anyhow::Result<Sources> {
    Ok(Sources {
        shards: config.orders.open(stop)?,
        catalog: config.catalog.pool(),
        payments: config.payments.pool(),
        payment_location: PaymentLocation::default(),
        stock_location: StockLocation::new(config.stock.as_ref().map(ProductShardSettings::open)),
        standbys: standbys(config),
    })
}

fn standbys(config: &WorkConfig) -> Standbys {
    let WorkConfig {
        catalog,
        orders,
        payments,
        stock,
        ..
    } = config;
    let of_shards = |address: &Option<StandbyAddress>, credentials: &Credentials| {
        let at = |address: StandbyAddress| StandbySet::at(move |shard| address.of_shard(shard), credentials);
        address.clone().map(at).unwrap_or_default()
    };
    let behind_pooler = catalog
        .replica
        .clone()
        .map(|pooler| StandbySet::at(move |_| pooler.clone(), &catalog.credentials));
    let inventory = stock
        .as_ref()
        .map(|stock| of_shards(&config.inventory_standbys, &stock.credentials));
    Standbys {
        catalog: behind_pooler.unwrap_or_default(),
        orders: of_shards(&config.orders_standbys, &orders.credentials),
        payments: of_shards(&config.payments_standbys, &payments.credentials),
        inventory: inventory.unwrap_or_default(),
    }
}
