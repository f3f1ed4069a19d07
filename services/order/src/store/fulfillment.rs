//! Orders of all customers that are to be shipped or are in transit, from all shards. Test orders are left out.

use crate::store::row::{COLUMNS, StoredOrder, read};

use jiff::Timestamp;
use serde::Deserialize;
use shop_kit_postgres::{Shard, ShardedPool, StoreError, Time};
use sqlx::AssertSqlSafe;
use utoipa::ToSchema;
use uuid::Uuid;

#[derive(Clone, Copy, Debug, Default, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum FulfillmentStatus {
    /// To be packed.
    #[default]
    Confirmed,
    Packing,
    /// In transit.
    Shipped,
    /// With a return that is not decided.
    Returning,
}

/// When an order was paid, and its id.
pub type Position = (Timestamp, Uuid);

pub fn position(stored: &StoredOrder) -> Position {
    (stored.paid_at.0, stored.order.id)
}

/// In the order in which they were paid. Every shard has to
/// answer: a client that continued from a page without one of them would never see its orders.
pub async fn list(
    shards: &ShardedPool,
    status: FulfillmentStatus,
    after: Option<Position>,
    limit: i64,
) -> Result<Vec<StoredOrder>, StoreError> {
    let pages = shards
        .read_all(|shard| async move { list_shard(&shard, status, after, limit).await })
        .await;
    let pages: Vec<_> = pages.into_iter().collect::<Result<_, _>>()?;
    let mut orders: Vec<StoredOrder> = pages.into_iter().flatten().collect();
    orders.sort_unstable_by_key(position);
    orders.truncate(usize::try_from(limit).unwrap_or_default());
    Ok(orders)
}

async fn list_shard(
    shard: &Shard,
    status: FulfillmentStatus,
    after: Option<Position>,
    limit: i64,
) -> Result<Vec<StoredOrder>, StoreError> {
    // Not a parameter: the planner has to see that a partial index fits.
    let condition = match status {
        FulfillmentStatus::Confirmed => "status = 'confirmed'",
        FulfillmentStatus::Packing => "status = 'packing'",
        FulfillmentStatus::Returning => "has_open_return",
        FulfillmentStatus::Shipped => "status = 'shipped'",
    };
    let statement = format!(
        "select {COLUMNS} from orders where {condition} and (coalesce(confirmed_at, created_at), id) > ($1, $2) \
         and not synthetic order by paid_at, orders.id limit $3"
    );
    let query = sqlx::query(AssertSqlSafe(statement));
    // Also what a forged cursor says must be a time for PostgreSQL.
    let (paid_at, id) = after.unwrap_or_default().max(Position::default());
    let query = query.bind(Time(paid_at)).bind(id).bind(limit);
    shard.pool.fetch_all(query, |row| read(row, shard.index)).await
}
