//! Reads the reservations and inbox entries on which a decision is based. [`save`](super::save) writes the decision only
//! if they are still the same.

use crate::reservation::Reservation;
use crate::store::reservation;
use shop_contract::event::INVENTORY_WORK;
use shop_kit_postgres::{Pool, StoreError, Transaction};
use sqlx::postgres::{PgArguments, PgRow};
use sqlx::query::Query;
use sqlx::{AssertSqlSafe, Postgres, Row};
use std::collections::BTreeMap;
use uuid::Uuid;

/// An SQL expression with all columns of a reservation that a decision depends on. Unlike `xmin`, it means the same on the
/// servers before and after a move.
pub(super) const VERSION: &str = "concat_ws(' ', order_id, state, products, slots, quantities)";

#[derive(Default)]
pub(super) struct Snapshot {
    pub reservations: BTreeMap<Uuid, Reservation>,
    /// The [`VERSION`] of each reservation, sorted by order ID.
    pub versions: Vec<String>,
    /// The orders that have no reservation.
    pub missing: Vec<Uuid>,
    /// The events that are in the inbox.
    pub handled_events: Vec<Uuid>,
}

/// Every row has the handled events. If no reservation was found, there is one row without a reservation.
struct Found {
    handled_events: Vec<Uuid>,
    reservation: Option<(Reservation, String)>,
}

/// Takes no lock.
pub(super) async fn read(pool: &Pool, orders: &[Uuid], events: &[Uuid]) -> Result<Snapshot, StoreError> {
    let rows = pool.fetch_all(query(orders, events, ""), found).await?;
    Ok(snapshot(orders, rows))
}

/// Locks the reservations that exist, in the order of their IDs.
pub(super) async fn lock(
    transaction: &mut Transaction,
    orders: &[Uuid],
    events: &[Uuid],
) -> Result<Snapshot, StoreError> {
    let query = query(orders, events, "order by order_id for update");
    let rows = transaction.fetch_all(query, found).await?;
    Ok(snapshot(orders, rows))
}

/// `(select $1)` hides the length of an array from the planner, which would otherwise plan every execution again.
fn query(orders: &[Uuid], events: &[Uuid], locking: &'static str) -> Query<'static, Postgres, PgArguments> {
    let select = format!(
        "with found as (select order_id, state, products, slots, quantities, expires_at, {VERSION} as version \
             from inventory_reservations where order_id = any((select $1)::uuid[]) {locking}) \
         select * from (select array(select event from unnest((select $3)) as event \
             where (select true from inventory_inbox where consumer = $2 and event_id = event)) as handled) as events \
         left join found on true order by order_id"
    );
    let query = sqlx::query(AssertSqlSafe(select));
    query.bind(orders).bind(INVENTORY_WORK.name).bind(events)
}

fn found(row: &PgRow) -> sqlx::Result<Found> {
    let reservation = match row.try_get::<Option<Uuid>, _>("order_id")? {
        Some(order) => Some((reservation::read(order, row)?, row.try_get("version")?)),
        None => None,
    };
    Ok(Found {
        handled_events: row.try_get("handled")?,
        reservation,
    })
}

fn snapshot(orders: &[Uuid], rows: Vec<Found>) -> Snapshot {
    let mut snapshot = Snapshot::default();
    for row in rows {
        snapshot.handled_events = row.handled_events;
        if let Some((reservation, version)) = row.reservation {
            snapshot.reservations.insert(reservation.order, reservation);
            snapshot.versions.push(version);
        }
    }
    let missing = orders
        .iter()
        .filter(|order| !snapshot.reservations.contains_key(*order));
    snapshot.missing = missing.copied().collect();
    snapshot
}
