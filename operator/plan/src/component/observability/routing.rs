//! Alertmanager's configuration: who gets which alerts, in which words, and which Secrets that takes.

use super::collector::RequiredFile;
use crate::component::fragment::volume::PodVolumes;
use crate::names;
use crate::shop::ValidatedShop;
use serde_json::{Value, json};
use shop_api::component::observability::{PagerDuty, Receiver, SecretKeyRef, Severity};
use std::collections::{BTreeMap, BTreeSet};

/// The alert that always fires, as kube-prometheus calls it.
pub const WATCHDOG: &str = "Watchdog";
/// Receivers of our own; those of the user have no capitals.
const NOBODY: &str = "Nobody";
const HEARTBEAT: &str = "Heartbeat";

/// Alerts about failed and slow requests. An outage raises all of them, so those of a severity are sent as one. They are
/// not inhibited instead:
/// Alertmanager would not report the end of one that it has sent before, and send the others after the repair.
const SYMPTOMS: &str = "Shop.+BudgetBurn|ShopJourneyFails|ShopRequestsFail";

/// Of a group: what its first alert that still fires says.
fn first(field: &str) -> String {
    format!("(index (or .Alerts.Firing .Alerts) 0).{field}")
}

fn annotation(name: &str) -> String {
    format!("{{{{ {} }}}}", first(&format!("Annotations.{name}")))
}

/// An alert that was added by hand may have only a name.
fn summary() -> String {
    format!(
        "{{{{ or {} {} }}}}",
        first("Annotations.summary"),
        first("Labels.alertname")
    )
}

const ALERTS: &str = "{{ range .Alerts }}{{ or .Annotations.summary .Labels.alertname }} ({{ .Status }}, \
    {{ .Labels.severity }}{{ with .Labels.window }}, measured over {{ . }}{{ end }}, raised \
    {{ .StartsAt.UTC.Format \"2 Jan 15:04 MST\" }})\n{{ .Annotations.description }}\n\
    Runbook: {{ .Annotations.runbook_url }}\n\n{{ end }}";

/// YAML with one line of JSON for each section, so that another one can be appended.
pub fn file(shop: &ValidatedShop) -> String {
    let alerts = &shop.spec.observability.alerts;
    let mut routes: Vec<Value> = alerts.receivers.iter().map(route).collect();
    let mut receivers: Vec<Value> = alerts.receivers.iter().map(|one| receiver(shop, one)).collect();
    receivers.push(json!({"name": NOBODY}));
    if let Some(heartbeat) = &alerts.heartbeat {
        routes.push(json!({
            "receiver": HEARTBEAT,
            "matchers": [format!("alertname={WATCHDOG}")],
            "group_interval": "20s",
            "repeat_interval": "50s",
        }));
        let webhook = json!({"url_file": path(&heartbeat.url_secret_ref), "send_resolved": false});
        receivers.push(json!({"name": HEARTBEAT, "webhook_configs": [webhook]}));
    }
    let route = json!({
        "receiver": NOBODY,
        // The group is PagerDuty's incident: two shops must not share one.
        "group_by": ["namespace", "shop", "alertname"],
        "group_wait": "10s",
        "group_interval": "1m",
        "repeat_interval": "4h",
        "routes": routes,
    });
    format!("route: {route}\nreceivers: {}\n", json!(receivers))
}

fn route(receiver: &Receiver) -> Value {
    let all = [(Severity::Critical, "critical"), (Severity::Warning, "warning")];
    let wants = |severity: &Severity| receiver.severities.is_empty() || receiver.severities.contains(severity);
    let wanted: Vec<&str> = all
        .iter()
        .filter(|(one, _)| wants(one))
        .map(|(_, word)| *word)
        .collect();
    let matcher = format!("severity=~\"{}\"", wanted.join("|"));
    let symptoms = json!({
        "matchers": [format!("alertname=~\"{SYMPTOMS}\"")],
        "group_by": ["namespace", "shop", "severity"],
    });
    json!({"receiver": receiver.name, "matchers": [matcher], "continue": true, "routes": [symptoms]})
}

fn receiver(shop: &ValidatedShop, receiver: &Receiver) -> Value {
    let title = format!("[{{{{ .Status | toUpper }}}}] {}", summary());
    let text = format!("{ALERTS}Dashboard: {}", annotation("dashboard_url"));
    let email = receiver.email.iter().zip(&shop.email).map(|(email, server)| {
        json!({
            "to": email.to,
            "from": server.from,
            "smarthost": names::host_port(&server.host, server.port),
            "require_tls": server.tls == "starttls",
            "headers": {"Subject": title},
            "text": text,
            "html": "",
            "send_resolved": true,
        })
    });
    let slack = receiver.slack.iter().map(|slack| {
        json!({
            "api_url_file": path(&slack.url_secret_ref),
            "title": title,
            "fallback": title,
            "title_link": annotation("dashboard_url"),
            "text": text,
            "send_resolved": true,
        })
    });
    let pager_duty = receiver.pager_duty.iter().map(|pager_duty| {
        json!({
            "routing_key_file": path(&routing_key(pager_duty)),
            "url": pager_duty.url,
            "description": summary(),
            // A group of both severities has none in common.
            "severity": "{{ or .CommonLabels.severity \"critical\" }}",
            "client": names::OPERATOR,
            "client_url": annotation("dashboard_url"),
            "links": [{"href": annotation("runbook_url"), "text": "Runbook"}],
        })
    });
    let webhook = receiver.webhook.iter();
    json!({
        "name": receiver.name,
        "email_configs": Vec::from_iter(email),
        "webhook_configs": Vec::from_iter(webhook.map(|webhook| json!({"url_file": path(&webhook.url_secret_ref)}))),
        "slack_configs": Vec::from_iter(slack),
        "pagerduty_configs": Vec::from_iter(pager_duty),
    })
}

/// Each with the field below `spec.observability.alerts` that names it.
fn secrets(shop: &ValidatedShop) -> Vec<(String, SecretKeyRef)> {
    let alerts = &shop.spec.observability.alerts;
    let heartbeat = alerts.heartbeat.iter();
    let mut all = Vec::from_iter(heartbeat.map(|hook| ("heartbeat".to_owned(), hook.url_secret_ref.clone())));
    for (index, receiver) in alerts.receivers.iter().enumerate() {
        let urls = receiver
            .webhook
            .iter()
            .chain(&receiver.slack)
            .map(|hook| hook.url_secret_ref.clone());
        let keys = receiver.pager_duty.iter().map(routing_key);
        all.extend(urls.chain(keys).map(|secret| (format!("receivers[{index}]"), secret)));
    }
    all
}

fn routing_key(pager_duty: &PagerDuty) -> SecretKeyRef {
    SecretKeyRef {
        name: pager_duty.secret_ref.name.clone(),
        key: "routing-key".into(),
    }
}

fn folder(secret: &str) -> String {
    format!("/receivers/{secret}")
}

fn path(secret: &SecretKeyRef) -> String {
    format!("{}/{}", folder(&secret.name), secret.key)
}

/// Only the keys that are named.
pub fn mount_secrets(shop: &ValidatedShop, mut volumes: PodVolumes) -> PodVolumes {
    let mut keys: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for (_, secret) in secrets(shop) {
        keys.entry(secret.name).or_default().insert(secret.key);
    }
    for (index, (secret, keys)) in keys.iter().enumerate() {
        volumes = volumes.optional_secret(
            &format!("receiver-{index}"),
            secret,
            &Vec::from_iter(keys),
            &folder(secret),
        );
    }
    volumes
}

/// For the collector, which tells of a missing one before the first alert would.
pub fn required_files(shop: &ValidatedShop) -> Vec<RequiredFile> {
    let file = |(field, secret): (String, SecretKeyRef)| RequiredFile {
        path: path(&secret),
        problem: format!(
            "spec.observability.alerts.{field} is told nothing: create Secret {} with the key {}",
            secret.name, secret.key
        ),
    };
    secrets(shop).into_iter().map(file).collect()
}
