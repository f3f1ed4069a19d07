//! VictoriaMetrics, which scrapes the shop's pods and the operator, and beside it vmalert with the rules of the chart.
//! Series get the labels that the chart's monitors give them, so that one set of rules and dashboards serves both.

use super::routing::WATCHDOG;
use super::store::{CONFIG, DATA, Server, victoria};
use super::{ALERTMANAGER, Store, url};
use crate::component::common_objects::rule;
use crate::component::fragment::env;
use crate::component::gateway;
use crate::names;
use crate::shop::ValidatedShop;
use k8s_openapi::api::core::v1::Container;
use serde_json::{Value, json};
use shop_contract::port::{self, VICTORIA_METRICS, VMALERT};

/// A link to the chart's file.
const RULES: &str = include_str!("alerts.yaml");
/// Where the links in that file lead.
const DASHBOARDS: &str = "http://localhost:3000";
pub const RUNBOOKS: &str = "https://github.com/shop-operator/shop-operator/blob/main/runbooks";
/// Series that are scraped but not stored, because no rule or dashboard uses them.
const INTERNALS: &str = "(erlang|go|vl|vm|vmalert|vminsert|vmselect|envoy_cluster_(ex|in)ternal)_.*|flag";
/// A gateway is asked only for the statistics whose names contain one of these strings. Envoy matches them against its
/// own names, which have dots, and not against the names of the Prometheus metrics.
pub(super) const ENVOY_STATISTICS: &[&str] = &[
    "abandoned",
    "cx_connect_fail",
    "cx_none_healthy",
    "degraded",
    "denied",
    "downstream_cx_active",
    "downstream_rq_total",
    "ejections_active",
    "failure_mode_allowed",
    "rate_limit",
    "rq_active_overflow",
    "rq_pending_overflow",
    "server.live",
    "upstream_rq_retry",
    "upstream_rq_time",
    "upstream_rq_total",
    "xx",
];

pub fn server(shop: &ValidatedShop, store: &Store) -> Server {
    let spec = &shop.spec.observability;
    let seconds = spec.metrics.scrape_interval_seconds.unwrap_or(30);
    let args = vec![
        format!("-storageDataPath={DATA}/metrics"),
        format!("-retentionPeriod={}d", spec.metrics.retention_days.unwrap_or(31)),
        format!("-promscrape.config={CONFIG}/scrape.yaml"),
        "-promscrape.kubernetesSDCheckInterval=10s".into(),
        "-promscrape.dnsSDCheckInterval=10s".into(),
        "-promscrape.suppressScrapeErrorsDelay=5m".into(),
        "-promscrape.disableCompression".into(),
        // Samples can be queried before they are on disk. A power cut loses those of the last interval.
        "-inmemoryDataFlushInterval=30s".into(),
        "-storage.trackMetricNamesStats=false".into(),
        "-search.latencyOffset=10s".into(),
        "-search.maxQueueDuration=30s".into(),
        "-storage.minFreeDiskSpaceBytes=50MB".into(),
        format!("-vmalert.proxyURL=http://127.0.0.1:{VMALERT}"),
    ];
    let links = [
        (DASHBOARDS, &spec.alerts.dashboards_url),
        (RUNBOOKS, &spec.alerts.runbooks_url),
    ];
    let rules = links.into_iter().fold(RULES.to_owned(), |rules, (ours, theirs)| {
        rules.replace(ours, theirs.as_deref().unwrap_or(ours).trim_end_matches('/'))
    });
    let scrape = json!({
        "global": {"scrape_interval": format!("{seconds}s"), "scrape_timeout": "10s"},
        "scrape_configs": [pods(shop), operator(shop)],
    });
    Server {
        containers: vec![
            victoria(store, "victoria-metrics", ("metrics", VICTORIA_METRICS), args),
            vmalert(shop, store, seconds),
        ],
        ports: vec![("http", VICTORIA_METRICS), ("vmalert", VMALERT)],
        files: vec![
            ("scrape.yaml", format!("{scrape:#}")),
            ("shop.rules", rules),
            ("watchdog.rules", watchdog(shop).to_string()),
        ],
        rules: vec![rule("", "pods", &["list", "watch"])],
        ..Server::default()
    }
}

fn vmalert(shop: &ValidatedShop, store: &Store, seconds: u16) -> Container {
    // It reads back how long alerts have been pending, so that a restart does not begin them anew.
    let local = ["datasource", "remoteWrite", "remoteRead"];
    let mut args = Vec::from(local.map(|flag| format!("-{flag}.url=http://127.0.0.1:{VICTORIA_METRICS}")));
    args.extend([
        format!("-rule={CONFIG}/*.rules"),
        format!("-notifier.url={}", url(shop, ALERTMANAGER, port::ALERTMANAGER)),
        format!("-evaluationInterval={seconds}s"),
        // How long a sample counts. By default five minutes: a shop that resumes would be paged for what was before.
        format!("-datasource.queryStep={}s", 4 * u32::from(seconds)),
        "-rule.evalDelay=10s".into(),
        "-disableAlertgroupLabel".into(),
        "-remoteWrite.concurrency=1".into(),
    ]);
    let resources = json!({"requests": {"cpu": "10m", "memory": "32Mi"}, "limits": {"memory": "128Mi"}});
    Container {
        // It mostly waits for queries, so further threads would only wake each other.
        env: Some(vec![env::plain("GOMAXPROCS", "1")]),
        resources: serde_json::from_value(resources).ok(),
        ..victoria(store, "vmalert", ("admin", VMALERT), args)
    }
}

/// Fires for as long as fresh samples arrive, rules are evaluated and Alertmanager sends. Only the heartbeat gets it.
fn watchdog(shop: &ValidatedShop) -> Value {
    let rule = json!({
        "alert": WATCHDOG,
        "expr": "count(up == 1)",
        "labels": {"severity": "none", "namespace": shop.namespace, "shop": shop.name},
    });
    let rules = Vec::from_iter(shop.spec.observability.alerts.heartbeat.as_ref().map(|_| rule));
    json!({"groups": [{"name": "shop-watchdog", "rules": rules}]})
}

fn pods(shop: &ValidatedShop) -> Value {
    let meta = |name: &str| [format!("__meta_kubernetes_{name}")];
    let copy = |from: &str, to: &str| json!({"source_labels": meta(from), "target_label": to});
    let keep = |name: &str, regex: &str| json!({"source_labels": meta(name), "regex": regex, "action": "keep"});
    json!({
        "job_name": "shop",
        // The collector speaks of other pods.
        "honor_labels": true,
        // Patroni has one port for commands and metrics, and is scraped at its address.
        "tls_config": {"insecure_skip_verify": true},
        "kubernetes_sd_configs": [{
            "role": "pod",
            "namespaces": {"names": [shop.namespace]},
            "selectors": [{"role": "pod", "label": names::managed_selector(&shop.name)}],
        }],
        "relabel_configs": [
            keep("pod_container_port_name", "admin|patroni|metrics"),
            keep("pod_phase", "Running"),
            {
                "source_labels": ["__meta_kubernetes_pod_container_port_name", "__meta_kubernetes_pod_label_shop_operator_io_tls"],
                "regex": "patroni;true",
                "target_label": "__scheme__",
                "replacement": "https",
            },
            {
                "source_labels": meta("pod_label_app_kubernetes_io_component"),
                "regex": gateway::NAME,
                "target_label": "__param_filter",
                "replacement": ENVOY_STATISTICS.join("|"),
            },
            copy("namespace", "namespace"),
            copy("pod_name", "pod"),
            copy("pod_label_app_kubernetes_io_instance", "shop"),
            copy("pod_label_app_kubernetes_io_component", "component"),
            copy("pod_label_app_kubernetes_io_name", "part"),
        ],
        "metric_relabel_configs": [{"source_labels": ["__name__"], "regex": INTERNALS, "action": "drop"}],
    })
}

/// Found by DNS, which needs no right in the operator's namespace. What it says of other shops is left out.
fn operator(shop: &ValidatedShop) -> Value {
    let (namespace, name) = shop.installation.split_once('/').unwrap_or_default();
    let host = names::host(namespace, &format!("{name}-metrics"));
    let by = |kind: &str| json!({"names": [host], "type": kind, "port": port::OPERATOR_ADMIN});
    json!({
        "job_name": names::OPERATOR,
        "honor_labels": true,
        "dns_sd_configs": [by("A"), by("AAAA")],
        "relabel_configs": [
            {"target_label": "namespace", "replacement": namespace},
            {"target_label": "pod", "source_labels": ["__address__"]},
        ],
        "metric_relabel_configs": [{
            "source_labels": ["namespace", "shop"],
            "regex": format!(".*;|{};{}", shop.namespace, shop.name),
            "action": "keep",
        }],
    })
}
