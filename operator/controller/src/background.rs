//! The work between reconciles: polling, repeating tasks and reading the price list. It decides nothing, and queues a
//! reconcile when it finds a change. See docs/decisions/reconcile-triggers.md.

use crate::cache::ShopKey;
use crate::context::Shared;
use crate::execute::repeat;
use crate::observe::{certificates, datastores};
use crate::{prices, retry};
use futures::FutureExt;
use std::panic::AssertUnwindSafe;
use std::time::Duration;

const PRICES_INTERVAL: Duration = Duration::from_secs(20);
const AFTER_PANIC: Duration = Duration::from_secs(60);

/// Only the leader calls this.
pub fn start(context: &Shared) {
    let shared = context.clone();
    context.tasks.spawn(async move {
        tokio::select! {
            () = start_polls(&shared) => {}
            () = repeat_tasks(&shared) => {}
            () = follow_prices(&shared) => {}
            () = shared.stop.cancelled() => {}
        }
    });
}

/// Each shop is polled in a task of its own, so that a slow shop delays no other.
async fn start_polls(context: &Shared) {
    loop {
        let (key, shared) = (context.polls.next().await, context.clone());
        context.tasks.spawn(async move {
            let polled = AssertUnwindSafe(poll(&shared, &key)).catch_unwind().await;
            shared.polls.done(&key, polled.unwrap_or(Some(AFTER_PANIC)));
        });
    }
}

/// Polls whatever is due, and returns the time until the next poll.
async fn poll(context: &Shared, key: &ShopKey) -> Option<Duration> {
    let memory = context.memory.get(key)?;
    if !memory.lock().polling.is_active() {
        return None;
    }
    let certificates = certificates::poll(context, key, &memory);
    retry::earliest([certificates, datastores::poll(context, key, &memory).await])
}

async fn repeat_tasks(context: &Shared) {
    loop {
        let key = context.repeats.next().await;
        context.repeats.done(&key, repeat::start_due(context, &key));
    }
}

async fn follow_prices(context: &Shared) {
    loop {
        prices::refresh(context);
        tokio::time::sleep(PRICES_INTERVAL).await;
    }
}

#[cfg(test)]
mod tests;
