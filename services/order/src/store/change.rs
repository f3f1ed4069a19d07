//! Status changes of orders. Orders are locked first; then any number of changes is written, with their history and their
//! events, in two statements.

use crate::state::State;
use crate::store::TABLES;
use crate::store::row::{COLUMNS, StoredOrder, read};
use shop_contract::api::OrderStatus;
use shop_contract::api::order::OrderActor;
use shop_contract::event::{ORDER_CANCELLED, ORDER_CONFIRMED, ORDER_SHIPPED, OrderEvent, Receipt};
use shop_kit_events::{Outgoing, append_all};
use shop_kit_postgres::{StoreError, Time, Transaction};
use shop_kit_telemetry::Scope;
use sqlx::AssertSqlSafe;
use uuid::Uuid;

pub struct StatusChange {
    /// As it is afterwards.
    pub order: StoredOrder,
    pub to: State,
    pub by: OrderActor,
    /// The account of a person who did it.
    pub actor: Option<Uuid>,
    pub at: Time,
}

/// Locks orders in the order of their ids, so that two transactions with the same orders cannot deadlock.
pub async fn lock(transaction: &mut Transaction, shard: u16, ids: &[Uuid]) -> Result<Vec<StoredOrder>, StoreError> {
    let statement = format!("select {COLUMNS} from orders where id = any($1) order by orders.id for update");
    let query = sqlx::query(AssertSqlSafe(statement)).bind(ids);
    transaction.fetch_all(query, |row| read(row, shard)).await
}

/// Writes changes of locked orders, in the order they happened.
pub async fn write(transaction: &mut Transaction, changes: &[StatusChange]) -> Result<(), StoreError> {
    if changes.is_empty() {
        return Ok(());
    }
    let orders = || changes.iter().map(|change| &change.order.order);
    // An order that changed twice gets its last status. `id = any($1)` lets the planner choose the partitions.
    let query = sqlx::query(
        "with change as (select * from \
             unnest($1::uuid[], $2::text[], $3::text[], $4::text[], $5::uuid[], $6::timestamptz[]) \
             with ordinality as change (id, status, reason, actor, actor_id, at, position)), \
         updated as (update orders set status = last.status, cancel_reason = last.reason \
             from (select distinct on (id) id, status, reason from change order by id, position desc) as last \
             where orders.id = last.id and orders.id = any($1)) \
         insert into order_history (order_id, status, cancel_reason, actor, actor_id, at) \
         select id, status, reason, actor, actor_id, at from change",
    )
    .bind(orders().map(|order| order.id).collect::<Vec<_>>())
    .bind(orders().map(|order| order.status.clone()).collect::<Vec<_>>())
    .bind(orders().map(|order| order.cancel_reason.clone()).collect::<Vec<_>>())
    .bind(changes.iter().map(|change| change.by.to_string()).collect::<Vec<_>>())
    .bind(changes.iter().map(|change| change.actor).collect::<Vec<_>>())
    .bind(changes.iter().map(|change| change.at).collect::<Vec<_>>());
    transaction.execute(query).await?;
    let events: Vec<Outgoing> = changes.iter().filter_map(event).collect();
    append_all(transaction, &TABLES, &events).await
}

/// Nobody consumes an event of `delivered`; `order.placed` is written with the order itself.
fn event(change: &StatusChange) -> Option<Outgoing> {
    let kind = match change.to.status() {
        OrderStatus::Confirmed => ORDER_CONFIRMED,
        OrderStatus::Shipped => ORDER_SHIPPED,
        OrderStatus::Cancelled => ORDER_CANCELLED,
        OrderStatus::Placed | OrderStatus::Delivered => return None,
    };
    let order = &change.order.order;
    let event = OrderEvent {
        event_id: Uuid::now_v7(),
        order_id: order.id,
        user_id: order.user_id,
        total_minor: order.total_minor,
        currency: order.currency.clone(),
        lines: order.lines.iter().map(Into::into).collect(),
        receipt: (kind == ORDER_CONFIRMED).then(|| Receipt {
            lines: order.lines.clone(),
            charges: order.charges.clone(),
        }),
        payment_token: None,
        cancel_reason: change.to.reason(),
        synthetic: change.order.synthetic,
        placed_at: order.created_at.clone(),
        at: change.at.to_string(),
    };
    let cause = Scope::current().span_of_order(order.id);
    Some(Outgoing::new(event.event_id, kind, &event).caused_by(cause))
}
