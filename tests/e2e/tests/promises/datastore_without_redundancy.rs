//! A database with a single pod has nothing to fall back on, so its pod is not given up for a template that was never
//! seen running. It restarts when somebody asks for that.

use anyhow::ensure;
use k8s_openapi::api::apps::v1::StatefulSet;
use kube::api::{Api, DeleteParams, Patch, PatchParams};
use serde_json::json;
use shop_e2e::fixture::minutes;
use shop_e2e::waiting::not_yet;
use shop_e2e::{SOON, Shop, TIMEOUT, eventually, throughout};
use std::time::Duration;

const NOWHERE: &str = "registry.invalid/nobody/nothing:1";
const ORDERS: &str = "app.kubernetes.io/component=postgres,app.kubernetes.io/name=orders-0";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn the_only_pod_is_not_given_up_for_a_bad_image() {
    minutes(10)
        .with_shared_shop("single", json!({}), |shop| async move {
            shop.comes_up().await;
            let pod = eventually(SOON, "orders runs", || the_pod(&shop)).await;
            shop.edit(json!({"postgres": {"image": NOWHERE}})).await;
            eventually(TIMEOUT, "the status names the image", || async {
                let seen = shop.get().await?;
                let status = serde_json::to_string(&seen.status)?;
                ensure!(status.contains(NOWHERE), "{}", shop_e2e::status::summary(&seen));
                anyhow::Ok(())
            })
            .await;
            let storefront = shop.storefront().await;
            let customer = eventually(SOON, "the shop still serves", || storefront.register()).await;
            throughout(Duration::from_secs(10), "the only pod of orders runs on", || async {
                let now = the_pod(&shop).await?;
                ensure!(now == pod, "pod {pod} was given up, now {now}");
                customer.api.orders().await?;
                anyhow::Ok(())
            })
            .await;
            comes_back_as_it_was(&shop).await;
            shop.edit(json!({"postgres": {"image": null}})).await;
            shop.settles().await;
            let after = the_pod(&shop).await.expect("orders runs");
            assert_eq!(after, pod, "going back needs no restart");

            ask_for_a_restart(&shop).await;
            eventually(TIMEOUT, "orders has a new pod", || async {
                ensure!(the_pod(&shop).await? != pod, "still the old one");
                anyhow::Ok(())
            })
            .await;
            eventually(SOON, "the shop serves again", || customer.api.orders()).await;
        })
        .await;
}

/// A StatefulSet that is deleted while the bad image waits; its pod runs on.
async fn comes_back_as_it_was(shop: &Shop) {
    let sets: Api<StatefulSet> = shop.cluster.api(shop.namespace());
    let name = format!("{}-orders-0", shop.name);
    let before = sets.get(&name).await.expect("it exists");
    sets.delete(&name, &DeleteParams::orphan())
        .await
        .expect("it can be deleted");
    let after = eventually(SOON, "the StatefulSet is made again", || async {
        let now = sets.get(&name).await?;
        ensure!(now.metadata.uid != before.metadata.uid, "still the old one");
        anyhow::Ok(now)
    })
    .await;
    let [before, after] = [before, after].map(|set| set.spec.and_then(|spec| spec.template.spec));
    assert_eq!(after, before);
}

/// As `kubectl rollout restart` does.
async fn ask_for_a_restart(shop: &Shop) {
    let sets: Api<StatefulSet> = shop.cluster.api(shop.namespace());
    let asked = json!({"kubectl.kubernetes.io/restartedAt": "2025-11-24T16:00:00Z"});
    let patch = Patch::Strategic(json!({"spec": {"template": {"metadata": {"annotations": asked}}}}));
    let manager = PatchParams {
        field_manager: Some("kubectl-rollout".into()),
        ..PatchParams::default()
    };
    let patched = sets.patch(&format!("{}-orders-0", shop.name), &manager, &patch).await;
    patched.expect("the StatefulSet can be edited");
}

/// The identity of the ready pod of orders.
async fn the_pod(shop: &Shop) -> anyhow::Result<String> {
    let pod = shop
        .ready_pods(ORDERS)
        .await?
        .into_iter()
        .next()
        .ok_or_else(|| not_yet("no pod of orders is ready"))?;
    Ok(pod.metadata.uid.unwrap_or_default())
}
