//! What the collector is told, and what it answers. Pure data, shared with the program and the driver.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Attributes of the gateway's access log, by which a record becomes a span. The duration is the first word that is a number.
pub const DURATION_MICROS: &str = "duration_us";
pub const REQUEST_ID: &str = "request_id";
pub const METHOD: &str = "http.request.method";
pub const ROUTE: &str = "http.route";
/// 0 without an answer.
pub const STATUS_CODE: &str = "http.response.status_code";
/// A client that leaves after so long without an answer has found the shop slow, on any journey.
pub const ABANDONED_AFTER_MILLIS: u32 = 1000;
/// The environment variable that holds [`Config`] as JSON.
pub const CONFIG: &str = "SHOP_COLLECTOR_CONFIG";
/// Where it answers with [`Status`].
pub const STATUS: &str = "/status";
/// Keys of the Secret of an OTLP endpoint: `name=value` pairs separated by commas, as in `OTEL_EXPORTER_OTLP_HEADERS`.
pub const HEADERS: &str = "headers";
/// Certificate authorities (PEM) to trust besides the public ones.
pub const AUTHORITY: &str = "ca.crt";

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Config {
    pub namespace: String,
    pub shop: String,
    /// A folder with a file for each of the engines' monitoring credentials.
    pub credentials: String,
    /// Base URL of VictoriaLogs; `None`: neither logs nor spans are stored.
    pub logs_url: Option<String>,
    /// What is stored on average: of all spans, and of each container's log.
    pub span_bytes_per_second: u64,
    pub log_bytes_per_second: u64,
    pub otlp: Option<Otlp>,
    /// Base URL of a Prometheus API that has the error budgets: the shop's own, or `spec.observability.prometheusUrl`.
    pub prometheus_url: Option<String>,
    /// Base URL of the shop's Alertmanager.
    pub alertmanager_url: Option<String>,
    /// The user's Prometheus should scrape this shop.
    pub expects_scrapes: bool,
    /// Keys of the user's Secrets that have to exist. They are mounted as optional, so that a missing one stops no pod.
    pub required_files: Vec<RequiredFile>,
}

/// `spec.observability.traces.otlp`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Otlp {
    /// Base URL, without `/v1/traces`.
    pub endpoint: String,
    /// The folder where its Secret is mounted, with [`HEADERS`] or [`AUTHORITY`] or both; empty while that is missing.
    pub secret: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequiredFile {
    pub path: String,
    /// What to report while it is missing or empty.
    pub problem: String,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Status {
    /// What a person has to mend, in the same words for as long as it lasts.
    pub problems: Vec<String>,
    /// By objective: whole percent of the error budget that is left, 0 to 100. Absent while unknown.
    pub error_budget_left: BTreeMap<String, u8>,
}
