//! Which databases have the stock. See docs/decisions/stock-database.md.

use super::Sources;
use super::snapshot::fetch_all;
use shop_contract::env::INVENTORY_SHARDS;
use shop_kit_postgres::{ShardedPool, StoreError};
use sqlx::postgres::PgRow;
use sqlx::{AssertSqlSafe, Row};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

/// The database `inventory`, if the shop has one. Cloning shares what is known of the transfer.
#[derive(Clone, Default)]
pub struct StockLocation {
    shards: Option<ShardedPool>,
    /// The stock stays where it is: the transfer has finished, or there is no database to transfer it to.
    is_final: Arc<AtomicBool>,
}

#[derive(Clone, Copy)]
pub enum StockPlace<'a> {
    Catalog,
    /// The catalogue's tables are frozen. The shards have every later change, and some copies of earlier rows.
    Transferring(&'a ShardedPool),
    Shards(&'a ShardedPool),
}

impl StockLocation {
    pub fn new(shards: Option<ShardedPool>) -> Self {
        Self {
            shards,
            is_final: Arc::default(),
        }
    }
}

impl<'a> StockPlace<'a> {
    /// The shards, if they have any stock.
    pub fn shards(self) -> Option<&'a ShardedPool> {
        match self {
            Self::Catalog => None,
            Self::Transferring(shards) | Self::Shards(shards) => Some(shards),
        }
    }
}

impl Sources {
    /// Asks the catalogue until the answer is final. Fails if the stock is in shards that this process does not know.
    pub async fn locate_stock(&self) -> Result<StockPlace<'_>, StoreError> {
        let StockLocation { shards, is_final } = &self.stock_location;
        if is_final.load(Relaxed) {
            return Ok(shards.as_ref().map_or(StockPlace::Catalog, StockPlace::Shards));
        }
        // The inventory service may not have run its migration yet.
        let has_finished = match self.ask_catalog("to_regclass('stock_transfer') is not null").await? {
            Some(true) => {
                self.ask_catalog("(select finished_at is not null from stock_transfer)")
                    .await?
            }
            Some(false) | None => None,
        };
        let place = match (shards, has_finished) {
            (_, None) => StockPlace::Catalog,
            (Some(shards), Some(false)) => StockPlace::Transferring(shards),
            (Some(shards), Some(true)) => StockPlace::Shards(shards),
            (None, Some(_)) => {
                return Err(StoreError::Unavailable {
                    tier: "postgres/inventory".into(),
                    detail: format!("the stock is stored in the database inventory, but {INVENTORY_SHARDS} is not set"),
                });
            }
        };
        is_final.fetch_or(shards.is_none() || has_finished == Some(true), Relaxed);
        Ok(place)
    }

    async fn ask_catalog(&self, condition: &'static str) -> Result<Option<bool>, StoreError> {
        let select = format!("select pg_is_in_recovery() as is_standby, {condition} as answer");
        let read = |row: &PgRow| row.try_get::<Option<bool>, _>("answer");
        let mut rows = fetch_all(&self.catalog, sqlx::query(AssertSqlSafe(select)), read).await?;
        Ok(rows.pop().flatten())
    }
}
