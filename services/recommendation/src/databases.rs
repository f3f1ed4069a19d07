//! Finds the database that has this service's tables: `catalog`, or `analytics` once the transfer has opened it. Each
//! database refuses writes while the other one has the tables, so an outdated answer causes a retry and no harm.
//! See docs/decisions/analytics-database.md.

use crate::store::transfer;
use shop_kit_postgres::{Pool, Reads, StoreError};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;

/// How often the location is read until the switch. It bounds the time for which a process keeps trying the frozen tables.
const POLL: Duration = Duration::from_secs(1);
/// How often it is read afterwards, because a failover of `analytics` can undo the switch.
pub const RECHECK: Duration = Duration::from_secs(30);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Location {
    Catalog,
    Analytics,
}

/// Cloning shares the pools and the known location.
#[derive(Clone)]
pub struct Databases {
    pub catalog: Pool,
    /// Only in a shop that has the database `analytics`.
    pub analytics: Option<Pool>,
    reads: Reads,
    /// `None` until it has been read.
    location: Arc<watch::Sender<Option<Location>>>,
}

/// The databases at one moment.
#[derive(Clone)]
pub struct Route {
    /// The database that has this service's tables.
    pub pool: Pool,
    /// The catalogue, if it is another database.
    pub catalog: Option<Reads>,
}

impl Databases {
    /// `reads` are those of `catalog`. Without `analytics`, the process never checks for a transfer.
    pub fn new(catalog: Pool, reads: Reads, analytics: Option<Pool>) -> Self {
        let location = analytics.is_none().then_some(Location::Catalog);
        Self {
            catalog,
            analytics,
            reads,
            location: Arc::new(watch::Sender::new(location)),
        }
    }

    fn location(&self) -> Option<Location> {
        *self.location.borrow()
    }

    /// Reads the location, and routes by it from now on.
    pub async fn locate(&self) -> Result<Location, StoreError> {
        let Some(analytics) = &self.analytics else {
            return Ok(Location::Catalog);
        };
        let is_open = match transfer::is_open(analytics).await {
            // A process that starts while `analytics` is down can use the old tables unless they are frozen.
            Err(_) if self.location().is_none() => {
                let state = transfer::read(&self.catalog).await?;
                state.is_some_and(|it| it.is_frozen)
            }
            answer => answer?,
        };
        if !is_open && transfer::read(&self.catalog).await?.is_some_and(|it| it.is_settled) {
            // The old tables are out of date, so nothing may be read from them.
            self.location.send_if_modified(|known| known.take().is_some());
            return Err(StoreError::Unavailable {
                tier: analytics.tier().clone(),
                detail: "it has lost the tables that were transferred into it: restore the shop from a backup"
                    .to_owned(),
            });
        }
        let found = if is_open {
            Location::Analytics
        } else {
            Location::Catalog
        };
        self.location
            .send_if_modified(|known| known.replace(found) != Some(found));
        Ok(found)
    }

    /// The route by the location that was last read.
    pub async fn route(&self) -> Result<Route, StoreError> {
        match self.location() {
            Some(known) => Ok(self.route_to(known)),
            None => Ok(self.route_to(self.locate().await?)),
        }
    }

    /// The database that has this service's tables.
    pub async fn pool(&self) -> Result<Pool, StoreError> {
        Ok(self.route().await?.pool)
    }

    /// The tier to blame when the tables cannot be read.
    pub fn tier(&self) -> Arc<str> {
        let location = self.location().unwrap_or(Location::Catalog);
        self.route_to(location).pool.tier().clone()
    }

    fn route_to(&self, location: Location) -> Route {
        let analytics = self.analytics.as_ref().filter(|_| location == Location::Analytics);
        Route {
            pool: analytics.unwrap_or(&self.catalog).clone(),
            catalog: analytics.map(|_| self.reads.clone()),
        }
    }

    /// Keeps the location current. Returns only in a shop without the database `analytics`.
    pub async fn follow(&self) {
        while self.analytics.is_some() {
            if let Err(error) = self.locate().await {
                tracing::warn!("the location of the analytics will be read again: {error}");
            }
            let has_switched = self.location() == Some(Location::Analytics);
            tokio::time::sleep(if has_switched { RECHECK } else { POLL }).await;
        }
    }

    /// Runs a job that keeps its database for a long time, until `stop`. When the location changes, the job's token is
    /// cancelled, and the job is started again with the new route. The process must also run [`Databases::follow`].
    pub async fn run_job<F>(&self, stop: &CancellationToken, job: impl Fn(Route, CancellationToken) -> F)
    where
        F: Future<Output = ()>,
    {
        while let Some(location) = stop.run_until_cancelled(self.location_other_than(None)).await {
            let moved = stop.child_token();
            let watch = async {
                moved
                    .run_until_cancelled(self.location_other_than(Some(location)))
                    .await;
                moved.cancel();
            };
            tokio::join!(job(self.route_to(location), moved.clone()), watch);
        }
    }

    async fn location_other_than(&self, old: Option<Location>) -> Location {
        let mut changes = self.location.subscribe();
        loop {
            let known = *changes.borrow_and_update();
            if let Some(location) = known.filter(|_| known != old) {
                return location;
            }
            // The sender lives as long as `self`.
            let _ = changes.changed().await;
        }
    }
}
