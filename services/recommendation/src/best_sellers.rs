//! The best sellers, cached in the process. One request at a time reads them again when they are too old; the others go on
//! with the old list, and so does everybody while the database does not answer. All wait for the first list.

use crate::databases::Databases;
use crate::store::sales;
use std::sync::{Arc, PoisonError, RwLock};
use std::time::{Duration, Instant};
use tokio::sync::{Mutex, OwnedMutexGuard};
use uuid::Uuid;

const MAX_AGE: Duration = Duration::from_secs(30);
/// After the first list could not be read, nobody waits for it for so long.
const PAUSE: Duration = Duration::from_secs(2);
/// More than the longest answer, because some may be left out of it.
const CACHED_PRODUCTS: i64 = 150;

/// Products with the units sold, most first.
type Ranking = Arc<Vec<(Uuid, i64)>>;

#[derive(Clone)]
pub struct BestSellers {
    databases: Databases,
    max_age: Duration,
    cached: Arc<RwLock<Option<(Instant, Ranking)>>>,
    /// When that failed last.
    refreshing: Arc<Mutex<Option<Instant>>>,
}

impl BestSellers {
    pub fn new(databases: Databases) -> Self {
        Self::with_max_age(databases, MAX_AGE)
    }

    pub fn with_max_age(databases: Databases, max_age: Duration) -> Self {
        Self {
            databases,
            max_age,
            cached: Arc::default(),
            refreshing: Arc::default(),
        }
    }

    /// `None` until this process has read one.
    pub async fn ranking(&self) -> Option<Ranking> {
        let turn = match self.cached() {
            Some((read_at, ranking)) if read_at.elapsed() < self.max_age => return Some(ranking),
            Some((_, old)) => match self.refreshing.clone().try_lock_owned() {
                Ok(turn) => turn,
                Err(_) => return Some(old),
            },
            None => match (self.refreshing.clone().lock_owned().await, self.cached()) {
                (_, Some((_, first))) => return Some(first),
                (failed, None) if failed.is_some_and(|at| at.elapsed() < PAUSE) => return None,
                (turn, None) => turn,
            },
        };
        // It may take longer than any request waits.
        tokio::spawn(self.clone().refresh(turn)).await.ok()?
    }

    fn cached(&self) -> Option<(Instant, Ranking)> {
        self.cached.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    async fn refresh(self, mut failed: OwnedMutexGuard<Option<Instant>>) -> Option<Ranking> {
        let read = async { sales::ranking(&self.databases.route().await?, CACHED_PRODUCTS).await };
        let ranking = match read.await {
            Ok(ranking) => Arc::new(ranking),
            Err(error) => {
                tracing::warn!("the best sellers are not refreshed: {error}");
                *failed = Some(Instant::now());
                self.cached()?.1
            }
        };
        let mut cached = self.cached.write().unwrap_or_else(PoisonError::into_inner);
        *cached = Some((Instant::now(), ranking.clone()));
        Some(ranking)
    }
}
