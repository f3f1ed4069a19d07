//! Writes a decision in one statement: the reservations, the slots, the ledger, the inbox and the outbox. The statement is
//! a compare-and-set: it writes nothing unless the snapshot that the decision is based on is still current.
//! See docs/decisions/stock-slots.md.

use crate::decide::{Movement, Outcome};
use crate::reservation::Reservation;
use crate::stock_slots::{SlotKey, StockSlots, Units};
use crate::store::snapshot::{Layout, Snapshot};
use crate::store::{Part, TABLES};
use shop_contract::api::RESERVATION_TTL;
use shop_contract::event::INVENTORY_WORK;
use shop_kit_events::{Outgoing, wake_relay};
use shop_kit_postgres::{Pool, StoreError, Time, Transaction};
use sqlx::postgres::{PgArguments, PgRow};
use sqlx::query::Query;
use sqlx::{AssertSqlSafe, Postgres, Row};
use std::collections::BTreeMap;
use uuid::Uuid;

/// A violation of one of these constraints means that another transaction has just inserted the same row.
const KEYS: [&str; 2] = ["inventory_inbox_pkey", "inventory_reservations_pkey"];

#[derive(Default)]
pub(super) struct Changes {
    /// The reservations to write, by their order and their part.
    pub reservations: BTreeMap<(Uuid, Part), Reservation>,
    pub movements: Vec<Movement>,
    pub slots: StockSlots,
    /// In the order of the commands.
    pub outcomes: Vec<Outcome>,
    /// The events to add to the inbox, sorted.
    pub handled_events: Vec<Uuid>,
    pub replies: Vec<Outgoing>,
}

struct Written {
    /// When the new reservations expire, if there are any.
    expires_at: Option<Time>,
}

/// Writes and commits. Returns `None`, and writes nothing, if the snapshot is out of date. After an error the changes may
/// have been committed.
pub(super) async fn commit(
    pool: &Pool,
    snapshot: &Snapshot,
    changes: Changes,
) -> Result<Option<Vec<Outcome>>, StoreError> {
    let written = unless_conflict(pool.fetch_one(query(pool.shard(), snapshot, &changes), read).await);
    if !changes.replies.is_empty() && !matches!(written, Ok(None)) {
        wake_relay(&TABLES, pool.current_shard());
    }
    Ok(written?.map(|written| outcomes(changes.outcomes, &written)))
}

/// Returns `None` if the snapshot is out of date. The transaction must then be rolled back.
pub(super) async fn write(
    transaction: &mut Transaction,
    snapshot: &Snapshot,
    changes: Changes,
) -> Result<Option<Vec<Outcome>>, StoreError> {
    let shard = transaction.shard();
    let written = unless_conflict(transaction.fetch_one(query(shard, snapshot, &changes), read).await)?;
    if !changes.replies.is_empty() {
        transaction.after_commit(move || wake_relay(&TABLES, shard));
    }
    Ok(written.map(|written| outcomes(changes.outcomes, &written)))
}

/// Every write depends on `accepted`, which first locks the reservations and then the slots. The final `select` makes the
/// new reservations the first write, so the statement keeps the lock order of this service.
///
/// `unchanged` also checks that missing reservations are still missing and handled events are still handled, because the
/// snapshot may come from a former primary. Slots are not compared: their changes are differences, which apply to the
/// values that the slots have once they are locked.
fn text(shard: Option<u16>) -> String {
    let layout = Layout::of(shard);
    let (version, Layout { key, part }) = (layout.version(), layout);
    let same_key = match shard {
        Some(_) => "(r.order_id, r.product_id) = (changed.order_id, changed.product_id)",
        None => "r.order_id = changed.order_id",
    };
    format!(
        "/* update inventory_reservations */
with locked as (
    select order_id, {part} as part, {version} as version from inventory_reservations
    where order_id = any((select $1)::uuid[]) order by {key} for update
), unchanged as (
    select where array(select version from locked) = $2
    and (select count(*) from inventory_reservations where order_id = any((select $3)::uuid[])) = 0
    and not exists (select from unnest((select $5)) as event
        where (select true from inventory_inbox where consumer = $4 and event_id = event) is null)
), locked_slots as (
    select product_id, slot, s.on_hand + change.on_hand as on_hand, s.reserved + change.reserved as reserved
    from unnest((select $7), $8, $9, $10) as change (product_id, slot, on_hand, reserved)
    join stock_slots as s using (product_id, slot)
    where exists (select from unchanged) order by product_id, slot for update of s
), accepted as (
    select from unchanged where (select count(*) from locked_slots) = cardinality($7)
), changed as (
    select order_id, product_id, state, ($15)[first:last] as products, ($16)[first:last] as slots, ($17)[first:last] as quantities
    from accepted, unnest((select $11), $26, $12, $13, $14) as change (order_id, product_id, state, first, last)
), inserted as (
    insert into inventory_reservations ({key}, state, products, slots, quantities, expires_at, settled_at)
    select {key}, state, products, slots, quantities, now() + make_interval(secs => $18), case when state <> 'reserved' then now() end
    from changed where not exists (select from locked
        where locked.order_id = changed.order_id and locked.part is not distinct from changed.product_id)
    order by {key} returning expires_at
), updated as (
    update inventory_reservations as r set state = changed.state, settled_at = now(),
        products = changed.products, slots = changed.slots, quantities = changed.quantities
    from changed where {same_key}
), updated_slots as (
    update stock_slots as s set on_hand = new.on_hand, reserved = new.reserved from locked_slots as new
    where s.product_id = new.product_id and s.slot = new.slot and exists (select from accepted)
), movements as (
    insert into stock_movements (product_id, order_id, kind, quantity)
    select movement.* from accepted, unnest($19, $20, $21, $22) as movement
), handled as (
    insert into inventory_inbox (consumer, event_id) select $4, unnest($6) from accepted
), replies as (
    insert into inventory_outbox (id, kind, payload) select reply.* from accepted, unnest($23, $24, $25) as reply
)
select exists (select from unchanged) as unchanged, exists (select from accepted) as accepted,
    (select max(expires_at) from inserted) as expires_at"
    )
}

fn query(shard: Option<u16>, snapshot: &Snapshot, changes: &Changes) -> Query<'static, Postgres, PgArguments> {
    let replies = &changes.replies;
    let (keys, units): (Vec<SlotKey>, Vec<Units>) = changes.slots.changes().unzip();
    let reservations = || changes.reservations.values();
    let allocations = || reservations().flat_map(|reservation| &reservation.allocations);
    let movements = || changes.movements.iter();
    // The positions, counted from 1, of each reservation's first and last allocation among all allocations.
    let (mut first, mut last, mut count) = (Vec::new(), Vec::new(), 0_i32);
    for reservation in reservations() {
        first.push(count + 1);
        count += reservation.allocations.len() as i32;
        last.push(count);
    }
    sqlx::query(AssertSqlSafe(text(shard)))
        .bind(&snapshot.present)
        .bind(&snapshot.versions)
        .bind(&snapshot.missing)
        .bind(INVENTORY_WORK.name)
        .bind(&snapshot.handled_events)
        .bind(&changes.handled_events)
        // $7 to $10
        .bind(Vec::from_iter(keys.iter().map(|(product, _)| *product)))
        .bind(Vec::from_iter(keys.iter().map(|(_, slot)| *slot)))
        .bind(Vec::from_iter(units.iter().map(|units| units.on_hand)))
        .bind(Vec::from_iter(units.iter().map(|units| units.reserved)))
        // $11 to $18
        .bind(Vec::from_iter(reservations().map(|it| it.order)))
        .bind(Vec::from_iter(reservations().map(|it| it.state.to_string())))
        .bind(first)
        .bind(last)
        .bind(Vec::from_iter(allocations().map(|part| part.product)))
        .bind(Vec::from_iter(allocations().map(|part| part.slot)))
        .bind(Vec::from_iter(allocations().map(|part| part.quantity)))
        .bind(RESERVATION_TTL.as_secs_f64())
        // $19 to $22
        .bind(Vec::from_iter(movements().map(|movement| movement.product)))
        .bind(Vec::from_iter(movements().map(|movement| movement.order)))
        .bind(Vec::from_iter(movements().map(|movement| movement.kind.to_string())))
        .bind(Vec::from_iter(movements().map(|movement| movement.quantity)))
        // $23 to $25
        .bind(Vec::from_iter(replies.iter().map(|reply| reply.id)))
        .bind(Vec::from_iter(replies.iter().map(|reply| reply.kind)))
        .bind(Vec::from_iter(replies.iter().map(|reply| reply.payload.as_str())))
        // $26
        .bind(Vec::from_iter(changes.reservations.keys().map(|(_, part)| *part)))
}

fn read(row: &PgRow) -> sqlx::Result<Option<Written>> {
    let (unchanged, accepted): (bool, bool) = (row.try_get("unchanged")?, row.try_get("accepted")?);
    // A reservation names a slot that does not exist, which no retry can fix.
    if unchanged && !accepted {
        return Err(sqlx::Error::RowNotFound);
    }
    let expires_at = row.try_get("expires_at")?;
    Ok(accepted.then_some(Written { expires_at }))
}

fn unless_conflict(written: Result<Option<Written>, StoreError>) -> Result<Option<Written>, StoreError> {
    match written {
        Err(StoreError::Failed { detail, .. }) if KEYS.iter().any(|key| detail.contains(*key)) => Ok(None),
        written => written,
    }
}

fn outcomes(mut outcomes: Vec<Outcome>, written: &Written) -> Vec<Outcome> {
    for outcome in &mut outcomes {
        if let Outcome::Reserved(reservation) = outcome {
            reservation.expires_at = written.expires_at;
        }
    }
    outcomes
}
