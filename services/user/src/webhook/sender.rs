//! Delivers what waits to the customers' webhooks: many customers at the same time, each of them one call at a time and
//! in the order of the events. A webhook that fails is retried after a while, so that one that is slow or gone costs
//! the others next to nothing; after the last attempt the delivery is given up, because no operator can repair a
//! customer's address. A worker that dies is replaced when its lease ends: then a delivery may come twice, under one
//! id. Each endpoint of the merchant has a sender of its own, which keeps no order and tries for three days.

use crate::schedule::{Schedule, ShardWaker};
use crate::store::webhook::{Delivery, Outcome, claim, claim_for, release, settle};
use crate::webhook::{Endpoint, WebhookClient};
use prometheus::{IntCounterVec, Registry};
use shop_kit_postgres::{Shard, ShardedPool, StoreError};
use shop_kit_telemetry::trace::{Span, SpanKind};
use shop_kit_telemetry::{Scope, counters};
use shop_kit_wake::{Intervals, Job};
use std::sync::Arc;
use std::time::Duration;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// Calls under way at a time.
const PARALLEL_CALLS: usize = 64;
/// Longer than a call and recording its outcome may take.
const LEASE: Duration = Duration::from_secs(60);
/// Pauses after the failed attempts but the last one.
const PAUSES: [Duration; 4] = [
    Duration::from_secs(1),
    Duration::from_secs(10),
    Duration::from_secs(60),
    Duration::from_secs(600),
];
/// For the merchant those are followed by so many of an hour.
const HOURS: i32 = 72;
const JOB: Job = Job::new("user.webhooks");
/// Routine checks find only the deliveries that a stopped worker has left behind.
const INTERVALS: Intervals = Intervals {
    poll: Duration::from_secs(5),
    sweep: Duration::from_secs(120),
};
/// The pause between two rounds of claims, during which deliveries gather into batches.
const ROUND_PAUSE: Duration = Duration::from_millis(100);

#[derive(Clone)]
pub struct WebhookSender {
    pub shards: ShardedPool,
    /// `None` for those of customers.
    pub endpoint: Option<Arc<Endpoint>>,
    pub client: WebhookClient,
    pub metrics: WebhookMetrics,
    /// Woken when this process has written a delivery.
    pub waker: ShardWaker,
}

#[derive(Clone)]
pub struct WebhookMetrics(IntCounterVec);

impl WebhookMetrics {
    pub fn new(registry: &Registry) -> prometheus::Result<Self> {
        let help = "Webhook calls, by outcome: delivered, failed or abandoned.";
        let outcomes = ["delivered", "failed", "given_up"];
        counters(registry, "shop_webhooks_total", help, "outcome", outcomes).map(Self)
    }

    fn count(&self, outcome: &Outcome) {
        let name = match outcome {
            Outcome::Delivered => "delivered",
            Outcome::Retry(_) => "failed",
            Outcome::GivenUp => "given_up",
        };
        self.0.with_label_values(&[name]).inc();
    }
}

impl WebhookSender {
    /// Until told to stop; what is under way is finished.
    pub async fn run(self, stop: CancellationToken) {
        let mut schedule = Schedule::new(self.shards.clone(), JOB, INTERVALS, self.waker.clone());
        let mut calls = JoinSet::new();
        while let Some(shards) = stop.run_until_cancelled(schedule.due()).await {
            for shard in shards {
                if stop.is_cancelled() {
                    break;
                }
                match self.deliver_due(&shard, &mut calls).await {
                    Ok(next_due) => schedule.succeeded(shard.index, next_due),
                    Err(error) => {
                        tracing::warn!("webhook deliveries wait: {error}");
                        schedule.failed(shard.index);
                    }
                }
            }
            tokio::time::sleep(ROUND_PAUSE).await;
        }
        while calls.join_next().await.is_some() {}
    }

    /// Waits until there is room for a call, and starts as many of a shard's due calls as fit. Returns the time until the
    /// shard's next delivery is due.
    pub async fn deliver_due(&self, shard: &Shard, calls: &mut JoinSet<()>) -> Result<Option<Duration>, StoreError> {
        while calls.len() >= PARALLEL_CALLS {
            calls.join_next().await;
        }
        while calls.try_join_next().is_some() {}
        let room = PARALLEL_CALLS - calls.len();
        let claimed = match &self.endpoint {
            Some(endpoint) => claim_for(&shard.pool, endpoint, room as i64, LEASE).await?,
            None => claim(&shard.pool, room as i64, LEASE).await?,
        };
        if !claimed.deliveries.is_empty()
            && let Err(error) = shard.pool.pass_barrier().await
        {
            release(&shard.pool, &claimed.deliveries).await?;
            return Err(error);
        }
        let is_full = claimed.deliveries.len() >= room;
        for delivery in claimed.deliveries {
            calls.spawn(Scope::current().run(self.clone().deliver(shard.clone(), delivery)));
        }
        Ok(if is_full {
            Some(Duration::ZERO)
        } else {
            claimed.next_due
        })
    }

    async fn deliver(self, shard: Shard, delivery: Delivery) {
        // Without the URL, which often holds a token.
        let mut span = Span::start(SpanKind::Client, delivery.cause, "POST webhook").order(order_of(&delivery));
        let called = self.client.deliver(&delivery).await;
        if let Err(why) = &called {
            span.fail("undelivered", why);
        }
        span.end();
        if let (Some(endpoint), Err(why)) = (&self.endpoint, &called) {
            tracing::warn!(attempts = delivery.attempts, "webhook {} failed: {why}", endpoint.name);
        }
        let is_hourly = self.endpoint.is_some() && (1..=HOURS).contains(&(delivery.attempts - PAUSES.len() as i32));
        let outcome = match called {
            Err(_) if is_hourly => Outcome::Retry(Duration::from_secs(3600)),
            called => outcome(called, delivery.attempts),
        };
        self.metrics.count(&outcome);
        let mut settled = settle(&shard.pool, &delivery, &outcome).await;
        // The next claim learns when a retry is due, and starts the next delivery to the same customer.
        if self.endpoint.is_none() || matches!(outcome, Outcome::Retry(_)) || settled.is_err() {
            self.waker.wake(shard.index);
        }
        // It may have moved meanwhile, and does not tell whereto.
        if settled.is_err() {
            let shards = self.shards.all();
            settled = futures::future::join_all(shards.iter().map(|it| settle(&it.pool, &delivery, &outcome)))
                .await
                .into_iter()
                .collect();
        }
        if let Err(error) = settled {
            tracing::warn!("a webhook may be called twice: {error}");
        }
    }
}

fn order_of(delivery: &Delivery) -> Option<Uuid> {
    let body: serde_json::Value = serde_json::from_str(&delivery.body).ok()?;
    body["data"]["order_id"].as_str()?.parse().ok()
}

fn outcome(called: Result<(), String>, attempts: i32) -> Outcome {
    let Err(why) = called else {
        return Outcome::Delivered;
    };
    let made = usize::try_from(attempts).unwrap_or_default();
    match PAUSES.get(made.saturating_sub(1)) {
        Some(pause) => Outcome::Retry(*pause),
        None => {
            tracing::info!("webhook given up: {why}");
            Outcome::GivenUp
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_fails_is_tried_five_times_after_ever_longer_pauses() {
        let failed = |attempts| outcome(Err("answered 500".to_owned()), attempts);
        let pauses: Vec<Outcome> = (1..=4).map(failed).collect();
        assert_eq!(pauses, PAUSES.map(Outcome::Retry));
        assert!(PAUSES.is_sorted());
        // Also when a worker died during the last one.
        assert_eq!((failed(5), failed(6)), (Outcome::GivenUp, Outcome::GivenUp));
        assert_eq!(outcome(Ok(()), 6), Outcome::Delivered);
    }
}
