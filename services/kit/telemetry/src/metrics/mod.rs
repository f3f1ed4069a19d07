//! Metrics: one registry per process, which the admin server prints. Labels come from fixed sets only, never from what
//! a client sent.

mod open_metrics;
mod transfer;

pub use open_metrics::OPEN_METRICS;
pub use transfer::{TransferGauge, TransferPhase};

use crate::trace::SpanContext;
use open_metrics::Exemplars;
use prometheus::{HistogramOpts, HistogramVec, IntCounterVec, Opts, Registry, TextEncoder};
use std::sync::Arc;
use std::time::Duration;

/// Name, labels and buckets (in seconds) are those of OpenTelemetry's conventions for HTTP servers, spelt as Prometheus
/// does. The lowest bucket is ours: a cached read is faster than 5 ms.
const REQUESTS: &str = "http_server_request_duration_seconds";
const REQUEST_LABELS: [&str; 3] = ["http_request_method", "http_route", "http_response_status_code"];
const BUCKETS: &[f64] = &[
    0.001, 0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1.0, 2.5, 5.0, 7.5, 10.0,
];

/// The metrics of one process. Cloning shares them.
#[derive(Clone)]
pub struct Metrics {
    registry: Registry,
    requests: HistogramVec,
    exemplars: Arc<Exemplars>,
}

/// Registers a counter with one label, at 0 for each of `values`: `increase` does not see the step by which a series
/// appears.
pub fn counters(
    registry: &Registry,
    name: &str,
    help: &str,
    label: &str,
    values: impl IntoIterator<Item = impl ToString>,
) -> prometheus::Result<IntCounterVec> {
    let counters = IntCounterVec::new(Opts::new(name, help), &[label])?;
    registry.register(Box::new(counters.clone()))?;
    for value in values {
        counters.with_label_values(&[value.to_string()]);
    }
    Ok(counters)
}

impl Metrics {
    /// A registry whose every metric carries `service`.
    pub fn new(service: &str) -> anyhow::Result<Self> {
        let labels = [("service".to_owned(), service.to_owned())].into();
        let registry = Registry::new_custom(None, Some(labels))?;
        let requests = HistogramOpts::new(REQUESTS, "Duration of HTTP requests, by route template and status.");
        let requests = HistogramVec::new(requests.buckets(BUCKETS.to_vec()), &REQUEST_LABELS)?;
        registry.register(Box::new(requests.clone()))?;
        Ok(Self {
            registry,
            requests,
            exemplars: Arc::default(),
        })
    }

    /// Where a kit or a service registers metrics of its own.
    pub fn registry(&self) -> &Registry {
        &self.registry
    }

    /// Notes one answered request, with its span if that is exported.
    pub fn request(&self, method: &str, route: &str, status: u16, took: Duration, span: Option<SpanContext>) {
        let (status, seconds) = (status.to_string(), took.as_secs_f64());
        let labels = [method, route, &status];
        self.requests.with_label_values(&labels).observe(seconds);
        if let Some(span) = span {
            self.exemplars.note(labels, seconds, span);
        }
    }

    /// OpenMetrics text, with exemplars.
    pub fn open_metrics(&self) -> String {
        open_metrics::rewrite(&self.text(), &self.exemplars)
    }

    /// Prometheus text.
    pub fn text(&self) -> String {
        TextEncoder::new()
            .encode_to_string(&self.registry.gather())
            .unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_request_appears_with_its_route_template() {
        let metrics = Metrics::new("product").unwrap();
        metrics.request("GET", "/api/v1/products/{id}", 200, Duration::from_millis(3), None);
        let text = metrics.text();
        let count = text
            .lines()
            .find(|line| line.starts_with("http_server_request_duration_seconds_count"));
        let labels = [
            r#"http_route="/api/v1/products/{id}""#,
            r#"http_response_status_code="200""#,
        ];
        assert!(
            count.is_some_and(|count| labels.iter().all(|label| count.contains(label)) && count.ends_with(" 1")),
            "{text}"
        );
    }

    #[test]
    fn an_exemplar_is_in_the_bucket_of_its_request_and_only_in_open_metrics() {
        let metrics = Metrics::new("product").unwrap();
        counters(metrics.registry(), "mails_total", "Mails", "outcome", ["sent"]).unwrap();
        for (millis, bound) in [(5, "0.005"), (6, "0.01"), (60_000, "+Inf")] {
            let (span, took) = (SpanContext::root(true), Duration::from_millis(millis));
            metrics.request("GET", "/{id}", 200, took, Some(span));
            metrics.request("GET", "/{id}", 404, took, None);
            let (text, trace) = (metrics.open_metrics(), span.trace_id());
            let lines: Vec<_> = text.lines().filter(|line| line.contains(&trace)).collect();
            assert!(
                matches!(lines[..], [line] if line.contains(&format!("le=\"{bound}\""))),
                "{text}"
            );
        }
        let text = metrics.open_metrics();
        assert!(
            text.contains("# TYPE mails counter\nmails_total{") && text.ends_with(" 0\n# EOF\n"),
            "{text}"
        );
        assert!(!metrics.text().contains("trace_id"));
    }
}
