//! A new release reaches a shop in its maintenance windows only, and `helm rollback` takes it back.

use anyhow::{Result, ensure};
use futures::FutureExt;
use serde_json::{Value, json};
use shop_api::condition::RECONCILING;
use shop_e2e::fixture::alone;
use shop_e2e::operator::Operator;
use shop_e2e::{Shop, TIMEOUT, eventually};
use std::panic::{AssertUnwindSafe, resume_unwind};
use std::time::Duration;

const DAY: Duration = Duration::from_secs(24 * 60 * 60);

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_new_release_waits_for_the_maintenance_window() {
    alone()
        .with_demo_shop(|demo| async move {
            demo.edit(json!({"maintenanceWindows": [in_three_days()]})).await;
            demo.settles().await;
            let old = version(&demo).await.expect("the shop has a version");
            let operator = Operator::of(&demo.cluster).await;
            // Another release, for which no pod restarts.
            operator.upgrade_with("images.unused=registry.invalid/none:1").await;
            let upgraded = AssertUnwindSafe(waits_and_is_upgraded(&demo, &old))
                .catch_unwind()
                .await;
            operator.roll_back().await;
            if let Err(panic) = upgraded {
                resume_unwind(panic);
            }
            eventually(TIMEOUT, "the release before is back", || async {
                let now = version(&demo).await?;
                ensure!(now == old, "{now} instead of {old}");
                anyhow::Ok(())
            })
            .await;
        })
        .await;
}

async fn waits_and_is_upgraded(shop: &Shop, old: &str) {
    let pending = ["UpgradePending"];
    let told = shop.until_condition(RECONCILING, "False", &pending).await;
    assert!(told.message.contains("maintenance window"), "{}", told.message);
    assert_eq!(version(shop).await.expect("a version"), old);
    shop.edit(json!({"maintenanceWindows": null})).await;
    eventually(TIMEOUT, "the shop runs the new release", || async {
        let now = version(shop).await?;
        ensure!(now != old, "still {now}");
        anyhow::Ok(())
    })
    .await;
}

fn in_three_days() -> Value {
    let day = (jiff::Timestamp::now() + 3 * DAY).strftime("%a").to_string();
    json!({"days": [day], "start": "00:00", "duration": "1h"})
}

/// The release that all of it runs.
async fn version(shop: &Shop) -> Result<String> {
    let status = shop.get().await?.status.unwrap_or_default();
    ensure!(status.upgrading_to.is_none(), "on the way to {:?}", status.upgrading_to);
    Ok(status.version)
}
