//! Finds the database that has a payment: `payments`, or the customer's shard of `orders` once the transfer has begun.
//! See docs/decisions/payments-in-shards.md.

use crate::store::copy::{self, Selection};
use crate::store::payment::{self, Subject};
use crate::store::transfer::{self, Progress};
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use shop_contract::bucket::Bucket;
use shop_kit_postgres::{Pool, ShardedPool, StoreError};
use std::collections::BTreeMap;
use std::fmt::Display;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// Between two checks for shards that have joined or left the shard map.
const SHARD_MAP_INTERVAL: Duration = Duration::from_secs(1);
const FOLLOW_INTERVAL: Duration = Duration::from_secs(5);

/// Where payments are stored. A running process sees these states only in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Location {
    Central,
    /// Payments are changed only in the shards, but those up to this order may not have been copied yet.
    InTransit {
        last_order: Uuid,
    },
    Shards,
}

/// Cloning shares the pools and the known location.
#[derive(Clone)]
pub struct Databases {
    /// The database `payments`. In either layout, the workers use it to share the provider's rate limit and event list.
    pub central: Pool,
    shards: Option<ShardedPool>,
    location: Arc<watch::Sender<Location>>,
}

/// The databases at one moment. An operation uses one route throughout, so that it cannot skip the copy for the old
/// location and then write to the new one.
#[derive(Clone, Copy)]
pub struct Route<'a> {
    central: &'a Pool,
    /// `None` until the transfer has begun.
    shards: Option<&'a ShardedPool>,
    location: Location,
}

impl Databases {
    /// Without `shards`, the process never checks for a transfer. The database then refuses its writes after one has begun.
    pub fn new(central: Pool, shards: Option<ShardedPool>) -> Self {
        Self {
            central,
            shards,
            location: Arc::new(watch::Sender::new(Location::Central)),
        }
    }

    /// Whether the shop has chosen to store its payments in the shards, even if their transfer has not begun.
    pub fn has_shards(&self) -> bool {
        self.shards.is_some()
    }

    pub fn location(&self) -> Location {
        *self.location.borrow()
    }

    /// Reads the state of the transfer, which is `None` before it begins, and routes by it from now on.
    pub async fn read_progress(&self) -> Result<Option<Progress>, StoreError> {
        let progress = transfer::read(&self.central).await?;
        let found = progress.as_ref().map_or(Location::Central, Progress::location);
        self.location.send_if_modified(|known| {
            let is_later = found > *known;
            *known = found.max(*known);
            is_later
        });
        Ok(progress)
    }

    /// The route by the location that was last read. If that is out of date, the database refuses writes.
    pub fn route(&self) -> Route<'_> {
        let location = self.location();
        Route {
            central: &self.central,
            shards: self.shards.as_ref().filter(|_| location != Location::Central),
            location,
        }
    }

    /// The route for a request, whose reads must not return payments that are out of date.
    pub async fn current_route(&self) -> Result<Route<'_>, StoreError> {
        if self.shards.is_some() && self.location() == Location::Central {
            self.read_progress().await?;
        }
        Ok(self.route())
    }

    /// Reads the location until the transfer has finished, from when on the process needs only the shards.
    pub async fn follow(&self) {
        while self.shards.is_some() {
            match self.read_progress().await {
                Ok(_) if self.location() == Location::Shards => return,
                Ok(_) => {}
                Err(error) => tracing::warn!("the location of the payments will be read again: {error}"),
            }
            tokio::time::sleep(FOLLOW_INTERVAL).await;
        }
    }

    /// Reads the location again if a write was refused because the transfer has begun. Returns whether it has changed.
    pub async fn follow_after(&self, error: &(impl Display + Sync)) -> bool {
        let is_refusal = self.shards.is_some() && error.to_string().contains(transfer::REFUSAL);
        is_refusal && matches!(self.read_progress().await, Ok(Some(_)))
    }

    /// Returns the shards when the transfer has begun. Never returns in a process that has no shards.
    pub async fn wait_for_shards(&self) -> &ShardedPool {
        let mut location = self.location.subscribe();
        // The sender lives as long as `self`.
        let _ = location.wait_for(|it| *it != Location::Central).await;
        match &self.shards {
            Some(shards) => shards,
            None => std::future::pending().await,
        }
    }

    /// Runs `job` in each database that has payments, so that a shard that is down delays no other. A job's token is
    /// cancelled with `stop`, or when its database no longer has payments.
    pub async fn in_each<F>(&self, stop: &CancellationToken, job: impl Fn(Pool, CancellationToken) -> F)
    where
        F: Future<Output = ()>,
    {
        let mut tokens: BTreeMap<Option<u16>, CancellationToken> = BTreeMap::new();
        let (mut running, mut location) = (FuturesUnordered::new(), self.location.subscribe());
        while !stop.is_cancelled() {
            let pools = self.route().all();
            tokens.retain(|shard, token| {
                if pools.iter().all(|pool| pool.shard() != *shard) {
                    token.cancel();
                }
                !token.is_cancelled()
            });
            for pool in pools {
                tokens.entry(pool.shard()).or_insert_with(|| {
                    let token = stop.child_token();
                    running.push(job(pool, token.clone()));
                    token
                });
            }
            tokio::select! {
                () = stop.cancelled() => {}
                _ = location.changed() => {}
                () = tokio::time::sleep(SHARD_MAP_INTERVAL), if self.shards.is_some() => {}
                Some(()) = running.next() => {}
            }
        }
        while running.next().await.is_some() {}
    }
}

impl Route<'_> {
    pub fn location(self) -> Location {
        self.location
    }

    pub fn of_user(self, user: Uuid) -> Result<Pool, StoreError> {
        match self.shards {
            Some(shards) => Ok(shards.of_user(user)?.pool),
            None => Ok(self.central.clone()),
        }
    }

    pub fn of_bucket(self, bucket: Bucket) -> Result<Pool, StoreError> {
        match self.shards {
            Some(shards) => Ok(shards.of_bucket(bucket)?.pool),
            None => Ok(self.central.clone()),
        }
    }

    pub fn all(self) -> Vec<Pool> {
        match self.shards {
            Some(shards) => shards.all().into_iter().map(|shard| shard.pool).collect(),
            None => vec![self.central.clone()],
        }
    }

    /// Runs `work` in all databases at the same time, and again if new shards take over meanwhile.
    pub async fn in_all<T, F>(self, work: impl Fn(Pool) -> F) -> Vec<Result<T, StoreError>>
    where
        F: Future<Output = Result<T, StoreError>>,
    {
        match self.shards {
            Some(shards) => shards.read_all(|shard| work(shard.pool)).await,
            None => vec![work(self.central.clone()).await],
        }
    }

    /// Sorts items by the database of their customer.
    pub fn group<T>(self, items: Vec<T>, user_of: impl Fn(&T) -> Uuid) -> Result<Vec<(Pool, Vec<T>)>, StoreError> {
        match self.shards {
            _ if items.is_empty() => Ok(Vec::new()),
            Some(shards) => {
                let groups = shards.group_by_user(items, user_of)?.into_iter();
                Ok(groups.map(|(shard, items)| (shard.pool, items)).collect())
            }
            None => Ok(vec![(self.central.clone(), items)]),
        }
    }

    /// During the transfer, copies these payments to their shards. This must precede every use of a payment that may not
    /// have been copied: an order whose payment seemed to be missing would get a second one.
    pub async fn bring(self, selection: Selection<'_>) -> Result<(), StoreError> {
        if let (Some(shards), Location::InTransit { .. }) = (self.shards, self.location) {
            // While that database is down, the events of old orders must not hold up those of new ones.
            let payments = self.central.unless_away(copy::select(self.central, selection)).await?;
            copy::copy_missing(self.central, shards, payments).await?;
        }
        Ok(())
    }

    /// Like [`Route::bring`], but orders that were placed after the transfer began do not need the database `payments`.
    pub async fn bring_orders(self, mut orders: Vec<Uuid>) -> Result<(), StoreError> {
        orders.retain(|order| self.may_be_central(*order));
        if orders.is_empty() {
            return Ok(());
        }
        self.bring(Selection::Orders(&orders)).await
    }

    /// The same for payments that one shard is to have. Those that it has already do not need that database either.
    pub async fn bring_to(self, shard: &Pool, payments: impl IntoIterator<Item = Subject>) -> Result<(), StoreError> {
        let old = Vec::from_iter(payments.into_iter().filter(|it| self.may_be_central(it.order_id)));
        if old.is_empty() {
            return Ok(());
        }
        let missing = shard.unless_away(copy::missing_in(shard, &old)).await?;
        self.bring_orders(missing).await
    }

    fn may_be_central(self, order: Uuid) -> bool {
        matches!(self.location, Location::InTransit { last_order } if order <= last_order)
    }

    /// The customer under whose ID an order's payment is stored. That is the order's customer, unless a guest's payment was
    /// created after the guest had been merged into an account. Resharding may then have parted the order and its payment.
    pub async fn holder_of(self, order: Subject) -> Result<Uuid, StoreError> {
        if self.all().len() == 1 {
            return Ok(order.user_id);
        }
        let find = |pool: Pool| async move { pool.unless_away(payment::user_of_order(&pool, order.order_id)).await };
        let own = self.of_user(order.user_id)?;
        self.bring_to(&own, [order]).await?;
        let found = match find(own).await? {
            Some(user) => Some(user),
            None => any_found(self.in_all(find).await)?,
        };
        Ok(found.unwrap_or(order.user_id))
    }

    /// Finds a payment by its ID, which does not reveal its shard. Fails if a database that could have it does not answer.
    pub async fn locate(self, id: Uuid) -> Result<Option<(Pool, Subject)>, StoreError> {
        self.bring(Selection::Id(id)).await?;
        let answers = self.in_all(|pool| async move { payment::subject(&pool, id).await });
        let subject = any_found(answers.await)?;
        subject.map(|it| Ok((self.of_user(it.user_id)?, it))).transpose()
    }
}

/// What one database has found. It is absent only if all of them have answered.
fn any_found<T>(answers: Vec<Result<Option<T>, StoreError>>) -> Result<Option<T>, StoreError> {
    let mut outcome = Ok(None);
    for answer in answers {
        match answer {
            Ok(Some(found)) => return Ok(Some(found)),
            Ok(None) => {}
            Err(error) => outcome = Err(error),
        }
    }
    outcome
}
