//! A transaction of a pool. Dropped without a commit, it is rolled back in the background.

use crate::connections::PooledConnection;
use crate::pool::LOST;
use crate::{Pool, StoreError, span};
use shop_contract::gate::ENTER;
use shop_kit_telemetry::trace::Span;
use sqlx::{AssertSqlSafe, Executor, PgConnection};
use std::fmt;
use std::ops::{Deref, DerefMut};
use std::time::Duration;

const HAS_CONNECTION: &str = "there until the transaction ends";

#[derive(Debug)]
pub struct Transaction {
    pool: Pool,
    connection: Option<PooledConnection>,
    span: Span,
    after_commit: AfterCommit,
}

#[derive(Default)]
struct AfterCommit(Vec<Box<dyn FnOnce() + Send + Sync>>);

impl fmt::Debug for AfterCommit {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} actions", self.0.len())
    }
}

impl Transaction {
    /// `statement` begins it, on another connection if one fails: nothing was done in the transaction yet.
    pub(crate) async fn begin(pool: &Pool, statement: &str) -> Result<Self, StoreError> {
        let mut attempts = pool.attempts();
        loop {
            let pool = &*pool.current();
            let mut span = pool.span("transaction");
            let connection = pool.acquire(&mut attempts).await.map_err(|error| {
                span::fail(&mut span, &error);
                pool.error(&error)
            })?;
            // Before it is sent: a caller that is cancelled while waiting leaves no open transaction in the pool.
            let mut this = Self {
                pool: pool.clone(),
                connection: Some(connection),
                span,
                after_commit: AfterCommit::default(),
            };
            let error = match this
                .execute(AssertSqlSafe(format!("{statement}; select where {ENTER}")))
                .await
            {
                Ok(0) => {
                    let _ = this.rollback().await;
                    pool.wait_at_gate(&mut attempts)
                        .await
                        .map_err(|error| pool.error(&error))?;
                    continue;
                }
                Ok(_) => return Ok(this),
                Err(error) => error,
            };
            pool.refused();
            if !error.is_unavailable() || !attempts.again().await {
                return Err(error);
            }
        }
    }

    /// After an error it may have been committed all the same, unless the error is the server's.
    pub async fn commit(mut self) -> Result<(), StoreError> {
        let actions = std::mem::take(&mut self.after_commit);
        let ended = self.end("commit").await;
        actions.0.into_iter().for_each(|action| action());
        ended
    }

    /// Runs `action` once the commit has been answered, or has failed with an unknown outcome. It is meant for hints such
    /// as wake-up calls, which do no harm if the transaction was not committed after all.
    pub fn after_commit(&mut self, action: impl FnOnce() + Send + Sync + 'static) {
        self.after_commit.0.push(Box::new(action));
    }

    /// The shard in which the transaction runs, or `None` for a database without shards.
    pub fn shard(&self) -> Option<u16> {
        self.pool.shard()
    }

    pub async fn rollback(self) -> Result<(), StoreError> {
        self.end("rollback").await
    }

    async fn end(mut self, statement: &'static str) -> Result<(), StoreError> {
        self.execute(statement).await?;
        if let Some(connection) = self.connection.take() {
            connection.release();
        }
        Ok(())
    }

    pub(crate) fn limit(&self) -> Duration {
        self.pool.limit()
    }

    /// Names the tier in an error of one of its statements, and marks its span as failed.
    pub fn error(&mut self, error: &sqlx::Error) -> StoreError {
        span::fail(&mut self.span, error);
        self.pool.error(error)
    }
}

impl Drop for Transaction {
    fn drop(&mut self) {
        if let (Some(connection), Ok(runtime)) = (self.connection.take(), tokio::runtime::Handle::try_current()) {
            runtime.spawn(roll_back(connection));
        }
    }
}

/// A connection that takes too long is closed, which rolls back too.
async fn roll_back(mut connection: PooledConnection) {
    match tokio::time::timeout(LOST, connection.execute("rollback")).await {
        Ok(Ok(_)) => connection.release(),
        Ok(Err(error)) => {
            tracing::info!("a transaction was not rolled back, its connection is closed: {error}");
            connection.close();
        }
        Err(_) => connection.close(),
    }
}

impl Deref for Transaction {
    type Target = PgConnection;

    fn deref(&self) -> &PgConnection {
        self.connection.as_ref().expect(HAS_CONNECTION)
    }
}

impl DerefMut for Transaction {
    fn deref_mut(&mut self) -> &mut PgConnection {
        self.connection.as_mut().expect(HAS_CONNECTION)
    }
}
