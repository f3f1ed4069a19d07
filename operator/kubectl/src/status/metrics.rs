//! What the shop's own store of metrics adds to its status: traffic, and the alerts that fire.

use crate::cluster::{Forward, within};
use crate::shop::{OPTIONAL, Shop};
use anyhow::{Result, ensure};
use serde::Serialize;
use serde_json::Value;
use shop_contract::port::VICTORIA_METRICS;
use shop_plan::component::observability::METRICS;
use std::collections::BTreeMap;

const REQUESTS: &str = "shop:journey_requests:rate5m";
const ERRORS: &str = "shop:journey_errors:rate5m";
const LATENCY: &str = "shop:journey_latency_seconds:p99_5m";

#[derive(Debug, Default, PartialEq, Serialize)]
pub struct Metrics {
    pub traffic: Option<Traffic>,
    /// The severity of each, by its name.
    pub alerts: BTreeMap<String, String>,
}

/// At the gateway, in the last five minutes.
#[derive(Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Traffic {
    pub requests_per_second: f64,
    pub errors_per_second: f64,
    pub checkout_p99_seconds: Option<f64>,
}

pub async fn read(shop: &Shop) -> Result<Metrics> {
    let Some(pod) = shop.store(METRICS).filter(|_| !shop.is_suspended()) else {
        return Ok(Metrics::default());
    };
    let traffic = format!(r#"{{__name__=~"{REQUESTS}|{ERRORS}|{LATENCY}"}}"#);
    // Rules write once a minute.
    let traffic = shop_collector::url("", "/api/v1/query", &[("query", &traffic), ("step", "2m")]);
    let get = async |path: &str| {
        let (status, text) = Forward::to(&shop.cluster, &pod, VICTORIA_METRICS)
            .await?
            .get(path, OPTIONAL)
            .await?;
        ensure!(status.is_success(), "pod {pod} responded with {status}");
        Ok(serde_json::from_str::<Value>(&text)?)
    };
    let (series, alerts) = within(OPTIONAL, async {
        tokio::try_join!(get(&traffic), get("/api/v1/alerts"))
    })
    .await?;
    Ok(Metrics {
        traffic: traffic_of(&series["data"]["result"]),
        alerts: firing(&alerts["data"]["alerts"]),
    })
}

fn traffic_of(series: &Value) -> Option<Traffic> {
    let sum = |name: &str, journey: Option<&str>| {
        let is_it =
            |it: &&Value| it["metric"]["__name__"] == name && journey.is_none_or(|of| it["metric"]["journey"] == of);
        let found = series.as_array()?.iter().filter(is_it);
        found
            .filter_map(|it| it["value"][1].as_str()?.parse::<f64>().ok())
            .reduce(|sum, value| sum + value)
    };
    Some(Traffic {
        requests_per_second: sum(REQUESTS, None)?,
        errors_per_second: sum(ERRORS, None)?,
        checkout_p99_seconds: sum(LATENCY, Some("checkout")),
    })
}

fn firing(alerts: &Value) -> BTreeMap<String, String> {
    let label = |alert: &Value, name: &str| alert["labels"][name].as_str().unwrap_or_default().to_owned();
    let firing = alerts
        .as_array()
        .into_iter()
        .flatten()
        .filter(|alert| alert["state"] == "firing");
    let mut all = Vec::from_iter(firing.map(|alert| (label(alert, "alertname"), label(alert, "severity"))));
    all.retain(|(_, severity)| severity != "none");
    // Of one name the last one counts.
    all.sort_by_key(|(_, severity)| severity == "critical");
    all.into_iter().collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn an_alert_is_named_once_with_its_worst_severity() {
        let alerts = [
            ("Burn", "critical", "firing"),
            ("Burn", "warning", "firing"),
            ("Lag", "warning", "pending"),
            ("Watchdog", "none", "firing"),
        ];
        let alerts = alerts.map(
            |(name, severity, state)| json!({"state": state, "labels": {"alertname": name, "severity": severity}}),
        );
        assert_eq!(firing(&json!(alerts)), [("Burn".into(), "critical".into())].into());
    }
}
