//! The chart's rules for one alert, with time running faster. Pure but for reading the file.

use std::path::Path;

use anyhow::{Context, Result, ensure};
use regex::{Captures, Regex};
use serde_json::{Value, json};

/// Seconds that a minute lasts: between evaluations, and in thresholds.
pub const MINUTE: u64 = 5;
/// A day lasts two minutes.
const RANGE_DIVISOR: u64 = 720;
/// Three scrapes.
const SHORTEST_RANGE: u64 = 90;

pub fn all(checkout: &Path) -> Result<Vec<Value>> {
    let text = std::fs::read_to_string(checkout.join("charts/shop-operator/files/alerts.yaml"))?;
    let file: Value = serde_saphyr::from_str(&text).context("alerts.yaml is not YAML")?;
    let groups = file["groups"].as_array().context("alerts.yaml has no groups")?;
    Ok(groups
        .iter()
        .filter_map(|group| group["rules"].as_array())
        .flatten()
        .cloned()
        .collect())
}

/// Those of the alert, and those that record what it reads.
pub fn shortened(all: &[Value], alert: &str) -> Result<Vec<Value>> {
    let own: Vec<&Value> = all.iter().filter(|rule| rule["alert"] == alert).collect();
    ensure!(!own.is_empty(), "there is no alert {alert}");
    let is_read = |name: &str| own.iter().any(|rule| rule["expr"].to_string().contains(name));
    let recording = all.iter().filter(|rule| rule["record"].as_str().is_some_and(is_read));
    recording.chain(own.iter().copied()).cloned().map(shorten).collect()
}

fn shorten(mut rule: Value) -> Result<Value> {
    for field in ["record", "expr"] {
        if let Some(text) = rule[field].as_str() {
            rule[field] = json!(expression(text)?);
        }
    }
    for field in ["for", "keep_firing_for"] {
        if rule[field].is_string() {
            rule[field] = json!(format!("{}s", 2 * MINUTE));
        }
    }
    Ok(rule)
}

fn expression(text: &str) -> Result<String> {
    // The kubelet's back-off does not run faster, and the alert ends with its pod.
    if text.contains("shop_container_restarts_total") {
        return Ok(text.to_owned());
    }
    // An idle reconciliation worker rests for two minutes, which must not look like a stale check.
    let text = &match text.contains("shop_reconciliation_checked_timestamp_seconds") {
        true => text.replace("> 15 * 60", "> 150"),
        false => text.to_owned(),
    };
    let text = Regex::new(r"\[([0-9]+)([mhd])")?.replace_all(text, |range: &Captures<'_>| {
        let unit = match &range[2] {
            "m" => 60,
            "h" => 3600,
            _ => 86400,
        };
        let seconds = range[1].parse::<u64>().unwrap_or_default() * unit;
        format!("[{}s", (seconds / RANGE_DIVISOR).max(SHORTEST_RANGE))
    });
    let text = Regex::new(r"\* 60\b")?.replace_all(&text, format!("* {MINUTE}"));
    // How far a prediction looks ahead.
    let text = text.replace("* 86400", &format!("* {}", 86400 / RANGE_DIVISOR));
    Ok(text.replace("shop:", "rehearsal:"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_shrink_and_ratios_and_counts_stay() {
        let all = [
            json!({"record": "shop:a", "expr": "rate(a[5m:30s]) * 600"}),
            json!({"record": "shop:b", "expr": "b"}),
            json!({"alert": "A", "expr": "sum_over_time(shop:a[3d]) * 60 > 10", "for": "1h"}),
        ];
        let expected = [
            json!({"record": "rehearsal:a", "expr": "rate(a[90s:30s]) * 600"}),
            json!({"alert": "A", "expr": "sum_over_time(rehearsal:a[360s]) * 5 > 10", "for": "10s"}),
        ];
        assert_eq!(shortened(&all, "A").unwrap(), expected);
    }
}
