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
    /// Selects the monitoring stack. With `none`, pods export metrics and write logs, but nothing collects them. With
    /// `embedded`, the shop runs its own VictoriaMetrics, VictoriaLogs and Alertmanager. With `external`, the shop uses
    /// your Prometheus, Grafana and trace store. Defaults to `none`. Changing the mode from or to `none` triggers a
    /// rolling update of the gateway and the services. Volumes are retained when the mode changes.
    pub mode: ObservabilityMode,
    /// Configures trace sampling and the export of traces. A request that fails in a service records its spans in that
    /// service even if it was not sampled.
    pub traces: Traces,
    /// Configures alert notifications. It applies only in the mode `embedded`. Changing it restarts Alertmanager, which
    /// keeps its silences. Updated values in the referenced Secrets take effect within about a minute.
    pub alerts: Alerts,
    /// Configures VictoriaMetrics, which stores the metrics. It applies only in the mode `embedded`.
    pub metrics: MetricsStore,
    /// Configures VictoriaLogs, which stores logs and traces. It applies only in the mode `embedded`.
    pub logs: LogStore,
    /// Configures the collector, which receives traces and logs and reads statistics from the datastores.
    pub collector: Collector,
    /// The URL of your Prometheus in the mode `external`, such as `http://prometheus.monitoring:9090`. It must be
    /// reachable without authentication, and is queried for `status.errorBudgetLeft`. It is unset by default. Changing
    /// it restarts the collector.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 512), regex(pattern = BASE_URL))]
    pub prometheus_url: Option<String>,
    /// Scheduling constraints, labels and annotations for the collector and the stores, merged with `spec.pods`.
    /// Changing them restarts these pods.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pods: Option<Pods>,
    #[serde(flatten)]
    pub service_metadata: ServiceMetadata,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Collector {
    /// The compute resources of the collector pod. Unset values are derived from `spec.audience`. Changing them
    /// restarts the pod.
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
    /// The percentage of checkouts that are traced, from 0 to 100 in steps of 0.01. Defaults to 100 for up to one
    /// million daily active users, and to 10 above that. Changing it triggers a rolling update of the gateway.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0, max = 100))]
    pub checkout_sample_percent: Option<f64>,
    /// The percentage of requests other than checkouts that are traced, from 0 to 100 in steps of 0.01. Defaults to 1
    /// for up to one million daily active users, and to 0.1 above that. Changing it triggers a rolling update of the
    /// gateway.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0, max = 100))]
    pub sample_percent: Option<f64>,
    /// Exports traces to your own trace store or OpenTelemetry Collector. It is unset by default, in which case nothing
    /// is traced in the mode `external`. Changing it restarts the collector.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub otlp: Option<Otlp>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Otlp {
    /// The base URL of an OTLP/HTTP endpoint, such as `http://tempo.monitoring:4318`. OTLP over gRPC is not supported.
    #[schemars(length(max = 512), regex(pattern = BASE_URL))]
    pub endpoint: String,
    /// An optional Secret in the shop's namespace with one or both of the keys `headers` and `ca.crt`. `headers`
    /// contains comma-separated `name=value` pairs. `ca.crt` contains PEM-encoded CA certificates to trust in addition
    /// to the public CAs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret_ref: Option<SecretRef>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct SecretRef {
    /// The name of the Secret.
    #[schemars(length(min = 1, max = 253), regex(pattern = SECRET_NAME))]
    pub name: String,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct MetricsStore {
    /// The number of days for which metrics are retained, from 1 to 400. Error budgets cover 30 days, or the retention
    /// period if that is shorter. Defaults to 31. Changing it restarts the metrics store.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 400)]))]
    pub retention_days: Option<u16>,
    /// The interval between scrapes of a pod, in seconds, from 10 to 60. Defaults to 30. Changing it restarts the
    /// metrics store.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(10, 60)]))]
    pub scrape_interval_seconds: Option<u16>,
    /// The persistent volume of the metrics store. When it is full, the store accepts no new samples. The volume is
    /// retained when the shop is deleted.
    pub storage: Storage,
    /// The compute resources of the metrics store. Unset values are derived from `spec.audience`. Changing them
    /// restarts the pod.
    pub resources: Resources,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct LogStore {
    /// The number of days for which logs and traces are retained, from 1 to 400. Defaults to 7. Changing it restarts
    /// the log store.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 400)]))]
    pub retention_days: Option<u16>,
    /// The persistent volume of the log store. When it is 80% full, the oldest days are deleted, but the last two days
    /// are always kept. Changing its size restarts the log store. The volume is retained when the shop is deleted.
    pub storage: Storage,
    /// The compute resources of the log store. Unset values are derived from `spec.audience`. Changing them restarts
    /// the pod.
    pub resources: Resources,
}

/// A change restarts Alertmanager, which keeps its silences. New values in the Secrets are used within about a minute.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Alerts {
    /// The receivers of alert notifications, at most 16. Each receives every alert that has one of its severities. By
    /// default, there are no receivers, and alerts are only displayed.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16), extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["name"]))]
    pub receivers: Vec<Receiver>,
    /// A webhook that is called about once a minute while alerting works. Use it for a dead man's switch outside the
    /// cluster. It is unset by default, so nobody is notified if alerting itself fails.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub heartbeat: Option<Webhook>,
    /// The base URL for dashboard links in alerts, such as `https://grafana.example.com`. Defaults to
    /// `http://localhost:3000`, where `./shop dashboards` serves the dashboards. Changing it restarts the metrics
    /// store.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 512), regex(pattern = BASE_URL))]
    pub dashboards_url: Option<String>,
    /// The URL at which you have published the `runbooks` directory, such as
    /// `https://git.example.com/shop/blob/main/runbooks`. Each alert links to this URL followed by `/<alert>.md`.
    /// Defaults to the project's repository. Changing it restarts the metrics store.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 512), regex(pattern = BASE_URL))]
    pub runbooks_url: Option<String>,
    /// The persistent volume in which Alertmanager stores silences. Its size defaults to `1Gi`. The volume is retained
    /// when the shop is deleted.
    pub storage: Storage,
}

/// A receiver of alert notifications. At least one of `email`, `webhook`, `slack` and `pagerDuty` is required.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(extend("x-kubernetes-validations" = [rule::a_receiver_has_a_channel()]))]
pub struct Receiver {
    /// The unique name of the receiver, with at most 40 lowercase letters, digits and `-`, such as `on-call`.
    #[schemars(length(min = 1, max = 40), regex(pattern = r"^[a-z0-9][a-z0-9-]*$"))]
    pub name: String,
    /// The severities that the receiver is notified of. A `critical` alert should page someone immediately, and a
    /// `warning` should be handled during the working day. Defaults to both.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 2))]
    pub severities: Vec<Severity>,
    /// Sends notifications by email, through the SMTP server in `spec.email`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub email: Option<EmailReceiver>,
    /// Sends notifications as HTTP POST requests in Alertmanager's JSON format.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub webhook: Option<Webhook>,
    /// Sends notifications to a Slack incoming webhook.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub slack: Option<Webhook>,
    /// Sends notifications to PagerDuty through its Events API v2.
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
    /// The recipient, as a single email address such as `on-call@example.com`.
    #[schemars(length(min = 3, max = 320), regex(pattern = r"^[^@\s,<>{}]+@[A-Za-z0-9.-]+$"))]
    pub to: String,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Webhook {
    /// Selects the Secret key that contains the webhook URL. The URL is stored in a Secret because it is usually a
    /// credential.
    pub url_secret_ref: SecretKeyRef,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct PagerDuty {
    /// A Secret in the shop's namespace whose `routing-key` entry contains the PagerDuty integration key.
    // Not any key: with `url`, whoever may edit a shop could have any password sent to them.
    pub secret_ref: SecretRef,
    /// The URL of the Events API. Defaults to `https://events.pagerduty.com/v2/enqueue`. Accounts in the European
    /// service region need a different URL.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 512), regex(pattern = BASE_URL))]
    pub url: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct SecretKeyRef {
    /// The name of a Secret in the shop's namespace.
    #[schemars(length(min = 1, max = 253), regex(pattern = SECRET_NAME))]
    pub name: String,
    /// The key to select from the Secret.
    #[schemars(length(min = 1, max = 253), regex(pattern = r"^[A-Za-z0-9_][A-Za-z0-9._-]*$"))]
    pub key: String,
}
