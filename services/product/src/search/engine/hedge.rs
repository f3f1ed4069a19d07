//! Asks PostgreSQL as well when the engine is slow. The engine's request continues, because PostgreSQL can be slower still.

use futures::future::{Either, select};
use std::pin::pin;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// After a late answer, the engine counts as busy for this long.
const BUSY_FOR: Duration = Duration::from_secs(10);

/// Tells a busy engine, which answers late, from one that hangs. PostgreSQL needs far more CPU for a search, so it would be
/// overloaded by the searches of a busy engine.
#[derive(Default)]
pub(super) struct LateAnswers(Mutex<Option<Instant>>);

impl LateAnswers {
    pub fn note(&self, at: Instant) {
        *self.latest() = Some(at);
    }

    pub fn is_engine_busy(&self, now: Instant) -> bool {
        self.latest().is_some_and(|at| now < at + BUSY_FOR)
    }

    fn latest(&self) -> MutexGuard<'_, Option<Instant>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[derive(Debug, PartialEq)]
pub(super) enum Winner<A, B, E> {
    Engine(A),
    /// PostgreSQL has answered while the engine was still searching.
    Overtaken(B),
    /// The engine has failed, and this is the result of PostgreSQL.
    Fallback(Result<B, E>),
}

/// Starts `postgres` when `engine` has failed or has taken longer than `patience` without being busy. The first
/// success wins.
pub(super) async fn hedge<A, B, E>(
    engine: impl Future<Output = Option<A>>,
    patience: Duration,
    late_answers: &LateAnswers,
    postgres: impl Future<Output = Result<B, E>>,
) -> Winner<A, B, E> {
    let (mut engine, postgres) = (pin!(engine), pin!(postgres));
    let outcome = match tokio::time::timeout(patience, &mut engine).await {
        Err(_) if late_answers.is_engine_busy(Instant::now()) => Some(engine.as_mut().await),
        outcome => outcome.ok(),
    };
    match outcome {
        Some(Some(answer)) => return Winner::Engine(answer),
        Some(None) => return Winner::Fallback(postgres.await),
        None => {}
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
        hedge(engine, Duration::ZERO, &LateAnswers::default(), postgres).await
    }

    #[tokio::test]
    async fn a_search_fails_only_if_both_the_engine_and_postgres_fail() {
        assert_eq!(with_late_engine(Some(1), Err(())).await, Winner::Engine(1));
        assert_eq!(with_late_engine(Some(1), Ok(2)).await, Winner::Overtaken(2));
        assert_eq!(with_late_engine(None, Err(())).await, Winner::Fallback(Err(())));
        let (hour, none) = (Duration::from_secs(3600), &LateAnswers::default());
        assert_eq!(hedge(ready(Some(1)), hour, none, pending()).await, Outcome::Engine(1));
        assert_eq!(
            hedge(ready(None), hour, none, ready(Ok(2))).await,
            Outcome::Fallback(Ok(2))
        );
    }

    #[tokio::test]
    async fn postgres_is_asked_only_after_a_busy_engine_has_failed() {
        let (late_answers, now) = (LateAnswers::default(), Instant::now());
        late_answers.note(now + Duration::from_secs(3600));
        for (answer, expected) in [(Some(1), Outcome::Engine(1)), (None, Outcome::Fallback(Ok(2)))] {
            let engine = async {
                tokio::time::sleep(Duration::from_millis(20)).await;
                answer
            };
            assert_eq!(
                hedge(engine, Duration::ZERO, &late_answers, ready(Ok(2))).await,
                expected
            );
        }
        late_answers.note(now);
        assert!(late_answers.is_engine_busy(now) && !late_answers.is_engine_busy(now + BUSY_FOR));
    }
}
