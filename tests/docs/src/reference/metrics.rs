//! The page of metrics, grouped by the component that exports them.

use super::table::table;
use anyhow::Result;
use shop_compatibility::surface::metrics::{self, Exporter, Metrics};

const INTRODUCTION: &str = "# Metrics

This page lists the Prometheus metrics that the operator and the components of a shop define. Metric names are stable
between releases. Third-party components such as Envoy and RabbitMQ export additional metrics, which their own manuals
describe. To collect metrics and use the dashboards, see [Observability](../observability.md).

";

const SECTIONS: [(Exporter, &str, &str); 5] = [
    (
        Exporter::Operator,
        "Operator",
        "The operator exports these metrics about itself and the shops that it manages.",
    ),
    (
        Exporter::Services,
        "Services",
        "The built-in services and their workers export these metrics.",
    ),
    (
        Exporter::Engines,
        "Kafka and OpenSearch",
        "The Kafka and OpenSearch pods of a shop export these metrics.",
    ),
    (
        Exporter::Collector,
        "Collector",
        "The collector of a shop exports these metrics about PostgreSQL, PgBouncer, the cache, containers and volumes.",
    ),
    (
        Exporter::RecordingRules,
        "Recording rules",
        "The rules that ship with the alerts record these series.",
    ),
];

pub fn page() -> Result<String> {
    let mut parts = vec![INTRODUCTION.to_owned()];
    for (exporter, title, introduction) in SECTIONS {
        parts.push(format!(
            "## {title}\n\n{introduction}\n\n{}",
            list(&metrics::of(exporter)?)
        ));
    }
    Ok(parts.concat())
}

fn list(metrics: &Metrics) -> String {
    if metrics.values().all(String::is_empty) {
        return Vec::from_iter(metrics.keys().map(|name| format!("- `{name}`\n"))).concat() + "\n";
    }
    let rows = metrics.iter().map(|(name, help)| [format!("`{name}`"), help.clone()]);
    table(["Metric", "Description"], &Vec::from_iter(rows))
}
