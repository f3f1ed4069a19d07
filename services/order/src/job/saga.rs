//! The order's part of the saga: events of payment and inventory change the status of orders. A batch of events is one
//! transaction per shard, with the same few statements whatever its size.

use crate::progress::Progress;
use crate::state::{Input, Next, next};
use crate::store::change::{StatusChange, lock, write};
use crate::store::row::StoredOrder;
use crate::store::{TABLES, cart};
use futures::future::join_all;
use shop_contract::api::order::OrderActor;
use shop_contract::event::{ORDER_WORK, PAYMENT_CAPTURED, PAYMENT_DECLINED, PaymentEvent, STOCK_REJECTED, StockEvent};
use shop_kit_events::{HandleError, Handler, Message, record_new_events};
use shop_kit_postgres::{Shard, ShardedPool, Time};
use std::collections::{BTreeMap, HashSet};
use uuid::Uuid;

pub struct Saga {
    pub shards: ShardedPool,
    pub progress: Progress,
}

/// An event, as far as it concerns an order.
#[derive(Clone, Copy, Debug)]
struct Notice {
    event: Uuid,
    user: Uuid,
    order: Uuid,
    input: Input,
}

impl Handler for Saga {
    async fn handle(&self, batch: &[Message]) -> Result<(), HandleError> {
        let notices: Result<Vec<Notice>, HandleError> = batch.iter().map(notice).collect();
        let by_shard = self.shards.group_by_user(notices?, |notice| notice.user)?;
        let handled = by_shard
            .iter()
            .map(|(shard, notices)| apply(shard, notices, &self.progress));
        join_all(handled).await.into_iter().collect()
    }
}

fn notice(message: &Message) -> Result<Notice, HandleError> {
    let payment = |input| -> Result<_, HandleError> {
        let event: PaymentEvent = message.read()?;
        Ok((event.user_id, event.order_id, input))
    };
    let (user, order, input) = match message.kind.as_str() {
        PAYMENT_CAPTURED => payment(Input::PaymentCaptured)?,
        PAYMENT_DECLINED => payment(Input::PaymentDeclined)?,
        STOCK_REJECTED => {
            let event: StockEvent = message.read()?;
            (event.user_id, event.order_id, Input::StockRejected)
        }
        other => return Err(HandleError::Poison(format!("`{other}` does not belong in this queue"))),
    };
    Ok(Notice {
        event: message.id,
        user,
        order,
        input,
    })
}

async fn apply(shard: &Shard, notices: &[Notice], progress: &Progress) -> Result<(), HandleError> {
    let mut transaction = shard.pool.begin_unless_away().await?;
    let events: Vec<Uuid> = notices.iter().map(|notice| notice.event).collect();
    let mut new = record_new_events(&mut transaction, &TABLES, ORDER_WORK.name, &events).await?;
    if new.is_empty() {
        return Ok(());
    }
    let notices: Vec<&Notice> = notices.iter().filter(|notice| new.remove(&notice.event)).collect();
    let orders: HashSet<Uuid> = notices.iter().map(|notice| notice.order).collect();
    let orders: Vec<Uuid> = orders.into_iter().collect();
    let locked = lock(&mut transaction, shard.index, &orders).await?;
    // The event waits for a worker of the version that knows the state.
    if let Some(unknown) = locked.iter().find(|stored| stored.state.is_none()) {
        return Err(HandleError::Unavailable(unknown.unknown_state()));
    }
    let changes = changes(locked, &notices, Time::now());
    write(&mut transaction, &changes).await?;
    let failed = changes.iter().filter(|change| change.to.reason().is_some());
    cart::refill(&mut transaction, &Vec::from_iter(failed.map(|it| it.order.order.id))).await?;
    transaction.commit().await?;
    changes.iter().for_each(|change| progress.changed(change));
    tracing::debug!(
        shard = shard.index,
        events = notices.len(),
        changes = changes.len(),
        "saga"
    );
    Ok(())
}

/// What the events change, one after another. Pure. An event about an order that does not exist (a deleted test order, a
/// detached month) changes nothing.
fn changes(locked: Vec<StoredOrder>, notices: &[&Notice], at: Time) -> Vec<StatusChange> {
    let mut orders: BTreeMap<Uuid, StoredOrder> = locked.into_iter().map(|stored| (stored.order.id, stored)).collect();
    let mut changes = Vec::new();
    for notice in notices {
        let Some(stored) = orders.get_mut(&notice.order) else {
            continue;
        };
        let Some(Next::To(state)) = stored.state.map(|state| next(state, notice.input)) else {
            continue;
        };
        *stored = stored.in_state(state);
        let by_inventory = notice.input == Input::StockRejected;
        changes.push(StatusChange {
            order: stored.clone(),
            to: state,
            by: if by_inventory {
                OrderActor::Inventory
            } else {
                OrderActor::Payment
            },
            actor: None,
            at,
        });
    }
    changes
}
