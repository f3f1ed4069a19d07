//! A second way to connect, for when the first takes long: it may lead to a pooler or a DNS server on a lost node.
//! See docs/failover.md.

use shop_kit_network::{ATTEMPT_DELAY, Names};
use shop_kit_tls::Tls;
use sqlx::pool::PoolConnection;
use sqlx::{PgPool, Postgres};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};
use tokio::time::{sleep, timeout};

/// Of its connections, and of what it knows of the name.
const KEPT: Duration = Duration::from_secs(30);
/// Each attempt costs the pooler a login, so on a machine that is merely slow they come later, and become fewer.
const MORE_PATIENCE: Duration = Duration::from_millis(50);
const MOST_PATIENCE: Duration = Duration::from_secs(2);

#[derive(Debug)]
pub(crate) struct Spare {
    pool: PgPool,
    host: String,
    tls: Option<Tls>,
    names: Names,
    looked_up: Mutex<Option<Instant>>,
    /// What the first way has taken of late.
    usual: Mutex<Duration>,
}

impl Spare {
    pub(crate) fn of(pool: &PgPool, tls: Option<Tls>) -> Self {
        let options = pool.connect_options().as_ref().clone();
        Self {
            host: options.get_host().to_owned(),
            pool: pool.options().clone().idle_timeout(KEPT).connect_lazy_with(options),
            tls,
            names: Names::default(),
            looked_up: Mutex::default(),
            usual: Mutex::new(ATTEMPT_DELAY),
        }
    }

    /// From `first`, or from here if that is sooner.
    pub(crate) async fn race(&self, first: &PgPool) -> sqlx::Result<PoolConnection<Postgres>> {
        let usual = || self.usual.lock().unwrap_or_else(PoisonError::into_inner);
        let (begun, patience) = (Instant::now(), (*usual() * 4).clamp(ATTEMPT_DELAY, MOST_PATIENCE));
        let (connection, took) = tokio::select! {
            connection = first.acquire() => (connection?, begun.elapsed()),
            connection = self.acquire(patience) => (connection, Duration::ZERO),
        };
        let mut usual = usual();
        *usual = took.max(*usual / 2);
        Ok(connection)
    }

    /// Begins when the first way has had its time, and goes on until there is a connection.
    async fn acquire(&self, mut patience: Duration) -> PoolConnection<Postgres> {
        self.look_up();
        sleep(patience).await;
        if let Some(address) = self.names.remembered(&self.host).and_then(|all| all.first().copied()) {
            let options = self.pool.connect_options().as_ref().clone();
            let options = options.host(&address.ip().to_string());
            self.pool
                .set_connect_options(shop_kit_tls::postgres_options(options, self.tls.as_ref()));
        }
        loop {
            match timeout(patience, self.pool.acquire()).await {
                Ok(Ok(connection)) => return connection,
                Ok(Err(_)) => sleep(patience).await,
                Err(_) => {}
            }
            patience += MORE_PATIENCE;
        }
    }

    fn look_up(&self) {
        let mut looked_up = self.looked_up.lock().unwrap_or_else(PoisonError::into_inner);
        if looked_up.is_none_or(|at| at.elapsed() > KEPT) {
            *looked_up = Some(Instant::now());
            tokio::spawn(self.names.clone().look_up(self.host.clone()));
        }
    }

    pub(crate) async fn close(&self) {
        self.pool.close().await;
    }
}
