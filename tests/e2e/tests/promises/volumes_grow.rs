//! A volume grows while its shop runs: first the claims, then what later members get. No pod restarts. Where the
//! StorageClass cannot expand volumes, the shop goes on as it is and says so.

use anyhow::{Context, Result, ensure};
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::storage::v1::StorageClass;
use kube::ResourceExt;
use kube::api::{Api, Patch, PatchParams};
use serde_json::json;
use shop_api::ShopDeployment;
use shop_api::condition::DEGRADED;
use shop_e2e::fixture::with_demo_shop;
use shop_e2e::{SOON, Shop, eventually};
use std::collections::BTreeMap;

const SET: &str = "demo-payments-0";
const PODS: &str = "app.kubernetes.io/component=postgres,app.kubernetes.io/name=payments-0";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_larger_volume_restarts_nothing() {
    with_demo_shop(|demo| async move {
        let running = pods(&demo).await.expect("payments runs");
        let small = capacities(&demo).await.expect("its pods have volumes");
        let size = template(&demo).await.expect("later ones would, too");
        let gibibytes: u32 = size.trim_end_matches("Gi").parse().expect("a size such as 2Gi");
        let larger = format!("{}Gi", gibibytes + 1);
        demo.edit(json!({"postgres": {"payments": {"storage": {"size": larger}}}}))
            .await;
        if can_expand(&demo).await.expect("the claim has a StorageClass") {
            eventually(SOON, format!("all volumes have {larger}"), || async {
                let now = capacities(&demo).await?;
                let all_grew = now.iter().zip(&small).all(|(now, before)| now != before);
                ensure!(all_grew, "they have {now:?}");
                let later = template(&demo).await?;
                ensure!(later == larger, "later members get {later}");
                anyhow::Ok(())
            })
            .await;
        } else {
            demo.until_condition(DEGRADED, "True", &["allowVolumeExpansion"]).await;
        }
        assert_eq!(pods(&demo).await.expect("payments runs"), running, "a pod restarted");
        cannot_shrink(&demo).await;
    })
    .await;
}

/// Only a database can move to smaller volumes. A misspelt size is told as that alone.
async fn cannot_shrink(demo: &Shop) {
    let shops: Api<ShopDeployment> = demo.cluster.api(demo.namespace());
    let own = demo
        .cluster
        .api::<PersistentVolumeClaim>(demo.namespace())
        .get("data-demo-rabbitmq-0")
        .await
        .expect("the broker has a volume");
    demo.edit(json!({"rabbitmq": {"storage": {"size": json!(own)["spec"]["resources"]["requests"]["storage"]}}}))
        .await;
    for (size, shrinks) in [("100Mi", true), ("3Gb", false)] {
        let edit = json!({"spec": {"rabbitmq": {"storage": {"size": size}}}});
        let answer = shops
            .patch(&demo.name, &PatchParams::default(), &Patch::Merge(edit))
            .await;
        let refusal = answer.expect_err("a volume does not shrink").to_string();
        assert_eq!(refusal.contains("cannot be lowered"), shrinks, "{size}: {refusal}");
    }
}

/// Names and uids.
async fn pods(demo: &Shop) -> Result<BTreeMap<String, Option<String>>> {
    let ready = demo.ready_pods(PODS).await?;
    ensure!(!ready.is_empty(), "no pod of payments is ready");
    Ok(ready.iter().map(|pod| (pod.name_any(), pod.uid())).collect())
}

async fn claim(demo: &Shop, pod: &str) -> Result<PersistentVolumeClaim> {
    let claims: Api<PersistentVolumeClaim> = demo.cluster.api(demo.namespace());
    Ok(claims.get(&format!("data-{pod}")).await?)
}

/// Of the volumes of all pods.
async fn capacities(demo: &Shop) -> Result<Vec<String>> {
    let mut capacities = Vec::new();
    for pod in pods(demo).await?.keys() {
        let capacity = claim(demo, pod).await?.status.and_then(|status| status.capacity);
        let size = capacity.and_then(|mut capacity| capacity.remove("storage"));
        capacities.push(size.context("no capacity")?.0);
    }
    Ok(capacities)
}

/// The size that the StatefulSet gives to later members.
async fn template(demo: &Shop) -> Result<String> {
    let sets: Api<StatefulSet> = demo.cluster.api(demo.namespace());
    let templates = sets.get(SET).await?.spec.and_then(|spec| spec.volume_claim_templates);
    let claim = templates.into_iter().flatten().next().and_then(|claim| claim.spec);
    let requests = claim.and_then(|claim| claim.resources?.requests);
    let size = requests.and_then(|mut requests| requests.remove("storage"));
    Ok(size.context("no size")?.0)
}

async fn can_expand(demo: &Shop) -> Result<bool> {
    let claim = claim(demo, &format!("{SET}-0")).await?;
    let class = claim
        .spec
        .and_then(|spec| spec.storage_class_name)
        .context("no class")?;
    let classes: Api<StorageClass> = Api::all(demo.cluster.client.clone());
    Ok(classes.get(&class).await?.allow_volume_expansion == Some(true))
}
