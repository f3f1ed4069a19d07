//! Starts the API, the worker and the migrations of this service. Listens nowhere: a process may hold several services.

use crate::cache::{Cache, CacheMetrics, RedisCache};
use crate::config::{ApiConfig, RedisSettings, Storage, WorkConfig};
use crate::content::Content;
use crate::http::changes::ChangeFeed;
use crate::job::move_content::{ContentMover, OVERLAP, percent_gauge};
use crate::offer_source::{Limits, OfferSource};
use crate::router::{AppState, router};
use crate::search::PostgresSearch;
use crate::search::engine::Engine;
use crate::store::content::transfer;
use crate::{MIGRATIONS_TABLE, job, migrator, session, shard_migrator};
use anyhow::Context;
use axum::Router;
use futures::FutureExt;
use futures::future::{BoxFuture, OptionFuture, join};
use prometheus::Registry;
use shop_kit_events::EventMetrics;
use shop_kit_postgres::{DatabaseSettings, Pool, Reads, until_primary};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Semaphore;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

/// How long a starting process tries to migrate the database `content`.
const SHARDS_TIMEOUT: Duration = Duration::from_secs(10);

pub fn api(config: ApiConfig, registry: &Registry, stop: CancellationToken) -> BoxFuture<'_, anyhow::Result<Router>> {
    async move {
        let catalog = config.storage.catalog.pool();
        let reads = Reads::of_catalog(&config.storage.catalog, catalog.clone());
        // Searches take half of the connections to a server. Some of the primary's are left for prices.
        let parts = if config.storage.catalog.replica.is_some() { 2 } else { 4 };
        let search = Arc::new(PostgresSearch::new(
            reads.clone(),
            config.storage.catalog.timeouts.connections,
        ));
        let engine = config
            .search
            .map(|client| Engine::new(client, search.clone(), registry));
        let offers = OfferSource::new(
            catalog.clone(),
            standby(&config.storage.catalog, &catalog),
            Limits::default(),
            registry,
        )?;
        tokio::spawn(offers.clone().send_heartbeats(stop.clone()));
        let state = AppState {
            catalog,
            reads,
            content: Content::open(config.storage.content.as_ref()),
            offers,
            cache: cache(config.redis, registry, stop.clone())?,
            changes: ChangeFeed::default(),
            uncached: Arc::new(Semaphore::new(
                config.storage.catalog.timeouts.connections.div_ceil(parts) as usize,
            )),
            search,
            engine: engine.transpose()?.map(Arc::new),
            pictures: config.pictures.map(Arc::new),
            verifier: config.verifier,
            stop,
        };
        if config.storage.catalog.timeouts.accepts_standby {
            let (catalog, cache, stop) = (state.catalog.clone(), state.cache.clone(), state.stop.clone());
            cache.set_in_standby(true);
            tokio::spawn(stop.run_until_cancelled_owned(async move {
                until_primary(catalog).await;
                cache.set_in_standby(false);
            }));
        }
        let (pool, verifier) = (state.catalog.clone(), state.verifier.clone());
        Ok(session::refuse_ended(router(state), pool, verifier))
    }
    .boxed()
}

/// Returns after `stop`.
pub fn work(config: WorkConfig, registry: &Registry, stop: CancellationToken) -> BoxFuture<'_, anyhow::Result<()>> {
    async move {
        let (pool, metrics) = (config.storage.catalog.pool(), EventMetrics::new(registry)?);
        let cache = cache(config.redis, registry, stop.clone())?;
        let content = Content::open(config.storage.content.as_ref());
        let mover = match config.storage.content.clone() {
            Some(settings) => Some(ContentMover {
                catalog: pool.clone(),
                content: content.clone(),
                settings,
                may_begin: config.may_begin_transfer,
                overlap: OVERLAP,
                percent: percent_gauge(registry)?,
            }),
            None => None,
        };
        let moving = OptionFuture::from(mover.as_ref().map(|mover| mover.run(&stop).boxed()));
        let pictures = job::picture::work(pool.clone(), config.pictures, stop.clone());
        let stream = config.broker.stream.clone();
        let rest = job::work::work(
            pool.clone(),
            content.clone(),
            cache,
            config.broker,
            metrics.clone(),
            stop.clone(),
        );
        let history = job::expire_history::work(pool.clone(), content.clone(), config.history_months, stop.clone());
        let rest = join(join(pictures, history), join(moving, rest));
        let Some(client) = config.search else {
            rest.await;
            return Ok(());
        };
        let rebuilds = job::index::rebuilds(registry)?;
        let connections = config.storage.catalog.timeouts.connections;
        let follow = OptionFuture::from(
            stream
                .as_ref()
                .map(|stream| job::index::follow(stream, &pool, &metrics, &stop)),
        );
        let reads = Reads::of_catalog(&config.storage.catalog, pool.clone());
        tokio::join!(
            rest,
            follow,
            job::index::write(&client, &pool, &content, &rebuilds, &stop).boxed(),
            job::index::load(&client, &pool, &reads, &content, &rebuilds, connections, &stop).boxed()
        );
        Ok(())
    }
    .boxed()
}

/// Prices need no shard of `content`, so a process starts without them. The worker migrates those that it could not reach.
pub fn migrate(storage: Storage, deadline: Instant) -> BoxFuture<'static, anyhow::Result<()>> {
    async move {
        storage.catalog.migrate(migrator(), MIGRATIONS_TABLE, deadline).await?;
        let read = |pool| async move { transfer::read(&pool).await };
        let progress = storage.catalog.read_at_start(deadline, read).await?;
        if progress.is_some() {
            let hint = "this shop's descriptions are stored in the database content: set spec.postgres.content";
            let (shards, deadline) = (
                storage.content.context(hint)?,
                deadline.min(Instant::now() + SHARDS_TIMEOUT),
            );
            if let Err(error) = shards.migrate(shard_migrator, MIGRATIONS_TABLE, deadline).await {
                tracing::warn!("the database content is left for the worker to migrate: {error}");
            }
        }
        Ok(())
    }
    .boxed()
}

/// Prices have a pool of their own, because searches and uncached reads can occupy the other one. It connects only when
/// the primary does not answer.
fn standby(settings: &DatabaseSettings, primary: &Pool) -> Option<Pool> {
    let (tier, at) = (format!("{}/replica", primary.tier()), settings.replica.as_ref()?);
    let timeouts = shop_kit_postgres::Timeouts {
        barrier: None,
        ..settings.timeouts
    };
    Some(Pool::lazy(&tier, at, &settings.credentials, timeouts))
}

fn cache(redis: Option<RedisSettings>, registry: &Registry, stop: CancellationToken) -> anyhow::Result<Cache> {
    if redis.is_none() {
        tracing::warn!("no Redis is configured: every read asks Postgres");
    }
    let redis = redis.map(|settings| RedisCache::start(settings, stop));
    Ok(Cache::new(redis, CacheMetrics::new(registry)?))
}
