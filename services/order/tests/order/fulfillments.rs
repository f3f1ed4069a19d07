//! Orders as those who ship them see them.

use crate::fake_services::KETTLE;
use crate::saga::payment;
use crate::shop::{KEY, Shop, address, app_of, bearer, call, line, of, post, synthetic};
use serde_json::json;
use shop_contract::api::Role;
use shop_contract::event::PAYMENT_CAPTURED;
use shop_contract::probe::SYNTHETIC_PRODUCT;
use shop_kit_events::Handler;
use uuid::Uuid;

const LIST: &str = "/api/v1/fulfillments";

impl Shop {
    async fn as_merchant(&self, path: &str) -> crate::shop::Answer {
        call(
            &self.app,
            "GET",
            path,
            &bearer(Uuid::now_v7(), Role::Merchant),
            &[],
            None,
        )
        .await
    }

    /// Ids of all pages.
    async fn fulfillments(&self, query: &str) -> Vec<Uuid> {
        let (mut ids, mut path) = (Vec::new(), format!("{LIST}?limit=2{query}"));
        loop {
            let page = self.as_merchant(&path).await;
            assert_eq!(page.status, 200, "{page:?}");
            let items = page.body["items"].as_array().unwrap();
            assert!(items.len() <= 2, "{page:?}");
            ids.extend(
                items
                    .iter()
                    .map(|order| order["id"].as_str().unwrap().parse::<Uuid>().unwrap()),
            );
            let Some(cursor) = page.body["next_cursor"].as_str() else {
                return ids;
            };
            path = format!("{LIST}?limit=2{query}&cursor={cursor}");
        }
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_merchant_lists_orders_to_ship_of_all_shards_oldest_first() {
    let shop = Shop::start().await;
    let mut orders = Vec::new();
    // Not in turns: a page may come from one shard alone.
    for shard in [0, 0, 0, 1, 0, 1, 1] {
        orders.push(shop.confirmed_order(shop.two.user_in(shard)).await);
    }
    let placed = shop.order(shop.two.user_in(0)).await;
    assert_eq!(shop.fulfillments("").await, orders);
    assert_eq!(shop.fulfillments("&status=confirmed").await, orders);
    let sent = orders.remove(4);
    let path = format!("/api/v1/orders/{sent}/ship");
    let shipped = call(
        &shop.app,
        "POST",
        &path,
        &bearer(Uuid::now_v7(), Role::Merchant),
        &[],
        None,
    )
    .await;
    assert_eq!(shipped.status, 200, "{shipped:?}");
    assert_eq!(
        (shop.fulfillments("").await, shop.fulfillments("&status=shipped").await),
        (orders.clone(), vec![sent])
    );

    let shown = shop.as_merchant(&format!("{LIST}/{}", orders[0])).await;
    let mut expected =
        json!({"id": orders[0], "status": "confirmed", "lines": [{"product_id": KETTLE, "name": "x", "quantity": 1}]});
    expected["ordered"] = expected["lines"].clone();
    for field in ["number", "shipping_method", "ship_to", "created_at"] {
        expected[field] = shown.body[field].clone();
    }
    assert_eq!((shown.status, &shown.body), (200, &expected), "no customer, no price");
    for (order, items) in [(orders[0], json!([expected])), (placed, json!([]))] {
        let number = shop_contract::order_number::of(order);
        assert_eq!(
            shop.as_merchant(&format!("{LIST}?number={number}")).await.body["items"],
            items
        );
    }
    for unknown in [placed.to_string(), Uuid::now_v7().to_string(), "seven".to_owned()] {
        assert_eq!(
            shop.as_merchant(&format!("{LIST}/{unknown}")).await.status,
            404,
            "{unknown}"
        );
    }
    for query in [
        "status=placed",
        "status=delivered",
        "limit=0",
        "limit=101",
        "cursor=x",
        "user_id=x",
        "number=x",
    ] {
        assert_eq!(
            shop.as_merchant(&format!("{LIST}?{query}")).await.status,
            400,
            "{query}"
        );
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn test_orders_are_not_to_be_shipped() {
    let shop = Shop::start().await;
    let user = shop.two.user_in(0);
    let body = of(json!([crate::shop::line(SYNTHETIC_PRODUCT, 1)]));
    let placed = post(&shop.app, &synthetic(user), &[("x-shop-synthetic", KEY)], &body).await;
    assert_eq!(placed.status, 201, "{placed:?}");
    shop.saga()
        .handle(&[payment(PAYMENT_CAPTURED, user, placed.id())])
        .await
        .unwrap();
    assert_eq!(shop.fulfillments("").await, Vec::<Uuid>::new());
    assert_eq!(shop.as_merchant(&format!("{LIST}/{}", placed.id())).await.status, 404);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_list_without_one_of_the_shards_is_no_list() {
    let shop = Shop::start().await;
    shop.confirmed_order(shop.two.user_in(0)).await;
    let without = shop.two.open_without(1).await.unwrap();
    let app = app_of(shop.state(without, &shop.services.url, &shop.services.url));
    let answer = call(&app, "GET", LIST, &bearer(Uuid::now_v7(), Role::Merchant), &[], None).await;
    assert_eq!(
        (answer.status, &answer.body["tier"]),
        (503, &json!("postgres/orders/1")),
        "{answer:?}"
    );
}

/// As it was when the order was placed, whatever the account keeps.
#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_order_keeps_the_address_it_is_shipped_to() {
    let shop = Shop::start().await;
    let user = shop.two.user_in(1);
    let mut body = of(json!([line(KETTLE, 1)]));
    body["ship_to"] = address(json!({"recipient": " Ada ", "line2": "Flat 2", "country": "de"}));
    let placed = post(
        &shop.app,
        &bearer(user, Role::Customer),
        &[("idempotency-key", "k")],
        &body,
    )
    .await;
    let kept = address(json!({"line2": "Flat 2"}));
    assert_eq!((placed.status, &placed.body["ship_to"]), (201, &kept), "{placed:?}");
    let id = placed.id();
    shop.saga()
        .handle(&[payment(PAYMENT_CAPTURED, user, id)])
        .await
        .unwrap();
    let seen = shop.get(user, &format!("/api/v1/orders/{id}")).await;
    assert_eq!(seen.body["ship_to"], kept);
    let fulfillment = shop.as_merchant(&format!("{LIST}/{id}")).await;
    assert_eq!(fulfillment.body["ship_to"], kept);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_order_that_is_paid_late_is_packed_late() {
    let shop = Shop::start().await;
    let user = shop.two.user_in(0);
    let (slow, fast) = (shop.order(user).await, shop.confirmed_order(user).await);
    shop.saga()
        .handle(&[payment(PAYMENT_CAPTURED, user, slow)])
        .await
        .unwrap();
    assert_eq!(shop.fulfillments("").await, [fast, slow]);
}
