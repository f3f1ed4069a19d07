//! The order's part of the saga: events of payment and inventory change the status of orders. A batch of events is one
//! transaction per shard, with the same few statements whatever its size.

use super::accounts;
use crate::fulfillment::Action;
use crate::progress::Progress;
use crate::state::Input;
use crate::store::change::{Changes, lock};
use crate::store::row::StoredOrder;
use crate::store::{TABLES, cart};
use futures::future::join_all;
use shop_contract::api::CancelReason::{OutOfStock, PaymentDeclined};
use shop_contract::api::order::OrderActor;
use shop_contract::event::{
    ORDER_WORK, PAYMENT_AUTHENTICATION_REQUIRED, PAYMENT_CAPTURED, PAYMENT_DECLINED, PAYMENT_DISPUTED,
    PAYMENT_REFUNDED, PaymentEvent, STOCK_REJECTED, StockEvent,
};
use shop_kit_events::{HandleError, Handler, Message, record_new_events};
use shop_kit_postgres::{Shard, ShardedPool};
use std::collections::{BTreeMap, HashSet};
use uuid::Uuid;

pub struct Saga {
    pub shards: ShardedPool,
    pub progress: Progress,
}

/// An event, as far as it concerns an order.
#[derive(Debug)]
struct Notice {
    event: Uuid,
    user: Uuid,
    order: Uuid,
    action: Action,
}

impl Handler for Saga {
    async fn handle(&self, batch: &[Message]) -> Result<(), HandleError> {
        let (of_accounts, of_orders): (Vec<_>, Vec<_>) = batch.iter().partition(|it| accounts::takes(it));
        for message in of_accounts {
            accounts::handle(&self.shards, message).await?;
        }
        let notices: Result<Vec<Notice>, HandleError> = of_orders.into_iter().map(notice).collect();
        let by_shard = self.shards.group_by_user(notices?, |notice| notice.user)?;
        let handled = by_shard
            .iter()
            .map(|(shard, notices)| apply(shard, notices, &self.progress));
        join_all(handled).await.into_iter().collect()
    }
}

fn notice(message: &Message) -> Result<Notice, HandleError> {
    let payment = |action: fn(PaymentEvent) -> Action| -> Result<_, HandleError> {
        let event: PaymentEvent = message.read()?;
        Ok((event.user_id, event.order_id, action(event)))
    };
    let (user, order, action) = match message.kind.as_str() {
        PAYMENT_CAPTURED => payment(|_| Action::Move(Input::PaymentCaptured))?,
        PAYMENT_DECLINED => payment(|_| Action::Move(Input::PaymentDeclined))?,
        PAYMENT_AUTHENTICATION_REQUIRED => payment(|_| Action::AwaitAuthentication)?,
        PAYMENT_REFUNDED | PAYMENT_DISPUTED => payment(|it| Action::Reversed {
            refunded_minor: it.refunded_minor,
            dispute: it.dispute,
        })?,
        STOCK_REJECTED => {
            let event: StockEvent = message.read()?;
            (event.user_id, event.order_id, Action::Move(Input::StockRejected))
        }
        other => return Err(HandleError::Poison(format!("`{other}` does not belong in this queue"))),
    };
    Ok(Notice {
        event: message.id,
        user,
        order,
        action,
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
    let changes = changes(locked, &notices);
    changes.write(&mut transaction).await?;
    let changes = changes.statuses;
    let failed = changes
        .iter()
        .filter(|change| matches!(change.to.reason(), Some(PaymentDeclined | OutOfStock)));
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

/// What the events change, one after another. An event about an order that does not exist (a deleted test order, a
/// detached month) or comes too late changes nothing.
fn changes(locked: Vec<StoredOrder>, notices: &[&Notice]) -> Changes {
    let mut orders: BTreeMap<Uuid, StoredOrder> = locked.into_iter().map(|stored| (stored.order.id, stored)).collect();
    let mut changes = Changes::default();
    for notice in notices {
        let by = match notice.action {
            Action::Move(Input::StockRejected) => OrderActor::Inventory,
            _ => OrderActor::Payment,
        };
        if let Some(stored) = orders.get_mut(&notice.order)
            && let Ok(after) = changes.apply(stored, notice.action.clone(), by, None)
        {
            *stored = after;
        }
    }
    changes
}
