//! `GET /healthz/region`, for DNS and global load balancers. It fails when no shard of the orders passes its replication
//! barrier, as in a region that has been replaced. One shard is enough, because the loss of a shard is no reason to send
//! the customers of the others to a region that serves nobody.

use crate::router::AppState;
use axum::extract::State;
use futures::stream::{FuturesUnordered, StreamExt};
use shop_kit_http::ApiError;
use shop_kit_postgres::{Shard, ShardedPool};
use std::future::ready;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Mutex;
use tokio::time::{Instant, timeout};

/// Some health checkers wait only two seconds for the answer.
const LIMIT: Duration = Duration::from_millis(1_500);
/// The path is public and has no rate limit, so a process reuses its result for this long.
const LIFETIME: Duration = Duration::from_secs(1);

/// The last result, and when it was found. Cloning shares it.
#[derive(Clone, Default)]
pub struct RegionHealth(Arc<Mutex<Option<(bool, Instant)>>>);

impl RegionHealth {
    async fn is_healthy(&self, shards: ShardedPool) -> bool {
        let mut last = self.0.clone().lock_owned().await;
        if let Some((is_healthy, _)) = last.filter(|(_, found)| found.elapsed() < LIFETIME) {
            return is_healthy;
        }
        // The check outlives a client that leaves, which could otherwise start a new one with every request.
        let check = tokio::spawn(async move {
            let is_healthy = any_passes(&shards).await;
            *last = Some((is_healthy, Instant::now()));
            is_healthy
        });
        check.await.unwrap_or(false)
    }
}

/// The other shards' polls run to their end, because a cancelled statement costs its connection.
async fn any_passes(shards: &ShardedPool) -> bool {
    let pass = |shard: Shard| tokio::spawn(async move { timeout(LIMIT, shard.pool.pass_barrier()).await });
    let passes = FuturesUnordered::from_iter(shards.all().into_iter().map(pass));
    passes.any(|result| ready(matches!(result, Ok(Ok(Ok(())))))).await
}

pub async fn show(State(state): State<AppState>) -> Result<&'static str, ApiError> {
    if state.region_health.is_healthy(state.shards.clone()).await {
        return Ok("ok");
    }
    let detail = "this region cannot acknowledge orders: no shard passes its replication barrier";
    Err(ApiError::unavailable("postgres/orders", detail))
}
