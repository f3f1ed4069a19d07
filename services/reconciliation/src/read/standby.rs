//! Bulk reads at standbys. A read begins only after the standby has replayed everything that the primary had made durable,
//! so it never misses an earlier change. See docs/decisions/closed-days.md.

use super::snapshot::{fetch_all, fetch_ids, fetch_ids_in, snapshot, standby_answered};
use shop_contract::shard_map::Address;
use shop_kit_postgres::{Credentials, Pool, StoreError, Timeouts, Transaction};
use sqlx::postgres::{PgArguments, PgRow};
use sqlx::query::Query;
use sqlx::{Postgres, Row};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};
use uuid::Uuid;

/// For a connection, and again for the standby to catch up. The primary can be read instead.
const PATIENCE: Duration = Duration::from_secs(1);
const REPLAY_POLL: Duration = Duration::from_millis(20);
/// A standby that failed or lagged is not used for this long.
const COOLDOWN: Duration = Duration::from_secs(60);
/// A statement that conflicts with the WAL holds up its replay, and with that a failover to this standby.
const STATEMENT_TIMEOUT: Duration = Duration::from_secs(2);
/// The scans read a shard one statement after another. Most standbys have no pooler, so these are connections to the server.
const CONNECTIONS: u32 = 2;

/// The standbys that may be read, by database. The default has none, so that every read goes to a primary.
#[derive(Clone, Default)]
pub struct Standbys {
    pub catalog: StandbySet,
    pub orders: StandbySet,
    pub payments: StandbySet,
    pub inventory: StandbySet,
}

/// The standbys of all shards of one database. Cloning shares the pools and what is known of them.
#[derive(Clone, Default)]
pub struct StandbySet(Option<Arc<Shards>>);

struct Shards {
    /// Takes the index of a shard, which is 0 for a database without shards.
    open: Box<dyn Fn(u16) -> Pool + Send + Sync>,
    statement_timeout: Duration,
    states: Mutex<BTreeMap<u16, State>>,
}

enum State {
    InUse {
        pool: Pool,
        timeline: String,
    },
    /// The pool is gone, because its connections may lead to a standby that has been promoted.
    UnusedUntil(Instant),
}

/// Reads one shard at a standby if that is possible, and otherwise at its primary.
pub(super) struct Reader {
    primary: Pool,
    standbys: StandbySet,
}

/// What a standby must have before it is read.
struct Durable {
    system_identifier: i64,
    timeline: String,
    position: String,
}

impl Standbys {
    pub(super) fn is_empty(&self) -> bool {
        let all = [&self.catalog, &self.orders, &self.payments, &self.inventory];
        all.iter().all(|set| set.0.is_none())
    }
}

impl StandbySet {
    /// `open` returns a pool of the standbys of a shard. It is called again after each failure.
    pub fn new(statement_timeout: Duration, open: impl Fn(u16) -> Pool + Send + Sync + 'static) -> Self {
        Self(Some(Arc::new(Shards {
            open: Box::new(open),
            statement_timeout,
            states: Mutex::default(),
        })))
    }

    /// `address` returns where the standbys of a shard answer.
    pub fn at(address: impl Fn(u16) -> Address + Send + Sync + 'static, credentials: &Credentials) -> Self {
        let timeouts = Timeouts {
            acquire: PATIENCE,
            statement: STATEMENT_TIMEOUT,
            connections: CONNECTIONS,
            barrier: None,
            accepts_standby: false,
        };
        let (tier, credentials) = (
            format!("postgres/{}/replica", credentials.database),
            credentials.clone(),
        );
        Self::new(timeouts.statement, move |shard| {
            Pool::lazy(&tier, &address(shard), &credentials, timeouts)
        })
    }

    pub(super) fn reader(&self, primary: &Pool) -> Reader {
        Reader {
            primary: primary.clone(),
            standbys: self.clone(),
        }
    }
}

impl Shards {
    fn states(&self) -> MutexGuard<'_, BTreeMap<u16, State>> {
        self.states.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn is_cooling_down(&self, shard: u16) -> bool {
        matches!(self.states().get(&shard), Some(State::UnusedUntil(time)) if Instant::now() < *time)
    }

    /// Fails after a failover, because a standby can have commits that the new primary lacks until it has been rewound.
    fn pool(&self, shard: u16, current_timeline: &str) -> Result<Pool, StoreError> {
        let mut states = self.states();
        match states.get(&shard) {
            Some(State::InUse { pool, timeline }) if timeline == current_timeline => Ok(pool.clone()),
            Some(State::InUse { pool, .. }) => Err(unavailable(pool, "the primary has begun a new timeline")),
            Some(State::UnusedUntil(_)) | None => {
                let (pool, timeline) = ((self.open)(shard), current_timeline.to_owned());
                states.insert(
                    shard,
                    State::InUse {
                        pool: pool.clone(),
                        timeline,
                    },
                );
                Ok(pool)
            }
        }
    }
}

impl Reader {
    /// `read` gets a read-only transaction. Only at the primary do all of its statements see the same snapshot.
    pub async fn read<T, F>(&self, read: impl Fn(Transaction) -> F) -> Result<T, StoreError>
    where
        F: Future<Output = Result<T, StoreError>>,
    {
        match self.at_standby(&read).await? {
            Some(answer) => Ok(answer),
            None => read(snapshot(&self.primary).await?).await,
        }
    }

    /// `select` returns a statement from [`select_ids`](super::snapshot::select_ids).
    pub async fn ids(
        &self,
        select: impl Fn() -> Query<'static, Postgres, PgArguments>,
    ) -> Result<Vec<Uuid>, StoreError> {
        let read = |transaction| fetch_ids_in(transaction, select());
        match self.at_standby(&read).await? {
            Some(ids) => Ok(ids),
            None => fetch_ids(&self.primary, select()).await,
        }
    }

    /// Returns `None` if the primary has to be read instead, and fails only if the primary does not answer.
    async fn at_standby<T, F>(&self, read: &impl Fn(Transaction) -> F) -> Result<Option<T>, StoreError>
    where
        F: Future<Output = Result<T, StoreError>>,
    {
        let shard = self.primary.shard().unwrap_or_default();
        let Some(shards) = self.standbys.0.as_ref().filter(|it| !it.is_cooling_down(shard)) else {
            return Ok(None);
        };
        let durable = durable(&self.primary).await?;
        let attempt = async {
            let standby = shards.pool(shard, &durable.timeline)?;
            read(begin_after(&durable, &standby, shards.statement_timeout).await?).await
        };
        let answer = attempt.await;
        if let Err(error) = &answer {
            let (tier, seconds) = (self.primary.tier(), COOLDOWN.as_secs());
            tracing::warn!("reading from the primary of {tier} for {seconds} s: {error}");
            let unused = State::UnusedUntil(Instant::now() + COOLDOWN);
            shards.states().insert(shard, unused);
        }
        Ok(answer.ok())
    }
}

async fn durable(primary: &Pool) -> Result<Durable, StoreError> {
    let select = sqlx::query(
        "select pg_is_in_recovery() as is_standby, system_identifier, lsn::text as position, left(pg_walfile_name(lsn), 8) as timeline \
         from pg_control_system(), (select case when not pg_is_in_recovery() then pg_current_wal_flush_lsn() end as lsn) as wal",
    );
    let read = |row: &PgRow| {
        Ok(Durable {
            system_identifier: row.try_get("system_identifier")?,
            timeline: row.try_get("timeline")?,
            position: row.try_get("position")?,
        })
    };
    let mut rows = fetch_all(primary, select, read).await?;
    rows.pop().ok_or_else(|| standby_answered(primary))
}

/// The transaction keeps a pooler at one standby. Its isolation level is read committed, so that the caller's statements see
/// what was replayed during the wait.
async fn begin_after(durable: &Durable, standby: &Pool, timeout: Duration) -> Result<Transaction, StoreError> {
    let mut transaction = standby.begin_read_only(timeout).await?;
    let begun = Instant::now();
    loop {
        // After a move, the primary is a new server, whose WAL positions say nothing about the standbys of the old one.
        let select = sqlx::query(
            "select system_identifier = $1 and pg_is_in_recovery(), (pg_last_wal_replay_lsn() >= $2::text::pg_lsn) is true \
             from pg_control_system()",
        );
        let select = select.bind(durable.system_identifier).bind(&durable.position);
        let read = |row: &PgRow| Ok((row.try_get(0)?, row.try_get(1)?));
        match transaction.fetch_one(select, read).await? {
            (true, true) => return Ok(transaction),
            (true, false) if begun.elapsed() < PATIENCE => tokio::time::sleep(REPLAY_POLL).await,
            (true, false) => {
                let detail = format!("it has not replayed the primary's WAL up to {}", durable.position);
                return Err(unavailable(standby, &detail));
            }
            (false, _) => return Err(unavailable(standby, "it is not a standby of that primary")),
        }
    }
}

fn unavailable(standby: &Pool, detail: &str) -> StoreError {
    StoreError::Unavailable {
        tier: standby.tier().clone(),
        detail: detail.to_owned(),
    }
}
