//! Counts by merchants and by product imports.

use crate::consistency::check;
use crate::shop::{Answer, Shop, authorized, bearer, cancelled, message};
use axum::body::Body;
use axum::http::Request;
use futures::future::join_all;
use serde_json::{Value, json};
use shop_contract::api::Role;
use shop_contract::event::STOCK_COUNTED;
use shop_kit_events::{HandleError, Handler, Message};
use shop_kit_postgres::Time;
use uuid::Uuid;

pub async fn put_as(shop: &Shop, authorization: &str, product: Uuid, on_hand: Value) -> Answer {
    let request = Request::put(format!("/api/v1/stock/{product}/count"))
        .header("content-type", "application/json")
        .header("authorization", authorization);
    let body = Body::from(json!({"on_hand": on_hand}).to_string());
    shop.send(request.body(body).unwrap()).await
}

async fn put(shop: &Shop, product: Uuid, on_hand: i64) -> Answer {
    put_as(shop, &bearer(Role::Merchant), product, json!(on_hand)).await
}

pub fn event(id: Uuid, product: Uuid, on_hand: i32) -> Message {
    let payload = json!({"event_id": id, "product_id": product, "on_hand": on_hand});
    message(id, STOCK_COUNTED, payload.to_string().into_bytes())
}

/// Returns in a later millisecond than the count, so that whatever follows is later than the count.
pub fn counted(product: Uuid, on_hand: i32) -> Message {
    let id = Uuid::now_v7();
    while Time::of_id(Uuid::now_v7()) == Time::of_id(id) {}
    event(id, product, on_hand)
}

pub async fn sell(shop: &Shop, product: Uuid, quantity: i32) -> Uuid {
    let order = Uuid::now_v7();
    assert_eq!(shop.reserve(order, &[(product, quantity)]).await.status, 201);
    shop.handle(&[authorized(order, &[(product, quantity)], false)]).await;
    order
}

pub async fn ledger(shop: &Shop, product: Uuid) -> Vec<i64> {
    let path = format!("/api/v1/stock/{product}/movements");
    let page = shop.get(&path, Some(Role::Merchant)).await.body;
    let items = page["items"].as_array().unwrap().iter().rev();
    items.map(|item| item["quantity"].as_i64().unwrap()).collect()
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_count_includes_reserved_units_and_excludes_sold_ones() {
    let shop = Shop::start().await;
    let product = shop.new_product().await;
    assert_eq!(put(&shop, product, 500).await.body["on_hand"], 500);
    let sold = sell(&shop, product, 2).await;
    shop.reserve(Uuid::now_v7(), &[(product, 3)]).await;
    for _ in 0..2 {
        let Answer { status, body, .. } = put(&shop, product, 10).await;
        assert_eq!(
            (status, &body["on_hand"], &body["reserved"]),
            (200, &json!(10), &json!(3))
        );
    }
    shop.handle(&[cancelled(sold, &[(product, 2)])]).await;
    assert_eq!(shop.level(product).await, (12, 3));
    assert_eq!(ledger(&shop, product).await, [500, -2, -488, 2]);
    assert_eq!(shop.count("select count(*) from stock_slots").await, 8);
    let announced = "select count(*) from inventory_outbox where kind = 'stock.changed'";
    assert_eq!(shop.count(announced).await, 2);
    check(&shop.pool).await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_newest_orders_lose_reservations_of_units_that_do_not_exist() {
    let shop = Shop::start().await;
    let (product, orders) = (shop.product(10, 2).await, [(); 3].map(|()| Uuid::now_v7()));
    for order in orders {
        assert_eq!(shop.reserve(order, &[(product, 2)]).await.status, 201);
    }
    assert_eq!(put(&shop, product, 4).await.status, 200);
    assert_eq!(shop.level(product).await, (4, 4));
    shop.handle(&[counted(product, 3)]).await;
    assert_eq!(shop.level(product).await, (3, 2));
    for (order, outcome) in orders
        .into_iter()
        .zip(["stock.claimed", "stock.rejected", "stock.rejected"])
    {
        shop.handle(&[authorized(order, &[(product, 2)], false)]).await;
        assert_eq!(shop.events(order).await, [outcome]);
    }
    assert_eq!(shop.level(product).await, (1, 0));
    check(&shop.pool).await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_late_or_repeated_count_does_not_undo_sales_or_later_counts() {
    let shop = Shop::start().await;
    let (product, other) = (shop.product(10, 1).await, shop.new_product().await);
    sell(&shop, product, 1).await;
    let [first, second, third, fourth] = [50, 30, 20, 99].map(|on_hand| [counted(product, on_hand)]);
    sell(&shop, product, 4).await;
    for (count, on_hand) in [(&first, 46), (&first, 46), (&third, 16), (&second, 16)] {
        shop.handle(count).await;
        assert_eq!(shop.level(product).await, (on_hand, 0));
    }
    put(&shop, product, 16).await;
    shop.handle(&fourth).await;
    assert_eq!(ledger(&shop, product).await, [10, -1, -4, 41, -30]);

    let mut batch = [counted(other, 5), counted(other, 7), counted(product, 1)];
    batch.swap(0, 1);
    sell(&shop, product, 3).await;
    shop.handle(&batch).await;
    assert_eq!([shop.level(product).await, shop.level(other).await], [(0, 0), (7, 0)]);
    check(&shop.pool).await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn counts_and_checkouts_at_the_same_time_keep_the_ledger_right() {
    let shop = Shop::start().await;
    let product = shop.product(100, 2).await;
    let lines = [(product, 1)];
    let checkouts = join_all((0..20).map(|_| shop.reserve(Uuid::now_v7(), &lines)));
    let counts = join_all([300, 5, 700].map(|on_hand| put(&shop, product, on_hand)));
    let (_, counts) = tokio::join!(checkouts, counts);
    assert!(counts.iter().all(|answer| answer.status == 200), "{counts:?}");
    assert!([300, 5, 700].contains(&shop.level(product).await.0));
    check(&shop.pool).await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_invalid_count_is_refused_and_changes_nothing() {
    let shop = Shop::start().await;
    let (product, merchant) = (shop.product(10, 1).await, bearer(Role::Merchant));
    for on_hand in [json!(-1), json!(1_000_000_001), json!(1.5), json!("3"), json!(null)] {
        let answer = put_as(&shop, &merchant, product, on_hand).await;
        let refusal = (answer.status, &answer.body["errors"][0]["pointer"]);
        assert_eq!(refusal, (422, &json!("/on_hand")), "{answer:?}");
    }
    assert_eq!(put(&shop, Uuid::now_v7(), 1).await.status, 404);
    let handler = shop.handler();
    for count in [counted(product, -1), event(Uuid::new_v4(), product, 1)] {
        assert!(matches!(handler.handle(&[count]).await, Err(HandleError::Poison(_))));
    }
    assert_eq!(ledger(&shop, product).await, [10]);
}
