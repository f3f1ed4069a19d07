//! Metrics of the batcher.

use prometheus::{Histogram, HistogramOpts, IntCounterVec, Registry};
use shop_kit_telemetry::counters;

#[derive(Clone)]
pub struct BatchMetrics {
    outcomes: IntCounterVec,
    sizes: Histogram,
}

impl BatchMetrics {
    pub fn new(registry: &Registry) -> prometheus::Result<Self> {
        let help = "Stock reservation requests, by outcome.";
        let outcomes = ["reserved", "out_of_stock", "known", "contended", "failed"];
        let outcomes = counters(registry, "shop_reservations_total", help, "outcome", outcomes)?;
        let help = "Number of orders whose stock is reserved in one transaction.";
        let sizes = HistogramOpts::new("shop_reservation_batch_orders", help);
        let metrics = Self {
            outcomes,
            sizes: Histogram::with_opts(sizes.buckets(vec![1.0, 2.0, 4.0, 8.0, 16.0, 32.0, 64.0]))?,
        };
        registry.register(Box::new(metrics.sizes.clone()))?;
        Ok(metrics)
    }

    pub(super) fn count(&self, outcome: &str, orders: usize) {
        self.outcomes.with_label_values(&[outcome]).inc_by(orders as u64);
    }

    pub(super) fn observe_batch(&self, orders: usize) {
        self.sizes.observe(orders as f64);
    }
}
