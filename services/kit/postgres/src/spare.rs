//! A second way to connect, for when the first takes long: it may lead to a pooler or a DNS server on a lost node.
//! See docs/failover.md.

use shop_kit_network::{ATTEMPT_DELAY, Losses, Names};
use shop_kit_tls::Tls;
use sqlx::pool::PoolConnection;
use sqlx::{Connection, PgPool, Postgres};
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};
use tokio::sync::Semaphore;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

/// Of its connections, and of what it knows of the name.
const KEPT: Duration = Duration::from_secs(30);
/// Each attempt costs the pooler a login, so on a machine that is merely slow they come later, and become fewer.
const MORE_PATIENCE: Duration = Duration::from_millis(50);
const MOST_PATIENCE: Duration = Duration::from_secs(2);
/// For each request. Those that lead to a lost node keep their place in the pool until one of the others has succeeded.
const ATTEMPTS: u32 = 8;

#[derive(Debug)]
pub(crate) struct Spare {
    pool: PgPool,
    host: String,
    tls: Option<Tls>,
    names: Names,
    losses: Losses,
    looked_up: Mutex<Option<Instant>>,
    patience: Mutex<Patience>,
    /// For the attempt on the first way that may outlive its race. More would fill the pool while they lead to a lost node.
    outliving: Arc<Semaphore>,
    /// While no connection is lost, one at a time tries this way: the pooler may be merely busy. Its login outlives its race:
    /// otherwise each slow request would cost that pooler a handshake for nothing.
    without_loss: Arc<Semaphore>,
}

/// With the first way: four times what that has taken of late. It halves each second, however many connections are taken
/// from the pool meanwhile.
#[derive(Debug)]
struct Patience(Duration, Instant);

impl Patience {
    fn at(&self, now: Instant) -> Duration {
        let seconds = now.saturating_duration_since(self.1).as_secs_f64();
        self.0.mul_f64(0.5_f64.powf(seconds)).max(ATTEMPT_DELAY)
    }

    fn learn(&mut self, took: Duration, now: Instant) {
        *self = Self((took * 4).clamp(self.at(now), MOST_PATIENCE), now);
    }
}

impl Spare {
    pub(crate) fn of(pool: &PgPool, tls: Option<Tls>) -> Self {
        let options = pool.connect_options().as_ref().clone();
        let places = pool.options().get_max_connections().saturating_mul(ATTEMPTS);
        let spare = pool.options().clone().max_connections(places).idle_timeout(KEPT);
        let names = Names::default();
        names.learn(options.get_host());
        Self {
            host: options.get_host().to_owned(),
            pool: spare.connect_lazy_with(options),
            tls,
            names,
            losses: Losses::default(),
            looked_up: Mutex::default(),
            patience: Mutex::new(Patience(ATTEMPT_DELAY, Instant::now())),
            outliving: Arc::new(Semaphore::new(1)),
            without_loss: Arc::new(Semaphore::new(1)),
        }
    }

    /// From `first`, or from here if that is sooner.
    pub(crate) async fn race(&self, first: &PgPool) -> sqlx::Result<PoolConnection<Postgres>> {
        // While the first way is lost, each request would otherwise give it its time anew.
        if first.num_idle() == 0
            && let Some(mut idle) = self.pool.try_acquire()
            && let Ok(Ok(())) = timeout(ATTEMPT_DELAY, idle.ping()).await
        {
            return Ok(idle);
        }
        let patience = || self.patience.lock().unwrap_or_else(PoisonError::into_inner);
        let begun = Instant::now();
        let delay = patience().at(begun);
        let first_way = async {
            let outcome = log_in(first.clone(), self.outliving.clone().try_acquire_owned().ok()).await;
            if outcome.as_ref().is_err_and(is_of_dns) && self.address().is_some() {
                sleep(MOST_PATIENCE + ATTEMPT_DELAY).await;
            }
            outcome
        };
        tokio::select! {
            connection = first_way => connection.inspect(|_| patience().learn(begun.elapsed(), Instant::now())),
            connection = self.acquire(delay) => Ok(connection),
        }
    }

    /// Begins when the first way has had its time, and goes on until there is a connection. While connections are lost, further
    /// attempts begin beside the first. None is given up for the next: it may be a login that a busy pooler is about to end.
    async fn acquire(&self, patience: Duration) -> PoolConnection<Postgres> {
        let mut address = loop {
            self.look_up();
            sleep(ATTEMPT_DELAY).await;
            if let Some(address) = self.address() {
                break address;
            }
        };
        let options = self.pool.connect_options().as_ref().clone();
        address.set_port(options.get_port());
        // The first way was slow of late, but perhaps because it led to a lost node.
        let turn = tokio::select! {
            () = self.losses.noticed(address) => None,
            turn = async {
                sleep(patience.saturating_sub(ATTEMPT_DELAY)).await;
                self.without_loss.clone().acquire_owned().await
            } => turn.ok().map(Arc::new),
        };
        let options = options.host(&address.ip().to_string());
        self.pool
            .set_connect_options(shop_kit_tls::postgres_options(options, self.tls.as_ref()));
        let (mut attempts, mut delay) = (JoinSet::new(), ATTEMPT_DELAY);
        loop {
            if attempts.len() < ATTEMPTS as usize {
                attempts.spawn(log_in(self.pool.clone(), turn.clone().filter(|_| attempts.is_empty())));
            }
            tokio::select! {
                Some(ended) = attempts.join_next() => match ended {
                    Ok(Ok(connection)) => return connection,
                    _ => sleep(ATTEMPT_DELAY).await,
                },
                _ = async { tokio::join!(sleep(delay), self.losses.noticed(address)) } => delay += MORE_PATIENCE,
            }
        }
    }

    fn address(&self) -> Option<SocketAddr> {
        self.names.remembered(&self.host)?.first().copied()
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

/// With a permit it goes on when another way was sooner, and then serves the next request.
async fn log_in(pool: PgPool, permit: Option<impl Send + 'static>) -> sqlx::Result<PoolConnection<Postgres>> {
    if permit.is_none() {
        return pool.acquire().await;
    }
    let attempt = tokio::spawn(async move {
        let _permit = permit;
        pool.acquire().await
    });
    attempt.await.unwrap_or(Err(sqlx::Error::WorkerCrashed))
}

/// The standard library gives such an error no kind of its own.
fn is_of_dns(error: &sqlx::Error) -> bool {
    matches!(error, sqlx::Error::Io(error) if error.to_string().starts_with("failed to lookup address"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_failed_lookup_is_told_from_a_refused_connection() {
        let error = async |at| sqlx::Error::Io(tokio::net::TcpStream::connect(at).await.unwrap_err());
        assert!(is_of_dns(&error("no..name:1").await) && !is_of_dns(&error("127.0.0.1:1").await));
    }

    #[test]
    fn slow_logins_are_remembered_for_seconds_and_not_for_some_requests() {
        let begun = Instant::now();
        let mut patience = Patience(ATTEMPT_DELAY, begun);
        patience.learn(Duration::from_secs(1), begun);
        (0..100).for_each(|_| patience.learn(Duration::ZERO, begun));
        let after = |seconds| patience.at(begun + Duration::from_secs(seconds));
        assert_eq!([0, 1, 9].map(after), [MOST_PATIENCE, MOST_PATIENCE / 2, ATTEMPT_DELAY]);
    }
}
