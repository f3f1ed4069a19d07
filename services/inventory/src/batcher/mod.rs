//! Reserves stock for the checkouts of this process in batches. Two workers take whatever waits in a queue and reserve for
//! all of it with one statement; requests that come meanwhile are the next batch. So a request never waits for a batch to
//! fill, and under load one commit serves many. Orders that met locked slots are then executed with locks of their own.
//! Each database has its own queue, and an order whose products are in several shards waits in each of them.

mod combine;
mod metrics;
mod queue;
mod worker;

use crate::databases::{Databases, Route};
use crate::decide::{Command, Outcome};
use crate::store::execute::{PartCommand, execute};
use crate::store::reserve::Request;
use combine::Combined;
use futures::future::join_all;
pub use metrics::BatchMetrics;
use queue::Queue;
use shop_kit_postgres::{Pool, StoreError};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use uuid::Uuid;

#[derive(Clone, Copy, Debug)]
pub struct BatchSettings {
    pub workers: usize,
    /// Orders in one batch at most.
    pub size: usize,
}

impl Default for BatchSettings {
    fn default() -> Self {
        Self { workers: 2, size: 64 }
    }
}

/// The queues by the generation of the shard map and the shard.
type Queues = BTreeMap<(u64, Option<u16>), Queue>;

/// Clones share the queues. The workers end when the last clone is dropped.
#[derive(Clone)]
pub struct ReservationBatcher {
    databases: Databases,
    queues: Arc<Mutex<Queues>>,
    settings: BatchSettings,
    metrics: BatchMetrics,
}

impl ReservationBatcher {
    pub fn new(databases: Databases, settings: BatchSettings, metrics: BatchMetrics) -> Self {
        Self {
            databases,
            queues: Arc::default(),
            settings,
            metrics,
        }
    }

    pub async fn reserve(&self, request: Request) -> Result<Outcome, StoreError> {
        let request = &request;
        let answer = self.databases.run(|route| self.reserve_at(route, request)).await;
        let outcome = match &answer {
            Ok(Outcome::Reserved(_)) => "reserved",
            Ok(Outcome::Short(_)) => "out_of_stock",
            Ok(_) => "known",
            Err(_) => "failed",
        };
        self.metrics.count(outcome, 1);
        answer
    }

    async fn reserve_at(&self, route: Route, Request { order, lines }: &Request) -> Result<Outcome, StoreError> {
        let products = lines.iter().map(|line| line.product).collect();
        route.bring_orders(&[(*order, products)]).await?;
        let groups = route.group(Vec::from_iter(0..lines.len()), |position| lines[*position].product)?;
        let reserve = |(pool, positions): (Pool, Vec<usize>)| {
            let (queue, lines) = (
                self.queue(&route, pool),
                positions.iter().map(|it| lines[*it]).collect(),
            );
            async move { (positions, queue.reserve(Request { order: *order, lines }).await) }
        };
        let answers = join_all(groups.into_iter().map(reserve)).await;
        let Combined { answer, to_give_back } = combine::combine(*order, lines, answers);
        if let Err(error) = give_back(&route, *order, to_give_back).await {
            tracing::warn!("the other lines of a refused order stay reserved until they expire: {error}");
        }
        answer
    }

    fn queue(&self, route: &Route, pool: Pool) -> Queue {
        let mut queues = self.queues.lock().unwrap_or_else(PoisonError::into_inner);
        queues.retain(|(generation, _), _| *generation >= route.generation);
        let start = || Queue::start(pool.clone(), self.settings, &self.metrics);
        queues
            .entry((route.generation, pool.shard()))
            .or_insert_with(start)
            .clone()
    }
}

async fn give_back(route: &Route, order: Uuid, products: Vec<Uuid>) -> Result<(), StoreError> {
    let expire = |(pool, products): (Pool, Vec<Uuid>)| async move {
        let command = |product| PartCommand {
            part: Some(product),
            command: Command::Expire { order },
        };
        let commands = Vec::from_iter(products.into_iter().map(command));
        execute(&pool, commands.as_slice()).await.map(drop)
    };
    let groups = route.group(products, |product| *product)?;
    join_all(groups.into_iter().map(expire)).await.into_iter().collect()
}
