//! The section `spec.postgres.inventory` gives a shop one more database, and cannot be removed afterwards.

use anyhow::Context;
use k8s_openapi::api::apps::v1::StatefulSet;
use kube::api::{Patch, PatchParams};
use serde_json::json;
use shop_api::ShopDeployment;
use shop_api::condition::VALID;
use shop_e2e::control_plane::with_tiny_shop;
use shop_e2e::{SOON, eventually};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs etcd and the Kubernetes API server; run ./shop test --step api-server"]
async fn the_section_can_be_removed_only_until_the_operator_has_accepted_it() {
    with_tiny_shop("stock-database", json!({}), |shop| async move {
        shop.create().await;
        shop.until_condition(VALID, "True", &[]).await;
        let removal = json!({"postgres": {"inventory": null}});
        let refused_by_operator = json!({"parameters": {"work_mem": "plenty"}});
        shop.edit(json!({"postgres": {"inventory": refused_by_operator}})).await;
        shop.until_condition(VALID, "False", &["work_mem"]).await;
        shop.edit(removal.clone()).await;
        shop.until_condition(VALID, "True", &[]).await;

        shop.edit(json!({"postgres": {"inventory": {"shards": 2}}})).await;
        let sets = shop.cluster.api::<StatefulSet>(shop.namespace());
        eventually(SOON, "the database is created", || async {
            sets.get("tiny-inventory-1").await?;
            shop.in_use("inventory-password").await?;
            let status = shop.get().await?.status;
            status
                .and_then(|it| it.stock_transfer)
                .context("no transfer is reported")
        })
        .await;
        let shops = shop.cluster.api::<ShopDeployment>(shop.namespace());
        for change in [removal, json!({"postgres": null})] {
            let patch = Patch::Merge(json!({"spec": change}));
            let answer = shops.patch(&shop.name, &PatchParams::default(), &patch).await;
            let message = answer.expect_err("the removal is refused").to_string();
            assert!(message.contains("cannot be removed"), "{message}");
        }
    })
    .await;
}
