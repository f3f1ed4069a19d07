//! An image that does not exist, or a pod that no node can take, never takes a running shop down: the old pods go on,
//! databases also when they are lost meanwhile; a condition says why the new ones do not start, and putting the spec
//! right is enough: every test on the demo shop ends with that, and with an order.

use anyhow::ensure;
use k8s_openapi::api::core::v1::{LimitRange, Pod};
use kube::ResourceExt;
use kube::api::{Api, DeleteParams, Patch, PatchParams};
use serde_json::{Value, json};
use shop_api::condition::VALID;
use shop_e2e::fixture::minutes;
use shop_e2e::status::summary;
use shop_e2e::{Customer, SOON, Shop, TIMEOUT, eventually, throughout};
use std::time::Duration;

const NOWHERE: &str = "registry.invalid/nobody/nothing:1";
const NO_ROOM: &str = "cannot be scheduled";
/// No order is placed without the first, and none is paid without the second.
const DATABASES: &str = "app.kubernetes.io/component=postgres,app.kubernetes.io/name in (catalog-0,payments-0)";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn services_that_cannot_start() {
    minutes(8)
        .with_demo_shop(|demo| async move {
            let customer = customer_of(&demo).await;
            demo.edit(json!({"services": {"order": {"image": NOWHERE}, "product": requesting(Some("400"))}}))
                .await;
            is_explained(&demo, NOWHERE).await;
            is_explained(&demo, NO_ROOM).await;
            keeps_taking_orders(&customer).await;
        })
        .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn databases_that_cannot_start() {
    minutes(8)
        .with_demo_shop(|demo| async move {
            let customer = customer_of(&demo).await;
            demo.edit(json!({"postgres": {"orders": requesting(Some("400"))}}))
                .await;
            is_explained(&demo, NO_ROOM).await;
            keeps_taking_orders(&customer).await;
            // It refuses a preflight pod that requests nothing.
            let ranges: Api<LimitRange> = demo.cluster.api(demo.namespace());
            let least = json!({"type": "Container", "min": {"cpu": "1m", "memory": "1Mi"}});
            let range = json!({"metadata": {"name": "least"}, "spec": {"limits": [least]}});
            let range: LimitRange = serde_json::from_value(range).expect("a LimitRange");
            let (as_test, range) = (PatchParams::apply("promise"), Patch::Apply(&range));
            ranges.patch("least", &as_test, &range).await.expect("it is created");
            demo.edit(json!({"postgres": {"orders": requesting(None), "image": NOWHERE}}))
                .await;
            is_explained(&demo, NOWHERE).await;
            let deleted = ranges.delete("least", &DeleteParams::default()).await;
            deleted.expect("it is deleted");
            keeps_taking_orders(&customer).await;
            come_back(&demo, DATABASES).await;
            let order = eventually(SOON, "an order is taken again", || customer.buy()).await;
            eventually(SOON, "it is paid", || customer.sees_confirmed(order.id)).await;
        })
        .await;
}

async fn customer_of(demo: &Shop) -> Customer {
    let storefront = demo.storefront().await;
    eventually(SOON, "a customer registers", || storefront.register()).await
}

/// A section of the spec with so many cores for each pod; `None`: as many as before.
fn requesting(cores: Option<&str>) -> Value {
    json!({"resources": {"requests": {"cpu": cores}}})
}

/// Deletes pods and waits until as many others are ready.
async fn come_back(shop: &Shop, selector: &str) {
    let before = shop.pods(selector).await.expect("pods can be listed");
    let pods: Api<Pod> = shop.cluster.api(shop.namespace());
    for pod in &before {
        let deleted = pods.delete(&pod.name_any(), &DeleteParams::default()).await;
        deleted.expect("a pod can be deleted");
    }
    eventually(TIMEOUT, "the deleted pods come back", || async {
        let ready = shop.ready_pods(selector).await?;
        let is_new = |pod: &&Pod| before.iter().all(|old| old.uid() != pod.uid());
        let back = ready.iter().filter(is_new).count();
        ensure!(back > 0 && back == before.len(), "{back} of {}", before.len());
        anyhow::Ok(())
    })
    .await;
}

/// The status says so, apart from `Valid`.
async fn is_explained(shop: &Shop, words: &str) {
    eventually(TIMEOUT, format!("the status tells of {words:?}"), || async {
        let seen = shop.get().await?;
        let status = seen.status.iter();
        let conditions = status.clone().flat_map(|status| &status.conditions);
        let conditions = conditions.filter(|one| one.kind != VALID).map(|one| &one.message);
        let components = status.flat_map(|status| &status.components).map(|one| &one.message);
        let told = conditions.chain(components).any(|message| message.contains(words));
        ensure!(told, "{}", summary(&seen));
        anyhow::Ok(())
    })
    .await;
}

/// A failed order may be tried once more: a planned switchover pauses writes for about a second, and a busy machine
/// drops a connection now and then. Two failures in a row are an outage.
async fn keeps_taking_orders(customer: &Customer) {
    throughout(Duration::from_secs(10), "the shop takes orders", || async {
        let first = customer.buy().await;
        if first.is_err() {
            tokio::time::sleep(Duration::from_secs(3)).await;
            customer.buy().await?;
        }
        anyhow::Ok(())
    })
    .await;
}
