//! Starts the API, the worker and the migrations of this service. Listens nowhere: a process may hold several services.

use crate::cache::{Cache, CacheMetrics, RedisCache};
use crate::config::{ApiConfig, RedisSettings, WorkConfig};
use crate::http::changes::ChangeFeed;
use crate::offer_source::{Limits, OfferSource};
use crate::router::{AppState, router};
use crate::search::PostgresSearch;
use crate::search::engine::Engine;
use crate::{MIGRATIONS_TABLE, job, migrator, session};
use axum::Router;
use futures::FutureExt;
use futures::future::{BoxFuture, OptionFuture, join};
use prometheus::Registry;
use shop_kit_events::EventMetrics;
use shop_kit_postgres::{DatabaseSettings, Pool, Reads};
use std::sync::Arc;
use tokio::sync::Semaphore;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

pub fn api(config: ApiConfig, registry: &Registry, stop: CancellationToken) -> BoxFuture<'_, anyhow::Result<Router>> {
    async move {
        let catalog = config.catalog.pool();
        let reads = Reads::of_catalog(&config.catalog, catalog.clone());
        // Searches take half of the connections to a server. Some of the primary's are left for prices.
        let parts = if config.catalog.replica.is_some() { 2 } else { 4 };
        let search = Arc::new(PostgresSearch::new(reads.clone(), config.catalog.timeouts.connections));
        let engine = config
            .search
            .map(|client| Engine::new(client, search.clone(), registry));
        let offers = OfferSource::new(
            catalog.clone(),
            standby(&config.catalog, &catalog),
            Limits::default(),
            registry,
        )?;
        tokio::spawn(offers.clone().send_heartbeats(stop.clone()));
        let state = AppState {
            catalog,
            reads,
            offers,
            cache: cache(config.redis, registry, stop.clone())?,
            changes: ChangeFeed::default(),
            uncached: Arc::new(Semaphore::new(
                config.catalog.timeouts.connections.div_ceil(parts) as usize
            )),
            search,
            engine: engine.transpose()?.map(Arc::new),
            pictures: config.pictures.map(Arc::new),
            verifier: config.verifier,
            stop,
        };
        let (pool, verifier) = (state.catalog.clone(), state.verifier.clone());
        Ok(session::refuse_ended(router(state), pool, verifier))
    }
    .boxed()
}

/// Returns after `stop`.
pub fn work(config: WorkConfig, registry: &Registry, stop: CancellationToken) -> BoxFuture<'_, anyhow::Result<()>> {
    async move {
        let (pool, metrics) = (config.catalog.pool(), EventMetrics::new(registry)?);
        let cache = cache(config.redis, registry, stop.clone())?;
        let pictures = job::picture::work(pool.clone(), config.pictures, stop.clone());
        let stream = config.broker.stream.clone();
        let rest = job::work::work(pool.clone(), cache, config.broker, metrics.clone(), stop.clone());
        let history = job::expire_history::work(pool.clone(), config.history_months, stop.clone());
        let rest = join(join(pictures, history), rest);
        let Some(client) = config.search else {
            rest.await;
            return Ok(());
        };
        let rebuilds = job::index::rebuilds(registry)?;
        let connections = config.catalog.timeouts.connections;
        let follow = OptionFuture::from(
            stream
                .as_ref()
                .map(|stream| job::index::follow(stream, &pool, &metrics, &stop)),
        );
        let reads = Reads::of_catalog(&config.catalog, pool.clone());
        tokio::join!(
            rest,
            follow,
            job::index::write(&client, &pool, &rebuilds, &stop).boxed(),
            job::index::load(&client, &pool, &reads, &rebuilds, connections, &stop).boxed()
        );
        Ok(())
    }
    .boxed()
}

pub fn migrate(catalog: DatabaseSettings, deadline: Instant) -> BoxFuture<'static, anyhow::Result<()>> {
    async move { Ok(catalog.migrate(migrator(), MIGRATIONS_TABLE, deadline).await?) }.boxed()
}

/// Prices have a pool of their own, because searches and uncached reads can occupy the other one. It connects only when
/// the primary does not answer.
fn standby(settings: &DatabaseSettings, primary: &Pool) -> Option<Pool> {
    let (tier, at) = (format!("{}/replica", primary.tier()), settings.replica.as_ref()?);
    Some(Pool::lazy(&tier, at, &settings.credentials, settings.timeouts))
}

fn cache(redis: Option<RedisSettings>, registry: &Registry, stop: CancellationToken) -> anyhow::Result<Cache> {
    if redis.is_none() {
        tracing::warn!("no Redis is configured: every read asks Postgres");
    }
    let redis = redis.map(|settings| RedisCache::start(settings, stop));
    Ok(Cache::new(redis, CacheMetrics::new(registry)?))
}
