//! Reads facts, from primaries unless a function says otherwise. Windows are ranges of order ids, which are UUIDs of version
//! 7: the same range is the same stretch of time in every database.

mod changes;
mod identity;
mod lines;
mod location;
mod orders;
mod outbox;
mod payments;
mod shards;
mod snapshot;
mod standby;
mod stock;
mod stock_location;
mod stock_shards;
mod stock_sources;
mod window;

pub use identity::Identified;
pub use location::PaymentLocation;
pub use standby::{StandbySet, Standbys};
pub use stock_location::{StockLocation, StockPlace};
pub use window::Window;

use crate::facts::{OrderFacts, OutboxFacts, Seen};
use futures::future::{join_all, try_join_all};
use shards::ShardedOrders;
use shop_kit_postgres::{Pool, ShardedPool, StoreError, Time};
use std::collections::BTreeMap;
use stock::Reservations;
use uuid::Uuid;

/// The databases that are compared. Cloning shares their pools.
#[derive(Clone)]
pub struct Sources {
    pub shards: ShardedPool,
    pub catalog: Pool,
    /// The database `payments`, which has the tables of this service wherever the payments are.
    pub payments: Pool,
    pub payment_location: PaymentLocation,
    pub stock_location: StockLocation,
    pub standbys: Standbys,
}

impl Sources {
    /// All that is known of these orders. Fails when the catalogue or the database `payments` does not answer. An
    /// order is unknown if a shard that does not answer may have the order, its payment or its stock.
    pub async fn facts(&self, ids: &[Uuid]) -> Result<Vec<OrderFacts>, StoreError> {
        self.facts_at(&Standbys::default(), ids).await
    }

    /// The same, but may read standbys. Returns `None` if the shop has none that may be read.
    pub async fn facts_in_bulk(&self, ids: &[Uuid]) -> Result<Option<Vec<OrderFacts>>, StoreError> {
        match self.standbys.is_empty() {
            true => Ok(None),
            false => self.facts_at(&self.standbys, ids).await.map(Some),
        }
    }

    async fn facts_at(&self, standbys: &Standbys, ids: &[Uuid]) -> Result<Vec<OrderFacts>, StoreError> {
        if ids.is_empty() {
            return Ok(Vec::new());
        }
        let (stock, outage) = self.reservations(standbys, ids).await?;
        let facts = self.complete_facts(standbys, ids, stock).await?;
        let Some(outage) = outage else { return Ok(facts) };
        let hide = |facts: OrderFacts| OrderFacts {
            order: outage.hide(facts.order),
            ..facts
        };
        Ok(facts.into_iter().map(hide).collect())
    }

    async fn complete_facts(
        &self,
        standbys: &Standbys,
        ids: &[Uuid],
        mut stock: Reservations,
    ) -> Result<Vec<OrderFacts>, StoreError> {
        let mut payments = payments::read(self, standbys, ids).await?;
        let customers = Vec::from_iter(payments.rows.iter().map(|(order, payment)| (*order, payment.user)));
        let mut orders = ShardedOrders::read(&self.shards, &standbys.orders, ids, customers).await?;
        let facts = ids.iter().map(|id| {
            let moved = stock.claimed.remove(id).unwrap_or_default();
            let (returned, claimed): (BTreeMap<_, _>, _) = moved.into_iter().partition(|(_, units)| *units == 0);
            OrderFacts {
                id: *id,
                age_seconds: payments.now_seconds - Time::of_id(*id).unwrap_or_default().0.as_second(),
                order: payments.unknown_in(*id).map_or_else(|| orders.take(*id), Seen::Unknown),
                payment: payments.rows.remove(id),
                ledger: payments.ledgers.remove(id).unwrap_or_default(),
                reservation: stock.rows.remove(id),
                claimed,
                returned: returned.into_keys().collect(),
            }
        });
        Ok(facts.collect())
    }

    /// Orders placed long ago that still wait, and orders whose reservation expired long ago, from every source that
    /// answers.
    pub async fn late_orders(&self, order_seconds: i64, reservation_seconds: i64) -> Vec<Uuid> {
        let shards = self.shards.all();
        let late = join_all(shards.iter().map(|shard| orders::late(shard, order_seconds))).await;
        let expired = self.expired_reservations(reservation_seconds).await;
        available(late.into_iter().chain(expired))
    }

    /// Every outbox whose database answers.
    pub async fn outboxes(&self) -> Vec<OutboxFacts> {
        let mut reads = Vec::new();
        for (pool, tables) in outbox::all(self) {
            reads.push(outbox::read(pool, tables));
        }
        let (answers, of_stock) = tokio::join!(join_all(reads), outbox::of_stock_shards(self));
        available(answers.into_iter().chain(of_stock))
    }

    /// Every smaller ID is in a month that all shards have detached. Fails if a shard does not answer.
    pub async fn first_attached_order(&self) -> Result<Uuid, StoreError> {
        let shards = self.shards.all();
        let firsts = try_join_all(shards.iter().map(orders::first_attached)).await?;
        Ok(firsts.into_iter().min().unwrap_or_default())
    }

    /// The first order of a customer after one ID. The search ends early at any such order before `early_enough`.
    pub async fn first_order(&self, after: Uuid, early_enough: Uuid) -> Result<Option<Uuid>, StoreError> {
        let mut first: Option<Uuid> = None;
        for shard in self.shards.all() {
            let in_shard = orders::first_of_customers(&shard, after).await?;
            first = first.into_iter().chain(in_shard).min();
            if first.is_some_and(|id| id < early_enough) {
                break;
            }
        }
        Ok(first)
    }
}

fn available<T>(answers: impl IntoIterator<Item = Result<Vec<T>, StoreError>>) -> Vec<T> {
    let answers = answers.into_iter();
    let rows = answers.map(|answer| answer.inspect_err(|error| tracing::warn!("not checked: {error}")));
    rows.flatten().flatten().collect()
}
