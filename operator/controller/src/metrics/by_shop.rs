//! A metric whose series are kept by shop. A `GaugeVec` finds a shop's series only by looking at everybody's, and keeps a copy of
//! the metric's description with each.

use prometheus::core::Collector;
use prometheus::{CounterVec, GaugeVec, Opts, TextEncoder};
use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

/// Between the values of labels.
const BETWEEN: &str = "\n";

/// By namespace and shop, then by the other labels.
type Series = BTreeMap<Box<str>, Vec<(Box<str>, f64)>>;

pub struct ByShop {
    format: Format,
    series: Mutex<Series>,
}

/// Empty, except while a shop's series are written.
enum Format {
    Gauge(GaugeVec),
    Counter(CounterVec),
}

fn joined(labels: &[&str]) -> Box<str> {
    labels
        .iter()
        .flat_map(|label| [BETWEEN].into_iter().chain(label.split(BETWEEN)))
        .collect()
}

impl ByShop {
    /// A counter if its name ends in `_total`. `labels` come after `namespace` and `shop`.
    pub fn new(name: &str, help: &str, labels: &[&str]) -> prometheus::Result<Self> {
        let (options, labels) = (Opts::new(name, help), [&["namespace", "shop"], labels].concat());
        let format = if name.ends_with("_total") {
            Format::Counter(CounterVec::new(options, &labels)?)
        } else {
            Format::Gauge(GaugeVec::new(options, &labels)?)
        };
        Ok(Self {
            format,
            series: Mutex::default(),
        })
    }

    fn series(&self) -> MutexGuard<'_, Series> {
        self.series.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// What is not named is gone.
    pub fn set<'a, const N: usize>(&self, shop: [&str; 2], series: impl IntoIterator<Item = ([&'a str; N], f64)>) {
        let mut series = Vec::from_iter(series.into_iter().map(|(labels, value)| (joined(&labels), value)));
        if series.is_empty() {
            self.forget(shop);
        } else if self.series().get(shop.join(BETWEEN).as_str()) != Some(&series) {
            series.shrink_to_fit();
            self.series().insert(shop.join(BETWEEN).into(), series);
        }
    }

    /// Adding 0 from the beginning has the first event seen as an increase.
    pub fn add(&self, shop: [&str; 2], labels: &[&str], amount: u8) {
        let (mut all, labels) = (self.series(), joined(labels));
        let series = all.entry(shop.join(BETWEEN).into()).or_default();
        match series.iter_mut().find(|(known, _)| *known == labels) {
            Some((_, value)) => *value += f64::from(amount),
            None => series.push((labels, amount.into())),
        }
    }

    pub fn forget(&self, shop: [&str; 2]) {
        self.series().remove(shop.join(BETWEEN).as_str());
    }

    pub fn text(&self) -> String {
        let mut out = String::new();
        for (index, (shop, series)) in self.series().iter().enumerate() {
            for (labels, value) in series {
                let labels = Vec::from_iter(shop.split(BETWEEN).chain(labels.split(BETWEEN).skip(1)));
                match &self.format {
                    Format::Gauge(it) => it.with_label_values(&labels).set(*value),
                    Format::Counter(it) => it.with_label_values(&labels).inc_by(*value),
                }
            }
            let (families, ()) = match &self.format {
                Format::Gauge(it) => (it.collect(), it.reset()),
                Format::Counter(it) => (it.collect(), it.reset()),
            };
            let text = TextEncoder::new().encode_to_string(&families).unwrap_or_default();
            out.extend(
                text.split_inclusive('\n')
                    .filter(|line| index == 0 || !line.starts_with('#')),
            );
        }
        out
    }
}
