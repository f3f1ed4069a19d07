//! The section `spec.observability`.

use crate::component::pods::{Pods, ServiceMetadata};
use crate::component::resources::{Resources, Storage};
use crate::rule;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Without a user or a password, which do not belong in a spec, and without a query.
pub(crate) const BASE_URL: &str = r"^https?://[A-Za-z0-9.:\[\]-]+(/[A-Za-z0-9._~:/-]*)?$";
const SECRET_NAME: &str = r"^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$";

/// Metrics, logs, traces and alerts. No request waits for any of it, and no change here restarts a datastore.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Observability {
    /// `none` (default): pods export metrics and write logs, and nothing collects them. `embedded`: the shop runs its own
    /// VictoriaMetrics, VictoriaLogs and Alertmanager. `external`: your Prometheus, Grafana and trace store are used. A
    /// change from or to `none` replaces the pods of the gateway and the services gradually. Volumes are kept.
    pub mode: ObservabilityMode,
    /// Which requests are traced, and where else traces go.
    pub traces: Traces,
    /// Who is told of alerts; only with mode `embedded`.
    pub alerts: Alerts,
    /// VictoriaMetrics; only with mode `embedded`.
    pub metrics: MetricsStore,
    /// VictoriaLogs, which keeps logs and traces; only with mode `embedded`.
    pub logs: LogStore,
    /// Takes traces and logs and reads the statistics of the datastores.
    pub collector: Collector,
    /// With mode `external`: where your Prometheus answers without a login, such as `http://prometheus.monitoring:9090`.
    /// `status.errorBudgetLeft` is read there; default: none. A change restarts the collector.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 512), regex(pattern = BASE_URL))]
    pub prometheus_url: Option<String>,
    /// Of the collector and the stores, beside what `spec.pods` says of all. A change restarts them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pods: Option<Pods>,
    #[serde(flatten)]
    pub service_metadata: ServiceMetadata,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Collector {
    /// Of its pod.
    pub resources: Resources,
}

// Not `off`, which YAML 1.1 reads as false.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum ObservabilityMode {
    #[default]
    None,
    Embedded,
    External,
}

/// A request that fails in a service leaves its spans there whether or not it was sampled.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Traces {
    /// Percent of the checkouts that are traced, 0 to 100 in steps of 0.01; default: 100 up to a million daily users, 10
    /// above. A change replaces the pods of the gateway gradually.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0, max = 100))]
    pub checkout_sample_percent: Option<f64>,
    /// The same for all other requests; default: 1 up to a million daily users, 0.1 above.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0, max = 100))]
    pub sample_percent: Option<f64>,
    /// Your own trace store or OpenTelemetry Collector; default: none, and with mode `external` nothing is traced then.
    /// A change restarts the collector.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub otlp: Option<Otlp>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Otlp {
    /// Base URL for OTLP over HTTP (not gRPC), such as `http://tempo.monitoring:4318`.
    #[schemars(length(max = 512), regex(pattern = BASE_URL))]
    pub endpoint: String,
    /// A Secret of the shop's namespace with one or both of the keys `headers` (`name=value` pairs, separated by commas)
    /// and `ca.crt` (authorities besides the public ones, PEM); default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret_ref: Option<SecretRef>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct SecretRef {
    /// Name of the Secret.
    #[schemars(length(min = 1, max = 253), regex(pattern = SECRET_NAME))]
    pub name: String,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct MetricsStore {
    /// 1 to 400; default 31. Error budgets are those of 30 days, or of as many as are kept. A change restarts the store.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 400)]))]
    pub retention_days: Option<u16>,
    /// Seconds between two scrapes of a pod, 10 to 60; default 30. A change restarts the store.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(10, 60)]))]
    pub scrape_interval_seconds: Option<u16>,
    /// Its volume. When that is full, no more samples are taken.
    pub storage: Storage,
    /// Of the store.
    pub resources: Resources,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct LogStore {
    /// 1 to 400; default 7. A change restarts the store.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 400)]))]
    pub retention_days: Option<u16>,
    /// Its volume. When that is 80 % full, the oldest days are dropped, but never the last two. A new size restarts the
    /// store.
    pub storage: Storage,
    /// Of the store.
    pub resources: Resources,
}

/// A change restarts Alertmanager, which keeps its silences. New values in the Secrets are used within about a minute.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Alerts {
    /// At most 16, each of which gets every alert of its severities; default: none, alerts are only shown.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16), extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["name"]))]
    pub receivers: Vec<Receiver>,
    /// Called about once a minute for as long as alerting works, for a dead man's switch outside the cluster; default:
    /// none, and nobody is told when alerting itself is down.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub heartbeat: Option<Webhook>,
    /// Where the links to dashboards lead, such as `https://grafana.example.com`; default: `http://localhost:3000`, where
    /// `./shop dashboards` serves them. A change restarts the store of metrics.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 512), regex(pattern = BASE_URL))]
    pub dashboards_url: Option<String>,
    /// Where you have published the folder `runbooks`, such as `https://git.example.com/shop/blob/main/runbooks`; a link
    /// adds `/<alert>.md`. Default: the project's repository. A change restarts the store of metrics.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 512), regex(pattern = BASE_URL))]
    pub runbooks_url: Option<String>,
    /// Alertmanager's volume, for silences; default 1Gi.
    pub storage: Storage,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(extend("x-kubernetes-validations" = [rule::a_receiver_has_a_channel()]))]
pub struct Receiver {
    /// Lower-case letters, digits and `-`, such as `on-call`.
    #[schemars(length(min = 1, max = 40), regex(pattern = r"^[a-z0-9][a-z0-9-]*$"))]
    pub name: String,
    /// `critical` should wake somebody, `warning` is for this working day; default: both.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 2))]
    pub severities: Vec<Severity>,
    /// By the mail server of `spec.email`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub email: Option<EmailReceiver>,
    /// A POST with Alertmanager's JSON.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub webhook: Option<Webhook>,
    /// An incoming webhook of Slack.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub slack: Option<Webhook>,
    /// By PagerDuty's Events API v2.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pager_duty: Option<PagerDuty>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Severity {
    Critical,
    Warning,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct EmailReceiver {
    /// One address, such as `on-call@example.com`.
    #[schemars(length(min = 3, max = 320), regex(pattern = r"^[^@\s,<>{}]+@[A-Za-z0-9.-]+$"))]
    pub to: String,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Webhook {
    /// Holds the URL, which usually is a credential.
    pub url_secret_ref: SecretKeyRef,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct PagerDuty {
    /// A Secret of the shop's namespace whose key `routing-key` holds the integration key.
    // Not any key: with `url`, whoever may edit a shop could have any password sent to them.
    pub secret_ref: SecretRef,
    /// Default: `https://events.pagerduty.com/v2/enqueue`. Accounts in Europe have another one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 512), regex(pattern = BASE_URL))]
    pub url: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct SecretKeyRef {
    /// A Secret of the shop's namespace.
    #[schemars(length(min = 1, max = 253), regex(pattern = SECRET_NAME))]
    pub name: String,
    /// One of its keys.
    #[schemars(length(min = 1, max = 253), regex(pattern = r"^[A-Za-z0-9_][A-Za-z0-9._-]*$"))]
    pub key: String,
}
