//! Each of the sections `inventory`, `content` and `analytics` of `spec.postgres` gives a shop one more database, and cannot
//! be removed afterwards.

use anyhow::Context;
use k8s_openapi::api::apps::v1::StatefulSet;
use kube::api::{Patch, PatchParams};
use serde_json::json;
use shop_api::ShopDeployment;
use shop_api::condition::VALID;
use shop_contract::database::{ANALYTICS, CONTENT, INVENTORY};
use shop_e2e::control_plane::with_tiny_shop;
use shop_e2e::{SOON, eventually};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs etcd and the Kubernetes API server; run ./shop test --step api-server"]
async fn the_section_can_be_removed_only_until_the_operator_has_accepted_it() {
    with_tiny_shop("stock-database", json!({}), |shop| async move {
        shop.create().await;
        shop.until_condition(VALID, "True", &[]).await;
        let sets = shop.cluster.api::<StatefulSet>(shop.namespace());
        let shops = shop.cluster.api::<ShopDeployment>(shop.namespace());
        for (database, section, last_shard, transfer) in [
            (INVENTORY, json!({"shards": 2}), 1, "stockTransfer"),
            (CONTENT, json!({"shards": 2}), 1, "contentTransfer"),
            (ANALYTICS, json!({}), 0, "analyticsTransfer"),
        ] {
            let removal = json!({"postgres": {database: null}});
            let refused_by_operator = json!({"parameters": {"work_mem": "plenty"}});
            shop.edit(json!({"postgres": {database: refused_by_operator}})).await;
            shop.until_condition(VALID, "False", &["work_mem"]).await;
            shop.edit(removal.clone()).await;
            shop.until_condition(VALID, "True", &[]).await;

            shop.edit(json!({"postgres": {database: section}})).await;
            eventually(SOON, format!("the database {database} is created"), || async {
                sets.get(&format!("tiny-{database}-{last_shard}")).await?;
                shop.in_use(&format!("{database}-password")).await?;
                let status = json!(shop.get().await?.status);
                status.get(transfer).map(drop).context("no transfer is reported")
            })
            .await;
            for change in [removal, json!({"postgres": null})] {
                let patch = Patch::Merge(json!({"spec": change}));
                let answer = shops.patch(&shop.name, &PatchParams::default(), &patch).await;
                let message = answer.expect_err("the removal is refused").to_string();
                let names_it = message.contains(&format!("spec.postgres.{database}"));
                assert!(names_it && message.contains("cannot be removed"), "{message}");
            }
        }
    })
    .await;
}
