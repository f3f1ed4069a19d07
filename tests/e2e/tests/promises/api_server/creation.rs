//! How far the creation of a tiny shop gets without nodes. The operator creates everything except the Deployments of
//! the services, which wait until the datastores are ready.

use anyhow::ensure;
use kube::ResourceExt;
use shop_e2e::{SOON, Shop, eventually};

const POD_PREFIXES: [&str; 9] = [
    "tiny-catalog-0-0",
    "tiny-catalog-0-pooler-",
    "tiny-gateway-",
    "tiny-orders-0-0",
    "tiny-orders-0-pooler-",
    "tiny-payments-0-0",
    "tiny-payments-0-pooler-",
    "tiny-rabbitmq-0",
    "tiny-redis-0",
];

/// Waits until every workload has a pod and the status records the shard map. Until the status does, the operator
/// cannot rebuild a lost shard map without querying the databases.
pub async fn wait_for_objects(shop: &Shop) {
    eventually(SOON, "the shop's objects exist", || async {
        let pods = shop.pods("").await?;
        let has_pod = |prefix: &str| pods.iter().any(|pod| pod.name_any().starts_with(prefix));
        let missing: Vec<&str> = POD_PREFIXES.into_iter().filter(|prefix| !has_pod(prefix)).collect();
        ensure!(missing.is_empty(), "these pods are missing: {missing:?}");
        let status = shop.get().await?.status.unwrap_or_default();
        ensure!(status.shard_map_generation.is_some(), "the status has no shard map yet");
        anyhow::Ok(())
    })
    .await;
}
