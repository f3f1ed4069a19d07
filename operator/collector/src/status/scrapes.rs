//! Whether the user's Prometheus scrapes this shop. Any scrape counts, however it was configured.

use super::{Grace, INTERVAL};
use crate::Context;
use crate::client::DEADLINE;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{Instant, sleep, timeout};

const API: &str = "monitoring.coreos.com/v1";
const KINDS: [&str; 2] = ["PodMonitor", "PrometheusRule"];
/// For Prometheus to find a new pod, and between two scrapes.
const DISCOVERY_TIMEOUT: Duration = Duration::from_secs(300);
const STOPPED: &str = "nothing has scraped this shop for five minutes: check your Prometheus, and that its namespace is in \
    spec.networkPolicy.monitoringNamespaces";

pub async fn watch(context: Arc<Context>) {
    let started = Instant::now();
    loop {
        let report = |problem| context.board.report("scrapes", Grace::NONE, problem);
        if let Some(silence) = context.scrapes.time_since_last().await {
            report((silence >= DISCOVERY_TIMEOUT).then(|| STOPPED.to_owned()));
        } else if let Some(kinds) = read_kinds(&context).await {
            report(problem(&kinds, started.elapsed()));
        }
        sleep(INTERVAL).await;
    }
}

/// Those of the Prometheus Operator that the cluster has; `None` while that is unknown.
async fn read_kinds(context: &Context) -> Option<Vec<String>> {
    match timeout(DEADLINE, context.kube.list_api_group_resources(API))
        .await
        .ok()?
    {
        Ok(list) => Some(list.resources.into_iter().map(|resource| resource.kind).collect()),
        Err(kube::Error::Api(status)) if status.code == 404 => Some(Vec::new()),
        Err(_) => None,
    }
}

pub fn problem(kinds: &[String], waited: Duration) -> Option<String> {
    let what = "spec.observability.mode is external, but nothing scrapes this shop";
    let missing = Vec::from_iter(
        KINDS
            .into_iter()
            .filter(|kind| !kinds.iter().any(|known| known == kind)),
    );
    if !missing.is_empty() {
        return Some(format!(
            "{what} and the cluster has no CRD for {} ({API}): install the Prometheus Operator, or use mode embedded",
            missing.join(" and ")
        ));
    }
    (waited >= DISCOVERY_TIMEOUT).then(|| {
        format!(
            "{what}: set the chart's values podMonitor.enabled, serviceMonitor.enabled, alerts.enabled and \
             dashboards.enabled, with the labels that your Prometheus selects, and name its namespace in \
             spec.networkPolicy.monitoringNamespaces"
        )
    })
}
