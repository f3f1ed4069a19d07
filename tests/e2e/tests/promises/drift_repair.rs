//! The operator recreates the deleted objects and queues of a running shop, and the shop confirms orders afterwards.

use anyhow::ensure;
use k8s_openapi::api::apps::v1::{Deployment, StatefulSet};
use k8s_openapi::api::core::v1::{ConfigMap, Service};
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use kube::api::{Api, ApiResource, DeleteParams, DynamicObject};
use shop_contract::event::ORDER_WORK;
use shop_e2e::fixture::with_demo_shop;
use shop_e2e::pod::run;
use shop_e2e::rabbitmq::{RABBITMQ, RabbitMq};
use shop_e2e::{SOON, Shop, TIMEOUT, eventually};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn deleted_children_come_back() {
    with_demo_shop(|demo| async move {
        let broker = RabbitMq::of(&demo).await.expect("the management interface");
        broker
            .has_queue(ORDER_WORK.name)
            .await
            .expect("the queue is there before");
        // Without it no replica of a new queue lives long.
        for pod in demo.pod_names(RABBITMQ).await {
            let end = "ok = supervisor:terminate_child(rabbit_sup, rabbit_fifo_dlx_sup).";
            // The node may still be starting after another promise.
            let command = ["rabbitmqctl", "eval", end];
            eventually(TIMEOUT, "the supervisor of dead letters is ended", || {
                run(&demo, &pod, &command)
            })
            .await;
        }
        // First, because the operator looks into the broker only now and then.
        broker.delete_queue(ORDER_WORK.name).await.expect("it can be deleted");
        for (kind, name) in [
            (ApiResource::erase::<Service>(&()), "demo-product"),
            (ApiResource::erase::<ConfigMap>(&()), "demo-shard-map"),
            (ApiResource::erase::<Deployment>(&()), "demo-order-work"),
            (ApiResource::erase::<Deployment>(&()), "demo-payment-work"),
            (ApiResource::erase::<PodDisruptionBudget>(&()), "demo-redis"),
            (ApiResource::erase::<StatefulSet>(&()), "demo-payments-0"),
        ] {
            comes_back(&demo, &kind, name).await;
        }
        eventually(TIMEOUT, "the queue is there again", || {
            broker.has_queue(ORDER_WORK.name)
        })
        .await;
        let storefront = demo.storefront().await;
        let customer = eventually(SOON, "a customer registers", || storefront.register()).await;
        let order = eventually(SOON, "an order is placed", || customer.buy()).await;
        eventually(TIMEOUT, "workers confirm it", || customer.sees_confirmed(order.id)).await;
    })
    .await;
}

/// Deletes an object, and waits until the operator has recreated it with the same owners.
pub async fn comes_back(shop: &Shop, kind: &ApiResource, name: &str) {
    let api: Api<DynamicObject> = Api::namespaced_with(shop.cluster.client.clone(), shop.namespace(), kind);
    let before = api
        .get(name)
        .await
        .unwrap_or_else(|error| panic!("{}/{name} is there: {error}", kind.kind));
    api.delete(name, &DeleteParams::background())
        .await
        .expect("it can be deleted");
    eventually(SOON, format!("{}/{name} is recreated", kind.kind), || async {
        let now = api.get(name).await?;
        ensure!(now.metadata.uid != before.metadata.uid, "still the old one");
        ensure!(
            now.metadata.owner_references == before.metadata.owner_references,
            "other owner: {:?}",
            now.metadata.owner_references
        );
        anyhow::Ok(())
    })
    .await;
}
