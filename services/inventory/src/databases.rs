//! Finds the database that has a product's stock: `catalog`, or a shard of `inventory` once the transfer has begun.
//! See docs/decisions/stock-database.md.

use crate::store::transfer::{self, Progress};
use crate::store::{Held, copy, reservation};
use shop_kit_postgres::{Pool, ShardedPool, StoreError};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;
use uuid::Uuid;

/// Where the stock is stored. A running process sees these states only in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Location {
    Catalog,
    /// The stock changes only in the shards, but a product or an order up to this one may not have been copied yet.
    InTransit {
        last_order: Uuid,
    },
    /// The shards have every line. The catalogue still knows which orders up to this one have ended without lines.
    Transferred {
        last_order: Uuid,
    },
    Shards,
}

/// Cloning shares the pools and the known location.
#[derive(Clone)]
pub struct Databases {
    /// In either layout, it has the products and the ended sessions.
    pub catalog: Pool,
    shards: Option<ShardedPool>,
    /// `None` until it has been read.
    location: Arc<watch::Sender<Option<Location>>>,
}

/// The databases at one moment. An operation uses one route throughout, so that it cannot skip the copy for the old
/// location and then write to the new one.
#[derive(Clone)]
pub struct Route {
    pub catalog: Pool,
    /// `None` until the transfer has begun.
    pub shards: Option<ShardedPool>,
    pub location: Location,
    /// The generation of the shard map.
    pub generation: u64,
}

impl Databases {
    /// Without `shards`, the process never checks for a transfer. The catalogue then refuses its writes after one has begun.
    pub fn new(catalog: Pool, shards: Option<ShardedPool>) -> Self {
        let location = shards.is_none().then_some(Location::Catalog);
        Self {
            catalog,
            shards,
            location: Arc::new(watch::Sender::new(location)),
        }
    }

    fn location(&self) -> Option<Location> {
        *self.location.borrow()
    }

    /// Reads the state of the transfer, which is `None` before it begins, and routes by it from now on.
    pub async fn read_progress(&self) -> Result<Option<Progress>, StoreError> {
        let progress = transfer::read(&self.catalog).await?;
        let found = Some(progress.as_ref().map_or(Location::Catalog, Progress::location));
        self.location.send_if_modified(|known| {
            let is_later = found > *known;
            *known = found.max(*known);
            is_later
        });
        Ok(progress)
    }

    /// The route by the location that was last read. If that is out of date, the catalogue refuses writes.
    pub async fn route(&self) -> Result<Route, StoreError> {
        if self.location().is_none() {
            self.read_progress().await?;
        }
        let location = self.location().unwrap_or(Location::Catalog);
        let shards = self.shards.clone().filter(|_| location != Location::Catalog);
        Ok(Route {
            catalog: self.catalog.clone(),
            generation: shards.as_ref().map_or(0, ShardedPool::generation),
            shards,
            location,
        })
    }

    /// Runs `work`, and runs it again if it has failed while the stock moved elsewhere. It must be safe to repeat.
    pub async fn run<T, E, F>(&self, work: impl Fn(Route) -> F) -> Result<T, E>
    where
        F: Future<Output = Result<T, E>>,
        E: From<StoreError>,
    {
        loop {
            let route = self.route().await?;
            match work(route.clone()).await {
                Err(_) if self.has_moved_since(&route).await => {}
                result => return result,
            }
        }
    }

    async fn has_moved_since(&self, route: &Route) -> bool {
        match &route.shards {
            Some(shards) => shards.generation() != route.generation,
            None => self.shards.is_some() && matches!(self.read_progress().await, Ok(Some(_))),
        }
    }

    /// Reads the location until it can no longer change.
    pub async fn follow(&self) {
        while self.shards.is_some() {
            if let Err(error) = self.read_progress().await {
                tracing::warn!("the location of the stock will be read again: {error}");
            }
            let seconds = match self.location() {
                // This is how long a read can return the stock as it was when the transfer began.
                None | Some(Location::Catalog) => 1,
                Some(Location::InTransit { .. }) => 2,
                Some(Location::Transferred { .. }) => 3600,
                Some(Location::Shards) => return,
            };
            tokio::time::sleep(Duration::from_secs(seconds)).await;
        }
    }

    /// Returns the shards when the transfer has begun. Never returns in a process that has no shards.
    pub async fn wait_for_shards(&self) -> &ShardedPool {
        let mut location = self.location.subscribe();
        // The sender lives as long as `self`.
        let _ = location.wait_for(|it| *it > Some(Location::Catalog)).await;
        match &self.shards {
            Some(shards) => shards,
            None => std::future::pending().await,
        }
    }
}

impl Route {
    pub fn is_in_transit(&self) -> bool {
        matches!(self.location, Location::InTransit { .. })
    }

    /// The shards, for as long as they may lack rows that the catalogue has.
    pub fn incomplete_shards(&self) -> Option<&ShardedPool> {
        self.shards.as_ref().filter(|_| self.is_in_transit())
    }

    pub fn of_product(&self, product: Uuid) -> Result<Pool, StoreError> {
        match &self.shards {
            Some(shards) => Ok(shards.of_key(product.as_bytes())?.pool),
            None => Ok(self.catalog.clone()),
        }
    }

    /// Every database whose stock can change.
    pub fn all(&self) -> Vec<Pool> {
        match &self.shards {
            Some(shards) => shards.all().into_iter().map(|shard| shard.pool).collect(),
            None => vec![self.catalog.clone()],
        }
    }

    /// Sorts items by the database of their product. It fails once the shard map has changed, so the items that one call puts
    /// together are never parted by another.
    pub fn group<T>(&self, items: Vec<T>, product_of: impl Fn(&T) -> Uuid) -> Result<Vec<(Pool, Vec<T>)>, StoreError> {
        match &self.shards {
            _ if items.is_empty() => Ok(Vec::new()),
            Some(shards) => {
                let groups = shards.group_by_id(items, product_of)?.into_iter();
                if shards.generation() != self.generation {
                    return Err(StoreError::Unavailable {
                        tier: "postgres/inventory".into(),
                        detail: "its shards have changed".to_owned(),
                    });
                }
                Ok(groups.map(|(shard, items)| (shard.pool, items)).collect())
            }
            None => Ok(vec![(self.catalog.clone(), items)]),
        }
    }

    /// During the transfer, copies these products to their shards. This must precede every change of their stock.
    pub async fn bring_products(&self, products: &[Uuid]) -> Result<(), StoreError> {
        match self.incomplete_shards() {
            Some(shards) => copy::products(&self.catalog, shards, products).await.map(drop),
            None => Ok(()),
        }
    }

    /// Copies what the catalogue knows of these orders, which are given with the products that a command names. This must
    /// precede every command, because a line that seemed to be missing would be sold again.
    pub async fn bring_orders(&self, orders: &[(Uuid, Vec<Uuid>)]) -> Result<(), StoreError> {
        let (Some(shards), Location::InTransit { last_order } | Location::Transferred { last_order }) =
            (&self.shards, self.location)
        else {
            return Ok(());
        };
        let products = Vec::from_iter(orders.iter().flat_map(|(_, products)| products).copied());
        self.bring_products(&products).await?;
        let old = Vec::from_iter(orders.iter().filter(|(order, _)| *order <= last_order));
        if old.is_empty() {
            return Ok(());
        }
        if self.is_in_transit() {
            let ids = Vec::from_iter(old.iter().map(|(order, _)| *order));
            copy::reservations(&self.catalog, shards, &ids).await?;
        }
        copy::empty_lines(&self.catalog, shards, &old).await.map(drop)
    }

    /// Asks every shard for the lines of these orders. Returns what was found, and an error if a shard did not answer.
    pub async fn find_lines(&self, orders: &[Uuid]) -> (Vec<Held>, Result<(), StoreError>) {
        let (mut found, mut result) = (Vec::new(), Ok(()));
        let Some(shards) = self.shards.as_ref().filter(|_| !orders.is_empty()) else {
            return (found, result);
        };
        let find = |pool: Pool| async move { pool.unless_away(reservation::lines(&pool, orders)).await };
        for answer in shards.read_all(|shard| find(shard.pool)).await {
            match answer {
                Ok(lines) => found.extend(lines),
                Err(error) => result = Err(error),
            }
        }
        (found, result)
    }
}
