//! Exemplars of the request histogram, and OpenMetrics, the text format that has room for them. The `prometheus` crate
//! knows neither, so its text is rewritten: little else differs.

use super::{BUCKETS, REQUEST_LABELS, REQUESTS};
use crate::trace::SpanContext;
use std::collections::HashMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{SystemTime, UNIX_EPOCH};

/// The media type without its parameters.
pub const OPEN_METRICS: &str = "application/openmetrics-text";

/// The values of a series' labels, and the number of a bucket.
type Bucket = ([String; 3], usize);

/// The last exported request of each bucket.
#[derive(Default)]
pub(super) struct Exemplars(Mutex<HashMap<Bucket, Exemplar>>);

#[derive(Clone, Copy)]
struct Exemplar {
    span: SpanContext,
    seconds: f64,
    at: SystemTime,
}

impl Exemplars {
    pub fn note(&self, labels: [&str; 3], seconds: f64, span: SpanContext) {
        let at = SystemTime::now();
        self.lock()
            .insert(bucket(labels, seconds), Exemplar { span, seconds, at });
    }

    /// What follows the value in this line.
    fn suffix(&self, line: &str) -> Option<String> {
        let labels = line.strip_prefix(REQUESTS)?.strip_prefix("_bucket")?;
        let label = |name: &str| labels.split_once(&format!("{name}=\""))?.1.split('"').next();
        let [method, route, status] = REQUEST_LABELS.map(label);
        let bucket = bucket([method?, route?, status?], label(",le")?.parse().ok()?);
        let Exemplar { span, seconds, at } = *self.lock().get(&bucket)?;
        let at = at.duration_since(UNIX_EPOCH).ok()?.as_secs_f64();
        Some(format!(" # {{trace_id=\"{}\"}} {seconds} {at:.3}", span.trace_id()))
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<Bucket, Exemplar>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn bucket(labels: [&str; 3], seconds: f64) -> Bucket {
    (
        labels.map(str::to_owned),
        BUCKETS.partition_point(|bound| *bound < seconds),
    )
}

/// From Prometheus' text format, in which the names of counters, and no others, end in `_total`.
pub(super) fn rewrite(text: &str, exemplars: &Exemplars) -> String {
    let lines = text
        .lines()
        .map(|line| match line.splitn(4, ' ').collect::<Vec<_>>()[..] {
            ["#", keyword, name, rest] => {
                let family = name.strip_suffix("_total").unwrap_or(name);
                format!("# {keyword} {family} {}\n", rest.replace('"', "\\\""))
            }
            _ => format!("{line}{}\n", exemplars.suffix(line).unwrap_or_default()),
        });
    lines.collect::<String>() + "# EOF\n"
}
