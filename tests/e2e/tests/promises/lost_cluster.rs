//! After the loss of a cluster, the same manifest opens no empty shop, and the status gives the edit that restores it.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

use anyhow::{Context, ensure};
use jiff::Timestamp;
use serde_json::{Value, json};
use shop_api::condition::{RECOVERABLE, RESTORED};
use shop_contract::bucket::{BUCKETS, bucket_of_key};
use shop_contract::database::ORDERS;
use shop_e2e::backup::{self, KEY, next_point, put_secret};
use shop_e2e::catalogue::{PRODUCT, add_product};
use shop_e2e::fixture::minutes;
use shop_e2e::merchant::Merchant;
use shop_e2e::spec::{all_databases, merge};
use shop_e2e::status::condition;
use shop_e2e::{Shop, TIMEOUT, eventually, ledger, postgres};
use uuid::Uuid;

/// The namespace that stands for the new cluster. The first shop's object store stands for a store outside of it.
const NEW_CLUSTER: &str = "e2e-new-cluster";

/// Creates a shop with the backup path of `lost`, but not yet its Secret.
async fn with_the_same_path(lost: &Shop, layout: &Value) -> Shop {
    let mut spec = json!({"services": null, "backup": backup::repository_of(lost)});
    merge(&mut spec, layout.clone());
    let shop = Shop::tiny(&lost.cluster, NEW_CLUSTER, spec);
    lost.cluster.create_namespace(NEW_CLUSTER).await;
    shop.create().await;
    shop
}

async fn suggested_edit(shop: &Shop) -> anyhow::Result<Value> {
    let found = shop.get().await?;
    let recoverable = condition(&found, RECOVERABLE).context("no such condition")?;
    let patch = recoverable.message.split('\'').nth(1);
    ensure!(recoverable.reason == "PathTaken", "{recoverable:?}");
    let mut patch: Value = serde_json::from_str(patch.with_context(|| format!("{recoverable:?}"))?)?;
    Ok(patch["spec"].take())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn no_empty_shop_opens_over_the_backups_of_a_lost_one() {
    loses_the_cluster("lost-cluster", json!({})).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_shop_with_sharded_stock_and_payments_is_restored_whole() {
    let layout = json!({"postgres": all_databases(2)});
    loses_the_cluster("lost-cluster-sharded", layout).await;
}

async fn sell(shop: &Shop) -> Uuid {
    let storefront = shop.storefront().await;
    let customer = eventually(TIMEOUT, "a customer registers", || storefront.register()).await;
    let order = eventually(TIMEOUT, "the customer buys", || customer.buy()).await.id;
    eventually(TIMEOUT, "the order is confirmed", || customer.sees_confirmed(order)).await;
    order
}

/// If the stock has two shards, this product is not in that of [`PRODUCT`].
fn other_product() -> Uuid {
    let is_in_first_half = |product: &Uuid| bucket_of_key(product.as_bytes()).0 < BUCKETS / 2;
    let mut products = (1..).map(|number| Uuid::from_u128(PRODUCT.as_u128() + number));
    products
        .find(|it| is_in_first_half(it) != is_in_first_half(&PRODUCT))
        .unwrap()
}

async fn on_hand(shop: &Shop) -> Vec<i64> {
    let mut units = Vec::new();
    for product in [PRODUCT, other_product()] {
        let stock = eventually(TIMEOUT, "the stock is read", || ledger::stock(shop, product)).await;
        units.push(stock.on_hand);
    }
    units
}

async fn loses_the_cluster(name: &str, layout: Value) {
    let test = async |lost: Shop| {
        put_secret(&lost, json!({}), KEY).await;
        lost.comes_up().await;
        let written = Merchant::of(&lost).await.writes_a_product().await;
        if layout["postgres"]["content"].is_object() {
            postgres::short_transfers_complete(&lost).await;
            postgres::content_completes(&lost).await;
            written.leaves_the_catalogue(&lost).await;
        }
        let order = sell(&lost).await;
        add_product(&lost, other_product(), 7).await.unwrap();
        let left = on_hand(&lost).await;
        let after_the_order = Timestamp::now();

        next_point(&lost, after_the_order).await;
        let shop = with_the_same_path(&lost, &layout).await;
        shop.until_condition(RECOVERABLE, "False", &["SecretMissing"]).await;
        put_secret(&shop, backup::access_to_store(&lost).await, KEY).await;
        let edit = eventually(TIMEOUT, "the status gives an edit", || suggested_edit(&shop)).await;
        assert!(shop.is_ready().await.is_err(), "an empty shop has opened");

        shop.edit(edit).await;
        shop.until_condition(RESTORED, "True", &["PointRestored"]).await;
        shop.settles().await;
        let mut server = postgres::connect(&shop, ORDERS, 0).await.unwrap();
        let count = sqlx::query_scalar::<_, i64>("select count(*) from orders where id = $1").bind(order);
        assert_eq!(count.fetch_one(&mut server).await.unwrap(), 1, "the order is lost");
        assert_eq!(on_hand(&shop).await, left);
        let id = order.to_string();
        let shown = shop.plugin(&["order", &id, "--no-trace", "-o", "json"]).await.unwrap();
        assert!(
            shown.contains("\"captured\"") && shown.contains("\"stock\": \"claimed\""),
            "{shown}"
        );
        let merchant = Merchant::of(&shop).await;
        merchant.sees(&written).await;
        merchant.sees_all_sales().await;
        sell(&shop).await;
        next_point(&shop, after_the_order).await;
        lost.cluster.begin_to_delete_namespace(NEW_CLUSTER).await;
    };
    let mut spec = backup::spec();
    merge(&mut spec, layout.clone());
    minutes(30).with_tiny_shop(name, spec, test).await;
}
