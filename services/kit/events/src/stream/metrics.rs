//! How far the stream is behind the outboxes, and its consumers behind the stream. A shop without one has no such series.

use prometheus::core::Collector;
use prometheus::{GaugeVec, HistogramOpts, HistogramVec, IntGaugeVec, Opts};

#[derive(Clone)]
pub(crate) struct StreamMetrics {
    pub delay: HistogramVec,
    pub oldest: GaugeVec,
    pub lag: IntGaugeVec,
    pub set_aside: IntGaugeVec,
}

impl StreamMetrics {
    pub fn new() -> prometheus::Result<Self> {
        let delay = HistogramOpts::new(
            "shop_stream_delay_seconds",
            "Time from the start of an event's transaction until Kafka acknowledges the event.",
        );
        let oldest = Opts::new(
            "shop_stream_oldest_seconds",
            "Age of the oldest event that has not been delivered to Kafka.",
        );
        let of_consumer = |name, help| IntGaugeVec::new(Opts::new(name, help), &["consumer", "partition"]);
        Ok(Self {
            delay: HistogramVec::new(
                delay.buckets(vec![0.1, 0.25, 0.5, 0.75, 1.0, 2.5, 10.0, 60.0]),
                &["outbox"],
            )?,
            oldest: GaugeVec::new(oldest, &["outbox", "tier"])?,
            lag: of_consumer(
                "shop_stream_lag_seconds",
                "Age of the record that a consumer is processing, or the time for which it has been failing.",
            )?,
            set_aside: of_consumer(
                "shop_stream_set_aside",
                "Records that a consumer skipped because it could not process them.",
            )?,
        })
    }

    pub fn collectors(&self) -> [Box<dyn Collector>; 4] {
        let Self {
            delay,
            oldest,
            lag,
            set_aside,
        } = self.clone();
        [Box::new(delay), Box::new(oldest), Box::new(lag), Box::new(set_aside)]
    }
}
