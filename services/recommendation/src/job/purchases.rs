//! Counts confirmed orders for recommendations, a batch in one transaction. The inbox holds the order's id, not the event's:
//! each order counts once, also when its confirmation is sent again as another event.

use super::time;
use crate::TABLES;
use crate::purchases::PurchaseCounts;
use crate::store::{analytics, pairs, recent, sales, viewed};
use shop_contract::event::{AccountEvent, OrderEvent, RECOMMENDATION_WORK, USER_DELETED};
use shop_kit_events::{HandleError, Handler, Message, record_new_events};
use shop_kit_postgres::Pool;
use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, PoisonError};
use uuid::Uuid;

/// Products that gained pairs since they were last pruned. Cloning shares them.
#[derive(Clone, Default)]
pub struct Unpruned(Arc<Mutex<BTreeSet<Uuid>>>);

pub struct PurchaseHandler {
    pub pool: Pool,
    pub unpruned: Unpruned,
}

impl Unpruned {
    fn add(&self, products: impl IntoIterator<Item = Uuid>) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).extend(products);
    }

    pub fn take(&self) -> Vec<Uuid> {
        let taken = std::mem::take(&mut *self.0.lock().unwrap_or_else(PoisonError::into_inner));
        taken.into_iter().collect()
    }
}

impl Handler for PurchaseHandler {
    async fn handle(&self, batch: &[Message]) -> Result<(), HandleError> {
        let (deleted, confirmed): (Vec<_>, Vec<_>) = batch.iter().partition(|it| it.kind == USER_DELETED);
        self.count(confirmed).await?;
        for message in deleted {
            let user = message.read::<AccountEvent>()?.user_id;
            recent::forget(&self.pool, user).await?;
            // The stream may be away, or switched off.
            let mut transaction = self.pool.begin().await?;
            analytics::lock(&mut transaction).await?;
            viewed::forget(&mut transaction, user).await?;
            transaction.commit().await?;
        }
        Ok(())
    }
}

impl PurchaseHandler {
    async fn count(&self, batch: Vec<&Message>) -> Result<(), HandleError> {
        let mut orders = Vec::with_capacity(batch.len());
        for message in batch {
            let order: OrderEvent = message.read()?;
            let placed_at = time(&order.placed_at)?;
            if !order.synthetic {
                orders.push((order, placed_at));
            }
        }
        if orders.is_empty() {
            return Ok(());
        }
        let ids: Vec<Uuid> = orders.iter().map(|(order, _)| order.order_id).collect();
        let mut transaction = self.pool.begin().await?;
        let mut new = record_new_events(&mut transaction, &TABLES, RECOMMENDATION_WORK.name, &ids).await?;
        let mut counts = PurchaseCounts::default();
        for (order, placed_at) in &orders {
            // Removed, because an order may be in the batch twice.
            if new.remove(&order.order_id) {
                counts.add(order, *placed_at);
            }
        }
        if !counts.products.is_empty() {
            pairs::add(&mut transaction, &counts).await?;
            sales::add(&mut transaction, &counts).await?;
            recent::add(&mut transaction, &counts).await?;
        }
        transaction.commit().await?;
        self.unpruned.add(counts.products.into_keys());
        Ok(())
    }
}
