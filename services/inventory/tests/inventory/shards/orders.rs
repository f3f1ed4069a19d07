//! Orders whose lines are in different shards.

use super::{Sharded, levels, release};
use crate::counts::{counted, sell};
use crate::shop::{authorized, cancelled, credited};
use futures::future::join_all;
use prometheus::Registry;
use serde_json::json;
use shop_inventory::job::sweep::{due_gauge, expire_due};
use shop_kit_events::{HandleError, Handler};
use uuid::Uuid;

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_order_is_answered_once_and_can_return_a_line_that_the_event_does_not_name() {
    let sharded = Sharded::transferred().await;
    let (shop, order) = (&sharded.shop, Uuid::now_v7());
    let products = [
        sharded.product_in(0, 5).await,
        sharded.product_in(1, 5).await,
        sharded.product_in(0, 5).await,
    ];
    let lines = products.map(|product| (product, 2));
    let (first, again) = (shop.reserve(order, &lines).await, shop.reserve(order, &lines).await);
    assert_eq!((first.status, again.status, &again.body), (201, 201, &first.body));
    assert_eq!(levels(shop, products).await, [(5, 2); 3]);

    let paid = authorized(order, &lines, false);
    shop.handle(&[paid.clone(), paid.clone()]).await;
    shop.handle(&[paid, authorized(order, &lines, false)]).await;
    assert_eq!(levels(shop, products).await, [(3, 0); 3]);
    assert_eq!(sharded.events(order).await, ["stock.claimed"]);
    assert_eq!(release(shop, order, &lines).await, 409);

    shop.handle(&[credited(order, &[(products[0], 1), (products[2], 2)])])
        .await;
    assert_eq!(levels(shop, products).await, [(4, 0), (5, 0), (3, 0)]);
    // The cancellation of an order that no longer exists has no lines.
    shop.handle(&[cancelled(order, &[])]).await;
    assert_eq!(levels(shop, products).await, [(5, 0); 3]);

    let synthetic = authorized(Uuid::max(), &lines, true);
    shop.handle(&[synthetic.clone(), synthetic]).await;
    assert_eq!(sharded.events(Uuid::max()).await, ["stock.claimed"]);
    assert_eq!(levels(shop, products).await, [(5, 0); 3]);
    sharded.check().await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_refused_order_holds_nothing_in_any_shard() {
    let sharded = Sharded::transferred().await;
    let shop = &sharded.shop;
    // This one has two slots of 50, so 60 units need the path with locks.
    let spread = sharded.product_in(0, 100).await;
    let products = [sharded.product_in(1, 5).await, spread, sharded.product_in(0, 5).await];
    for (quantities, pointers) in [
        ([6, 1, 1], vec!["/lines/0"]),
        ([1, 60, 6], vec!["/lines/2"]),
        ([6, 60, 6], vec!["/lines/0", "/lines/2"]),
    ] {
        let answer = shop
            .reserve(Uuid::now_v7(), &Vec::from_iter(products.into_iter().zip(quantities)))
            .await;
        let named = Vec::from_iter(
            answer.body["errors"]
                .as_array()
                .unwrap()
                .iter()
                .map(|it| &it["pointer"]),
        );
        assert_eq!((answer.status, json!(named)), (409, json!(pointers)));
        assert_eq!(levels(shop, products).await, [(5, 0), (100, 0), (5, 0)]);
    }

    // A request with another quantity, or after a release, takes no further line either.
    let (order, held) = (Uuid::now_v7(), [(products[0], 1)]);
    assert_eq!(shop.reserve(order, &held).await.status, 201);
    assert_eq!(shop.reserve(order, &[(products[0], 2), (spread, 1)]).await.status, 409);
    assert_eq!(levels(shop, products).await, [(5, 1), (100, 0), (5, 0)]);
    assert_eq!(shop.release(order).await.status, 204);
    // The repetition of a request that had reached only one shard gives that line back too.
    let repeated = Uuid::now_v7();
    assert_eq!(shop.reserve(repeated, &held).await.status, 201);
    assert_eq!(shop.reserve(repeated, &[held[0], (spread, 101)]).await.status, 409);
    let late = Uuid::now_v7();
    assert_eq!(release(shop, late, &held).await, 204);
    assert_eq!(shop.reserve(late, &[held[0], (spread, 1)]).await.status, 409);
    assert_eq!(levels(shop, products).await, [(5, 0), (100, 0), (5, 0)]);
    sharded.check().await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_late_payment_is_rejected_whichever_line_has_sold_out() {
    let sharded = Sharded::transferred().await;
    let (shop, overdue) = (&sharded.shop, due_gauge(&Registry::new()).unwrap());
    for gone in 0..3 {
        let products = [
            sharded.product_in(0, 1).await,
            sharded.product_in(1, 1).await,
            sharded.product_in(0, 1).await,
        ];
        let (order, lines) = (Uuid::now_v7(), products.map(|product| (product, 1)));
        assert_eq!(shop.reserve(order, &lines).await.status, 201);
        sharded
            .execute("update inventory_reservations set expires_at = now() - interval '1 second'")
            .await;
        expire_due(&shop.databases, &overdue).await.unwrap();
        assert_eq!(levels(shop, products).await, [(1, 0); 3]);
        shop.handle(&[counted(products[gone], 0)]).await;

        shop.handle(&[authorized(order, &lines, false)]).await;
        let mut replies = sharded.events(order).await;
        replies.dedup();
        assert_eq!(replies, ["stock.rejected"], "line {gone}");
        shop.handle(&[cancelled(order, &lines)]).await;
        let mut expected = [(1, 0); 3];
        expected[gone] = (0, 0);
        assert_eq!(levels(shop, products).await, expected);
    }
    sharded.check().await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_lost_shard_affects_only_the_orders_of_its_products() {
    let sharded = Sharded::transferred().await;
    let products = [sharded.product_in(0, 5).await, sharded.product_in(1, 5).await];
    let (near, both) = ([(products[0], 1)], products.map(|product| (product, 1)));
    let (spared, waiting) = (Uuid::now_v7(), Uuid::now_v7());
    assert_eq!(sharded.shop.reserve(waiting, &both).await.status, 201);

    let impaired = sharded.without(1).await;
    assert_eq!(impaired.reserve(spared, &near).await.status, 201);
    assert_eq!(impaired.reserve(Uuid::now_v7(), &both[1..]).await.status, 503);
    let batch = [authorized(waiting, &both, false), authorized(spared, &near, false)];
    let result = impaired.handler().handle(&batch).await;
    assert!(matches!(result, Err(HandleError::Unavailable(_))), "{result:?}");
    assert_eq!(
        (sharded.events(waiting).await.len(), sharded.events(spared).await.len()),
        (0, 1)
    );

    // Now the other line is sold first, and the shard that writes the reply is lost.
    assert!(sharded.without(0).await.handler().handle(&batch).await.is_err());
    assert_eq!(levels(&sharded.shop, products).await, [(4, 1), (4, 0)]);
    sharded.shop.handle(&batch).await;
    assert_eq!(sharded.events(waiting).await, ["stock.claimed"]);
    assert_eq!(sharded.events(spared).await, ["stock.claimed"]);
    assert_eq!(levels(&sharded.shop, products).await, [(3, 0), (4, 0)]);
    sharded.check().await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_claim_that_a_shard_has_lost_is_made_again_or_reported() {
    let sharded = Sharded::transferred().await;
    let shop = &sharded.shop;
    for (is_gone, replies) in [
        (false, &["stock.claimed"][..]),
        (true, &["stock.claimed", "stock.rejected"]),
    ] {
        let products = [sharded.product_in(0, 1).await, sharded.product_in(1, 1).await];
        let (order, lines) = (Uuid::now_v7(), products.map(|product| (product, 1)));
        // This is what remains if the second shard loses the order after the first has answered.
        let paid = authorized(order, &lines, false);
        let mut first_line = authorized(order, &lines[..1], false);
        first_line.id = paid.id;
        shop.handle(&[first_line]).await;
        if is_gone {
            sell(shop, products[1], 1).await;
        }
        shop.handle(&[paid.clone(), paid]).await;
        assert_eq!(sharded.events(order).await, replies);
        assert_eq!(levels(shop, products).await, [(0, 0); 2]);
    }
    sharded.check().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn concurrent_orders_buy_exactly_the_scarcest_line_while_the_transfer_begins() {
    let sharded = Sharded::prepared().await;
    let shop = &sharded.shop;
    let products = [
        sharded.product_in(0, 1000).await,
        sharded.product_in(1, 150).await,
        sharded.product_in(1, 1000).await,
    ];
    let lines = products.map(|product| (product, 1));
    let buy = async || {
        let order = Uuid::now_v7();
        let answer = shop.reserve(order, &lines).await;
        assert!([201, 409].contains(&answer.status), "{answer:?}");
        if answer.status == 201 {
            shop.handle(&[authorized(order, &lines, false)]).await;
        }
        answer.status == 201
    };
    let transfer = async {
        // A lock that is not granted in time only postpones the beginning.
        while !sharded.transfer.begin().await.unwrap_or(false) {}
        while !sharded.step().await {}
    };
    let customer = async |_| {
        let mut bought = 0;
        while buy().await {
            bought += 1;
        }
        bought
    };
    assert!(buy().await);
    let (bought, ()) = tokio::join!(join_all((0..16).map(customer)), transfer);
    sharded.follow().await;
    assert_eq!(bought.iter().sum::<i32>(), 149);
    assert_eq!(levels(shop, products).await, [(850, 0), (0, 0), (850, 0)]);
    sharded.check().await;
}
