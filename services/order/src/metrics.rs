//! The worker's metrics of orders.

use crate::progress::Progress;
use crate::store::survey::AGES;
use prometheus::core::Collector;
use prometheus::{IntGaugeVec, Opts, Registry};

#[derive(Clone)]
pub struct OrderMetrics {
    pub progress: Progress,
    unpaid: IntGaugeVec,
    months_ahead: IntGaugeVec,
}

impl OrderMetrics {
    pub fn new(registry: &Registry) -> prometheus::Result<Self> {
        let gauge = |name: &str, help: &str, labels: &[&str]| {
            let gauge = IntGaugeVec::new(Opts::new(name, help), labels)?;
            registry.register(Box::new(gauge.clone()))?;
            Ok::<_, prometheus::Error>(gauge)
        };
        let unpaid = "Orders that are waiting for payment, by age.";
        Ok(Self {
            progress: Progress::new(registry)?,
            unpaid: gauge("shop_orders_placed", unpaid, &["shard", "age"])?,
            months_ahead: gauge(
                "shop_orders_months_ahead",
                "Number of future months for which an order partition exists.",
                &["shard"],
            )?,
        })
    }

    /// Counts are in the order of [`AGES`].
    pub fn set_unpaid(&self, shard: u16, counts: Option<&[i64; 4]>) {
        for (index, age) in AGES.iter().enumerate() {
            set(
                &self.unpaid,
                &[&shard.to_string(), age],
                counts.map(|counts| counts[index]),
            );
        }
    }

    pub fn set_months_ahead(&self, shard: u16, months: Option<i32>) {
        set(&self.months_ahead, &[&shard.to_string()], months.map(i64::from));
    }

    /// Removes the series of all other shards.
    pub fn retain(&self, is_kept: impl Fn(u16) -> bool) {
        let families = [self.unpaid.collect(), self.months_ahead.collect()].concat();
        let series = families.iter().flat_map(|family| family.get_metric());
        let labels = series
            .flat_map(|series| series.get_label())
            .filter(|label| label.name() == "shard");
        let shards = labels.filter_map(|label| label.value().parse().ok());
        for shard in shards.filter(|shard| !is_kept(*shard)) {
            self.set_unpaid(shard, None);
            self.set_months_ahead(shard, None);
        }
    }
}

/// What is not known has no series.
fn set(gauge: &IntGaugeVec, labels: &[&str], value: Option<i64>) {
    match value {
        Some(value) => gauge.with_label_values(labels).set(value),
        None => drop(gauge.remove_label_values(labels)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shard_that_is_gone_or_silent_has_no_series() {
        let registry = Registry::new();
        let metrics = OrderMetrics::new(&registry).unwrap();
        (0..3).for_each(|shard| metrics.set_unpaid(shard, Some(&[1; 4])));
        metrics.set_unpaid(1, None);
        metrics.retain(|shard| shard != 2);
        let text = prometheus::TextEncoder::new()
            .encode_to_string(&registry.gather())
            .unwrap();
        let shown = [0, 1, 2].map(|shard| text.contains(&format!("shard=\"{shard}\"")));
        assert_eq!(shown, [true, false, false], "{text}");
    }
}
