//! Where reads go that may lag behind: to a replica if there is one, and to the primary while the replica does not
//! answer. A read that takes the replica too long fails: the primary, which has more to do, would be no faster.

use crate::{DatabaseSettings, Pool, StoreError, Timeouts};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// For a connection to the replica, because the primary can be asked instead.
const ACQUIRE_TIMEOUT: Duration = Duration::from_secs(1);
/// A replica that did not answer is not used for this long.
const COOLDOWN: Duration = Duration::from_secs(5);
/// A server without an answer for this long is lost: it should have ended the statement itself by then.
const TIMEOUT: Duration = Duration::from_secs(7);

/// Cloning shares what is known of the replica.
#[derive(Clone)]
pub struct Reads {
    primary: Pool,
    replica: Option<Pool>,
    down_until: Arc<Mutex<Option<Instant>>>,
}

impl Reads {
    pub fn new(primary: Pool, replica: Option<Pool>) -> Self {
        Self {
            primary,
            replica,
            down_until: Arc::default(),
        }
    }

    /// Of the catalogue. Must be called inside a runtime.
    pub fn of_catalog(settings: &DatabaseSettings, primary: Pool) -> Self {
        let tier = format!("{}/replica", primary.tier());
        let timeouts = Timeouts {
            acquire: ACQUIRE_TIMEOUT,
            barrier: None,
            ..settings.timeouts
        };
        let replica = settings.replica.as_ref();
        let replica = replica.map(|at| Pool::lazy(&tier, at, &settings.credentials, timeouts));
        Self::new(primary, replica)
    }

    pub async fn run<T, F>(&self, read: impl Fn(Pool) -> F) -> Result<T, StoreError>
    where
        F: Future<Output = Result<T, StoreError>>,
    {
        if let Some(replica) = self.replica.as_ref().filter(|_| !self.is_down()) {
            match answered(replica, &read).await {
                Err(error @ StoreError::Unavailable { .. }) => {
                    tracing::warn!("reading from the primary instead: {error}");
                    *self.down_until() = Some(Instant::now() + COOLDOWN);
                }
                // On a standby, a move closes the database also to transactions that are under way.
                Err(StoreError::Failed { detail, .. }) if detail.contains("does not exist") => {}
                answered => return answered,
            }
        }
        answered(&self.primary, &read).await
    }

    fn is_down(&self) -> bool {
        self.down_until().is_some_and(|until| Instant::now() < until)
    }

    fn down_until(&self) -> MutexGuard<'_, Option<Instant>> {
        self.down_until.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

async fn answered<T, F>(pool: &Pool, read: impl Fn(Pool) -> F) -> Result<T, StoreError>
where
    F: Future<Output = Result<T, StoreError>>,
{
    let answer = tokio::time::timeout(TIMEOUT, read(pool.clone())).await;
    answer.unwrap_or_else(|_| {
        Err(StoreError::Unavailable {
            tier: pool.tier().clone(),
            detail: format!("no answer within {} s", TIMEOUT.as_secs()),
        })
    })
}
