//! What relays and consumers of one process did. Labels: the queue's name, or the outbox's table and its tier.

use crate::backlog::Backlog;
use crate::stream::StreamMetrics;
use prometheus::core::Collector;
use prometheus::{GaugeVec, Histogram, HistogramOpts, HistogramVec, IntCounter, IntCounterVec, Opts, Registry};
use std::time::Duration;

/// Seconds a batch takes: from one short transaction to a provider that is waited for.
const BUCKETS: &[f64] = &[
    0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0, 30.0,
];
const OUTBOX: &[&str] = &["outbox", "tier"];
const QUEUE: &[&str] = &["queue"];

/// Made once per process; cloning shares it.
#[derive(Clone)]
pub struct EventMetrics {
    published: IntCounterVec,
    refused: IntCounterVec,
    waiting: GaugeVec,
    oldest: GaugeVec,
    to_replay: GaugeVec,
    deliveries: IntCounterVec,
    retries: IntCounterVec,
    dead_letters: IntCounterVec,
    handling: HistogramVec,
    pub(crate) stream: StreamMetrics,
}

/// Of one outbox.
#[derive(Clone)]
pub(crate) struct OutboxMetrics {
    pub published: IntCounter,
    pub refused: IntCounter,
    all: EventMetrics,
    labels: [String; 2],
}

/// Of one queue.
#[derive(Clone)]
pub(crate) struct QueueMetrics {
    pub deliveries: IntCounter,
    pub retries: IntCounter,
    pub dead_letters: IntCounter,
    handling: Histogram,
}

impl EventMetrics {
    pub fn new(registry: &Registry) -> prometheus::Result<Self> {
        let this = Self::unregistered()?;
        let collectors: [Box<dyn Collector>; 9] = [
            Box::new(this.published.clone()),
            Box::new(this.refused.clone()),
            Box::new(this.waiting.clone()),
            Box::new(this.oldest.clone()),
            Box::new(this.to_replay.clone()),
            Box::new(this.deliveries.clone()),
            Box::new(this.retries.clone()),
            Box::new(this.dead_letters.clone()),
            Box::new(this.handling.clone()),
        ];
        for collector in collectors.into_iter().chain(this.stream.collectors()) {
            registry.register(collector)?;
        }
        Ok(this)
    }

    fn unregistered() -> prometheus::Result<Self> {
        let counter = |name, help, labels| IntCounterVec::new(Opts::new(name, help), labels);
        let gauge = |name, help, labels| GaugeVec::new(Opts::new(name, help), labels);
        let handling = HistogramOpts::new(
            "shop_queue_handling_seconds",
            "Time taken to process a batch of messages.",
        );
        Ok(Self {
            published: counter(
                "shop_outbox_published_total",
                "Published events that RabbitMQ confirmed.",
                OUTBOX,
            )?,
            refused: counter(
                "shop_outbox_refused_total",
                "Events that RabbitMQ returned or rejected. They are published again.",
                OUTBOX,
            )?,
            waiting: gauge(
                "shop_outbox_waiting",
                "Number of unpublished events in the outbox.",
                OUTBOX,
            )?,
            oldest: gauge(
                "shop_outbox_oldest_seconds",
                "Age of the oldest unpublished event in the outbox.",
                OUTBOX,
            )?,
            to_replay: gauge(
                "shop_outbox_replay_waiting",
                "Number of events that have yet to be replayed after RabbitMQ lost its data.",
                OUTBOX,
            )?,
            deliveries: counter("shop_queue_deliveries_total", "Messages received from a queue.", QUEUE)?,
            retries: counter("shop_queue_retries_total", "Messages scheduled for a retry.", QUEUE)?,
            dead_letters: counter(
                "shop_queue_dead_letters_total",
                "Messages moved to a dead-letter queue.",
                QUEUE,
            )?,
            stream: StreamMetrics::new()?,
            handling: HistogramVec::new(handling.buckets(BUCKETS.to_vec()), QUEUE)?,
        })
    }

    pub(crate) fn outbox(&self, outbox: &str, tier: &str) -> OutboxMetrics {
        let labels = &[outbox, tier];
        OutboxMetrics {
            published: self.published.with_label_values(labels),
            refused: self.refused.with_label_values(labels),
            all: self.clone(),
            labels: labels.map(str::to_owned),
        }
    }

    pub(crate) fn queue(&self, queue: &str) -> QueueMetrics {
        QueueMetrics {
            deliveries: self.deliveries.with_label_values(&[queue]),
            retries: self.retries.with_label_values(&[queue]),
            dead_letters: self.dead_letters.with_label_values(&[queue]),
            handling: self.handling.with_label_values(&[queue]),
        }
    }
}

impl OutboxMetrics {
    pub fn show(&self, backlog: Backlog) {
        self.all
            .waiting
            .with_label_values(&self.labels)
            .set(backlog.rows as f64);
        self.all
            .oldest
            .with_label_values(&self.labels)
            .set(backlog.oldest_seconds);
        let to_replay = self.all.to_replay.with_label_values(&self.labels);
        to_replay.set(backlog.to_replay as f64);
    }

    pub fn stream(&self) -> &StreamMetrics {
        &self.all.stream
    }

    pub fn show_unstreamed(&self, seconds: f64) {
        self.stream().oldest.with_label_values(&self.labels).set(seconds);
    }

    /// While it is not known.
    pub fn hide_backlog(&self) {
        let _ = self.stream().oldest.remove_label_values(&self.labels);
        let _ = self.all.waiting.remove_label_values(&self.labels);
        let _ = self.all.oldest.remove_label_values(&self.labels);
        let _ = self.all.to_replay.remove_label_values(&self.labels);
    }

    /// When the outbox is gone.
    pub fn remove(&self) {
        self.hide_backlog();
        let _ = self.all.published.remove_label_values(&self.labels);
        let _ = self.all.refused.remove_label_values(&self.labels);
    }
}

impl QueueMetrics {
    pub fn handled(&self, took: Duration) {
        self.handling.observe(took.as_secs_f64());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_backlog_that_is_not_known_and_an_outbox_that_is_gone_have_no_series() {
        let registry = Registry::new();
        let outbox = EventMetrics::new(&registry).unwrap().outbox("outbox", "postgres");
        let has_age = || registry.gather().iter().any(|family| family.name().contains("oldest"));
        assert!(!has_age());
        outbox.show(Backlog {
            rows: 1,
            oldest_seconds: 2.0,
            to_replay: 3,
        });
        assert!(has_age());
        outbox.remove();
        assert!(registry.gather().is_empty());
    }
}
