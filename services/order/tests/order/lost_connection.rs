//! The connection to Postgres breaks while an order is being written: no customer is told that it failed when it did not.

use crate::fake_services::{Behaviour, KETTLE};
use crate::proxy::{Fault, Proxy};
use crate::shop::line;
use crate::shop::{Shop, app_of, eventually, place};
use axum::Router;
use serde_json::json;
use shop_order::service_client::ServiceClient;
use shop_order::stock::Stock;
use std::time::Duration;

/// Sent only by the statement that writes the order.
const EVENT: &str = "order.placed";
const HEADERS: [(&str, &str); 1] = [("idempotency-key", "k")];

async fn app_behind(shop: &Shop, proxy: &Proxy) -> Router {
    let pools = proxy.open(&shop.two.settings, 0).await;
    app_of(shop.state(pools, &shop.services.url, &shop.services.url))
}

async fn orders(shop: &Shop) -> i64 {
    shop.count(0, "select count(*) from orders").await
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_order_whose_answer_is_lost_is_found_again() {
    let shop = Shop::start().await;
    let app = app_behind(&shop, &Proxy::failing_at(EVENT, Fault::DropAnswer)).await;
    let placed = place(&app, shop.two.user_in(0), &HEADERS, json!([line(KETTLE, 1)])).await;
    assert_eq!(placed.status, 201, "{placed:?}");
    assert_eq!(orders(&shop).await, 1);
    assert!(shop.services.state().reserved.contains_key(&placed.id()));
    assert!(shop.services.state().released.is_empty());
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_order_that_never_arrived_leaves_nothing() {
    let shop = Shop::start().await;
    let app = app_behind(&shop, &Proxy::failing_at(EVENT, Fault::DropRequest).twice()).await;
    let user = shop.two.user_in(0);
    let failed = place(&app, user, &HEADERS, json!([line(KETTLE, 1)])).await;
    assert_eq!(
        (failed.status, &failed.body["tier"]),
        (503, &json!("postgres/orders/0")),
        "{failed:?}"
    );
    assert_eq!(orders(&shop).await, 0);
    let released = eventually(async || {
        if shop.services.state().reserved.is_empty() {
            Ok(())
        } else {
            Err(())
        }
    });
    released.await.expect("its stock is let go");
    assert_eq!(place(&app, user, &HEADERS, json!([line(KETTLE, 1)])).await.status, 201);
}

/// The failed request lets go of the stock later than the repeated one has reserved it.
#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_repeated_checkout_keeps_the_stock_of_the_failed_one() {
    let shop = Shop::start().await;
    let user = shop.two.user_in(0);
    let app = app_behind(&shop, &Proxy::failing_at(EVENT, Fault::DropRequest).twice()).await;
    let failed = place(&app, user, &HEADERS, json!([line(KETTLE, 1)])).await;
    assert_eq!(failed.status, 503, "{failed:?}");
    let mut state = shop.state(shop.pools.clone(), &shop.services.url, &shop.services.url);
    let url = &shop.services.url;
    let patient = ServiceClient::new(
        shop_kit_tls::plain_http_client(),
        "service/inventory",
        url,
        Duration::from_secs(30),
    );
    state.stock = Stock::new(patient);
    let app = app_of(state);
    shop.services.inventory(Behaviour::Delayed);
    let longer_than_the_failed_one_looks = async {
        tokio::time::sleep(Duration::from_secs(4)).await;
        shop.services.inventory(Behaviour::Normal);
    };
    let repeated = place(&app, user, &HEADERS, json!([line(KETTLE, 1)]));
    let (placed, ()) = tokio::join!(repeated, longer_than_the_failed_one_looks);
    assert_eq!(placed.status, 201, "{placed:?}");
    assert!(shop.services.state().reserved.contains_key(&placed.id()));
    assert!(shop.services.state().released.is_empty());
}

/// A pooler or a primary that stops closes its connections.
#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_order_is_sent_again_over_another_connection() {
    let shop = Shop::start().await;
    for fault in [Fault::DropRequest, Fault::DelayRequest] {
        let proxy = Proxy::failing_at(EVENT, fault);
        let app = app_behind(&shop, &proxy).await;
        let user = shop.two.user_in(0);
        let before = orders(&shop).await;
        let placed = place(&app, user, &HEADERS, json!([line(KETTLE, 1)])).await;
        assert_eq!(placed.status, 201, "{placed:?}");
        if fault == Fault::DelayRequest {
            // The first statement arrives after the second one.
            proxy.deliver().await;
        }
        assert_eq!(orders(&shop).await, before + 1);
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn what_cannot_be_known_is_said_and_its_stock_stays() {
    let shop = Shop::start().await;
    for (headers, way_out) in [(HEADERS.as_slice(), "with the same key"), (&[], "look at your orders")] {
        let app = app_behind(&shop, &Proxy::failing_at(EVENT, Fault::DropAnswer).permanently()).await;
        let user = shop.two.user_in(0);
        let answer = place(&app, user, headers, json!([line(KETTLE, 1)])).await;
        let detail = answer.body["detail"].as_str().unwrap();
        assert_eq!(answer.status, 503, "{answer:?}");
        assert!(detail.contains("not known") && detail.contains(way_out), "{detail}");
        let page = shop.get(user, "/api/v1/orders").await;
        let order = page.body["items"][0]["id"].as_str().expect("it was written").to_owned();
        assert!(shop.services.state().reserved.contains_key(&order.parse().unwrap()));
        if !headers.is_empty() {
            let again = place(&shop.app, user, headers, json!([line(KETTLE, 1)])).await;
            assert_eq!((again.status, again.id().to_string()), (201, order));
        }
    }
    assert!(shop.services.state().released.is_empty());
}
