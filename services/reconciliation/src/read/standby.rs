//! Bulk reads at a standby of the catalogue. A read begins only after the standby has replayed everything that the primary
//! had made durable, so it never misses an earlier change. See docs/decisions/closed-days.md.

use super::snapshot::{fetch_all, standby_answered};
use super::{Sources, StockPlace};
use shop_kit_postgres::{DatabaseSettings, Pool, StoreError, Timeouts, Transaction};
use sqlx::Row;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// For a connection, and again for the standby to catch up. The primary can be read instead.
const PATIENCE: Duration = Duration::from_secs(1);
const REPLAY_POLL: Duration = Duration::from_millis(20);
/// A standby that failed or lagged is not used for this long.
const COOLDOWN: Duration = Duration::from_secs(60);

/// Cloning shares the pool and what is known of the standby.
#[derive(Clone)]
pub struct Standby {
    pool: Pool,
    statement_timeout: Duration,
    unused_until: Arc<Mutex<Instant>>,
}

impl Standby {
    /// `None` if the catalogue has no standbys that may be read. Must be called inside a runtime.
    pub fn of_catalog(settings: &DatabaseSettings) -> Option<Self> {
        let timeouts = Timeouts {
            acquire: PATIENCE,
            ..settings.timeouts
        };
        let (tier, address) = ("postgres/catalog/replica", settings.replica.as_ref()?);
        let pool = Pool::lazy(tier, address, &settings.credentials, timeouts);
        Some(Self::new(pool, timeouts.statement))
    }

    pub fn new(pool: Pool, statement_timeout: Duration) -> Self {
        Self {
            pool,
            statement_timeout,
            unused_until: Arc::new(Mutex::new(Instant::now())),
        }
    }

    /// The transaction keeps the pooler at one standby. Its isolation level is read committed, so that the caller's
    /// statements see what was replayed during the wait.
    async fn begin(&self, primary: &Pool) -> Result<Transaction, StoreError> {
        let durable = sqlx::query(
            "select pg_is_in_recovery() as is_standby, \
             case when not pg_is_in_recovery() then pg_current_wal_flush_lsn()::text end as position",
        );
        let mut durable = fetch_all(primary, durable, |row| row.try_get::<String, _>("position")).await?;
        let durable = durable.pop().ok_or_else(|| standby_answered(primary))?;
        let mut transaction = self.pool.begin_read_only(self.statement_timeout).await?;
        let begun = Instant::now();
        loop {
            let replayed = "select (pg_last_wal_replay_lsn() >= $1::text::pg_lsn) is true";
            let replayed = sqlx::query(replayed).bind(&durable);
            if transaction.fetch_one(replayed, |row| row.try_get(0)).await? {
                return Ok(transaction);
            }
            if begun.elapsed() >= PATIENCE {
                return Err(StoreError::Unavailable {
                    tier: self.pool.tier().clone(),
                    detail: format!("it has not replayed the primary's WAL up to {durable}"),
                });
            }
            tokio::time::sleep(REPLAY_POLL).await;
        }
    }

    fn unused_until(&self) -> MutexGuard<'_, Instant> {
        self.unused_until.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Sources {
    /// `None` if the caller has to read the primaries instead, as it does when the stock has left the catalogue.
    pub(super) async fn on_standby<T, F>(&self, read: impl FnOnce(Transaction) -> F) -> Option<T>
    where
        F: Future<Output = Result<T, StoreError>>,
    {
        let is_usable = |standby: &&Standby| *standby.unused_until() <= Instant::now();
        let standby = self.catalog_standby.as_ref().filter(is_usable)?;
        if !matches!(self.locate_stock().await, Ok(StockPlace::Catalog)) {
            return None;
        }
        let answer = match standby.begin(&self.catalog).await {
            Ok(transaction) => read(transaction).await,
            Err(error) => Err(error),
        };
        if let Err(error) = &answer {
            tracing::warn!("reading from the primary for {} s: {error}", COOLDOWN.as_secs());
            *standby.unused_until() = Instant::now() + COOLDOWN;
        }
        answer.ok()
    }
}
