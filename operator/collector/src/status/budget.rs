//! The error budgets, as recording rules have computed them. The last known ones outlast a restart of the store.

use super::{Grace, INTERVAL};
use crate::Context;
use crate::client::{Failure, url};
use serde_json::Value;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::sleep;

const METRIC: &str = "shop:error_budget_left:ratio";
const REFRESH_INTERVAL: Duration = Duration::from_secs(60);
/// For a new shop to take its first synthetic orders, and for Prometheus to find it.
const RULES_GRACE: Grace = Grace::seconds(1200, 300);

pub async fn watch(context: Arc<Context>, base: String) {
    let (namespace, shop) = (&context.config.namespace, &context.config.shop);
    // The range bridges the gap that a restart leaves in the recorded series.
    let query = format!("min by (slo) (last_over_time({METRIC}{{namespace={namespace:?},shop={shop:?}}}[15m]))");
    let url = url(&base, "/api/v1/query", &[("query", &query)]);
    // The shop's own stores come together.
    let (grace, what, way_out) = match context.config.logs_url {
        Some(_) => (Grace::OWN, "the metrics store at", "check its pod"),
        None => (
            Grace::EXTERNAL,
            "spec.observability.prometheusUrl",
            "it must be the base URL of a running Prometheus that requires no authentication",
        ),
    };
    loop {
        let result = context.http.get(&url).await.and_then(|answer| percentages(&answer));
        let problem = result.as_ref().err();
        let problem = problem.map(|failure| format!("{what} {base} cannot be queried ({failure}): {way_out}"));
        if let (Ok(budgets), None) = (&result, &context.config.logs_url) {
            context
                .board
                .report("rules", RULES_GRACE, missing_rules(budgets, &base));
        }
        let pause = if result.is_ok() { REFRESH_INTERVAL } else { INTERVAL };
        if context.board.report("budgets", grace, problem) || result.is_ok() {
            context.board.set_budgets(result.unwrap_or_default());
        }
        sleep(pause).await;
    }
}

/// Synthetic orders give every shop that is scraped a budget.
fn missing_rules(budgets: &BTreeMap<String, u8>, base: &str) -> Option<String> {
    budgets.is_empty().then(|| {
        format!(
            "{base} records no error budget for this shop, so its alerts are probably missing too: set the chart's \
             values podMonitor.enabled and alerts.enabled, with the labels that your Prometheus selects"
        )
    })
}

pub fn percentages(answer: &str) -> Result<BTreeMap<String, u8>, Failure> {
    let answer: Value = serde_json::from_str(answer).unwrap_or_default();
    let series = answer["data"]["result"].as_array();
    let series = series.ok_or_else(|| Failure::Other("the response is not a Prometheus query result".into()))?;
    let percentage = |series: &Value| {
        let ratio: f64 = series["value"][1].as_str()?.parse().ok()?;
        let objective = series["metric"]["slo"].as_str()?.to_owned();
        (!ratio.is_nan()).then(|| (objective, (ratio.clamp(0.0, 1.0) * 100.0).round() as u8))
    };
    Ok(series.iter().filter_map(percentage).collect())
}
