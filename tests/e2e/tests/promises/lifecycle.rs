//! One shop goes through a node drain, the loss of a node, the transfers of its payments and its stock, a password
//! rotation, scaling and online resharding while a customer keeps ordering.
//! It confirms a new order after each step, and an audit of all orders follows.
//!
//! Most of its components are single instances, so checkouts may fail during a step. The soak tests check that a
//! redundant shop fails none.

use std::io::Write;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use kube::ResourceExt;
use serde_json::json;
use shop_api::condition::REDUNDANT;
use shop_client::payment_token::PAYS;
use shop_contract::database::ORDERS;
use shop_e2e::catalogue::{PRODUCT, add_product};
use shop_e2e::customers::under_load;
use shop_e2e::fixture::{Exclusive, minutes};
use shop_e2e::{SOON, Shop, TIMEOUT, eventually, node, postgres};
use tokio::time::sleep;
use uuid::Uuid;

use crate::moves;

const SHARD: &str = "app.kubernetes.io/component=postgres,app.kubernetes.io/name=orders-0";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn no_order_is_lost_from_drain_to_resharding() {
    let test = async |shop: Shop, exclusive: Exclusive| {
        let work = async {
            step(&shop, "drain", drain_the_primary(&shop)).await;
            step(&shop, "lost node", lose_the_primary(&shop)).await;
            let _shared = exclusive.share();
            step(&shop, "transfers", postgres::transfer_payments_and_stock(&shop)).await;
            step(&shop, "password rotation", rotate_passwords(&shop)).await;
            step(&shop, "scaling", remove_the_standby(&shop)).await;
            step(&shop, "resharding", split_the_shard(&shop)).await;
        };
        under_load(&shop, 1, Box::pin(work)).await;
    };
    let spec = json!({"services": null, "failureDomain": "Zone", "postgres": {"orders": {"replicas": 1}, "moves": {"undoWindow": "2m", "maxPause": "3s"}}});
    minutes(35).with_exclusive_start("lifecycle", spec, test).await;
}

async fn step(shop: &Shop, name: &str, work: impl Future<Output = ()>) {
    let begun = Instant::now();
    Box::pin(work).await;
    shop.settles().await;
    confirms_an_order(shop).await;
    // The test harness captures `eprintln!`, but the log should show the progress of a test that passes.
    let _ = writeln!(
        std::io::stderr(),
        "{:>5} s of the lifecycle: {name}",
        begun.elapsed().as_secs()
    );
}

async fn confirms_an_order(shop: &Shop) {
    // The audit accounts for every order of the usual product, so an order outside the load needs another one.
    let product = Uuid::from_u128(PRODUCT.as_u128() + 1);
    eventually(TIMEOUT, "a product is in stock", || add_product(shop, product, 100)).await;
    let (customer, order) = eventually(TIMEOUT, "an order is placed", || async {
        let customer = shop.gateway().await?.register().await?;
        let order = customer.api.buy(product, PAYS).await?;
        anyhow::Ok((customer, order.id))
    })
    .await;
    eventually(TIMEOUT, "the order is confirmed", || async {
        customer.at(&shop.gateway().await?).sees_confirmed(order).await
    })
    .await;
}

/// The names of the primary's pod and of its node.
async fn primary(shop: &Shop) -> Result<(String, String)> {
    let pods = shop.ready_pods(&format!("{SHARD},role=primary")).await?;
    ensure!(pods.len() == 1, "{} pods are ready and the primary", pods.len());
    let node = pods[0].spec.as_ref().and_then(|spec| spec.node_name.clone());
    Ok((pods[0].name_any(), node.context("the primary has no node")?))
}

/// The same, as soon as a synchronous standby could take over.
async fn protected_primary(shop: &Shop) -> (String, String) {
    eventually(TIMEOUT, "the primary has a synchronous standby", || async {
        let synchronous = "select count(*) from pg_stat_replication where sync_state in ('sync', 'quorum')";
        let count = shop
            .plugin(&["psql", "orders-0", "--write", "--", "-qAtc", synchronous])
            .await?;
        ensure!(count == "1", "it has {count}");
        Ok(())
    })
    .await;
    shop.until_condition(REDUNDANT, "False", &["SingleInstance"]).await;
    eventually(SOON, "the shard has a primary", || primary(shop)).await
}

async fn is_succeeded(shop: &Shop, former: &str) {
    eventually(TIMEOUT, format!("the standby of {former} is promoted"), || async {
        // A pod on a lost node keeps its labels.
        let primaries = shop.pod_names(&format!("{SHARD},role=primary")).await;
        ensure!(
            primaries.iter().any(|pod| pod != former),
            "the primary is {primaries:?}"
        );
        Ok(())
    })
    .await;
}

async fn drain_the_primary(shop: &Shop) {
    let (pod, node) = protected_primary(shop).await;
    node::while_drained(&node, is_succeeded(shop, &pod)).await;
}

async fn lose_the_primary(shop: &Shop) {
    let (pod, node) = protected_primary(shop).await;
    node::while_lost(&node, is_succeeded(shop, &pod)).await;
    protected_primary(shop).await;
}

async fn rotate_passwords(shop: &Shop) {
    let old = eventually(SOON, "the credentials are read", || postgres::credentials(shop, ORDERS)).await;
    let is_accepted = eventually(SOON, "the primary answers", || postgres::accepts(shop, ORDERS, &old)).await;
    assert!(is_accepted, "the present password is rejected");
    shop.annotate("shop-operator.io/rotate", "passwords/1").await;
    eventually(3 * TIMEOUT, "only the new password is accepted", || async {
        sleep(Duration::from_secs(3)).await;
        let new = postgres::credentials(shop, ORDERS).await?;
        ensure!(new[1] != old[1], "the services still use the old one");
        ensure!(postgres::accepts(shop, ORDERS, &new).await?, "the new one is rejected");
        ensure!(!postgres::accepts(shop, ORDERS, &old).await?, "the old one is accepted");
        Ok(())
    })
    .await;
}

async fn remove_the_standby(shop: &Shop) {
    shop.edit(json!({"postgres": {"orders": {"replicas": 0}}})).await;
    eventually(TIMEOUT, "one instance is left", || async {
        let pods = shop.pod_names(SHARD).await;
        ensure!(pods.len() == 1, "the shard has {pods:?}");
        Ok(())
    })
    .await;
}

async fn split_the_shard(shop: &Shop) {
    // The volumes of the catalogue, the payments, the stock and two new shards remain.
    moves::complete(shop, json!({"orders": {"shards": 2}}), 5).await;
    let map = eventually(SOON, "the shard map is read", || postgres::shard_map(shop)).await;
    assert_eq!(Vec::from_iter(map.shards.iter().map(|shard| shard.index)), [1, 2]);
}
