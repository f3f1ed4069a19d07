//! What becomes of a batch. Handled: acknowledged. Not handled: each event alone, so that one does not hold up the
//! others, and `disposition` decides about each. Nothing is acknowledged before its effect is there.

use crate::disposition::Disposition;
use crate::in_flight::InFlight;
use crate::metrics::QueueMetrics;
use crate::publisher::Publisher;
use crate::{HandleError, Handler, Message, spans};
use futures::{FutureExt, StreamExt, stream};
use lapin::message::Delivery;
use shop_contract::event::Queue;
use std::panic::AssertUnwindSafe;
use std::time::Instant;
use tokio_util::sync::CancellationToken;

/// Events of one batch that are handled alone at the same time.
const PARALLEL_EVENTS: usize = 8;

/// One queue and its handler.
pub(crate) struct QueueHandler<H> {
    pub queue: Queue,
    pub handler: H,
    pub metrics: Option<QueueMetrics>,
}

impl<H: Handler> QueueHandler<H> {
    pub async fn deliver(&self, publisher: &Publisher, batch: Vec<Delivery>, stop: &CancellationToken) {
        let (mut readable, mut messages, mut unreadable) = (Vec::with_capacity(batch.len()), Vec::new(), Vec::new());
        for delivery in batch {
            match InFlight::open(delivery) {
                (in_flight, Ok(events)) => {
                    messages.extend(events.into_iter().map(|event| (readable.len(), event)));
                    readable.push(in_flight);
                }
                (in_flight, Err(reason)) => unreadable.push((in_flight, reason)),
            }
        }
        // `of[i]` is the delivery that `messages[i]` came in.
        let (of, messages): (Vec<usize>, Vec<Message>) = messages.into_iter().unzip();
        if let Some(metrics) = &self.metrics {
            metrics.deliveries.inc_by((messages.len() + unreadable.len()) as u64);
        }
        for (in_flight, reason) in unreadable {
            let dead = Disposition::DeadLetter(reason);
            self.settle(publisher, &in_flight, in_flight.whole(), dead, stop).await;
        }
        match self.handle(&messages).await {
            Ok(()) => self.acknowledge(&readable).await,
            Err(error) => {
                tracing::warn!(
                    queue = self.queue.name,
                    messages = messages.len(),
                    "not handled: {error}"
                );
                let items: Vec<_> = of.iter().map(|index| &readable[*index]).zip(&messages).collect();
                self.one_by_one(publisher, &items, error, stop).await;
            }
        }
    }

    async fn handle(&self, messages: &[Message]) -> Result<(), HandleError> {
        if messages.is_empty() {
            return Ok(());
        }
        let begun = Instant::now();
        let (spans, scope) = spans::process(self.queue.name, messages);
        // A panic must not leave its messages behind: the next batch would acknowledge them with its own.
        let done = AssertUnwindSafe(scope.run(self.handler.handle(messages)))
            .catch_unwind()
            .await;
        let done = done.unwrap_or_else(|_| Err(HandleError::Failed("the handler panicked".to_owned())));
        if let Some(metrics) = &self.metrics {
            metrics.handled(begun.elapsed());
        }
        if let Err(error) = &done {
            // Which event of several is at fault shows when each is handled alone.
            let failed = spans
                .into_iter()
                .filter(|span| messages.len() == 1 || span.is_sampled());
            failed.for_each(|mut span| span.fail(error.kind(), error));
        }
        done
    }

    async fn one_by_one(
        &self,
        publisher: &Publisher,
        items: &[(&InFlight, &Message)],
        error: HandleError,
        stop: &CancellationToken,
    ) {
        if let [(in_flight, message)] = items {
            let envelope = in_flight.envelope(message);
            let disposition = self.disposition(message, &envelope, error);
            return self.settle(publisher, in_flight, envelope, disposition, stop).await;
        }
        let alone: Vec<_> = items
            .iter()
            .map(|(in_flight, message)| self.try_one(publisher, in_flight, message, stop))
            .collect();
        stream::iter(alone)
            .buffer_unordered(PARALLEL_EVENTS)
            .collect::<()>()
            .await;
    }

    async fn try_one(&self, publisher: &Publisher, in_flight: &InFlight, message: &Message, stop: &CancellationToken) {
        let envelope = in_flight.envelope(message);
        let disposition = match self.handle(std::slice::from_ref(message)).await {
            Ok(()) => Disposition::Acknowledge,
            Err(error) => self.disposition(message, &envelope, error),
        };
        self.settle(publisher, in_flight, envelope, disposition, stop).await;
    }

    async fn acknowledge(&self, batch: &[InFlight]) {
        let Some(last) = batch.last() else {
            return;
        };
        // No other batch is under way beside one, so everything before its last message is settled.
        self.log(last.acknowledge_all_before().await);
    }

    pub(crate) fn log(&self, settled: lapin::Result<bool>) {
        if let Err(error) = settled {
            tracing::info!(queue = self.queue.name, "not acknowledged, it will come again: {error}");
        }
    }
}
