//! A rehearsal says so when the archive is damaged, passes after a new backup, and leaves nothing behind.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

use anyhow::ensure;
use jiff::Timestamp;
use k8s_openapi::api::core::v1::{PersistentVolumeClaim, Secret};
use serde_json::json;
use shop_e2e::backup::{self, KEY, next_point, put_secret};
use shop_e2e::fixture::minutes;
use shop_e2e::operator::Operator;
use shop_e2e::{Shop, TIMEOUT, eventually, pod};

const COPIES: &str = "shop-system-rehearsals";
/// Its last two files of WAL keep their names.
const DAMAGE: &str =
    "for file in $(shop-sentinel backup pgbackrest repo-ls --recurse archive/payments-0 | grep zst | tail -n 2); do
    head -c 4096 /dev/urandom | shop-sentinel backup pgbackrest repo-put --raw archive/payments-0/$file; done";

async fn rehearse(shop: Shop) {
    let drill = ["drill", "run", "restore", "--watch", "--bound=8m"];
    next_point(&shop, Timestamp::UNIX_EPOCH).await;
    pod::run(&shop, "tiny-payments-0-0", &["sh", "-c", DAMAGE])
        .await
        .unwrap();
    let failed = shop.plugin(&drill).await.unwrap_err().to_string();
    assert!(failed.contains("payments: the archive is damaged"), "{failed}");
    shop.until_condition("Recoverable", "False", &["RehearsalFailed"]).await;

    let asked = Timestamp::now();
    shop.plugin(&["backup", "now"]).await.unwrap();
    eventually(TIMEOUT, "all have a new backup", || async {
        let last = shop
            .get()
            .await?
            .status
            .and_then(|it| it.backup?.last_backup?.parse().ok());
        ensure!(last > Some(asked));
        Ok(())
    })
    .await;
    next_point(&shop, Timestamp::now()).await;
    eprintln!("{failed}\n{}", shop.plugin(&drill).await.unwrap());
    shop.until_condition("Recoverable", "False", &["verified by a restore test at"])
        .await;
    eventually(TIMEOUT, "the copy is gone", || async {
        let claims = shop
            .cluster
            .api::<PersistentVolumeClaim>(COPIES)
            .list(&Default::default())
            .await?;
        let secrets = shop.cluster.api::<Secret>(COPIES).list(&Default::default()).await?;
        ensure!(claims.items.len() + secrets.items.len() == 0);
        Ok(())
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn damage_is_found() {
    let test = async |shop: Shop| {
        put_secret(&shop, json!({}), KEY).await;
        shop.comes_up().await;
        let operator = Operator::of(&shop.cluster).await;
        operator
            .upgrade_with(&format!("drills.shops={{default/demo,{}/tiny}}", shop.namespace()))
            .await;
        // The chart must not keep a namespace that is gone.
        let rehearsed = tokio::spawn(shop_e2e::waiting::within(3 * TIMEOUT, rehearse(shop))).await;
        operator.roll_back().await;
        rehearsed.unwrap();
    };
    minutes(30).with_tiny_shop("rehearsed", backup::spec(), test).await;
}
