//! Reads the orders and inbox entries on which a change is based. [`save`](super::save) writes the change only if they are
//! still the same.

use crate::store::row::{self, COLUMNS, StoredOrder, with_lines_in};
use shop_contract::event::ORDER_WORK;
use shop_kit_postgres::month::id_range;
use shop_kit_postgres::{Shard, StoreError, Transaction};
use sqlx::postgres::{PgArguments, PgRow};
use sqlx::query::Query;
use sqlx::{AssertSqlSafe, Postgres, Row};
use std::collections::BTreeSet;
use uuid::Uuid;

/// An SQL expression with all columns of an order that can change and that a decision or an event depends on. Unlike
/// `xmin`, it means the same on the servers before and after a move.
pub(super) const VERSION: &str = "concat_ws(' ', id, user_id, status, cancel_reason, record, staff_record)";

pub struct Snapshot {
    /// The orders that exist, sorted by ID.
    pub orders: Vec<StoredOrder>,
    /// The events that are not in the inbox yet.
    pub new_events: BTreeSet<Uuid>,
    pub(super) handled_events: Vec<Uuid>,
    /// The IDs that were asked for.
    pub(super) ids: Vec<Uuid>,
    /// The [`VERSION`] of each of `orders`.
    pub(super) versions: Vec<String>,
}

/// Every row has the handled events. If no order was found, there is one row without an order.
struct Found {
    handled_events: Vec<Uuid>,
    order: Option<(StoredOrder, String)>,
}

/// Takes no lock.
pub async fn read(shard: &Shard, ids: &[Uuid], events: &[Uuid]) -> Result<Snapshot, StoreError> {
    let query = query(ids, events, "");
    let rows = shard.pool.fetch_all(query, |row| found(row, shard.index)).await?;
    Ok(snapshot(ids, events, rows))
}

/// Locks one order, so that it stays the same until the transaction ends.
pub async fn lock(transaction: &mut Transaction, shard: u16, id: Uuid) -> Result<Snapshot, StoreError> {
    let query = query(&[id], &[], "for update");
    let rows = transaction.fetch_all(query, |row| found(row, shard)).await?;
    Ok(snapshot(&[id], &[], rows))
}

/// `(select $1)` hides the length of an array from the planner, which would otherwise plan every execution again.
fn query(ids: &[Uuid], events: &[Uuid], locking: &'static str) -> Query<'static, Postgres, PgArguments> {
    let range = id_range(ids);
    let select = format!(
        "/* select orders */ {}, found as ( \
             select {COLUMNS}, {VERSION} as version from orders where id = any((select $1)::uuid[]) and id {range} {locking}) \
         select * from (select array(select event from unnest((select $3)) as event \
             where (select true from inbox where consumer = $2 and event_id = event)) as handled) as events \
         left join found on true order by id",
        with_lines_in(&range)
    );
    let query = sqlx::query(AssertSqlSafe(select));
    query.bind(ids).bind(ORDER_WORK.name).bind(events)
}

fn found(row: &PgRow, shard: u16) -> sqlx::Result<Found> {
    let order = match row.try_get::<Option<String>, _>("version")? {
        Some(version) => Some((row::read(row, shard)?, version)),
        None => None,
    };
    let handled_events = row.try_get("handled")?;
    Ok(Found { handled_events, order })
}

fn snapshot(ids: &[Uuid], events: &[Uuid], rows: Vec<Found>) -> Snapshot {
    let handled_events = rows.first().map(|row| row.handled_events.clone()).unwrap_or_default();
    let new_events = events.iter().filter(|event| !handled_events.contains(event));
    let new_events = new_events.copied().collect();
    let (orders, versions) = rows.into_iter().filter_map(|row| row.order).unzip();
    Snapshot {
        orders,
        new_events,
        handled_events,
        ids: ids.to_vec(),
        versions,
    }
}
