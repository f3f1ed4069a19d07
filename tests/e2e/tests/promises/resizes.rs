//! Redis gains a shard and RabbitMQ two nodes, and both part with them again. Every order placed meanwhile is confirmed.

use anyhow::{Result, ensure};
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use kube::Api;
use serde_json::{Value, json};
use shop_e2e::fixture::minutes;
use shop_e2e::rabbitmq::RabbitMq;
use shop_e2e::{SOON, Shop, TIMEOUT, eventually};
use std::time::Instant;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn cache_and_broker_grow_and_shrink_while_orders_are_placed() {
    minutes(25)
        .with_tiny_shop("resizes", spec(3, 1), |shop| async move {
            shop.comes_up().await;
            let storefront = shop.storefront().await;
            let customer = eventually(SOON, "a customer registers", || storefront.register()).await;
            for (shards, nodes) in [(4, 3), (3, 1)] {
                shop.edit(spec(shards, nodes)).await;
                let begun = Instant::now();
                loop {
                    let resized = is_resized(&shop, shards, nodes).await;
                    let order = eventually(SOON, "an order is placed", || customer.buy()).await;
                    eventually(SOON, "it is confirmed", || customer.sees_confirmed(order.id)).await;
                    match resized {
                        Ok(()) => break,
                        Err(state) => assert!(begun.elapsed() < TIMEOUT, "{state:#}"),
                    }
                }
            }
        })
        .await;
}

fn spec(shards: usize, nodes: usize) -> Value {
    json!({"services": null, "redis": {"shards": shards}, "rabbitmq": {"nodes": nodes}})
}

async fn is_resized(shop: &Shop, shards: usize, nodes: usize) -> Result<()> {
    shop.is_settled().await?;
    let claims: Api<PersistentVolumeClaim> = shop.cluster.api(shop.namespace());
    for (component, wanted) in [("redis", shards), ("rabbitmq", nodes)] {
        let selector = format!("app.kubernetes.io/component={component}");
        let ready = shop.ready_pods(&selector).await?.len();
        ensure!(ready == wanted, "{component} has {ready} of {wanted} pods");
        let next = format!("data-{}-{component}-{wanted}", shop.name);
        ensure!(claims.get_opt(&next).await?.is_none(), "volume {next} is left");
    }
    RabbitMq::of(shop).await?.has_replicas(nodes).await
}
