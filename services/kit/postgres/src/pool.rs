//! A pool of one server, which knows its tier. Connects lazily and gives up on a connection after the acquire timeout.

use crate::acquire_timeout::Attempts;
use crate::barrier::Barrier;
use crate::connections::{Connections, PooledConnection};
use crate::database::shard_of_tier;
use crate::routes::Purpose;
use crate::spare::Spare;
use crate::{Credentials, StoreError, Timeouts, Transaction};
use shop_contract::shard_map::Address;
use sqlx::postgres::{PgConnectOptions, PgPoolOptions};
use sqlx::{Connection, PgConnection};
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::{Duration, Instant};

/// A connection that does not answer for this long after its use is closed. Without it, a peer that vanished (a node
/// that was cut off) would occupy the pool until the kernel gives up, a quarter of an hour later.
pub(crate) const LOST: Duration = Duration::from_secs(5);

/// A connection that was used a moment ago is not tested before use: that would double the round trips of a busy
/// process. One that was idle for longer is, because there may have been a failover.
pub(crate) const FRESH: Duration = Duration::from_secs(1);

/// Between two attempts to reach a server that is away.
const PROBE_PAUSE: Duration = Duration::from_millis(200);

/// Fails in the same way as a write does while the server is read-only.
const REQUIRE_WRITABLE: &str = "do $$ begin \
    if current_setting('transaction_read_only')::boolean then raise read_only_sql_transaction; end if; end $$";

/// Cloning shares the connections.
#[derive(Clone, Debug)]
pub struct Pool {
    connections: Arc<Connections>,
    tier: Arc<str>,
    /// For the answer to one statement.
    limit: Duration,
    is_away: Arc<AtomicBool>,
    pub(crate) purpose: Purpose,
    pub(crate) barrier: Option<Arc<Barrier>>,
    /// When its database was last found open. Whoever holds this looks for all.
    pub(crate) open_at: Arc<tokio::sync::Mutex<Instant>>,
}

impl Pool {
    /// Opens nothing yet. Must be called inside a runtime.
    pub fn lazy(tier: &str, at: &Address, credentials: &Credentials, timeouts: Timeouts) -> Self {
        let (port, is_external) = (at.port, credentials.external.is_some());
        let pool = PgPoolOptions::new()
            .max_connections(timeouts.connections)
            .acquire_timeout(timeouts.acquire)
            .idle_timeout(Duration::from_secs(300))
            .max_lifetime(Duration::from_secs(1800))
            .after_connect(move |connection, _| {
                shop_kit_network::detect_lost_peers(port);
                Box::pin(async move {
                    if is_external {
                        require_primary(connection).await?;
                    }
                    Ok(())
                })
            })
            .test_before_acquire(false)
            .before_acquire(|connection, metadata| {
                Box::pin(async move {
                    if metadata.idle_for < FRESH {
                        return Ok(true);
                    }
                    is_alive(connection).await
                })
            })
            .after_release(|connection, _| Box::pin(is_alive(connection)))
            .connect_lazy_with(connect_options(at, credentials));
        // The spare way connects by a remembered address. After a failover, an external name has another one.
        let spare = (!is_external).then(|| Spare::of(&pool, credentials.tls.clone()));
        let for_polls = Timeouts {
            connections: 1,
            barrier: None,
            ..timeouts
        };
        let barrier = |limit| Barrier::new(Self::lazy(tier, at, credentials, for_polls), limit);
        Self {
            barrier: timeouts.barrier.map(barrier),
            connections: Arc::new(Connections::new(pool, spare, timeouts.acquire)),
            tier: tier.into(),
            limit: timeouts.statement * 2,
            is_away: Arc::default(),
            purpose: Purpose::Server,
            open_at: Arc::new(Instant::now().into()),
        }
    }

    pub(crate) fn with(&self, purpose: Purpose) -> Self {
        Self {
            purpose,
            ..self.clone()
        }
    }

    pub fn tier(&self) -> &Arc<str> {
        &self.tier
    }

    /// `None` for a database without shards.
    pub fn shard(&self) -> Option<u16> {
        shard_of_tier(&self.tier)
    }

    /// Like [`Pool::shard`], but for a pool that follows a customer, it is the shard to which the customer has moved.
    pub fn current_shard(&self) -> Option<u16> {
        self.current().shard()
    }

    /// For functions of sqlx, such as `query_scalar(…).fetch_one(pool.executor())`.
    pub fn executor(&self) -> &Self {
        self
    }

    pub(crate) fn attempts(&self) -> Attempts {
        self.current().connections.attempts()
    }

    pub(crate) async fn acquire(&self, attempts: &mut Attempts) -> Result<PooledConnection, sqlx::Error> {
        self.pass_barrier_before_answer();
        self.connections.acquire(attempts).await
    }

    /// After a statement that may have been executed.
    pub(crate) fn failed(&self, error: &sqlx::Error) {
        self.connections.failed(error);
    }

    /// After a statement that was not executed.
    pub(crate) fn refused(&self) {
        self.connections.test_the_others();
    }

    pub(crate) fn limit(&self) -> Duration {
        self.limit
    }

    pub async fn begin(&self) -> Result<Transaction, StoreError> {
        Transaction::begin(self, "begin").await
    }

    /// For reading; all its statements see the same moment.
    pub async fn begin_snapshot(&self) -> Result<Transaction, StoreError> {
        Transaction::begin(self, "begin isolation level repeatable read read only").await
    }

    /// Begins a transaction, [unless the server is away](Pool::unless_away).
    pub async fn begin_unless_away(&self) -> Result<Transaction, StoreError> {
        self.unless_away(self.begin()).await
    }

    /// Runs `work`, which uses this pool. After it has found the server unavailable, later calls fail at once until the
    /// server accepts writes again. The consumer of a queue that several shards share would otherwise make the events of
    /// all shards wait for each attempt.
    pub async fn unless_away<T>(&self, work: impl Future<Output = Result<T, StoreError>>) -> Result<T, StoreError> {
        if self.is_away.load(Relaxed) {
            let (tier, detail) = (self.tier.clone(), "it is still away".to_owned());
            return Err(StoreError::Unavailable { tier, detail });
        }
        let result = work.await;
        if matches!(result, Err(StoreError::Unavailable { .. })) && !self.is_away.swap(true, Relaxed) {
            tokio::spawn(self.clone().probe());
        }
        result
    }

    async fn probe(self) {
        while !self.connections.pool().is_closed()
            && !self.has_left()
            && self.check_writable().await.is_err_and(|error| error.is_unavailable())
        {
            tokio::time::sleep(PROBE_PAUSE).await;
        }
        self.is_away.store(false, Relaxed);
    }

    /// The transaction passes the gate of a move, which a statement that names no table would not notice.
    async fn check_writable(&self) -> Result<(), StoreError> {
        self.begin().await?.rollback().await?;
        self.execute(sqlx::query(REQUIRE_WRITABLE)).await.map(drop)
    }

    /// For reading; the server ends each of its statements after `limit`. There is nothing to commit.
    pub async fn begin_read_only(&self, limit: Duration) -> Result<Transaction, StoreError> {
        let limit = limit.as_millis();
        // Compiling a statement can take longer than that.
        let statement = format!("begin read only; set local jit to off; set local statement_timeout to {limit}");
        Transaction::begin(self, &statement).await
    }

    /// A transaction whose commit waits for no disk: a crash or a failover may undo it, whole, for a moment after. For
    /// what is done again then and does no harm twice.
    /// See docs/decisions/durability.md.
    pub async fn begin_async_commit(&self) -> Result<Transaction, StoreError> {
        let statement = "begin; set local synchronous_commit to off";
        Transaction::begin(self, statement).await
    }

    pub fn connect_options(&self) -> PgConnectOptions {
        self.connections.fresh_options()
    }

    /// Names this pool's tier in an error of one of its statements.
    pub fn error(&self, error: &sqlx::Error) -> StoreError {
        StoreError::of(&self.tier, error)
    }

    pub async fn close(&self) {
        self.current().connections.close().await;
    }
}

/// A server ends a statement after half of this time. One that has said nothing by then has vanished, perhaps with its
/// node, and the kernel would wait for it for a quarter of an hour, while the connection is missing in the pool.
pub(crate) async fn within<T>(limit: Duration, statement: impl Future<Output = sqlx::Result<T>>) -> sqlx::Result<T> {
    match tokio::time::timeout(limit, statement).await {
        Ok(answer) => answer,
        Err(_) => {
            let detail = format!("no answer within {} s", limit.as_secs());
            Err(io::Error::new(io::ErrorKind::TimedOut, detail).into())
        }
    }
}

/// For some time after a failover, a name can still resolve to the former primary, which has come back as a standby. A
/// connection to it would fail every write for as long as the pool keeps it.
async fn require_primary(connection: &mut PgConnection) -> sqlx::Result<()> {
    let select = sqlx::query_scalar("select pg_is_in_recovery()").fetch_one(connection);
    match within(LOST, select).await? {
        true => Err(io::Error::other("the server is a standby").into()),
        false => Ok(()),
    }
}

async fn is_alive(connection: &mut PgConnection) -> Result<bool, sqlx::Error> {
    match tokio::time::timeout(LOST, connection.ping()).await {
        Ok(answer) => answer.map(|()| true),
        Err(_) => Err(sqlx::Error::PoolTimedOut),
    }
}

/// PgBouncer refuses start-up parameters it does not track, so none is sent that is not needed.
pub(crate) fn connect_options(at: &Address, credentials: &Credentials) -> PgConnectOptions {
    let options = PgConnectOptions::new_without_pgpass()
        .host(&at.host)
        .port(at.port)
        .username(&credentials.user)
        .password(credentials.password.expose())
        .database(credentials.external.as_ref().unwrap_or(&credentials.database))
        .extra_float_digits(None)
        .statement_cache_capacity(100);
    shop_kit_tls::postgres_options(options, credentials.tls.as_ref())
}
