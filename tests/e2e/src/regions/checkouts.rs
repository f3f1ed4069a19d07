//! Checkouts at one gateway that begin at fixed times, so that a request that hangs does not lengthen a measured pause.

use crate::{Customer, Shop, TIMEOUT, eventually};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};
use tokio::sync::oneshot;
use tokio::task::{JoinHandle, JoinSet};
use uuid::Uuid;

const INTERVAL: Duration = Duration::from_millis(500);

pub struct Checkout {
    pub begun: Instant,
    pub ended: Instant,
    pub order: Result<Uuid, String>,
}

type Shared = Arc<Mutex<Vec<Checkout>>>;

fn lock(all: &Shared) -> MutexGuard<'_, Vec<Checkout>> {
    all.lock().unwrap_or_else(PoisonError::into_inner)
}

/// It stops ordering when it is dropped.
pub struct Checkouts {
    ended: Shared,
    stop: oneshot::Sender<()>,
    task: JoinHandle<()>,
}

impl Checkouts {
    pub async fn start(shop: &Shop) -> Self {
        let register = || async { anyhow::Ok(shop.gateway().await?.register().await?) };
        let customer = eventually(TIMEOUT, "a customer registers", register).await;
        let (ended, (stop, stopped)) = (Shared::default(), oneshot::channel());
        let task = tokio::spawn(keep_ordering(customer, ended.clone(), stopped));
        Self { ended, stop, task }
    }

    /// Whether a checkout that began after this time has been acknowledged.
    pub fn has_sold_since(&self, time: Instant) -> bool {
        lock(&self.ended).iter().any(|it| it.begun > time && it.order.is_ok())
    }

    /// Waits for the checkouts in progress, and returns all in the order of their ends.
    pub async fn stop(self) -> Vec<Checkout> {
        drop(self.stop);
        self.task.await.expect("the ordering task ends");
        std::mem::take(&mut lock(&self.ended))
    }
}

async fn keep_ordering(customer: Customer, ended: Shared, mut stopped: oneshot::Receiver<()>) {
    let (mut ticks, mut running) = (tokio::time::interval(INTERVAL), JoinSet::new());
    loop {
        tokio::select! {
            _ = &mut stopped => break,
            _ = ticks.tick() => {}
        }
        let (customer, all) = (customer.clone(), ended.clone());
        running.spawn(async move {
            let begun = Instant::now();
            let order = customer.buy().await.map(|it| it.id).map_err(|error| error.to_string());
            let mut all = lock(&all);
            let ended = Instant::now();
            all.push(Checkout { begun, ended, order });
        });
    }
    running.join_all().await;
}

/// The longest time between two acknowledged checkouts. It includes up to one interval between checkouts.
pub fn longest_pause(checkouts: &[Checkout]) -> Duration {
    let ends = Vec::from_iter(checkouts.iter().filter(|it| it.order.is_ok()).map(|it| it.ended));
    ends.windows(2).map(|pair| pair[1] - pair[0]).max().unwrap_or_default()
}
