//! `kubectl shop capacity`: why a shop is as large as it is, and what that costs.

use crate::Answer;
use crate::cluster::{TIMEOUT, within};
use crate::shop::Shop;
use crate::terminal::Format;
use anyhow::Result;
use shop_api::condition::CAPACITY_SUFFICIENT;
use shop_api::status::CapacityStatus;
use shop_operator::offline;
use shop_plan::unreadable;

pub async fn show(shop: &Shop, format: Format) -> Result<Answer> {
    let resource = unreadable::read(&serde_json::to_value(&shop.object)?);
    let sizing = within(TIMEOUT, offline::sizing(shop.cluster.kube.clone(), &resource)).await?;
    // The operator also knows how full the volumes are, and how the autoscalers do.
    let verdict = shop.status.condition(CAPACITY_SUFFICIENT);
    let text = format.print(&sizing, |screen| {
        screen.text = format!("{}{sizing}", sizing.capacity).replace(|it: char| it.is_control() && it != '\n', " ");
        if let Some(edit) = shop.status.capacity.as_ref().and_then(last_edit) {
            screen.entry("last edit:", &edit);
        }
        if let Some(it) = verdict {
            let words = if it.message.is_empty() { &it.reason } else { &it.message };
            screen.entry("sufficient:", &format!("{}: {words}", it.status));
        }
    });
    let is_yes = verdict.is_none_or(|it| it.status != "False");
    Ok(Answer { text, is_yes })
}

fn last_edit(capacity: &CapacityStatus) -> Option<String> {
    let edit = capacity.last_edit.as_ref()?;
    let cost = edit.added_monthly_cents.map_or("cost unknown".into(), |cents| {
        format!("{:+.2} {} a month", cents as f64 / 100.0, edit.currency)
    });
    let pods = Vec::from_iter(edit.restarts.iter().map(|it| format!("{} of {}", it.pods, it.part))).join(", ");
    let pods = if pods.is_empty() { "none" } else { &pods };
    Some(format!("{}, {cost}; pods that needed a restart: {pods}", edit.time))
}
