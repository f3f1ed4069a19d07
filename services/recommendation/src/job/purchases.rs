//! Counts confirmed orders for recommendations, a batch in one statement. The inbox holds the order's id, not the event's:
//! each order counts once, also when its confirmation is sent again as another event.

use super::time;
use crate::purchases::PurchaseCounts;
use crate::store::{analytics, purchases, recent, viewed};
use shop_contract::event::{AccountEvent, OrderEvent, USER_DELETED};
use shop_kit_events::{HandleError, Handler, Message};
use shop_kit_postgres::{Pool, erase_in_former_schemas};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};
use uuid::Uuid;

/// The history of a deleted account in the schemas that restores have left.
const ERASE_FORMER: [&str; 2] = [
    "delete from FORMER.recommendation_recent where user_id = $1[1]::uuid",
    "delete from FORMER.recommendation_viewed where user_id = $1[1]::uuid",
];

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
            erase_in_former_schemas(&mut transaction, &ERASE_FORMER, &[user.to_string()]).await?;
            transaction.commit().await?;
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
            let products = purchases::add(&self.pool, &orders).await?;
            self.unpruned.add(products);
        }
        Ok(())
    }
}
