//! Counts confirmed orders for recommendations, a batch in one statement. The inbox holds the order's id, not the event's:
//! each order counts once, also when its confirmation is sent again as another event.

use super::time;
use crate::databases::Databases;
use crate::purchases::PurchaseCounts;
use crate::store::{erasure, mirror, purchases};
use shop_contract::event::{AccountEvent, OrderEvent, USER_DELETED};
use shop_kit_events::{HandleError, Handler, Message};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};
use uuid::Uuid;

/// Products that gained pairs since they were last pruned. Cloning shares them.
#[derive(Clone, Default)]
pub struct Unpruned(Arc<Mutex<BTreeSet<Uuid>>>);

pub struct PurchaseHandler {
    pub databases: Databases,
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
            erasure::erase(&self.databases, message.read::<AccountEvent>()?.user_id).await?;
        }
        Ok(())
    }
}

impl PurchaseHandler {
    async fn count(&self, batch: Vec<&Message>) -> Result<(), HandleError> {
        let mut orders = BTreeMap::new();
        for message in batch {
            let order: OrderEvent = message.read()?;
            let placed_at = time(&order.placed_at)?;
            if !order.synthetic {
                let mut counts = PurchaseCounts::default();
                counts.add(&order, placed_at);
                // An order may be in the batch twice.
                orders.entry(order.order_id).or_insert(counts);
            }
        }
        if !orders.is_empty() {
            let route = self.databases.route().await?;
            self.unpruned.add(purchases::add(&route.pool, &orders).await?);
            if route.catalog.is_some() {
                shop_kit_wake::announce(mirror::MIRROR);
            }
        }
        Ok(())
    }
}
