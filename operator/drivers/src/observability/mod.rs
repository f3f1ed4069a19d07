//! Asks a shop's collector what is wrong with its telemetry, and how much of the error budgets is left.

pub mod statistics;

use shop_plan::component::observability::collector::Status;
use std::time::Duration;

const DEADLINE: Duration = Duration::from_secs(5);

pub async fn read_view(url: &str) -> Result<Status, Box<dyn std::error::Error + Send + Sync>> {
    let client = shop_kit_tls::http_client(None).timeout(DEADLINE).build()?;
    let response = client.get(url).send().await?.error_for_status()?;
    let body = shop_kit_tls::read_body(response, crate::limit::REPORT).await?;
    Ok(serde_json::from_slice(&body)?)
}
