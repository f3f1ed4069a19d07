//! Asks PostgreSQL as well when the engine is slow. The engine's request continues, because PostgreSQL can be slower still.

use futures::future::{Either, select};
use std::pin::pin;
use std::time::Duration;

#[derive(Debug, PartialEq)]
pub(super) enum Winner<A, B, E> {
    Engine(A),
    /// PostgreSQL has answered while the engine was still searching.
    Overtaken(B),
    /// The engine has failed, and this is the result of PostgreSQL.
    Fallback(Result<B, E>),
}

/// Starts `postgres` when `engine` has failed or has taken longer than `patience`. The first success wins.
pub(super) async fn hedge<A, B, E>(
    engine: impl Future<Output = Option<A>>,
    patience: Duration,
    postgres: impl Future<Output = Result<B, E>>,
) -> Winner<A, B, E> {
    let (mut engine, postgres) = (pin!(engine), pin!(postgres));
    match tokio::time::timeout(patience, &mut engine).await {
        Ok(Some(answer)) => return Winner::Engine(answer),
        Ok(None) => return Winner::Fallback(postgres.await),
        Err(_) => {}
    }
    match select(engine, postgres).await {
        Either::Left((Some(answer), _)) => Winner::Engine(answer),
        Either::Left((None, postgres)) => Winner::Fallback(postgres.await),
        Either::Right((Ok(answer), _)) => Winner::Overtaken(answer),
        Either::Right((failed, engine)) => engine.await.map_or(Winner::Fallback(failed), Winner::Engine),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::future::{pending, ready};
    use tokio::sync::oneshot;

    type Outcome = Winner<u8, u8, ()>;

    /// The engine gives its answer only after PostgreSQL has given its own.
    async fn with_late_engine(engine: Option<u8>, postgres: Result<u8, ()>) -> Outcome {
        let (done, is_done) = oneshot::channel();
        let engine = async { is_done.await.ok().and(engine) };
        let postgres = async { done.send(()).and(postgres) };
        hedge(engine, Duration::ZERO, postgres).await
    }

    #[tokio::test]
    async fn a_search_fails_only_if_both_the_engine_and_postgres_fail() {
        assert_eq!(with_late_engine(Some(1), Err(())).await, Winner::Engine(1));
        assert_eq!(with_late_engine(Some(1), Ok(2)).await, Winner::Overtaken(2));
        assert_eq!(with_late_engine(None, Err(())).await, Winner::Fallback(Err(())));
        let hour = Duration::from_secs(3600);
        assert_eq!(hedge(ready(Some(1)), hour, pending()).await, Outcome::Engine(1));
        assert_eq!(hedge(ready(None), hour, ready(Ok(2))).await, Outcome::Fallback(Ok(2)));
    }
}
