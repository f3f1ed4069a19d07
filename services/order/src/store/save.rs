//! Writes any number of changes of orders in one statement, with their history, their events and the inbox entries of
//! their causes. The statement is a compare-and-set: it writes nothing unless the snapshot that the changes are based on
//! is still current. See docs/decisions/checkout.md.

use crate::state::State;
use crate::store::TABLES;
use crate::store::change::Changes;
use crate::store::row::StaffRecord;
use crate::store::snapshot::{Snapshot, VERSION};
use shop_contract::api::CancelReason::{OutOfStock, PaymentDeclined};
use shop_contract::api::address::PostalAddress;
use shop_contract::api::fulfillment::{OrderRecord, ReturnStatus};
use shop_contract::event::ORDER_WORK;
use shop_kit_events::wake_relay;
use shop_kit_postgres::month::id_range;
use shop_kit_postgres::{Pool, StoreError, Time, Transaction};
use sqlx::postgres::{PgArguments, PgRow};
use sqlx::query::Query;
use sqlx::types::Json;
use sqlx::{AssertSqlSafe, Postgres, Row};
use std::collections::BTreeMap;
use uuid::Uuid;

/// A violation of this constraint means that another worker has just handled one of the events.
const INBOX_KEY: &str = "inbox_pkey";

/// Gives back the carts that failed orders have emptied, unless their customers have begun another cart or ordered since.
/// It reads all partitions, so it is part of the statement only when it is needed.
const REFILL_CARTS: &str = ", refilled as (
    insert into carts (user_id, products, quantities)
    select user_id, array_agg(product_id order by position), array_agg(quantity order by position)
    from orders join order_lines on order_id = id where id = any($20) and order_id = any($20) and from_cart
    and not exists (select from orders as later where later.user_id = orders.user_id and later.id > orders.id)
    and exists (select from unchanged) group by user_id order by user_id on conflict do nothing
)";

/// The new values of one order. What is `None` stays as it is.
#[derive(Default)]
struct Update<'a> {
    status: Option<&'a str>,
    cancel_reason: Option<&'a str>,
    is_confirmed: bool,
    record: Option<&'a OrderRecord>,
    staff_record: Option<&'a StaffRecord>,
    ship_to: Option<&'a PostalAddress>,
}

/// Writes and commits. Returns false, and writes nothing, if the snapshot is out of date. After an error the changes may
/// have been committed, which the inbox shows when the events are handled again.
pub async fn commit(pool: &Pool, snapshot: &Snapshot, changes: &Changes) -> Result<bool, StoreError> {
    let written = match pool.fetch_one(query(snapshot, changes), is_written).await {
        Err(StoreError::Failed { detail, .. }) if detail.contains(INBOX_KEY) => Ok(false),
        written => written,
    };
    if !changes.events.is_empty() && !matches!(written, Ok(false)) {
        wake_relay(&TABLES, pool.current_shard());
    }
    written
}

/// Writes in the transaction that has locked the snapshot's order.
pub async fn write(transaction: &mut Transaction, snapshot: &Snapshot, changes: &Changes) -> Result<(), StoreError> {
    if !transaction.fetch_one(query(snapshot, changes), is_written).await? {
        return Err(transaction.error(&sqlx::Error::RowNotFound));
    }
    if !changes.events.is_empty() {
        let shard = transaction.shard();
        transaction.after_commit(move || wake_relay(&TABLES, shard));
    }
    Ok(())
}

fn is_written(row: &PgRow) -> sqlx::Result<bool> {
    row.try_get(0)
}

/// Every write depends on `unchanged`, which first locks the orders in the order of their IDs, so that two statements
/// cannot deadlock. It also checks that missing orders are still missing and handled events are still handled, because the
/// snapshot may come from a former primary. `record || …` keeps the fields that a later release has added.
/// `in_review` is removed first, because a record leaves it out when it is false.
fn text(range: &str, refill_carts: &str) -> String {
    format!(
        "/* update orders */
with locked as (
    select {VERSION} as version from orders where id = any((select $1)::uuid[]) and id {range} order by id for update
), unchanged as (
    select where array(select version from locked) = $2 and not exists (select from unnest((select $4)) as event
        where (select true from inbox where consumer = $3 and event_id = event) is null)
), handled as (
    insert into inbox (consumer, event_id) select $3, unnest($5) from unchanged
), updated as (
    update orders set status = coalesce(new.status, orders.status),
        cancel_reason = case when new.status is null then orders.cancel_reason else new.cancel_reason end,
        confirmed_at = case when new.is_confirmed then clock_timestamp() else orders.confirmed_at end,
        record = coalesce((orders.record - 'in_review') || new.record, orders.record),
        staff_record = coalesce(orders.staff_record || new.staff_record, new.staff_record, orders.staff_record),
        credited_at = greatest(orders.credited_at, new.credited_at),
        ship_to = coalesce(new.ship_to - 'phone', orders.ship_to),
        phone = case when new.ship_to is null then orders.phone else new.ship_to ->> 'phone' end,
        has_open_return = coalesce(new.has_open_return, orders.has_open_return)
    from unnest((select $6), $7, $8, $9, $10, $21, $22, $23, $24)
        as new (id, status, cancel_reason, record, has_open_return, is_confirmed, staff_record, credited_at, ship_to)
    where orders.id = new.id and orders.id {range} and exists (select from unchanged)
), history as (
    insert into order_history (order_id, status, cancel_reason, actor, actor_id, at)
    select change.* from unchanged, unnest($11, $12, $13, $14, $15, $16) as change
), events as (
    insert into outbox (id, kind, payload) select event.* from unchanged, unnest($17, $18, $19) as event
){refill_carts}
select exists (select from unchanged)"
    )
}

fn query(snapshot: &Snapshot, changes: &Changes) -> Query<'static, Postgres, PgArguments> {
    let (updates, statuses, events) = (updates(changes), &changes.statuses, &changes.events);
    let failed = statuses
        .iter()
        .filter(|change| matches!(change.to.reason(), Some(PaymentDeclined | OutOfStock)));
    let failed: Vec<Uuid> = failed.map(|change| change.order.order.id).collect();
    let refill_carts = if failed.is_empty() { "" } else { REFILL_CARTS };
    let records = || updates.values().map(|update| update.record);
    let orders = || statuses.iter().map(|change| &change.order.order);
    sqlx::query(AssertSqlSafe(text(&id_range(&snapshot.ids), refill_carts)))
        .bind(&snapshot.ids)
        .bind(&snapshot.versions)
        .bind(ORDER_WORK.name)
        .bind(&snapshot.handled_events)
        .bind(Vec::from_iter(snapshot.new_events.iter().copied()))
        // $6 to $10
        .bind(Vec::from_iter(updates.keys().copied()))
        .bind(Vec::from_iter(updates.values().map(|update| update.status)))
        .bind(Vec::from_iter(updates.values().map(|update| update.cancel_reason)))
        .bind(Vec::from_iter(records().map(|record| record.map(Json))))
        .bind(Vec::from_iter(records().map(|record| record.map(has_open_return))))
        // $11 to $16
        .bind(Vec::from_iter(orders().map(|order| order.id)))
        .bind(Vec::from_iter(orders().map(|order| order.status.as_str())))
        .bind(Vec::from_iter(orders().map(|order| order.cancel_reason.as_deref())))
        .bind(Vec::from_iter(statuses.iter().map(|change| change.by.to_string())))
        .bind(Vec::from_iter(statuses.iter().map(|change| change.actor)))
        .bind(Vec::from_iter(statuses.iter().map(|change| change.at)))
        // $17 to $20
        .bind(Vec::from_iter(events.iter().map(|event| event.id)))
        .bind(Vec::from_iter(events.iter().map(|event| event.kind)))
        .bind(Vec::from_iter(events.iter().map(|event| event.payload.as_str())))
        .bind(failed)
        // $21 to $24
        .bind(Vec::from_iter(updates.values().map(|update| update.is_confirmed)))
        .bind(Vec::from_iter(
            updates.values().map(|update| update.staff_record.map(Json)),
        ))
        .bind(Vec::from_iter(
            updates.values().map(|update| update.staff_record.and_then(credited_at)),
        ))
        .bind(Vec::from_iter(updates.values().map(|update| update.ship_to.map(Json))))
}

/// A statement can update a row only once, so an order that changed twice gets its last status and its last record.
fn updates(changes: &Changes) -> BTreeMap<Uuid, Update<'_>> {
    let mut updates: BTreeMap<Uuid, Update<'_>> = BTreeMap::new();
    for change in &changes.statuses {
        let order = &change.order.order;
        let update = updates.entry(order.id).or_default();
        update.is_confirmed |= change.to == State::Confirmed;
        update.status = Some(order.status.as_str());
        update.cancel_reason = order.cancel_reason.as_deref();
    }
    for (id, record) in &changes.records {
        updates.entry(*id).or_default().record = Some(record);
    }
    for (id, record) in &changes.staff_records {
        updates.entry(*id).or_default().staff_record = Some(record);
    }
    for (id, address) in &changes.addresses {
        updates.entry(*id).or_default().ship_to = Some(address);
    }
    updates
}

fn credited_at(record: &StaffRecord) -> Option<Time> {
    record
        .credits
        .iter()
        .filter_map(|it| it.at.parse().ok())
        .max()
        .map(Time)
}

fn has_open_return(record: &OrderRecord) -> bool {
    record.returns.iter().any(|it| it.status == ReturnStatus::Requested)
}
