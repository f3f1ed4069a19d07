//! Orders of all shards, and whether one that was not found is absent, detached or unknown.

use super::{StandbySet, orders};
use crate::facts::{OrderRow, Seen};
use futures::future::join_all;
use shop_kit_postgres::{Shard, ShardedPool, StoreError};
use std::collections::HashMap;
use uuid::Uuid;

pub(super) struct ShardedOrders {
    known: HashMap<Uuid, OrderRow>,
    /// The smallest id whose partitions are attached in every shard.
    first_attached: Uuid,
    /// Tiers that did not answer.
    unavailable: Vec<String>,
}

impl ShardedOrders {
    /// `customers` has the customer of each order that has a payment. Such an order is looked up in that customer's shard,
    /// and in all shards only if it is not there.
    pub async fn read(
        shards: &ShardedPool,
        standbys: &StandbySet,
        ids: &[Uuid],
        customers: Vec<(Uuid, Uuid)>,
    ) -> Result<Self, StoreError> {
        let mut this = Self {
            known: HashMap::new(),
            first_attached: Uuid::nil(),
            unavailable: Vec::new(),
        };
        let mut lookups = Vec::new();
        for (shard, orders) in shards.group_by_user(customers, |(_, user)| *user)? {
            lookups.push((shard, Vec::from_iter(orders.into_iter().map(|(order, _)| order))));
        }
        this.look_up(standbys, lookups).await;
        let missing = Vec::from_iter(ids.iter().copied().filter(|id| !this.known.contains_key(id)));
        if missing.is_empty() {
            return Ok(this);
        }
        let mut shards = shards.all();
        shards.retain(|shard| !this.unavailable.iter().any(|tier| **tier == **shard.pool.tier()));
        let lookups = Vec::from_iter(shards.iter().map(|shard| (shard.clone(), missing.clone())));
        this.look_up(standbys, lookups).await;
        // After the orders: a month that was attached then may be detached now, but not the other way round.
        if missing.iter().any(|id| !this.known.contains_key(id)) {
            for first in join_all(shards.iter().map(orders::first_attached)).await {
                this.first_attached = this.answer(first).unwrap_or_default().max(this.first_attached);
            }
        }
        Ok(this)
    }

    async fn look_up(&mut self, standbys: &StandbySet, lookups: Vec<(Shard, Vec<Uuid>)>) {
        let mut reads = Vec::new();
        for (shard, ids) in &lookups {
            let reader = standbys.reader(&shard.pool);
            reads.push(async move { reader.read(|it| orders::read(it, shard.index, ids)).await });
        }
        for orders in join_all(reads).await {
            let orders = self.answer(orders);
            self.known.extend(orders.into_iter().flatten());
        }
    }

    pub fn take(&mut self, id: Uuid) -> Seen<OrderRow> {
        match self.known.remove(&id) {
            Some(row) => Seen::Known(row),
            None if !self.unavailable.is_empty() => Seen::Unknown(self.unavailable.join(", ")),
            None if id < self.first_attached => Seen::Detached,
            None => Seen::Absent,
        }
    }

    fn answer<T>(&mut self, answer: Result<T, StoreError>) -> Option<T> {
        answer
            .map_err(|error| self.unavailable.push(error.tier().to_string()))
            .ok()
    }
}
