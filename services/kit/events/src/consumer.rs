//! The reading side of a work queue: one connection after another, each to the next node. Messages are gathered into
//! batches: what is there, up to the batch's size, and for a moment what still comes. What becomes of them is decided
//! in `delivery`.

use crate::bundle::count;
use crate::delivery::QueueHandler;
use crate::publisher::Publisher;
use crate::subscription::{Link, Subscription, lost};
use crate::{Broker, BrokerError, EventMetrics, Handler};
use futures::StreamExt;
use lapin::Consumer as Deliveries;
use lapin::message::Delivery;
use shop_contract::event::Queue;
use shop_kit_backoff::Backoff;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Notify;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

const RECONNECT: Backoff = Backoff::new(Duration::from_millis(250), Duration::from_secs(5));
/// A subscription that lasted this long resets the backoff.
const STABLE_AFTER: Duration = Duration::from_secs(10);
/// How long a batch that is not full waits for more.
const LINGER: Duration = Duration::from_millis(2);
/// The same where nobody waits for the effect: a transaction for each message would cost the databases more than the
/// orders themselves.
const LONG_LINGER: Duration = Duration::from_millis(500);
/// After this long a consumer subscribes again, however busy it is. RabbitMQ can believe that a consumer has messages
/// which never reached it (rabbitmq-server issue 15473). It gives them out again only when their channel ends, and
/// until then gives the consumer so many fewer at a time.
const RESUBSCRIBE_AFTER: Duration = Duration::from_secs(20);
/// The same for a subscription that has received nothing.
const RESUBSCRIBE_IDLE_AFTER: Duration = Duration::from_secs(90);
const BATCH: u16 = 64;

type Next = lapin::Result<Delivery>;

/// Reads one queue until stopped.
pub struct Consumer<H> {
    handler: QueueHandler<H>,
    broker: Broker,
    stop: CancellationToken,
    batch: u16,
    linger: Duration,
}

impl<H: Handler> Consumer<H> {
    pub fn new(queue: Queue, broker: Broker, handler: H, stop: CancellationToken) -> Self {
        let handler = QueueHandler {
            queue,
            handler,
            metrics: None,
        };
        Self {
            handler,
            broker,
            stop,
            batch: BATCH,
            linger: LINGER,
        }
    }

    /// Gathers for half a second: for effects that nobody waits for, such as analytics.
    pub fn linger(mut self) -> Self {
        self.linger = LONG_LINGER;
        self
    }

    /// Events handled together; the last message may bring some more.
    pub fn batch(mut self, events: u16) -> Self {
        self.batch = events.max(1);
        self
    }

    pub fn metrics(mut self, metrics: EventMetrics) -> Self {
        self.handler.metrics = Some(metrics.queue(self.handler.queue.name));
        self
    }

    /// Reconnects, to another node, as often as it has to.
    pub async fn run(self) {
        let queue = self.handler.queue.name;
        let (mut retry, mut next) = (RECONNECT, None);
        while !self.stop.is_cancelled() {
            let subscribed = match next.take() {
                Some(subscription) => Ok(subscription),
                None => Subscription::open(&self.broker, queue, self.prefetch()).await,
            };
            let error = match subscribed {
                Ok(subscription) => {
                    let begun = tokio::time::Instant::now();
                    let ended = self.read(subscription).await;
                    if begun.elapsed() > STABLE_AFTER {
                        retry.reset();
                    }
                    match ended {
                        Ok(successor) => {
                            next = successor;
                            continue;
                        }
                        Err(error) => error,
                    }
                }
                Err(error) => error,
            };
            tracing::warn!(queue, "consumer: {error}");
            tokio::select! {
                () = self.stop.cancelled() => {}
                () = tokio::time::sleep(retry.next_delay()) => {}
            }
        }
        if let Some(next) = next {
            next.close().await;
        }
    }

    /// One batch is handled while the next one gathers.
    fn prefetch(&self) -> u16 {
        self.batch.saturating_mul(2)
    }

    /// One subscription's life. At its end every batch under way is finished; RabbitMQ takes back what was not begun.
    async fn read(&self, mut subscription: Subscription) -> Result<Option<Subscription>, BrokerError> {
        // Dropped last, because lapin reports an error if a channel is dropped while its connection is closing.
        let publisher = Publisher::new(subscription.connection());
        let ended = self.read_until_replaced(&mut subscription, &publisher).await;
        match &ended {
            Ok(Some(successor)) => subscription.close_for(successor).await,
            _ => subscription.close().await,
        }
        ended
    }

    /// Until told to stop, until the connection is lost, or until another subscription takes over. The old one is read
    /// to its end first: what is given back too often counts as undeliverable.
    async fn read_until_replaced(
        &self,
        current: &mut Subscription,
        publisher: &Publisher,
    ) -> Result<Option<Subscription>, BrokerError> {
        let (mut successor, mut next) = (JoinSet::new(), None);
        let received = Arc::new(Notify::new());
        successor.spawn(subscribe_again(
            current.link(),
            received.clone(),
            self.broker.clone(),
            self.handler.queue.name,
            self.prefetch(),
        ));
        loop {
            let first = tokio::select! {
                biased;
                () = self.stop.cancelled() => {
                    current.cancel().await;
                    return Ok(next);
                }
                Some(Ok(found)) = successor.join_next() => {
                    next = Some(found);
                    current.cancel().await;
                    continue;
                }
                first = current.deliveries.next() => first,
            };
            received.notify_one();
            let (batch, failure) = self.gather(first, &mut current.deliveries).await;
            if !batch.is_empty() {
                self.handler.deliver(publisher, batch, &self.stop).await;
            }
            match failure {
                None => {}
                Some(_) if next.is_some() => return Ok(next),
                Some(detail) => return Err(lost(self.handler.queue.name, detail)),
            }
        }
    }

    /// The batch that begins with this delivery, and why there will be no other.
    async fn gather(&self, first: Option<Next>, deliveries: &mut Deliveries) -> (Vec<Delivery>, Option<String>) {
        let (mut batch, mut events) = (Vec::new(), 0);
        let mut failure = None;
        let mut next = first;
        let linger = tokio::time::sleep(self.linger);
        tokio::pin!(linger);
        loop {
            match next {
                Some(Ok(delivery)) => {
                    events += count(&delivery.properties);
                    batch.push(delivery);
                }
                Some(Err(error)) => failure = Some(error.to_string()),
                None => failure = Some("the queue was closed".to_owned()),
            }
            if failure.is_some() || events >= usize::from(self.batch) {
                return (batch, failure);
            }
            next = tokio::select! {
                biased;
                next = deliveries.next() => next,
                () = &mut linger => return (batch, None),
            };
        }
    }
}

/// Subscribes on a new channel after a while. If that fails, it tries new connections, which lead to the other nodes, while
/// the old subscription goes on.
async fn subscribe_again(
    link: Link,
    received: Arc<Notify>,
    broker: Broker,
    queue: &'static str,
    prefetch: u16,
) -> Subscription {
    tokio::time::sleep(RESUBSCRIBE_AFTER).await;
    let _ = tokio::time::timeout(RESUBSCRIBE_IDLE_AFTER - RESUBSCRIBE_AFTER, received.notified()).await;
    match Subscription::open_on(link, queue, prefetch).await {
        Ok(subscription) => return subscription,
        Err(error) => tracing::info!(queue, "cannot subscribe again on the same connection: {error}"),
    }
    loop {
        match Subscription::open(&broker, queue, prefetch).await {
            Ok(subscription) => return subscription,
            Err(error) => tracing::info!(queue, "goes on with its connection: {error}"),
        }
        tokio::time::sleep(RESUBSCRIBE_AFTER).await;
    }
}
