//! Idempotency keys at checkout: played back, refused for another body, repeated after a checkout was cut off.

use crate::fake_services::KETTLE;
use crate::shop::{Shop, app_of, bearer, line, of, place, post, with};
use serde_json::{Value, json};
use shop_contract::api::Role;
use shop_kit_testshards::held_at_barrier;

const HEADERS: [(&str, &str); 1] = [("idempotency-key", "k-7")];

fn kettle() -> Value {
    json!([line(KETTLE, 1)])
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_key_places_one_order_however_often_it_comes() {
    let shop = Shop::start().await;
    let user = shop.two.user_in(1);
    let asked = (0..5).map(|_| place(&shop.app, user, &HEADERS, kettle()));
    let answers = futures::future::join_all(asked).await;
    let placed = &answers[0];
    for answer in &answers {
        assert_eq!((answer.status, &answer.body), (201, &placed.body));
    }
    shop.services.state().prices.clear();
    let again = place(&shop.app, user, &HEADERS, kettle()).await;
    assert_eq!((again.status, &again.body), (201, &placed.body));
    assert_eq!(again.headers["idempotency-replayed"], "true");
    assert_eq!(again.headers["location"], placed.headers["location"]);
    assert_eq!(again.headers["content-type"], placed.headers["content-type"]);
    let rows = (
        shop.count(1, "select count(*) from orders").await,
        shop.count(1, "select count(*) from outbox").await,
        shop.count(1, "select count(*) from order_lines").await,
    );
    assert_eq!(rows, (1, 1, 1));
    assert_eq!(shop.services.state().reserved.len(), 1);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_key_belongs_to_one_body_and_one_customer() {
    let shop = Shop::start().await;
    let (user, other) = (shop.two.user_in(1), shop.two.user_in(1));
    let token = bearer(user, Role::Customer);
    let first = place(&shop.app, user, &HEADERS, kettle()).await;
    assert_eq!(first.status, 201);
    for other in [
        of(json!([line(KETTLE, 2)])),
        with("payment_token", json!("tok_other")),
        of(json!(null)),
    ] {
        let answer = post(&shop.app, &token, &HEADERS, &other).await;
        assert_eq!(
            (answer.status, answer.kind()),
            (422, "idempotency-key-reused"),
            "{other}"
        );
    }
    let spelled = with("voucher", json!(null));
    assert_eq!(post(&shop.app, &token, &HEADERS, &spelled).await.id(), first.id());
    let theirs = place(&shop.app, other, &HEADERS, kettle()).await;
    assert_eq!(theirs.status, 201);
    assert_ne!(theirs.id(), first.id());
}

/// Without a key every request is an order of its own.
#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn without_a_key_two_requests_are_two_orders() {
    let shop = Shop::start().await;
    let user = shop.two.user_in(0);
    assert_ne!(shop.order(user).await, shop.order(user).await);
    assert_eq!(shop.count(0, "select count(*) from order_idempotency").await, 0);
}

/// As if the pod had died between the reservation and the order.
#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_checkout_that_was_cut_off_is_repeated_at_once_with_its_stock() {
    let shop = Shop::start().await;
    let user = shop.two.user_in(0);
    let cut_off = place(&shop.app, user, &HEADERS, kettle()).await.id();
    for undo in [
        "delete from orders",
        "update order_idempotency set status = null, location = null, body = null",
    ] {
        assert_eq!(shop.run(0, undo).await, 1);
    }
    let again = place(&shop.app, user, &HEADERS, kettle()).await;
    assert_eq!((again.status, again.id()), (201, cut_off), "{again:?}");
    assert!(!again.headers.contains_key("idempotency-replayed"));
    let state = shop.services.state();
    assert_eq!((state.reserved.len(), state.released.len()), (1, 0));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_order_and_its_replay_are_acknowledged_only_after_the_standby_region_has_the_order() {
    let shop = Shop::start().await;
    let (user, pool, url) = (shop.two.user_in(1), shop.pool(1), &shop.services.url);
    for is_replay in [false, true] {
        let app = app_of(shop.state(shop.two.open_with_barrier(), url, url));
        let answer = held_at_barrier(&pool, place(&app, user, &HEADERS, kettle()), async || {})
            .await
            .unwrap();
        assert_eq!(
            (answer.status, answer.headers.contains_key("idempotency-replayed")),
            (201, is_replay)
        );
    }
}
