//! The API, webhooks and account events find a payment before and after it has been copied.

use super::{Sharded, add_captured, id_days_ago, pay, run, shown, support};
use crate::events::Order;
use crate::shop::{Answer, Shop, bearer, patient};
use serde_json::json;
use shop_contract::api::Role;
use shop_contract::event::AccountEvent;
use shop_payment::store::account;
use shop_payment::store::reference::{News, request_statements};
use uuid::Uuid;

async fn refund(shop: &Shop, payment: Uuid, key: &str) -> Answer {
    let (path, bearer) = (format!("/api/v1/payments/{payment}/refunds"), support());
    let headers = [
        ("authorization", bearer.as_str()),
        ("content-type", "application/json"),
        ("idempotency-key", key),
    ];
    shop.post(&headers, &path, br#"{"amount_minor": 100}"#).await
}

/// The orders of all pages of a list.
async fn listed(shop: &Shop, bearer: &str) -> Vec<Uuid> {
    let (mut orders, mut cursor) = (Vec::new(), String::new());
    loop {
        let page = shop
            .get(bearer, &format!("/api/v1/payments?limit=2{cursor}"))
            .await
            .body;
        let items = page["items"].as_array().unwrap().iter();
        orders.extend(items.map(|it| it["order_id"].as_str().unwrap().parse::<Uuid>().unwrap()));
        match page["next_cursor"].as_str() {
            Some(next) => cursor = format!("&cursor={next}"),
            None => return orders,
        }
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn lists_are_complete_and_in_order_during_the_transfer() {
    let sharded = Sharded::start().await;
    let users = [0, 1].map(|shard| sharded.two.user_in(shard));
    let mut orders = Vec::from_iter((1..=6).map(|age| id_days_ago(40 * age)));
    for (index, order) in orders.iter().enumerate() {
        add_captured(&sharded.central, *order, users[index % 2]).await;
    }
    let (unaware, shop) = (sharded.process(), sharded.begin().await);
    let (worker, new) = (shop.worker(), Order::of(users[0]));
    pay(&shop, &worker, new).await;
    let own = listed(&unaware, &bearer(users[0], Role::Customer)).await;
    assert_eq!(own, [new.id, orders[0], orders[2], orders[4]]);
    let foreign = format!("/api/v1/payments/{}", orders[1]);
    assert_eq!(shop.get(&bearer(users[0], Role::Customer), &foreign).await.status, 404);
    assert_eq!(shop.get(&support(), &foreign).await.status, 200);
    orders.insert(0, new.id);
    assert_eq!(listed(&shop, &support()).await, orders);
    worker.stop().await;

    // A list without one shard would look complete. A payment that was found is complete.
    let shop = sharded.finish().await;
    sharded.shard(0).close().await;
    assert_eq!(shop.get(&support(), "/api/v1/payments").await.status, 503);
    assert_eq!(shop.get(&support(), &foreign).await.status, 200);
    let unknown = format!("/api/v1/payments/{}", orders[1]);
    assert_eq!(shop.get(&support(), &unknown).await.status, 503);
    assert_eq!(refund(&shop, orders[1], "a").await.status, 503);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_refund_that_is_repeated_after_the_transfer_began_is_made_once() {
    let sharded = Sharded::start().await;
    let (order, shop) = (sharded.order_in(1), sharded.process());
    add_captured(&sharded.central, order.id, order.user).await;
    let first = refund(&shop, order.id, "same").await;
    assert_eq!(first.status, 201);
    sharded.begin().await;
    let repeated = refund(&shop, order.id, "same").await;
    assert_eq!((repeated.status, &repeated.body), (201, &first.body));
    assert_eq!(refund(&shop, order.id, "other").await.status, 201);
    let worker = shop.worker_with(shop.provider(), patient());
    shown(&shop, order, |payment| payment["refunded_minor"] == 200).await;
    assert_eq!(
        sharded.in_shards("select state from payment_refunds").await,
        ["done"; 2]
    );
    let owners = sharded
        .in_shards("select distinct owner::text from payment_idempotency")
        .await;
    assert_eq!(owners, [order.user.to_string()]);

    let merged = AccountEvent {
        user_id: sharded.two.user_in(1),
        guests: vec![order.user],
        ..AccountEvent::default()
    };
    account::apply(shop.databases.route(), &merged).await.unwrap();
    assert_eq!(refund(&shop, order.id, "same").await.body, first.body);
    worker.stop().await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn news_of_the_provider_and_of_accounts_reach_payments_that_were_not_copied() {
    let sharded = Sharded::start().await;
    let [disputed, of_guest] = [0, 1].map(|shard| sharded.order_in(shard));
    for order in [disputed, of_guest] {
        add_captured(&sharded.central, order.id, order.user).await;
    }
    run(&sharded.central, "update payments set reference = 'pi_' || order_id").await;
    let shop = sharded.begin().await;
    let (route, reference) = (shop.databases.route(), format!("pi_{}", disputed.id));
    let news = News {
        event: Some("evt_1"),
        reference: &reference,
    };
    request_statements(route, &[news]).await.unwrap();
    let due = "select order_id::text from payments where statement_due_at is not null";
    assert_eq!(sharded.in_shards(due).await, [disputed.id.to_string()]);

    let merged = AccountEvent {
        user_id: sharded.two.user_in(1),
        guests: vec![of_guest.user],
        ..AccountEvent::default()
    };
    account::apply(route, &merged).await.unwrap();
    let owners = format!(
        "select user_id::text from payments where order_id = '{0}' \
         union all select user_id::text from provider_ledger where order_id = '{0}'",
        of_guest.id
    );
    assert_eq!(sharded.in_shards(&owners).await, vec![merged.user_id.to_string(); 2]);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_test_providers_webhooks_arrive_in_the_shard() {
    let sharded = Sharded::start().await;
    let shop = sharded.finish().await;
    let worker = shop.worker_with(shop.provider(), patient());
    let order = Order {
        token: "tok_twice",
        ..sharded.order_in(1)
    };
    pay(&shop, &worker, order).await;
    let received = sharded
        .in_shards("select distinct user_id::text from payment_webhooks")
        .await;
    assert_eq!(json!(received), json!([order.user]));
    worker.stop().await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_cancellation_finds_a_payment_that_has_stayed_with_a_guest_in_another_shard() {
    let sharded = Sharded::start().await;
    let of_guest = sharded.order_in(0);
    add_captured(&sharded.central, of_guest.id, of_guest.user).await;
    let shop = sharded.begin().await;
    let worker = shop.worker_with(shop.provider(), patient());
    let of_account = Order {
        user: sharded.two.user_in(1),
        ..of_guest
    };
    worker.handle(&[of_account.cancelled()]).await;
    assert_eq!(sharded.in_shards("select order_id::text from payments").await.len(), 1);
    sharded.until(of_guest, "refunded").await;
    worker.stop().await;
}
