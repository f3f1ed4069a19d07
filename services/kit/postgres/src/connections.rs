//! Connections of one pool. One whose every answer was read is kept warm for the next statement, with no further round
//! trip; sqlx's own pool tests each returned connection, which with PgBouncer in between costs as much as a small
//! statement. Whatever is not released in that state goes the long way through sqlx's pool, which reads what is left,
//! tests the connection, and closes one that does not answer.
//! See docs/decisions/connection-pooling.md.

use crate::acquire_timeout::{AcquireTimeout, Attempts};
use crate::permits::{Permit, Permits};
use crate::pool::FRESH;
use crate::spare::Spare;
use sqlx::pool::PoolConnection;
use sqlx::postgres::PgConnectOptions;
use sqlx::{Connection, PgConnection, PgPool, Postgres};
use std::ops::{Deref, DerefMut};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};
use tokio::sync::oneshot;

/// How long a busy connection may stay out of sqlx's pool, which closes connections above a certain age.
const MAX_BORROWED: Duration = Duration::from_secs(60);
/// An unused connection stays out of sqlx's pool for at least this long, because returning it costs two round trips.
const KEPT: Duration = Duration::from_secs(15);
/// For the test of a connection that has not been used for a while. A slower one is left to sqlx's pool.
const TEST_TIMEOUT: Duration = Duration::from_millis(100);

/// sqlx's pool, and beside it the connections that are kept warm.
#[derive(Debug)]
pub(crate) struct Connections {
    pool: PgPool,
    spare: Option<Spare>,
    /// One for each connection the pool may have, so that whoever has a permit finds a connection.
    permits: Arc<Permits>,
    acquire_timeout: Mutex<AcquireTimeout>,
    idle: Mutex<Idle>,
}

#[derive(Debug, Default)]
struct Idle {
    /// The coldest first.
    warm: Vec<Warm>,
    /// Whether a task returns the cold ones.
    watched: bool,
}

#[derive(Debug)]
struct Warm {
    connection: PoolConnection<Postgres>,
    out_since: Instant,
    since: Instant,
}

/// Returned by dropping it, and kept warm by [`PooledConnection::release`].
#[derive(Debug)]
pub(crate) struct PooledConnection {
    connection: PoolConnection<Postgres>,
    out_since: Instant,
    home: Arc<Connections>,
    _permit: Permit,
}

impl Connections {
    /// `acquire_timeout` is how long a request waits for a connection.
    pub(crate) fn new(pool: PgPool, spare: Option<Spare>, acquire_timeout: Duration) -> Self {
        let permits = pool.options().get_max_connections() as usize;
        Self {
            pool,
            spare,
            permits: Permits::new(permits),
            acquire_timeout: Mutex::new(AcquireTimeout::new(acquire_timeout)),
            idle: Mutex::default(),
        }
    }

    pub(crate) fn pool(&self) -> &PgPool {
        &self.pool
    }

    /// Options that read the certificate files again. sqlx keeps what it has read until a TLS option is set, and would
    /// present an expired certificate after a renewal.
    pub(crate) fn fresh_options(&self) -> PgConnectOptions {
        let options = self.pool.connect_options();
        options.as_ref().clone().ssl_mode(options.get_ssl_mode())
    }

    /// For one request, however many connections it needs until its statement is executed.
    pub(crate) fn attempts(&self) -> Attempts {
        Attempts::within(self.acquire_timeout().at(Instant::now()))
    }

    pub(crate) async fn acquire(self: &Arc<Self>, attempts: &mut Attempts) -> Result<PooledConnection, sqlx::Error> {
        let permit = self.permits.acquire(attempts.left()).await?;
        let (connection, out_since, permit) = match self.warmest().await {
            Some(warm) => (warm.connection, warm.out_since, permit),
            None => {
                let (connection, permit) = self.connect(permit, attempts).await?;
                (connection, Instant::now(), permit)
            }
        };
        Ok(PooledConnection {
            connection,
            out_since,
            home: self.clone(),
            _permit: permit,
        })
    }

    /// From sqlx's pool. The caller keeps its permit between two attempts, so that only a few of those who wait log in
    /// again and again.
    async fn connect(
        self: &Arc<Self>,
        mut permit: Permit,
        attempts: &mut Attempts,
    ) -> sqlx::Result<(PoolConnection<Postgres>, Permit)> {
        loop {
            let ended = tokio::time::timeout(attempts.left(), self.log_in(permit)).await;
            let Ok(Ok((outcome, kept))) = ended else {
                self.permits.waited_in_vain();
                return Err(sqlx::Error::PoolTimedOut);
            };
            let error = match outcome {
                Ok(connection) => return Ok((connection, kept)),
                Err(error) => error,
            };
            permit = kept;
            if matches!(error, sqlx::Error::PoolClosed) || !attempts.again().await {
                self.permits.waited_in_vain();
                return Err(error);
            }
        }
    }

    /// It goes on, with its permit, when its request has given up, and then serves the next one. Otherwise each request would
    /// begin a login with a slow pooler, give it up, and make the pooler slower still.
    fn log_in(self: &Arc<Self>, permit: Permit) -> oneshot::Receiver<(sqlx::Result<PoolConnection<Postgres>>, Permit)> {
        let (home, (request, outcome)) = (self.clone(), oneshot::channel());
        tokio::spawn(async move {
            home.pool.set_connect_options(home.fresh_options());
            let connection = match &home.spare {
                Some(spare) => spare.race(&home.pool).await,
                None => home.pool.acquire().await,
            };
            if let Err((Ok(connection), _permit)) = request.send((connection, permit)) {
                home.keep_warm(connection, Instant::now());
            }
        });
        outcome
    }

    /// The most recently used connection, which is tested unless it is fresh. If it fails the test, the others go back to
    /// sqlx's pool with it.
    async fn warmest(&self) -> Option<Warm> {
        let mut warm = self.idle().warm.pop()?;
        if warm.since.elapsed() < FRESH {
            return Some(warm);
        }
        let tested = tokio::time::timeout(TEST_TIMEOUT, warm.connection.ping()).await;
        if matches!(tested, Ok(Ok(()))) {
            return Some(warm);
        }
        self.test_the_others();
        None
    }

    /// An error of the server is an answer, too. Without one the connection is lost.
    pub(crate) fn failed(&self, error: &sqlx::Error) {
        if error.as_database_error().is_some() {
            self.acquire_timeout().answered();
        } else {
            self.test_the_others();
        }
    }

    /// One was lost or refused, and so may be the others that lead through the same pooler.
    pub(crate) fn test_the_others(&self) {
        self.idle().warm.clear();
    }

    fn acquire_timeout(&self) -> MutexGuard<'_, AcquireTimeout> {
        self.acquire_timeout.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn idle(&self) -> MutexGuard<'_, Idle> {
        self.idle.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn keep_warm(self: &Arc<Self>, connection: PoolConnection<Postgres>, out_since: Instant) {
        if self.pool.is_closed() || out_since.elapsed() >= MAX_BORROWED {
            return;
        }
        let mut idle = self.idle();
        idle.warm.push(Warm {
            connection,
            out_since,
            since: Instant::now(),
        });
        if !std::mem::replace(&mut idle.watched, true) {
            tokio::spawn(self.clone().return_idle());
        }
    }

    /// Returns to sqlx's pool what nobody used again, until nothing is warm.
    async fn return_idle(self: Arc<Self>) {
        loop {
            tokio::time::sleep(KEPT).await;
            let mut idle = self.idle();
            let cold = idle.warm.iter().take_while(|warm| warm.since.elapsed() >= KEPT).count();
            idle.warm.drain(..cold);
            if idle.warm.is_empty() {
                idle.watched = false;
                return;
            }
        }
    }

    pub(crate) async fn close(&self) {
        self.permits.close();
        self.idle().warm.clear();
        self.pool.close().await;
        if let Some(spare) = &self.spare {
            spare.close().await;
        }
    }
}

impl PooledConnection {
    /// Only when every answer was read and no transaction is open.
    pub(crate) fn release(self) {
        let Self {
            connection,
            out_since,
            home,
            _permit,
        } = self;
        home.acquire_timeout().answered();
        home.keep_warm(connection, out_since);
    }

    /// Without a further word to the server.
    pub(crate) fn close(mut self) {
        self.connection.close_on_drop();
    }
}

impl Deref for PooledConnection {
    type Target = PgConnection;

    fn deref(&self) -> &PgConnection {
        &self.connection
    }
}

impl DerefMut for PooledConnection {
    fn deref_mut(&mut self) -> &mut PgConnection {
        &mut self.connection
    }
}
