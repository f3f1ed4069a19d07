//! Reads the stock wherever it is. During the transfer, a shard's row takes precedence over the catalogue's frozen one, and
//! the ledger is that of the catalogue plus the shards' own movements. No result depends on how much has been copied.

use super::lines::{Lines, combine};
use super::stock::{self, Reservations};
use super::{Sources, Standbys, StockPlace, stock_shards};
use crate::facts::{OrderRow, Seen, StockFacts};
use futures::future::try_join_all;
use shop_kit_postgres::{Shard, ShardedPool, StoreError};
use sqlx::Postgres;
use sqlx::postgres::PgArguments;
use sqlx::query::Query;
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use uuid::Uuid;

/// Some shards of `inventory` have not answered.
pub(super) struct Outage {
    shards: ShardedPool,
    answered: Vec<Arc<str>>,
    failed: Vec<Arc<str>>,
}

impl Outage {
    /// An order is unknown unless the shards of all its products have answered.
    pub fn hide(&self, order: Seen<OrderRow>) -> Seen<OrderRow> {
        let was_read = |product: Uuid| {
            let shard = self.shards.of_key(product.as_bytes());
            shard.is_ok_and(|shard| self.answered.contains(shard.pool.tier()))
        };
        match &order {
            Seen::Known(row) if row.lines.iter().all(|line| was_read(line.product_id)) => order,
            Seen::Unknown(_) => order,
            Seen::Known(_) | Seen::Absent | Seen::Detached => Seen::Unknown(self.failed.join(", ")),
        }
    }
}

impl Sources {
    pub(super) async fn reservations(
        &self,
        standbys: &Standbys,
        orders: &[Uuid],
    ) -> Result<(Reservations, Option<Outage>), StoreError> {
        let place = self.locate_stock().await?;
        let mut all = match place {
            StockPlace::Shards(_) => Reservations::default(),
            StockPlace::Catalog | StockPlace::Transferring(_) => {
                let reader = standbys.catalog.reader(&self.catalog);
                reader.read(|it| stock::of_orders(it, orders)).await?
            }
        };
        let Some(shards) = place.shards() else {
            return Ok((all, None));
        };
        let is_transferring = matches!(place, StockPlace::Transferring(_));
        let read = |Shard { pool, .. }| async move {
            let reader = standbys.inventory.reader(&pool);
            let share = reader
                .read(|it| stock_shards::of_orders(it, orders, is_transferring))
                .await?;
            Ok((pool.tier().clone(), share))
        };
        let (mut lines, mut answered, mut failed) = (HashMap::<Uuid, Lines>::new(), Vec::new(), Vec::new());
        for answer in shards.read_all(read).await {
            let (tier, share) = match answer {
                Ok(answer) => answer,
                Err(error) => {
                    tracing::warn!("not checked: {error}");
                    failed.push(error.tier().clone());
                    continue;
                }
            };
            answered.push(tier);
            for (order, product, line) in share.lines {
                lines.entry(order).or_default().insert(product, line);
            }
            for (order, product, units) in share.claimed {
                *all.claimed.entry(order).or_default().entry(product).or_default() += units;
            }
        }
        let mut frozen = std::mem::take(&mut all.rows);
        let of_order = |id: &Uuid| Some((*id, combine(lines.remove(id).unwrap_or_default(), frozen.remove(id))?));
        all.rows = orders.iter().filter_map(of_order).collect();
        let outage = (!failed.is_empty()).then(|| Outage {
            shards: shards.clone(),
            answered,
            failed,
        });
        Ok((all, outage))
    }

    /// Fails if a database that has one of the products does not answer.
    pub async fn stock(&self, products: &[Uuid]) -> Result<Vec<StockFacts>, StoreError> {
        self.stock_at(&Standbys::default(), products).await
    }

    /// The same, but may read standbys. Returns `None` if the shop has none that may be read.
    pub async fn stock_in_bulk(&self, products: &[Uuid]) -> Result<Option<Vec<StockFacts>>, StoreError> {
        match self.standbys.is_empty() {
            true => Ok(None),
            false => self.stock_at(&self.standbys, products).await.map(Some),
        }
    }

    async fn stock_at(&self, standbys: &Standbys, products: &[Uuid]) -> Result<Vec<StockFacts>, StoreError> {
        let place = self.locate_stock().await?;
        let in_catalog = match place {
            StockPlace::Shards(_) => Vec::new(),
            StockPlace::Catalog | StockPlace::Transferring(_) => {
                let reader = standbys.catalog.reader(&self.catalog);
                reader.read(|it| stock::levels(it, products)).await?
            }
        };
        let (shards, holds) = match place {
            StockPlace::Catalog => return Ok(in_catalog),
            StockPlace::Transferring(shards) => (shards, Some(stock::holds(&self.catalog, products).await?)),
            StockPlace::Shards(shards) => (shards, None),
        };
        let groups = shards.group_by_id(products.iter().copied(), |product| *product)?;
        let mut reads = Vec::new();
        for (shard, products) in &groups {
            let (reader, holds) = (standbys.inventory.reader(&shard.pool), holds.as_deref());
            reads.push(async move { reader.read(|it| stock_shards::levels(it, products, holds)).await });
        }
        let mut all = BTreeMap::from_iter(in_catalog.into_iter().map(|level| (level.product, level)));
        for mut level in try_join_all(reads).await?.into_iter().flatten() {
            level.movements += all.get(&level.product).map_or(0, |frozen| frozen.movements);
            all.insert(level.product, level);
        }
        Ok(all.into_values().collect())
    }

    /// The next products after one, in the order of their ids. May read standbys.
    pub async fn products_after(&self, product: Uuid, limit: i64) -> Result<Vec<Uuid>, StoreError> {
        let select = || stock::products_after(product, limit);
        self.first_ids(&self.standbys, select, select, limit).await
    }

    /// The first orders between two IDs that have a reservation or a movement.
    pub(super) async fn orders_with_stock(
        &self,
        standbys: &Standbys,
        after: Uuid,
        before: Uuid,
        limit: i64,
    ) -> Result<Vec<Uuid>, StoreError> {
        let in_shard = || stock_shards::between(after, before, limit);
        let in_catalog = || stock::between(after, before, limit);
        self.first_ids(standbys, in_catalog, in_shard, limit).await
    }

    /// Each database returns its smallest IDs, so the smallest of them all leave none out. Every database has to answer.
    async fn first_ids(
        &self,
        standbys: &Standbys,
        in_catalog: impl Fn() -> Query<'static, Postgres, PgArguments>,
        in_shard: impl Fn() -> Query<'static, Postgres, PgArguments> + Copy,
        limit: i64,
    ) -> Result<Vec<Uuid>, StoreError> {
        let place = self.locate_stock().await?;
        let mut ids = match place {
            StockPlace::Shards(_) => Vec::new(),
            StockPlace::Catalog | StockPlace::Transferring(_) => {
                standbys.catalog.reader(&self.catalog).ids(in_catalog).await?
            }
        };
        if let Some(shards) = place.shards() {
            let read = |Shard { pool, .. }| async move { standbys.inventory.reader(&pool).ids(in_shard).await };
            for answer in shards.read_all(read).await {
                ids.extend(answer?);
            }
            ids.sort_unstable();
            ids.dedup();
            ids.truncate(limit as usize);
        }
        Ok(ids)
    }

    /// The answer of each database in which reservations can expire.
    pub(super) async fn expired_reservations(&self, seconds: i64) -> Vec<Result<Vec<Uuid>, StoreError>> {
        let read = |Shard { pool, .. }| async move { stock::expired(&pool, seconds).await };
        match self.locate_stock().await.map(StockPlace::shards) {
            Ok(None) => vec![stock::expired(&self.catalog, seconds).await],
            Ok(Some(shards)) => shards.read_all(read).await,
            Err(error) => vec![Err(error)],
        }
    }
}
