//! The Envoy beside it, and a second one that only checks a configuration.

use anyhow::{Context, Result, bail};
use serde_json::Value;
use shop_contract::port::GATEWAY_ADMIN;
use std::collections::BTreeMap;
use std::sync::LazyLock;
use std::time::Duration;
use tokio::process::Command;

const WARMING: &str = r"^(cluster_manager\.warming_clusters|listener_manager\.total_listeners_warming)$";
const INTERVAL: Duration = Duration::from_millis(100);

static CLIENT: LazyLock<reqwest::Client> = LazyLock::new(shop_kit_tls::plain_http_client);

pub async fn validate(configuration: &Value) -> Result<()> {
    let file = std::env::temp_dir().join("validated.json");
    std::fs::write(&file, configuration.to_string())?;
    let mut envoy = Command::new("envoy");
    envoy.args(["--mode", "validate", "--log-level", "critical", "--config-path"]);
    let ended = envoy.arg(file).kill_on_drop(true).output().await;
    let ended = ended.context("Envoy cannot be started")?;
    if !ended.status.success() {
        bail!("{} ({})", String::from_utf8_lossy(&ended.stderr).trim(), ended.status);
    }
    Ok(())
}

/// Until what it has accepted is in use.
pub async fn until_warm() {
    while !statistics(WARMING)
        .await
        .is_ok_and(|gauges| gauges.values().all(|value| *value == 0))
    {
        tokio::time::sleep(INTERVAL).await;
    }
}

/// The counters and gauges whose names match a regular expression. Those that Envoy has never written are left out, which
/// saves matching most of the names.
pub async fn statistics(names: &str) -> reqwest::Result<BTreeMap<String, u64>> {
    let request = CLIENT.get(format!("http://127.0.0.1:{GATEWAY_ADMIN}/stats"));
    let query = [("filter", names), ("usedonly", "")];
    let text = request.query(&query).send().await?.text().await?;
    let pairs = text.lines().filter_map(|line| line.rsplit_once(": "));
    Ok(pairs
        .filter_map(|(name, value)| Some((name.to_owned(), value.parse().ok()?)))
        .collect())
}
