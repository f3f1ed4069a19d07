//! While RabbitMQ is down, orders are accepted and their events wait in the shard's outbox: up to a limit, so that they do not
//! fill its volume. What is not known refuses no order.

use crate::store::TABLES;
use shop_contract::degradation::Degradation;
use shop_kit_http::ApiError;
use shop_kit_postgres::Shard;
use std::collections::{HashMap, HashSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// Between two counts in a shard, while it has checkouts.
const INTERVAL: Duration = Duration::from_secs(10);

/// Clones share it.
#[derive(Clone, Default)]
pub struct OutboxLimit(Arc<Mutex<State>>);

#[derive(Default)]
struct State {
    most: Option<u32>,
    counted: HashMap<u16, Instant>,
    full: HashSet<u16>,
}

impl OutboxLimit {
    pub fn set(&self, most: Option<u32>) {
        let mut state = self.state();
        if state.most != most {
            *state = State {
                most,
                ..State::default()
            };
        }
    }

    pub async fn check(&self, shard: &Shard) -> Result<(), ApiError> {
        let is_full = || self.state().full.contains(&shard.index);
        if let Some(most) = self.due(shard.index) {
            let counted = tokio::spawn(self.clone().count(shard.clone(), most));
            // Only who would be refused waits for it.
            if is_full() {
                let _ = counted.await;
            }
        }
        if !is_full() {
            return Ok(());
        }
        let detail = "too many orders wait to be processed, and nothing was ordered: try again later";
        Err(ApiError {
            retry_after_seconds: Some(30),
            ..ApiError::refused(Degradation::OutboxFull, "rabbitmq", detail)
        })
    }

    fn due(&self, shard: u16) -> Option<u32> {
        let mut state = self.state();
        if state.counted.get(&shard).is_some_and(|at| at.elapsed() < INTERVAL) {
            return None;
        }
        state.counted.insert(shard, Instant::now());
        state.most
    }

    async fn count(self, shard: Shard, most: u32) {
        match shop_kit_events::has_unsent(&shard.pool, &TABLES, most).await {
            Ok(true) => drop(self.state().full.insert(shard.index)),
            Ok(false) => drop(self.state().full.remove(&shard.index)),
            Err(error) => tracing::debug!("the outbox was not counted: {error}"),
        }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
