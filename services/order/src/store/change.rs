//! Changes of orders. Orders are locked first; then any number of changes is written, with their history and their
//! events, in two statements and one for each changed record.

use crate::fulfillment::{self, Action};
use crate::state::State;
use crate::store::TABLES;
use crate::store::row::{COLUMNS, StoredOrder, read};
use shop_contract::api::OrderStatus;
use shop_contract::api::fulfillment::ReturnStatus;
use shop_contract::api::order::OrderActor;
use shop_contract::event::{
    CreditEvent, ORDER_CANCELLED, ORDER_CONFIRMED, ORDER_CREDITED, ORDER_LINES_CANCELLED, ORDER_RETURNED, OrderEvent,
    OrderPart, Receipt,
};
use shop_kit_events::{Outgoing, append_all};
use shop_kit_http::ApiError;
use shop_kit_postgres::{StoreError, Time, Transaction};
use shop_kit_telemetry::Scope;
use sqlx::AssertSqlSafe;
use sqlx::types::Json;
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

/// Of locked orders, in the order they happened.
#[derive(Default)]
pub struct Changes {
    pub statuses: Vec<StatusChange>,
    records: Vec<StoredOrder>,
    events: Vec<Outgoing>,
}

impl Changes {
    /// Returns the order as it is afterwards.
    pub fn apply(
        &mut self,
        before: &StoredOrder,
        action: Action,
        by: OrderActor,
        actor: Option<Uuid>,
    ) -> Result<StoredOrder, ApiError> {
        // A retry reaches a pod of the later version in the end.
        let state = before
            .state
            .ok_or_else(|| ApiError::unavailable(crate::SERVICE, before.unknown_state()))?;
        let (mut stored, at) = (before.clone(), Time::now());
        let outcome = fulfillment::apply(&mut stored.order, state, action)?;
        if stored.order.record != before.order.record {
            self.records.push(stored.clone());
        }
        if let Some((kind, part)) = outcome.part {
            self.events.push(event(kind, &stored, Some(part), at));
            self.events.extend(
                [ORDER_LINES_CANCELLED, ORDER_RETURNED]
                    .contains(&kind)
                    .then(|| credit(&stored)),
            );
        }
        if let Some(to) = outcome.to {
            stored = stored.in_state(to);
            match to.status() {
                OrderStatus::Confirmed => self.events.push(event(ORDER_CONFIRMED, &stored, None, at)),
                OrderStatus::Cancelled => self.events.push(event(ORDER_CANCELLED, &stored, None, at)),
                _ => {}
            }
            self.statuses.push(StatusChange {
                order: stored.clone(),
                to,
                by,
                actor,
                at,
            });
        }
        Ok(stored)
    }

    pub async fn write(&self, transaction: &mut Transaction) -> Result<(), StoreError> {
        for StoredOrder { order, .. } in &self.records {
            let is_returning = order
                .record
                .returns
                .iter()
                .any(|it| it.status == ReturnStatus::Requested);
            // What a later version has added stays.
            let update = sqlx::query("update orders set record = record || $2, has_open_return = $3 where id = $1");
            transaction
                .execute(update.bind(order.id).bind(Json(&order.record)).bind(is_returning))
                .await?;
        }
        write_statuses(transaction, &self.statuses).await?;
        append_all(transaction, &TABLES, &self.events).await
    }
}

async fn write_statuses(transaction: &mut Transaction, changes: &[StatusChange]) -> Result<(), StoreError> {
    if changes.is_empty() {
        return Ok(());
    }
    let orders = || changes.iter().map(|change| &change.order.order);
    // An order that changed twice gets its last status. `id = any($1)` lets the planner choose the partitions.
    let query = sqlx::query(
        "with change as (select * from \
             unnest($1::uuid[], $2::text[], $3::text[], $4::text[], $5::uuid[], $6::timestamptz[]) \
             with ordinality as change (id, status, reason, actor, actor_id, at, position)), \
         updated as (update orders set status = last.status, cancel_reason = last.reason, \
             confirmed_at = case when last.status = 'confirmed' then clock_timestamp() else confirmed_at end \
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
    transaction.execute(query).await.map(drop)
}

fn credit(StoredOrder { order, .. }: &StoredOrder) -> Outgoing {
    let event = CreditEvent {
        event_id: Uuid::now_v7(),
        order_id: order.id,
        user_id: order.user_id,
        credited_minor: order.record.credited_minor,
        kept: fulfillment::kept(order),
    };
    Outgoing::new(event.event_id, ORDER_CREDITED, &event).caused_by(Scope::current().span_of_order(order.id))
}

fn event(kind: &'static str, stored: &StoredOrder, part: Option<OrderPart>, at: Time) -> Outgoing {
    let order = &stored.order;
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
        part,
        payment_token: None,
        cancel_reason: stored.state.and_then(State::reason),
        synthetic: stored.synthetic,
        placed_at: order.created_at.clone(),
        at: at.to_string(),
    };
    let cause = Scope::current().span_of_order(order.id);
    Outgoing::new(event.event_id, kind, &event).caused_by(cause)
}
