//! After a mistake, one customer, one table or the whole shop come back from a point, and nothing does without a confirmation.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

use jiff::Timestamp;
use serde_json::json;
use shop_e2e::backup::{self, KEY, next_point, put_secret};
use shop_e2e::catalogue::PRODUCT;
use shop_e2e::fixture::minutes;
use shop_e2e::merchant::Merchant;
use shop_e2e::spec::all_databases;
use shop_e2e::{Customer, SOON, Shop, TIMEOUT, eventually, ledger, pod, postgres};
use uuid::Uuid;

async fn buy(customer: &Customer) -> Uuid {
    let order = eventually(SOON, "it buys", || customer.buy()).await.id;
    eventually(SOON, "the order is confirmed", || customer.sees_confirmed(order)).await;
    order
}

/// The ledger says that three shards were retired long ago, but the shop still has one, and a restore point another. The
/// folder of a fourth is in no ledger of this shop.
async fn only_the_backups_of_a_retired_shard_expire(shop: &Shop) {
    let (uid, long_ago) = (shop.get().await.unwrap().metadata.uid.unwrap(), "20200101T000000Z");
    let ledger = json!({"orders-0": long_ago, "orders-7": long_ago, "orders-9": long_ago}).to_string();
    let point = json!({"orders-9": {"place": "", "backup": "", "timeline": ""}}).to_string();
    let script = r#"store() { shop-sentinel backup pgbackrest "$@"; }
        store repo-ls shards | grep -x "$0"
        for file in backup/orders-7/x archive/orders-7/17-1/x backup/orders-8/x backup/orders-9/x; do
            echo | store repo-put --raw $file
        done
        point=points/$(date -u -d '1 hour ago' +%Y%m%dT%H%M%SZ)
        echo "$1" | store repo-put --raw "shards/$0"
        echo "$2" | store repo-put --raw "$point"
        shop-sentinel backup expire
        store repo-rm "$point"
        left=$({ store repo-ls backup; store repo-ls archive; } | grep orders | xargs)
        echo "left: $left" >&2
        [ "$left" = 'orders-0 orders-8 orders-9 orders-0' ]
        [ "$(store repo-get --raw origins/orders-7)" = retired ]"#;
    let command = ["sh", "-ec", script, &uid, &ledger, &point];
    pod::run(shop, "tiny-catalog-0-0", &command).await.unwrap();
}

/// Expiry fails on a damaged ledger, as it would on an object lock.
async fn a_failed_expiry_is_reported(shop: &Shop) {
    let uid = shop.get().await.unwrap().metadata.uid.unwrap();
    let script = r#"echo damaged | shop-sentinel backup pgbackrest repo-put --raw "shards/$0""#;
    pod::run(shop, "tiny-catalog-0-0", &["sh", "-ec", script, &uid])
        .await
        .unwrap();
    shop.plugin(&["backup", "now"]).await.unwrap();
    shop.until_condition("Recoverable", "False", &["ExpiryFailed"]).await;
}

/// The condition names the refusal of only one database, so those of the others are read from their backup agents.
async fn a_point_before_the_transfers_is_refused(shop: &Shop, point: &str) {
    shop.edit(json!({"backup": {"restoreTo": point}})).await;
    shop.until_condition("Restored", "False", &["after this point"]).await;
    for (database, refusal) in [
        ("payments", "payments were transferred"),
        ("catalog", "the stock was transferred"),
        ("inventory", "inventory was added"),
        ("content", "content was added"),
        ("analytics", "analytics was added"),
    ] {
        eventually(TIMEOUT, format!("{database} refuses the point"), || async {
            let report = shop.sql(database, "select pg_read_file('/tmp/backup-report')").await;
            anyhow::ensure!(report.contains(refusal), "{report}");
            Ok(())
        })
        .await;
    }
    shop.plugin(&["restore", "--cancel"]).await.unwrap();
}

/// `earlier` is a restore point from before the transfers.
async fn payments_are_kept_and_the_added_databases_are_restored(shop: &Shop, earlier: &str) {
    let stock = async || {
        eventually(SOON, "the stock is read", || ledger::stock(shop, PRODUCT))
            .await
            .on_hand
    };
    let in_catalog = stock().await;
    let merchant = Merchant::of(shop).await;
    let (written, sales) = (merchant.writes_a_product().await, merchant.sees_all_sales().await);
    shop.edit(json!({"postgres": all_databases(1)})).await;
    postgres::short_transfers_complete(shop).await;
    assert_eq!(stock().await, in_catalog);
    a_point_before_the_transfers_is_refused(shop, earlier).await;
    postgres::content_completes(shop).await;
    written.leaves_the_catalogue(shop).await;
    let transferred = Timestamp::now();
    let merchant = Merchant::of(shop).await;
    merchant.sees(&written).await;
    assert_eq!(merchant.sees_all_sales().await, sales);

    let (point, _) = next_point(shop, transferred).await;
    let register = || async { anyhow::Ok(shop.gateway().await?.register().await?) };
    let after = buy(&eventually(SOON, "a customer registers", register).await).await;
    let show = async || {
        let shown = shop
            .plugin(&["order", &after.to_string(), "--no-trace", "-o", "json"])
            .await;
        shown.unwrap_or_else(|answer| format!("{answer:#}"))
    };
    let shown = show().await;
    assert!(shown.contains("\"stock\": \"claimed\""), "{shown}");
    assert!(stock().await < in_catalog);
    eventually(SOON, "the database analytics counts the new order", || async {
        let counted = shop.sql("analytics", "select sum(orders) from analytics_sales").await;
        anyhow::ensure!(counted.parse::<i64>()? > sales, "it counts {counted} orders");
        Ok(())
    })
    .await;
    let mistake = format!(
        "delete from content_descriptions where product_id = '{0}'; delete from content_revisions where product_id = '{0}'",
        written.product.id
    );
    shop.sql("content", &mistake).await;

    shop.plugin(&["restore", &point, "--yes"]).await.unwrap();
    assert_eq!(stock().await, in_catalog);
    let merchant = Merchant::of(shop).await;
    merchant.sees(&written).await;
    assert_eq!(merchant.sees_all_sales().await, sales);
    let shown = show().await;
    assert!(
        shown.contains("\"captured\"") && shown.contains("\"order\": null"),
        "{shown}"
    );
    let noted = format!("select count(*) from reconciliation_lost_orders where order_id = '{after}'");
    eventually(TIMEOUT, "reconciliation knows that the order was discarded", || async {
        anyhow::ensure!(shop.sql("payments", &noted).await == "1", "it has no note");
        Ok(())
    })
    .await;
    buy(&eventually(SOON, "a customer registers", register).await).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_mistake_is_taken_back() {
    let test = async |shop: Shop| {
        put_secret(&shop, json!({}), KEY).await;
        shop.comes_up().await;
        let storefront = shop.storefront().await;
        let customer = eventually(SOON, "a customer registers", || storefront.register()).await;
        let (before, id, bought) = (buy(&customer).await, customer.id.to_string(), Timestamp::now());

        shop.edit(json!({"backup": {"restoreTo": "20200101T000000Z"}})).await;
        shop.until_condition("Restored", "False", &["PointExpired"]).await;
        shop.plugin(&["restore", "--cancel"]).await.unwrap();

        let (point, _) = next_point(&shop, bought).await;
        only_the_backups_of_a_retired_shard_expire(&shop).await;
        let after = buy(&customer).await;
        let restore = async |flags: &[&str]| shop.plugin(&[&["restore", &*point], flags].concat()).await;

        let mistake = format!(
            "delete from orders where id = '{before}'; update users set name = 'deleted', deleted_at = now() where id = '{id}'"
        );
        shop.sql("orders", &mistake).await;
        restore(&["--customer", &id, "--yes"]).await.unwrap();
        let own = format!("select users.name, count(*) from users join orders on user_id = users.id join order_lines on order_id = orders.id
            where orders.id in ('{before}', '{after}') and deleted_at is null group by users.name");
        assert_eq!(shop.sql("orders", &own).await, "A customer|2");

        let (prices, mistake) = (
            "select max(price_minor) from products",
            "update products set price_minor = 4711",
        );
        shop.sql("catalog", mistake).await;
        restore(&["--table", "catalog.products", "--overwrite", "price_minor", "--yes"])
            .await
            .unwrap();
        assert_eq!(shop.sql("catalog", prices).await, "1250");

        shop.sql("catalog", mistake).await;
        let unasked = restore(&[]).await.unwrap_err().to_string();
        assert!(unasked.contains("--yes"), "{unasked}");
        shop.until_condition("Restored", "False", &["AwaitingConfirmation"])
            .await;
        customer.sees_confirmed(after).await.expect("the shop is as it was");
        // With a later version, so that only an emptied cache forgets it.
        let cached = eventually(SOON, "it is looked up", || storefront.look_up_product()).await;
        assert!(json!(cached).to_string().contains("4711"), "{cached:?}");

        restore(&["--yes"]).await.unwrap();
        assert_eq!(shop.sql("orders", &own).await, "A customer|1");
        let paid = format!(
            "select state from payments join reconciliation_lost_orders using (order_id) where order_id = '{after}'"
        );
        assert_eq!(shop.sql("payments", &paid).await, "captured", "money does not go back");
        let storefront = eventually(SOON, "a gateway is ready", || shop.gateway()).await;
        let shown = eventually(SOON, "it is looked up", || storefront.look_up_product()).await;
        assert!(!json!(shown).to_string().contains("4711"), "{shown:?}");
        let refused = customer.at(&storefront).buy().await.unwrap_err().to_string();
        assert!(refused.contains("401"), "{refused}");
        let customer = eventually(SOON, "a customer registers", || storefront.register()).await;
        let total = format!(
            "select price_minor from order_lines where order_id = '{}'",
            buy(&customer).await
        );
        assert_eq!(shop.sql("orders", &total).await, "1250");
        Box::pin(payments_are_kept_and_the_added_databases_are_restored(&shop, &point)).await;
        a_failed_expiry_is_reported(&shop).await;
    };
    minutes(35).with_tiny_shop("goes-back", backup::spec(), test).await;
}
