//! Asking the operator for something, and waiting for it.

use crate::cluster::{Refusal, TIMEOUT, ask, refuse};
use crate::shop::{self, Operator, Shop};
use crate::terminal::note;
use anyhow::{Result, ensure};
use jiff::SignedDuration;
use kube::ResourceExt;
use kube::api::{Patch, PatchParams};
use serde_json::{Value, json};
use std::time::{Duration, Instant};

const MANAGER: &str = "kubectl-shop";

/// Otherwise the change would be made whenever it is back, and nobody is watching then.
pub async fn needs_operator(shop: &Shop) -> Result<()> {
    match shop.operator(TIMEOUT).await {
        Operator::Away(why) => return Err(refuse(format!("this command requires a running operator: {why}"))),
        Operator::Unknown(why) => note(format!(
            "warning: if the operator is not running, the change is applied when it starts again; {why}"
        )),
        Operator::Runs => {}
    }
    Ok(())
}

pub async fn patch(shop: &Shop, mut change: Value, dry_run: bool) -> Result<()> {
    // Not another shop that has the name by now.
    change["metadata"]["uid"] = json!(shop.object.uid());
    let (api, options, patch) = (shop::api(&shop.cluster), options(dry_run), Patch::Merge(change));
    ask(
        format!("change shop {}", shop.name),
        api.patch(&shop.name, &options, &patch),
    )
    .await
    .map(drop)
}

pub fn options(dry_run: bool) -> PatchParams {
    PatchParams {
        dry_run,
        field_manager: Some(MANAGER.into()),
        ..PatchParams::default()
    }
}

/// `missing` says what is, until nothing is. A request that fails is repeated.
pub async fn wait(limit: SignedDuration, missing: impl AsyncFn() -> Result<Option<String>>) -> Result<()> {
    let (begun, mut before) = (Instant::now(), String::new());
    loop {
        let now = match missing().await {
            Ok(None) => return Ok(()),
            Ok(Some(now)) => now,
            Err(error) if error.is::<Refusal>() => return Err(error),
            Err(error) => format!("{error:#}"),
        };
        ensure!(
            begun.elapsed() < limit.unsigned_abs(),
            refuse(format!("timed out after {limit:#}; the operation continues: {now}"))
        );
        if now != before {
            note(&now);
        }
        before = now;
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
}
