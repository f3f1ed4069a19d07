//! Statements without a transaction of their own run on the pool itself: one connection each, kept warm when the
//! answer was read to its end. One that was certainly not executed is sent again, so that a change of primary is a
//! delay and no error.
//! See docs/decisions/connection-pooling.md.

use crate::error::{is_read_only, may_be_closed, not_executed};
use crate::pool::within;
use crate::span::{self, Summary};
use crate::{Pool, Unanswered};
use futures::future::BoxFuture;
use futures::stream::BoxStream;
use futures::{FutureExt, StreamExt, TryStreamExt};
use sqlx::postgres::{PgArguments, PgQueryResult, PgRow, PgStatement, PgTypeInfo};
use sqlx::query::Query;
use sqlx::{Either, Error, Execute, Executor, Postgres, SqlStr};

/// With its parameters. Unlike a query of sqlx it can be sent more than once.
type Statement = (SqlStr, Option<PgArguments>);
/// Of an answer.
type Part = Either<PgQueryResult, PgRow>;

impl Pool {
    /// The row that `query` always returns. For a caller that has to know whether a statement without an answer may
    /// have been executed.
    pub async fn fetch_row(&self, query: Query<'_, Postgres, PgArguments>) -> Result<PgRow, Unanswered> {
        let statement = repeatable(query).map_err(Unanswered::unsent)?;
        let row = first_row(self.ask(statement).await?);
        row.ok_or(Unanswered {
            error: Error::RowNotFound,
            sent: true,
        })
    }

    async fn ask(&self, statement: Statement) -> Result<Vec<Part>, Unanswered> {
        let mut span = self.span(Summary(statement.0.as_str()));
        let answer = self.ask_until_executed(statement).await;
        answer.inspect_err(|unanswered| span::fail(&mut span, &unanswered.error))
    }

    async fn ask_until_executed(&self, statement: Statement) -> Result<Vec<Part>, Unanswered> {
        let (mut attempts, mut doubts) = (self.attempts(), 0);
        loop {
            let pool = self.current();
            let mut connection = pool.acquire(&mut attempts).await.map_err(Unanswered::unsent)?;
            let answer = connection.fetch_many(statement.clone()).try_collect::<Vec<Part>>();
            let error = match within(self.limit(), answer).await {
                Ok(parts) => {
                    connection.release();
                    return Ok(parts);
                }
                Err(error) => error,
            };
            if may_be_closed(&error) && doubts < 2 {
                drop(connection);
                // A database that is open may only just have opened, or the statement is wrong.
                let was_closed = pool.wait_at_gate(&mut attempts).await.map_err(Unanswered::unsent)?;
                doubts += u8::from(!was_closed);
                continue;
            }
            if !not_executed(&error) {
                pool.failed(&error);
                return Err(Unanswered { error, sent: true });
            }
            // Kept during the pause, so that only a few of those who wait log in again and again. But whoever reads
            // from a former primary must not wait for those who write.
            let again = if is_read_only(&error) {
                connection.close();
                attempts.again().await
            } else {
                pool.refused();
                let again = attempts.again().await;
                connection.close();
                again
            };
            if !again {
                return Err(Unanswered::unsent(error));
            }
        }
    }
}

fn repeatable<'q>(mut query: impl Execute<'q, Postgres>) -> Result<Statement, Error> {
    let arguments = query.take_arguments().map_err(Error::Encode)?;
    Ok((query.sql(), arguments))
}

fn first_row(answer: Vec<Part>) -> Option<PgRow> {
    answer.into_iter().find_map(Either::right)
}

impl<'p> Executor<'p> for &'p Pool {
    type Database = Postgres;

    /// The rows are read before the first is given out, so that a slow reader holds no connection.
    fn fetch_many<'e, 'q: 'e, E>(self, query: E) -> BoxStream<'e, Result<Either<PgQueryResult, PgRow>, Error>>
    where
        'p: 'e,
        E: 'q + Execute<'q, Postgres>,
    {
        let statement = repeatable(query);
        let read = async move {
            let parts = self.ask(statement?).await.map_err(|unanswered| unanswered.error)?;
            Ok::<_, Error>(futures::stream::iter(parts.into_iter().map(Ok)))
        };
        futures::stream::once(read).try_flatten().boxed()
    }

    fn fetch_optional<'e, 'q: 'e, E>(self, query: E) -> BoxFuture<'e, Result<Option<PgRow>, Error>>
    where
        'p: 'e,
        E: 'q + Execute<'q, Postgres>,
    {
        let statement = repeatable(query);
        async move {
            let answer = self.ask(statement?).await;
            answer.map(first_row).map_err(|unanswered| unanswered.error)
        }
        .boxed()
    }

    fn prepare_with<'e>(self, sql: SqlStr, parameters: &'e [PgTypeInfo]) -> BoxFuture<'e, Result<PgStatement, Error>>
    where
        'p: 'e,
    {
        async move {
            let mut connection = self.acquire(&mut self.attempts()).await?;
            let statement = connection.prepare_with(sql, parameters).await?;
            connection.release();
            Ok(statement)
        }
        .boxed()
    }
}
