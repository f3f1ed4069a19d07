//! Delivers what waits to the customers' webhooks: many customers at the same time, each of them one call at a time and
//! in the order of the events. A webhook that fails is retried after a while, so that one that is slow or gone costs
//! the others next to nothing; after the last attempt the delivery is given up, because no operator can repair a
//! customer's address. A worker that dies is replaced when its lease ends: then a delivery may come twice, under one
//! id. Each endpoint of the merchant has a sender of its own, which keeps no order and tries for three days.

use crate::store::webhook::{Delivery, Outcome, claim, claim_for, settle};
use crate::webhook::{Endpoint, WebhookClient};
use prometheus::{IntCounterVec, Registry};
use shop_kit_postgres::{Pool, ShardedPool};
use shop_kit_telemetry::trace::{Span, SpanKind};
use shop_kit_telemetry::{Scope, counters};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Notify;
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
/// Without a signal, for deliveries that are due again or were left by other workers.
const POLL_INTERVAL: Duration = Duration::from_secs(5);
/// Between two polls at least; what comes meanwhile is found by the next one.
const MIN_POLL_INTERVAL: Duration = Duration::from_millis(100);

#[derive(Clone)]
pub struct WebhookSender {
    pub shards: ShardedPool,
    /// `None` for those of customers.
    pub endpoint: Option<Arc<Endpoint>>,
    pub client: WebhookClient,
    pub metrics: WebhookMetrics,
    /// Notified when this process has written a delivery.
    pub wake: Arc<Notify>,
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
        let mut calls = JoinSet::new();
        while !stop.is_cancelled() {
            self.deliver_due(&mut calls).await;
            tokio::select! {
                () = stop.cancelled() => {}
                () = self.wake.notified() => {}
                // The customer of a finished call may have more.
                Some(_) = calls.join_next() => {}
                () = tokio::time::sleep(POLL_INTERVAL) => {}
            }
            tokio::time::sleep(MIN_POLL_INTERVAL).await;
        }
        while calls.join_next().await.is_some() {}
    }

    /// Starts as many calls as are due and have room.
    pub async fn deliver_due(&self, calls: &mut JoinSet<()>) {
        while calls.try_join_next().is_some() {}
        for shard in self.shards.all() {
            let room = PARALLEL_CALLS.saturating_sub(calls.len());
            if room == 0 {
                return;
            }
            let claimed = match &self.endpoint {
                Some(endpoint) => claim_for(&shard.pool, endpoint, room as i64, LEASE).await,
                None => claim(&shard.pool, room as i64, LEASE).await,
            };
            match claimed {
                Ok(due) => due.into_iter().for_each(|delivery| {
                    calls.spawn(Scope::current().run(self.clone().deliver(shard.pool.clone(), delivery)));
                }),
                Err(error) => tracing::warn!("webhook deliveries wait: {error}"),
            }
        }
    }

    async fn deliver(self, pool: Pool, delivery: Delivery) {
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
        let mut settled = settle(&pool, &delivery, &outcome).await;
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
