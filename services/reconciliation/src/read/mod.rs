//! Reads facts, from primaries only. Windows are ranges of order ids, which are UUIDs of version 7: the same range is the
//! same stretch of time in every database.

mod orders;
mod outbox;
mod payments;
mod shards;
mod snapshot;
mod stock;
mod window;

pub use window::Window;

use crate::facts::{OrderFacts, OutboxFacts, StockFacts};
use futures::future::join_all;
use shards::ShardedOrders;
use shop_kit_postgres::{Pool, ShardedPool, StoreError, Time};
use uuid::Uuid;

/// The databases that are compared. Cloning shares their pools.
#[derive(Clone)]
pub struct Sources {
    pub shards: ShardedPool,
    pub catalog: Pool,
    pub payments: Pool,
}

impl Sources {
    /// All that is known of these orders. Fails when the catalogue or the payments do not answer; an order of a shard
    /// that does not answer is unknown.
    pub async fn facts(&self, ids: &[Uuid]) -> Result<Vec<OrderFacts>, StoreError> {
        if ids.is_empty() {
            return Ok(Vec::new());
        }
        let shards = self.shards.all();
        let (mut orders, stock, payments) = tokio::join!(
            ShardedOrders::read(&shards, ids),
            stock::of_orders(&self.catalog, ids),
            payments::read(&self.payments, ids)
        );
        let (mut stock, mut payments) = (stock?, payments?);
        let facts = ids.iter().map(|id| OrderFacts {
            id: *id,
            age_seconds: payments.now_seconds - Time::of_id(*id).unwrap_or_default().0.as_second(),
            order: orders.take(*id),
            payment: payments.rows.remove(id),
            ledger: payments.ledgers.remove(id).unwrap_or_default(),
            reservation: stock.rows.remove(id),
            claimed: stock.claimed.remove(id).unwrap_or_default(),
        });
        Ok(facts.collect())
    }

    pub async fn stock(&self, products: &[Uuid]) -> Result<Vec<StockFacts>, StoreError> {
        stock::levels(&self.catalog, products).await
    }

    /// The next products after one, in the order of their ids.
    pub async fn products_after(&self, product: Uuid, limit: i64) -> Result<Vec<Uuid>, StoreError> {
        stock::products_after(&self.catalog, product, limit).await
    }

    /// Orders placed long ago that still wait, and orders whose reservation expired long ago, from every source that
    /// answers.
    pub async fn late_orders(&self, order_seconds: i64, reservation_seconds: i64) -> Vec<Uuid> {
        let shards = self.shards.all();
        let late = join_all(shards.iter().map(|shard| orders::late(shard, order_seconds))).await;
        let expired = stock::expired(&self.catalog, reservation_seconds).await;
        available(late.into_iter().chain([expired]))
    }

    /// Every outbox whose database answers.
    pub async fn outboxes(&self) -> Vec<OutboxFacts> {
        let mut reads = Vec::new();
        for (pool, tables) in outbox::all(self.shards.all(), &self.catalog, &self.payments) {
            reads.push(outbox::read(pool, tables));
        }
        available(join_all(reads).await)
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
