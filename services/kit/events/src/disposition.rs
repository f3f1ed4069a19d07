//! What becomes of a message that was not handled. Its tier is down: retried for as long as that takes, and never
//! counted as its own failure. It fails by itself: retried after the delays, then given up to the dead letters with the
//! reason. Nothing is acknowledged before RabbitMQ has confirmed the copy that takes its place.

use crate::delivery::QueueHandler;
use crate::headers::{Failure, Retries};
use crate::in_flight::{Envelope, InFlight};
use crate::publisher::{Publication, Publisher};
use crate::spans::Origin;
use crate::{BrokerError, HandleError, Handler, Message};
use shop_contract::event::{DEAD_LETTER_EXCHANGE, DELAYS, Delay};
use std::time::{Duration, SystemTime, UNIX_EPOCH};
use tokio_util::sync::CancellationToken;

/// Attempts at a message that fails by itself; `Message::attempt` of the last one.
const ATTEMPTS: u32 = 5;
/// Times a message waits for its tier in the shortest delay; after them in the second.
const SHORT_WAITS: u32 = 5;
/// After so many waits, about an hour, being too slow counts as its own failure.
const SLOW_WAITS: u32 = 360;
/// Before a message is requeued whose copy RabbitMQ did not take.
const REQUEUE_DELAY: Duration = Duration::from_secs(1);

pub(crate) enum Disposition {
    Acknowledge,
    Retry(&'static Delay, Retries),
    DeadLetter(String),
}

impl<H: Handler> QueueHandler<H> {
    pub(crate) fn disposition(&self, message: &Message, envelope: &Envelope<'_>, error: HandleError) -> Disposition {
        let (queue, id, kind) = (self.queue.name, message.id, &message.kind);
        let (trace_id, order_id) = Origin::of(envelope.payload).log_fields();
        tracing::warn!(trace_id, order_id, queue, %id, kind, attempt = message.attempt, "not handled: {error}");
        decide(error, Retries::of(&envelope.properties))
    }

    pub(crate) async fn settle(
        &self,
        publisher: &Publisher,
        in_flight: &InFlight,
        envelope: Envelope<'_>,
        disposition: Disposition,
        stop: &CancellationToken,
    ) {
        let settled = match disposition {
            Disposition::Acknowledge => in_flight.settled().await,
            Disposition::Retry(delay, retries) => match self.retry(publisher, envelope, delay, retries).await {
                Ok(()) => in_flight.settled().await,
                Err(error) => self.requeue(in_flight, &error, stop).await,
            },
            Disposition::DeadLetter(reason) => match self.dead_letter(publisher, envelope, reason).await {
                Ok(()) => in_flight.settled().await,
                Err(error) => {
                    tracing::warn!(queue = self.queue.name, "dead letter without its reason: {error}");
                    in_flight.reject().await
                }
            },
        };
        self.log(settled);
    }

    async fn retry(
        &self,
        publisher: &Publisher,
        envelope: Envelope<'_>,
        delay: &Delay,
        retries: Retries,
    ) -> Result<(), BrokerError> {
        if let Some(metrics) = &self.metrics {
            metrics.retries.inc();
        }
        let copy = Publication {
            exchange: delay.name,
            routing_key: self.queue.name,
            payload: envelope.payload,
            properties: retries.onto(&envelope.properties),
        };
        publisher.publish(copy).await
    }

    async fn dead_letter(
        &self,
        publisher: &Publisher,
        envelope: Envelope<'_>,
        reason: String,
    ) -> Result<(), BrokerError> {
        if let Some(metrics) = &self.metrics {
            metrics.dead_letters.inc();
        }
        let (trace_id, order_id) = Origin::of(envelope.payload).log_fields();
        tracing::error!(trace_id, order_id, queue = self.queue.name, "given up: {reason}");
        let failure = Failure {
            reason,
            queue: self.queue.name.to_owned(),
        };
        let now = SystemTime::now()
            .duration_since(UNIX_EPOCH)
            .unwrap_or_default()
            .as_secs();
        let copy = Publication {
            exchange: DEAD_LETTER_EXCHANGE,
            routing_key: self.queue.dead_letters,
            payload: envelope.payload,
            properties: failure.onto(&envelope.properties, Retries::of(&envelope.properties), now),
        };
        publisher.publish(copy).await
    }

    async fn requeue(
        &self,
        in_flight: &InFlight,
        error: &BrokerError,
        stop: &CancellationToken,
    ) -> lapin::Result<bool> {
        tracing::warn!(queue = self.queue.name, "cannot be delayed, requeued: {error}");
        tokio::select! {
            () = stop.cancelled() => {}
            () = tokio::time::sleep(REQUEUE_DELAY) => {}
        }
        in_flight.requeue().await
    }
}

/// After the delay with this number, or the longest one.
fn delayed(number: usize, retries: Retries, reason: &str) -> Disposition {
    match DELAYS.get(number).or(DELAYS.last()) {
        Some(delay) => Disposition::Retry(delay, retries),
        None => Disposition::DeadLetter(reason.to_owned()),
    }
}

fn decide(error: HandleError, Retries { attempts, waits }: Retries) -> Disposition {
    match error {
        HandleError::Poison(reason) => Disposition::DeadLetter(reason),
        HandleError::Failed(reason) if attempts + 1 >= ATTEMPTS => {
            Disposition::DeadLetter(format!("{} attempts, the last one: {reason}", attempts + 1))
        }
        HandleError::Failed(_) => {
            let retries = Retries {
                attempts: attempts + 1,
                waits,
            };
            delayed(attempts as usize, retries, "no delay is known")
        }
        HandleError::TooSlow(reason) if waits >= SLOW_WAITS => {
            decide(HandleError::Failed(reason), Retries { attempts, waits })
        }
        HandleError::Unavailable(reason) | HandleError::TooSlow(reason) => {
            let retries = Retries {
                attempts,
                waits: waits.saturating_add(1),
            };
            delayed(usize::from(waits >= SHORT_WAITS), retries, &reason)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_always_too_slow_is_given_up_and_what_waits_for_its_tier_is_not() {
        let tries = |error: fn(String) -> HandleError| {
            let next = |retries: &Retries| match decide(error(String::new()), *retries) {
                Disposition::Retry(_, retries) => Some(retries),
                _ => None,
            };
            std::iter::successors(Some(Retries { attempts: 0, waits: 0 }), next)
                .take(1000)
                .count()
        };
        assert_eq!(
            [tries(HandleError::TooSlow), tries(HandleError::Unavailable)],
            [365, 1000]
        );
    }
}
