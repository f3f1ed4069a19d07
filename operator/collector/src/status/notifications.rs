//! Whether Alertmanager reaches its receivers, which no alert could tell. A channel fails from a failed attempt until a
//! later one succeeds, or somebody changes the receivers' Secrets.

use super::{Grace, INTERVAL};
use crate::Context;
use crate::client::url;
use shop_contract::probe;
use shop_drivers::statistics::series;
use std::collections::BTreeMap;
use std::sync::Arc;
use tokio::time::sleep;

const ATTEMPTS: &str = "alertmanager_notification_requests_total";
const FAILURES: &str = "alertmanager_notification_requests_failed_total";
/// Alertmanager tries several times in this time.
const GRACE: Grace = Grace::seconds(30, 30);

/// By the labels of their series.
#[derive(Default)]
pub struct Channels(BTreeMap<String, Channel>);

#[derive(Clone, Copy, Default)]
struct Channel {
    succeeded: f64,
    failed: f64,
    is_failing: bool,
}

pub async fn watch(context: Arc<Context>, base: String) {
    let (namespace, shop) = (&context.config.namespace, &context.config.shop);
    let (mut channels, mut secrets) = (Channels::default(), Vec::new());
    loop {
        let files = context.config.required_files.iter();
        let now = Vec::from_iter(files.map(|file| std::fs::read(&file.path).ok()));
        if now != secrets {
            channels.forgive();
            secrets = now;
        }
        // That Alertmanager is down, the operator sees from its pod.
        if let Ok(page) = context.http.get(&url(&base, probe::METRICS, &[])).await {
            let failing = channels.update(&page).join(", ");
            let problem = (!failing.is_empty()).then(|| {
                format!(
                    "Alertmanager cannot deliver notifications by {failing}: check spec.observability.alerts and its \
                     Secrets (see the log of pod {shop}-alertmanager-0 for the cause), then send a test alert: \
                     kubectl exec -n {namespace} {shop}-alertmanager-0 -- amtool alert add alertname=Test \
                     severity=critical"
                )
            });
            context.board.report("notifications", GRACE, problem);
        }
        sleep(INTERVAL).await;
    }
}

impl Channels {
    /// Until the next failure.
    pub fn forgive(&mut self) {
        self.0.values_mut().for_each(|channel| channel.is_failing = false);
    }

    /// Takes Alertmanager's metrics, and names the channels that fail.
    pub fn update(&mut self, page: &str) -> Vec<String> {
        let failures = BTreeMap::from_iter(series(page, FAILURES));
        let before = std::mem::take(&mut self.0);
        for (labels, attempts) in series(page, ATTEMPTS) {
            let failed = failures.get(labels).copied().unwrap_or_default();
            let succeeded = attempts - failed;
            // Counters begin again after a restart.
            let last = before.get(labels).copied();
            let last = last
                .filter(|last| last.succeeded <= succeeded && last.failed <= failed)
                .unwrap_or_default();
            let channel = Channel {
                succeeded,
                failed,
                is_failing: succeeded == last.succeeded && (last.is_failing || failed > last.failed),
            };
            self.0.insert(labels.to_owned(), channel);
        }
        let failing = self.0.iter().filter(|(_, channel)| channel.is_failing);
        failing.map(|(labels, _)| name(labels)).collect()
    }
}

/// `slack to on-call`, where Alertmanager names the receiver.
fn name(labels: &str) -> String {
    let value = |name| labels.split(',').find_map(|label| label.strip_prefix(name));
    let values = ["integration=", "receiver_name="].into_iter().filter_map(value);
    Vec::from_iter(values.map(|value| value.trim_matches('"'))).join(" to ")
}
