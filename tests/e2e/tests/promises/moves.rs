//! Databases move while customers buy, also when whoever takes part is killed. See docs/moves.md.

#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

use anyhow::{Context, Result, ensure};
use k8s_openapi::api::core::v1::{ConfigMap, PersistentVolumeClaim};
use serde_json::{Value, json};
use shop_api::moves::{MoveStatus, Phase, REPORT_FILE, Report};
use shop_e2e::customers::under_load;
use shop_e2e::fixture::minutes;
use shop_e2e::merchant::Merchant;
use shop_e2e::operator::Operator;
use shop_e2e::spec::all_databases;
use shop_e2e::{SOON, Shop, TIMEOUT, eventually, fault, postgres};
use std::time::Duration;
use tokio::time::sleep;

/// Until only so many volumes of databases are left.
pub async fn complete(shop: &Shop, postgres: Value, volumes: usize) {
    shop.edit(json!({"postgres": postgres})).await;
    eventually(2 * TIMEOUT, "all have moved", || async {
        sleep(Duration::from_secs(1)).await;
        let moves = shop.is_settled().await?.status.unwrap().moves;
        ensure!(moves.iter().all(|it| it.phase == Phase::Completed), "{moves:?}");
        let own = kube::api::ListParams::default().labels("app.kubernetes.io/component=postgres");
        let left = shop
            .cluster
            .api::<PersistentVolumeClaim>(shop.namespace())
            .list(&own)
            .await?
            .items
            .len();
        ensure!(left == volumes, "{left} volumes");
        Ok(())
    })
    .await;
    eprintln!("{}", shop.plugin(&["moves"]).await.unwrap());
}

/// The version changes only on a cluster that was started with `SHOP_POSTGRES_18=1`.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn shards_version_and_volumes_change_and_no_checkout_fails() {
    let next = if std::env::var_os("SHOP_POSTGRES_18").is_some() {
        18
    } else {
        17
    };
    let test = async |shop: Shop| {
        let work = async {
            shop.edit(json!({"postgres": {"orders": {"shards": 9}}})).await;
            shop.until_condition("Stalled", "True", &["between 1 and 8"]).await;
            for (shards, version) in [(4, next), (2, 17)] {
                let postgres = json!({"orders": {"shards": shards}, "catalog": {"version": version}, "payments": {"storage": {"size": "768Mi"}}});
                complete(&shop, postgres, shards + 2).await;
                assert!(
                    shop.sql("catalog", "show server_version")
                        .await
                        .starts_with(&version.to_string())
                );
            }
        };
        assert_eq!(under_load(&shop, 8, work).await, [""; 0]);
    };
    let spec = json!({"services": null, "postgres": {"orders": {"shards": 2}, "moves": {"undoWindow": "2m"}}});
    minutes(30).with_tiny_shop("moves", spec, test).await;
}

/// The content is split and merged along with the stock, and `analytics` moves to new servers meanwhile.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn the_stock_is_split_and_merged_and_no_checkout_fails() {
    let test = async |shop: Shop| {
        let work = async {
            let written = Merchant::of(&shop).await.writes_a_product().await;
            postgres::short_transfers_complete(&shop).await;
            postgres::content_completes(&shop).await;
            written.leaves_the_catalogue(&shop).await;
            for (revision, shards) in [(1, 2), (2, 1)] {
                let sharded = json!({"shards": shards});
                let change = json!({"inventory": sharded, "content": sharded, "analytics": {"revision": revision}});
                complete(&shop, change, 2 * shards + 4).await;
                Merchant::of(&shop).await.sees(&written).await;
            }
        };
        assert_eq!(under_load(&shop, 4, Box::pin(work)).await, [""; 0]);
    };
    let mut spec = json!({"services": null, "postgres": all_databases(1)});
    spec["postgres"]["moves"] = json!({"undoWindow": "2m"});
    minutes(40).with_tiny_shop("moves-stock", spec, test).await;
}

/// By the mover itself: the operator may be away.
async fn progress(shop: &Shop) -> Result<MoveStatus> {
    let files = shop
        .cluster
        .api::<ConfigMap>(shop.namespace())
        .get("tiny-orders-mover")
        .await?
        .data
        .unwrap_or_default();
    Ok(serde_json::from_str::<Report>(files.get(REPORT_FILE).context("no report")?)?.status)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn whoever_is_killed_in_whatever_phase_nothing_is_lost() {
    let test = async |shop: Shop| {
        let work = async {
            let phases = [Phase::Copying, Phase::Verifying, Phase::Switching, Phase::Switched];
            let victims = ["orders-mover", "orders-0,role=primary", "orders-2,role=primary"];
            let mut cases = Vec::from_iter(phases.into_iter().flat_map(|phase| victims.map(|it| (phase, it))));
            let (operator, mut last) = (Operator::of(&shop.cluster).await, MoveStatus::default());
            shop.edit(json!({"postgres": {"orders": {"shards": 2}}})).await;
            while !cases.is_empty() {
                sleep(Duration::from_millis(100)).await;
                let now = eventually(SOON, "the mover reports", || progress(&shop)).await;
                if now.is_stuck || (std::mem::replace(&mut last, now.clone()) == now && now.phase != Phase::Switched) {
                    continue;
                }
                if let Some(position) = cases.iter().position(|it| it.0 == now.phase) {
                    let (phase, victim) = cases.remove(position);
                    let pods = shop.pod_names(&format!("app.kubernetes.io/name={victim}")).await;
                    eprintln!("{:.0} {phase:?}: {pods:?} are killed", jiff::Timestamp::now());
                    fault::kill(&shop.cluster, shop.namespace(), &pods).await;
                    if victim == victims[0] {
                        operator.kill().await;
                    }
                    sleep(Duration::from_secs(8)).await;
                } else if now.phase == Phase::Switched {
                    // There and back, and with a new copy, until each case has come.
                    let (shards, follower) = if now.is_switched {
                        (1, "orders-0")
                    } else {
                        (2, "orders-2")
                    };
                    if cases.iter().any(|it| it.0 == Phase::Copying) {
                        shop.sql(follower, "drop table if exists carts").await;
                    }
                    shop.edit(json!({"postgres": {"orders": {"shards": shards}}})).await;
                }
            }
            complete(
                &shop,
                json!({"orders": {"shards": 2}, "moves": {"undoWindow": "2m"}}),
                6,
            )
            .await;
        };
        under_load(&shop, 8, work).await;
    };
    let spec = json!({"services": null, "postgres": {"orders": {"replicas": 1}, "moves": {"maxPause": "2s"}}});
    minutes(40).with_tiny_shop("moves-killed", spec, test).await;
}
