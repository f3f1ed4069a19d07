//! Reads the reservations and inbox entries on which a decision is based. [`save`](super::save) writes the decision only
//! if they are still the same.

use crate::reservation::Reservation;
use crate::store::{Part, reservation};
use shop_contract::event::INVENTORY_WORK;
use shop_kit_postgres::{Pool, StoreError, Transaction};
use sqlx::postgres::{PgArguments, PgRow};
use sqlx::query::Query;
use sqlx::{AssertSqlSafe, Postgres, Row};
use std::collections::BTreeMap;
use uuid::Uuid;

/// The SQL that differs between the catalogue and a shard.
pub(super) struct Layout {
    /// The primary key of `inventory_reservations`.
    pub key: &'static str,
    /// An expression for the [`Part`] of a reservation.
    pub part: &'static str,
}

impl Layout {
    pub fn of(shard: Option<u16>) -> Self {
        let (key, part) = match shard {
            Some(_) => ("order_id, product_id", "product_id"),
            None => ("order_id", "null::uuid"),
        };
        Self { key, part }
    }

    /// An expression with all columns of a reservation that a decision depends on. Unlike `xmin`, it means the same on the
    /// servers before and after a move.
    pub fn version(&self) -> String {
        format!("concat_ws(' ', {}, state, products, slots, quantities)", self.key)
    }
}

/// Reservations by their part and their order.
pub(super) type Reservations = BTreeMap<Part, BTreeMap<Uuid, Reservation>>;

#[derive(Default)]
pub(super) struct Snapshot {
    pub reservations: Reservations,
    /// The [version](Layout::version) of each reservation, sorted by key.
    pub versions: Vec<String>,
    /// The orders that have a reservation.
    pub present: Vec<Uuid>,
    /// The orders that have none.
    pub missing: Vec<Uuid>,
    /// The events that are in the inbox.
    pub handled_events: Vec<Uuid>,
}

/// Every row has the handled events. If no reservation was found, there is one row without a reservation.
struct Found {
    handled_events: Vec<Uuid>,
    reservation: Option<(Part, Reservation, String)>,
}

/// Takes no lock.
pub(super) async fn read(pool: &Pool, orders: &[Uuid], events: &[Uuid]) -> Result<Snapshot, StoreError> {
    let rows = pool
        .fetch_all(query(pool.shard(), orders, events, false), found)
        .await?;
    Ok(snapshot(orders, rows))
}

/// Locks the reservations that exist, in the order of their IDs.
pub(super) async fn lock(
    transaction: &mut Transaction,
    orders: &[Uuid],
    events: &[Uuid],
) -> Result<Snapshot, StoreError> {
    let query = query(transaction.shard(), orders, events, true);
    let rows = transaction.fetch_all(query, found).await?;
    Ok(snapshot(orders, rows))
}

/// `(select $1)` hides the length of an array from the planner, which would otherwise plan every execution again.
fn query(shard: Option<u16>, orders: &[Uuid], events: &[Uuid], locks: bool) -> Query<'static, Postgres, PgArguments> {
    let layout = Layout::of(shard);
    let (version, Layout { key, part }) = (layout.version(), layout);
    let locking = match locks {
        true => format!("order by {key} for update"),
        false => String::new(),
    };
    let select = format!(
        "with found as (select order_id, {part} as part, state, products, slots, quantities, expires_at, {version} as version \
             from inventory_reservations where order_id = any((select $1)::uuid[]) {locking}) \
         select * from (select array(select event from unnest((select $3)) as event \
             where (select true from inventory_inbox where consumer = $2 and event_id = event)) as handled) as events \
         left join found on true order by order_id, part"
    );
    let query = sqlx::query(AssertSqlSafe(select));
    query.bind(orders).bind(INVENTORY_WORK.name).bind(events)
}

fn found(row: &PgRow) -> sqlx::Result<Found> {
    let reservation = match row.try_get::<Option<Uuid>, _>("order_id")? {
        Some(order) => Some((
            row.try_get("part")?,
            reservation::read(order, row)?,
            row.try_get("version")?,
        )),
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
        if let Some((part, reservation, version)) = row.reservation {
            snapshot.present.push(reservation.order);
            snapshot.versions.push(version);
            let of_part = snapshot.reservations.entry(part).or_default();
            of_part.insert(reservation.order, reservation);
        }
    }
    snapshot.present.dedup();
    let missing = orders
        .iter()
        .filter(|order| snapshot.present.binary_search(order).is_err());
    snapshot.missing = missing.copied().collect();
    snapshot
}
