//! Makes the workers of a standby region wait until their databases are promoted.
//! See docs/decisions/serving-standby.md.

use crate::{DatabaseSettings, OrdersSettings, Pool, ShardsError};
use futures::future::select_all;
use shop_contract::env;
use shop_kit_config::Env;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

pub(crate) const IN_RECOVERY: &str = "select pg_is_in_recovery()";
const INTERVAL: Duration = Duration::from_secs(1);

/// The databases of a process that may be running in a standby region. Any other process has none.
#[derive(Debug, Default)]
pub struct Promotion {
    unsharded: Vec<DatabaseSettings>,
    orders: Option<OrdersSettings>,
}

impl Promotion {
    /// Every service uses at least one of `catalog`, `payments` and `orders`.
    pub fn read(env: &Env) -> Option<Self> {
        let mut promotion = Self::default();
        if !env.parsed_or(env::SERVING_STANDBY, false)? {
            return Some(promotion);
        }
        if env.optional(env::CATALOG_USER).is_some() {
            promotion.unsharded.push(DatabaseSettings::catalog(env)?);
        }
        if env.optional(env::PAYMENTS_USER).is_some() {
            promotion.unsharded.push(DatabaseSettings::payments(env)?);
        }
        if env.optional(env::ORDERS_USER).is_some() {
            promotion.orders = Some(OrdersSettings::read(env)?);
        }
        Some(promotion)
    }

    /// Whether the process may be running in a standby region.
    pub fn is_possible(&self) -> bool {
        !self.unsharded.is_empty() || self.orders.is_some()
    }

    /// Returns as soon as one database is a primary. A region promotes all its databases in one step, and a database
    /// that is down must not keep the workers from the others.
    pub async fn wait(&self) -> Result<(), ShardsError> {
        if !self.is_possible() {
            return Ok(());
        }
        let done = CancellationToken::new();
        let _end_of_map_watch = done.clone().drop_guard();
        let mut pools = Vec::from_iter(self.unsharded.iter().map(DatabaseSettings::pool));
        if let Some(orders) = &self.orders {
            pools.extend(orders.open(done)?.all().into_iter().map(|shard| shard.pool));
        }
        select_all(pools.into_iter().map(|pool| Box::pin(until_primary(pool)))).await;
        Ok(())
    }
}

/// Returns when the database is a primary.
pub async fn until_primary(pool: Pool) {
    let mut has_logged = false;
    loop {
        match sqlx::query_scalar::<_, bool>(IN_RECOVERY).fetch_one(&pool).await {
            Ok(false) => return,
            Ok(true) if !has_logged => {
                tracing::info!(tier = &**pool.tier(), "waiting for the promotion of this region");
                has_logged = true;
            }
            Ok(true) => {}
            Err(error) => tracing::warn!("cannot tell whether this region is promoted: {}", pool.error(&error)),
        }
        tokio::time::sleep(INTERVAL).await;
    }
}
