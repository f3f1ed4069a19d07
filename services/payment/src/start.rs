//! Starts the API, the worker and the migrations of this service. Listens nowhere: a process may hold several services.

use crate::config::{ApiConfig, Storage, WorkConfig};
use crate::databases::Databases;
use crate::job::calls::{CallSettings, Calls};
use crate::job::transfer::Transfer;
use crate::job::work::Worker;
use crate::metrics::{PaymentMetrics, TransferMetrics};
use crate::provider::{KeyStatus, Providers, Stripe, TestProvider};
use crate::router::{AppState, router};
use crate::store::account::is_logged_in;
use crate::store::transfer;
use crate::{MIGRATIONS_TABLE, migrator, shard_migrator};
use anyhow::Context;
use axum::Router;
use futures::FutureExt;
use futures::future::BoxFuture;
use prometheus::Registry;
use shop_kit_events::EventMetrics;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

pub fn api(config: ApiConfig, registry: &Registry, stop: CancellationToken) -> BoxFuture<'_, anyhow::Result<Router>> {
    async move {
        let shards = config.storage.orders.map(|it| it.open(stop.clone())).transpose()?;
        let databases = Databases::new(config.storage.central.pool(), shards);
        let following = databases.clone();
        tokio::spawn(async move { stop.run_until_cancelled(following.follow()).await });
        Ok(router(AppState {
            databases: databases.clone(),
            verifier: config
                .verifier
                .checking_sessions(move |user, session| is_logged_in(databases.clone(), user, session)),
            webhook_secret: config.webhook_secret,
            stripe_webhook_secret: config.stripe_webhook_secret,
            metrics: PaymentMetrics::new(registry)?,
        }))
    }
    .boxed()
}

/// Returns after `stop`.
pub fn work(config: WorkConfig, registry: &Registry, stop: CancellationToken) -> BoxFuture<'_, anyhow::Result<()>> {
    async move {
        let Storage {
            central,
            orders,
            may_begin_transfer,
        } = config.storage;
        let shards = orders.as_ref().map(|it| it.open(stop.clone())).transpose()?;
        let databases = Databases::new(central.pool(), shards.clone());
        let transfer = match orders.zip(shards) {
            Some((orders, shards)) => Some(Transfer {
                databases: databases.clone(),
                orders,
                shards,
                may_begin: may_begin_transfer,
                metrics: TransferMetrics::new(registry)?,
            }),
            None => None,
        };
        // The first sweep must find the shards, whose partitions may have run out while the shop was stopped.
        if let Err(error) = databases.current_route().await {
            tracing::warn!("the location of the payments will be read again: {error}");
        }
        let key_status = KeyStatus::new(registry)?;
        let providers = Providers {
            is_rehearsal: config.is_rehearsal,
            test: TestProvider::new(databases.clone(), config.test_provider),
            stripe: config
                .stripe
                .map(|it| Stripe::new(it, databases.clone(), key_status))
                .transpose()?,
        };
        let settings = providers
            .stripe
            .as_ref()
            .map_or_else(CallSettings::default, Stripe::call_settings);
        let (calls, answers) = Calls::new(providers, settings, registry)?;
        let worker = Worker {
            databases,
            transfer,
            keep_months: config.keep_months,
            broker: config.broker,
            metrics: EventMetrics::new(registry)?,
            webhook_secret: config.webhook_secret,
            calls,
            answers,
        };
        worker.run(stop).await;
        Ok(())
    }
    .boxed()
}

/// The shards get their tables from the transfer, so they are migrated here only after it has begun.
pub fn migrate(storage: Storage, deadline: Instant) -> BoxFuture<'static, anyhow::Result<()>> {
    async move {
        storage.central.migrate(migrator(), MIGRATIONS_TABLE, deadline).await?;
        let read = |pool| async move { transfer::read(&pool).await };
        let progress = storage.central.read_at_start(deadline, read).await?;
        if progress.is_some() {
            let orders = storage.orders.context(
                "this shop's payments are stored in the shards of orders: set spec.postgres.paymentsDatabase to orders",
            )?;
            orders.migrate(shard_migrator, MIGRATIONS_TABLE, deadline).await?;
        }
        Ok(())
    }
    .boxed()
}
