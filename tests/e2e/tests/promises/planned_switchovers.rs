//! No acknowledged order is lost when a shard's nodes are drained one after the other, nor when a change of the spec
//! restarts or removes its servers: first a member takes over that has every commit a customer was told of. What
//! happens when a primary dies is promised in `consistency_under_faults`.

use k8s_openapi::api::core::v1::Pod;
use kube::api::{Api, EvictParams};
use serde_json::json;
use shop_api::status::ShardStatus;
use shop_client::payment_token::PAYS;
use shop_e2e::catalogue::PRODUCT;
use shop_e2e::customers::BackgroundOrders;
use shop_e2e::fixture::{minutes, with_demo_shop};
use shop_e2e::{Customer, SOON, Shop, TIMEOUT, eventually, fault, postgres};
use uuid::Uuid;

const REDIS: &str = "app.kubernetes.io/component=redis";
const SHARD_0: &str = "app.kubernetes.io/component=postgres,app.kubernetes.io/name=orders-0";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn two_drains_in_a_row() {
    with_demo_shop(|demo| async move {
        let customer = customer_of_shard_0(&demo).await;
        let (old, standby) = primary_and_standby(&demo).await;
        let acknowledged = while_ordering(&customer, async {
            evict(&demo, &standby).await;
            evict(&demo, &old).await;
            // Were the primary let go too early, nobody could lead before it is back itself.
            eventually(SOON, format!("{standby} has taken over"), || leads(&demo, &standby)).await;
        })
        .await;
        are_all_there(&demo, &acknowledged).await;
    })
    .await;
}

/// As a drain does: asks again while the disruption budget refuses.
async fn evict(shop: &Shop, pod: &str) {
    let pods: Api<Pod> = shop.cluster.api(shop.namespace());
    let params = EvictParams::default();
    eventually(TIMEOUT, format!("{pod} is evicted"), || pods.evict(pod, &params)).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn changes_that_restart_and_remove_servers() {
    let change = json!({"postgres": {"orders": {"replicas": 1}}, "redis": {"replicas": 1}});
    minutes(12)
        .with_shared_shop("changed-servers", change, |shop| async move {
            shop.comes_up().await;
            let customer = customer_of_shard_0(&shop).await;
            let acknowledged = while_ordering(&customer, async {
                every_pod_restarts(&shop).await;
                half_of_the_servers_go(&shop).await;
            })
            .await;
            are_all_there(&shop, &acknowledged).await;
            let order = eventually(SOON, "another order is placed", || customer.buy()).await;
            eventually(SOON, "it is confirmed", || customer.sees_confirmed(order.id)).await;
        })
        .await;
}

/// Leaves primaries among the servers with the higher numbers, which are the first to go.
async fn every_pod_restarts(shop: &Shop) {
    let (_, standby) = primary_and_standby(shop).await;
    // Redis fails over by itself, within seconds.
    let first = format!("{}-redis-0", shop.name);
    let outage = fault::take_down(&shop.cluster, shop.namespace(), &[first]).await;
    let limits = json!({"limits": {"memory": "1100Mi"}});
    shop.edit(json!({"postgres": {"orders": {"resources": limits}}})).await;
    eventually(TIMEOUT, "the primary is switched over before its restart", || {
        leads(shop, &standby)
    })
    .await;
    outage.end().await;
    shop.settles().await;
}

async fn half_of_the_servers_go(shop: &Shop) {
    shop.edit(json!({"postgres": {"orders": {"replicas": 0}}, "redis": {"replicas": 0}}))
        .await;
    let first = format!("{}-orders-0-0", shop.name);
    eventually(TIMEOUT, "one server of orders and three of redis are left", || async {
        let (orders, redis) = (shop.pod_names(SHARD_0).await, shop.pods(REDIS).await?.len());
        // By name: one that is restarted before the other goes is gone for a moment too.
        anyhow::ensure!(
            orders == [first.as_str()] && redis == 3,
            "{orders:?} and {redis} of redis"
        );
        anyhow::Ok(())
    })
    .await;
    shop.settles().await;
    // It may restart once more: without a standby it need not have a node of its own.
    eventually(SOON, "the server that is left is the primary", || leads(shop, &first)).await;
}

/// Registers customers until one lies in shard 0, which has a standby.
async fn customer_of_shard_0(shop: &Shop) -> Customer {
    let storefront = shop.storefront().await;
    eventually(SOON, "a customer of shard 0 orders", || async {
        let customer = storefront.register().await?;
        let order = customer.buy().await?;
        anyhow::ensure!(
            order.shard == 0,
            "customer {} lies in shard {}",
            customer.id,
            order.shard
        );
        anyhow::Ok(customer)
    })
    .await
}

async fn shard_0(shop: &Shop) -> anyhow::Result<ShardStatus> {
    let seen = shop.get().await?;
    let components = seen.status.map(|status| status.components).unwrap_or_default();
    let orders = components.into_iter().find(|one| one.name == "postgres/orders");
    let shard = orders.and_then(|orders| orders.shards.into_iter().next());
    shard.ok_or_else(|| anyhow::anyhow!("the status lists no shard of orders"))
}

/// Of shard 0, once they are in sync.
async fn primary_and_standby(shop: &Shop) -> (String, String) {
    let primary = eventually(SOON, "shard 0 has a primary and a standby in sync", || async {
        let shard = shard_0(shop).await?;
        anyhow::ensure!(shard.in_sync > 0, "{shard:?}");
        shard.primary.ok_or_else(|| anyhow::anyhow!("no primary"))
    })
    .await;
    let standby = shop.pod_names(SHARD_0).await.into_iter().find(|pod| *pod != primary);
    (primary, standby.expect("a standby"))
}

/// `Ok` while this pod is the primary of shard 0.
async fn leads(shop: &Shop, pod: &str) -> anyhow::Result<()> {
    let primary = shard_0(shop).await?.primary;
    anyhow::ensure!(primary.as_deref() == Some(pod), "the primary is {primary:?}");
    Ok(())
}

/// Orders one after the other until `act` is done; returns every order the shop acknowledged. Failures are allowed:
/// what counts is that an answer, once given, holds.
async fn while_ordering(customer: &Customer, act: impl Future<Output = ()>) -> Vec<Uuid> {
    let orders = BackgroundOrders::start(std::slice::from_ref(customer), PRODUCT, |_| PAYS);
    act.await;
    let acknowledged = orders.stop().await;
    assert!(
        acknowledged.len() > 10,
        "only {} orders were acknowledged",
        acknowledged.len()
    );
    acknowledged
}

async fn are_all_there(shop: &Shop, acknowledged: &[Uuid]) {
    let missing = eventually(SOON, "SQL in shard 0", || {
        postgres::orders_missing(shop, 0, acknowledged)
    })
    .await;
    let count = acknowledged.len();
    assert!(
        missing.is_empty(),
        "of {count} acknowledged orders shard 0 lost {missing:?}"
    );
}
