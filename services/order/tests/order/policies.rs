//! The policy that comes with a request, and what customers are told while orders wait.

use crate::fake_services::{KETTLE, behind_proxy, beside_a_broken_pod};
use crate::shop::{Shop, app_of, eventually, line, place};
use serde_json::json;
use shop_contract::api::Role;
use shop_contract::degradation::DEGRADED;
use shop_contract::policy::{EXEMPT, ORDER_POLICY};

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn calls_of_a_service_are_repeated_and_then_given_up_as_its_policy_says() {
    let shop = Shop::start().await;
    let (url, requests) = behind_proxy(&shop.services, 4).await;
    let app = app_of(shop.state(shop.pools.clone(), &url, &shop.services.url));
    let buy = async |policy| {
        place(
            &app,
            shop.two.user_in(0),
            &[(ORDER_POLICY, policy)],
            json!([line(KETTLE, 1)]),
        )
        .await
    };
    let strict = r#"{"product": {"retries": 3, "consecutive_errors": 1, "open_ms": 600000}}"#;
    assert_eq!((buy(strict).await.status, requests.lock().unwrap().len()), (503, 4));
    assert_eq!(buy(strict).await.headers[DEGRADED], "breaker-open");
    assert_eq!(buy("{}").await.status, 201);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_pod_of_inventory_that_answers_500_fails_no_checkout() {
    let shop = Shop::start().await;
    let inventory = beside_a_broken_pod(&shop.services).await;
    let app = app_of(shop.state(shop.pools.clone(), &shop.services.url, &inventory));
    for _ in 0..4 {
        let placed = place(&app, shop.two.user_in(0), &[], json!([line(KETTLE, 1)])).await;
        assert_eq!(placed.status, 201, "{placed:?}");
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_full_outbox_refuses_new_orders_in_its_shard_alone() {
    let shop = Shop::start().await;
    let (user, policy) = (shop.two.user_in(0), (ORDER_POLICY, r#"{"max_outbox_events": 1}"#));
    let buy = async |user, headers: &[_]| place(&shop.app, user, headers, json!([line(KETTLE, 1)])).await;
    let until = async |status| {
        let once = async || {
            Some(buy(user, &[policy]).await)
                .filter(|answer| answer.status == status)
                .ok_or(status)
        };
        eventually(once).await.unwrap()
    };
    let key = ("idempotency-key", "k");
    let first = buy(user, &[key]).await.id();
    assert_eq!(until(503).await.headers[DEGRADED], "outbox-full");
    assert_eq!(buy(user, &[key, policy]).await.id(), first);
    assert_eq!(buy(shop.two.user_in(1), &[policy]).await.status, 201);
    // As when a restore publishes them again.
    shop.run(0, "update outbox set attempts = 1").await;
    until(201).await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_customer_with_too_many_unpaid_orders_waits_until_one_is_paid() {
    let shop = Shop::start().await;
    let (user, policy) = (shop.two.user_in(0), (ORDER_POLICY, r#"{"max_unpaid_orders": 1}"#));
    let buy = async |user, headers: &[_]| place(&shop.app, user, headers, json!([line(KETTLE, 1)])).await;
    let [first, second] = ["1", "2"].map(|key| [policy, ("idempotency-key", key)]);
    let order = buy(user, &first).await.id();
    let seconds_to_wait = async || {
        let refused = buy(user, &second).await;
        assert_eq!(refused.status, 429);
        refused.headers["retry-after"].to_str().unwrap().parse::<u32>().unwrap()
    };
    assert_eq!(seconds_to_wait().await, 10);
    assert_eq!(buy(user, &first).await.id(), order);
    assert_eq!(buy(shop.two.user_in(0), &[policy]).await.status, 201);
    assert_eq!(
        shop.command(user, Role::Customer, order, "cancel", &[]).await.status,
        200
    );
    assert!((600..=901).contains(&seconds_to_wait().await));
    shop.run(
        0,
        "update orders set cancel_reason = 'payment_declined' where status = 'cancelled'",
    )
    .await;
    assert!(seconds_to_wait().await >= 600, "a declined card has held stock too");
    assert_eq!(buy(user, &[policy, (EXEMPT, "exempt")]).await.status, 201);
    shop.run(0, "update orders set status = 'confirmed', cancel_reason = null")
        .await;
    assert_eq!(buy(user, &second).await.status, 201);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_order_that_stays_unpaid_is_shown_as_held() {
    let shop = Shop::start().await;
    let user = shop.two.user_in(0);
    let path = format!("/api/v1/orders/{}", shop.order(user).await);
    for (change, is_held) in [
        ("update orders set created_at = now()", false),
        ("update orders set created_at = now() - interval '31 seconds'", true),
        ("update orders set status = 'confirmed'", false),
    ] {
        shop.run(0, change).await;
        let order = shop.get(user, &path).await;
        assert_eq!(
            [order.body["held"] == true, order.headers.contains_key(DEGRADED)],
            [is_held; 2],
            "{change}"
        );
    }
}
