//! Recommendations from confirmed orders, and that neither order nor repetition of events matters.

use crate::shop::{Shop, message, order, product};
use serde_json::{Value, json};
use shop_contract::api::Role;
use shop_contract::event::ORDER_CONFIRMED;
use shop_kit_events::{Handler, Message};
use shop_recommendation::job::analytics::AnalyticsHandler;
use shop_recommendation::job::purchases::{PurchaseHandler, Unpruned};
use shop_recommendation::job::sweep::{prune, sweep};
use shop_recommendation::store::recent;
use uuid::Uuid;

fn handler(shop: &Shop) -> PurchaseHandler {
    PurchaseHandler {
        databases: shop.databases.clone(),
        unpruned: Unpruned::default(),
    }
}

pub async fn handle(shop: &Shop, messages: &[Message]) {
    handler(shop).handle(messages).await.unwrap();
}

async fn handle_both(shop: &Shop, messages: &[Message]) {
    handle(shop, messages).await;
    let analytics = AnalyticsHandler {
        databases: shop.databases.clone(),
    };
    analytics.handle(messages).await.unwrap();
}

pub fn bought(products: &[u128]) -> Message {
    order(ORDER_CONFIRMED, Uuid::now_v7(), Uuid::now_v7(), products)
}

/// The n of each product, with the reason.
pub fn shown(body: &Value) -> Vec<(u128, String)> {
    let items = body["items"].as_array().unwrap();
    let first = product(0).as_u128();
    let item = |item: &Value| {
        let id: Uuid = item["product_id"].as_str().unwrap().parse().unwrap();
        (id.as_u128() - first, item["reason"].as_str().unwrap().to_owned())
    };
    items.iter().map(item).collect()
}

pub async fn together(shop: &Shop, n: u128) -> Vec<(u128, String)> {
    let path = format!("/api/v1/recommendations/bought-together/{}?limit=3", product(n));
    let (status, body) = shop.get(&path, None).await;
    assert_eq!(status, 200, "{body}");
    shown(&body)
}

const TOGETHER: &str = "bought_together";
const BEST: &str = "best_seller";

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn what_is_bought_together_is_recommended_together() {
    let shop = Shop::start().await;
    // 1 and 2 go together; 9 is in every order, so it says little about any of them.
    let mut orders: Vec<Message> = (0..6).map(|_| bought(&[1, 2, 9])).collect();
    orders.extend((0..6).map(|_| bought(&[3, 9])));
    orders.extend((0..20).map(|_| bought(&[9])));
    orders.push(bought(&[1, 4]));
    handle(&shop, &orders).await;
    let near = |n| (n, TOGETHER.to_owned());
    assert_eq!(together(&shop, 1).await, [near(2), near(9), near(4)]);
    assert_eq!(together(&shop, 2).await[0], near(1));
    // 3 has one pair; best sellers fill the list up, without 3 itself.
    let third = together(&shop, 3).await;
    assert_eq!((third[0].clone(), third.len()), (near(9), 3));
    assert!(
        third[1..].iter().all(|(n, reason)| *n != 3 && reason == BEST),
        "{third:?}"
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn customers_are_recommended_what_goes_with_what_they_bought() {
    let shop = Shop::start().await;
    let (ann, new) = (Uuid::now_v7(), Uuid::now_v7());
    let mut orders: Vec<Message> = (0..3).map(|_| bought(&[1, 2])).collect();
    orders.extend((0..3).map(|_| bought(&[1, 3])));
    orders.extend((0..9).map(|_| bought(&[7])));
    orders.push(order(ORDER_CONFIRMED, Uuid::now_v7(), ann, &[1]));
    orders.push(order(ORDER_CONFIRMED, Uuid::now_v7(), ann, &[3]));
    handle(&shop, &orders).await;
    let path = "/api/v1/recommendations/for-you?limit=5";
    let (status, body) = shop.get(path, Some((ann, Role::Customer))).await;
    assert_eq!(status, 200, "{body}");
    // Never what she has.
    assert_eq!(shown(&body), [(2, TOGETHER.to_owned()), (7, BEST.to_owned())]);
    let (_, body) = shop.get(path, Some((new, Role::Customer))).await;
    assert_eq!(shown(&body)[0], (7, BEST.to_owned()));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn what_is_not_on_sale_any_more_is_not_recommended() {
    let shop = Shop::start().await;
    let ann = Uuid::now_v7();
    let mut orders: Vec<Message> = (0..6).map(|_| bought(&[1, 2, 3])).collect();
    orders.push(order(ORDER_CONFIRMED, Uuid::now_v7(), ann, &[1]));
    handle(&shop, &orders).await;
    let named = async |path: &str| {
        let (status, body) = shop.get(path, Some((ann, Role::Customer))).await;
        assert_eq!(status, 200, "{path}: {body}");
        shown(&body).into_iter().map(|(n, _)| n).collect::<Vec<u128>>()
    };
    let near = format!("/api/v1/recommendations/bought-together/{}", product(1));
    let (mine, best) = (
        "/api/v1/recommendations/for-you",
        "/api/v1/recommendations/best-sellers",
    );
    assert_eq!((named(&near).await, named(mine).await), (vec![2, 3], vec![2, 3]));
    assert_eq!(named(best).await, [1, 2, 3]);
    // One is unpublished, the other is not in the table any more.
    for (statement, n) in [
        ("update products set status = 'withdrawn' where id = $1", 2),
        ("delete from products where id = $1", 1),
    ] {
        let done = sqlx::query(statement)
            .bind(product(n))
            .execute(shop.pool.executor())
            .await
            .unwrap();
        assert_eq!(done.rows_affected(), 1);
    }
    assert_eq!(
        (named(&near).await, named(mine).await, named(best).await),
        (vec![3], vec![3], vec![3])
    );
}

async fn best(shop: &Shop) -> Vec<(u128, f64)> {
    let (_, body) = shop.get("/api/v1/recommendations/best-sellers", None).await;
    let scores = body["items"]
        .as_array()
        .unwrap()
        .iter()
        .map(|it| it["score"].as_f64().unwrap());
    shown(&body).into_iter().map(|(n, _)| n).zip(scores).collect()
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn what_is_sold_out_in_all_its_variants_is_not_recommended() {
    let shop = Shop::start().await;
    handle(&shop, &[bought(&[1, 2, 3, 4])]).await;
    // 2 is sold out; 3 has the variants 13 and 14, and 4 has only 15, with stock of its own from before.
    for (statement, ns) in [
        (
            "update stock_slots set reserved = on_hand where product_id = any($1)",
            [2, 3, 13, 15],
        ),
        (
            "insert into product_items values ($1[1], $1[3]), ($1[2], $1[3])",
            [13, 14, 3, 0],
        ),
        ("insert into product_items values ($1[1], $1[2])", [15, 4, 0, 0]),
    ] {
        shop.pool
            .execute(sqlx::query(statement).bind(ns.map(product)))
            .await
            .unwrap();
    }
    assert_eq!(best(&shop).await, [(1, 1.0), (3, 1.0)]);
    assert_eq!(together(&shop, 1).await, [(3, TOGETHER.to_owned())]);

    // The mirror overrules the slots: 1 is sold out, and 2 and the variant of 4 are back. The slots still decide for 3.
    let mirror = sqlx::query("select set_stock_availability($1, '{false, true, true}', now())");
    shop.pool.execute(mirror.bind([1, 2, 15].map(product))).await.unwrap();
    assert_eq!(best(&shop).await, [(2, 1.0), (3, 1.0), (4, 1.0)]);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn best_sellers_are_those_of_seven_days() {
    let shop = Shop::start().await;
    let late = json!({"placed_at": "2020-01-01T00:00:00Z", "lines": [{"product_id": product(4), "quantity": 9, "price_minor": 5}]});
    handle(
        &shop,
        &[bought(&[1, 2, 3]), bought(&[1, 2]), message(ORDER_CONFIRMED, late)],
    )
    .await;
    for (days, n) in [(7, 2), (7, 3), (5, 1)] {
        let age = sqlx::query("update recommendation_sales set day = day - $1 where product_id = $2");
        shop.pool.execute(age.bind(days).bind(product(n))).await.unwrap();
    }
    handle(&shop, &[bought(&[1, 2]), bought(&[1])]).await;
    assert_eq!(best(&shop).await, [(1, 4.0), (2, 3.0), (3, 1.0)]);
    sweep(&shop.pool).await.unwrap();
    assert_eq!(best(&shop).await, [(1, 4.0), (2, 1.0)]);
    shop.pool.execute("truncate recommendation_sales").await.unwrap();
    assert_eq!(best(&shop).await, []);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_empty_and_a_lost_database_give_empty_lists() {
    let shop = Shop::start().await;
    let ask = async || {
        let near = format!("/api/v1/recommendations/bought-together/{}", product(1));
        for path in [
            near.as_str(),
            "/api/v1/recommendations/for-you",
            "/api/v1/recommendations/best-sellers",
        ] {
            let (status, body) = shop.get(path, Some((Uuid::now_v7(), Role::Customer))).await;
            assert_eq!((status, body), (200, json!({"items": []})), "{path}");
        }
    };
    ask().await;
    shop.pool.close().await;
    ask().await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn best_sellers_that_were_never_read_are_no_empty_list() {
    let shop = Shop::start().await;
    handle(&shop, &[bought(&[1, 2])]).await;
    let break_them = sqlx::raw_sql("alter table recommendation_best_sellers rename quantity to other");
    break_them.execute(shop.pool.executor()).await.unwrap();
    assert_eq!(shop.get("/api/v1/recommendations/best-sellers", None).await.0, 503);
    assert_eq!(together(&shop, 1).await, [(2, TOGETHER.to_owned())]);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn best_sellers_outlive_their_database() {
    let shop = Shop::start().await;
    handle(&shop, &[bought(&[1]), bought(&[1, 2])]).await;
    let path = "/api/v1/recommendations/best-sellers";
    let before = shop.get(path, None).await;
    assert_eq!(shown(&before.1), [(1, BEST.to_owned()), (2, BEST.to_owned())]);
    shop.pool.close().await;
    assert_eq!(shop.get(path, None).await, before);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_sequence_and_the_repetition_of_events_change_nothing() {
    let users: Vec<Uuid> = (0..3).map(|_| Uuid::now_v7()).collect();
    let mut orders = Vec::new();
    for n in 0..40_u128 {
        let (user, products) = (users[n as usize % 3], [n % 5, (n * 7) % 11, 20 + n % 3]);
        let at = (jiff::Timestamp::now() - jiff::SignedDuration::from_hours(6 * (n as i64 % 20))).to_string();
        let lines: Vec<Value> = products
            .iter()
            .map(|n| json!({"product_id": product(*n), "quantity": 2, "price_minor": 5}))
            .collect();
        orders.push(message(
            ORDER_CONFIRMED,
            json!({"user_id": user, "lines": lines, "placed_at": at, "at": at}),
        ));
    }
    let (one, two) = (Shop::start().await, Shop::start().await);
    for batch in orders.chunks(40) {
        handle_both(&one, batch).await;
    }
    // Backwards, in other batches, each thrice: in its own batch, again later, and again under another event.
    for batch in orders.rchunks(7) {
        let mut batch: Vec<Message> = batch.iter().rev().cloned().collect();
        batch.extend(batch.clone());
        let other = batch.iter().map(sent_again).collect::<Vec<_>>();
        for batch in [&batch, &batch, &other] {
            handle_both(&two, batch).await;
        }
    }
    let (counts, again) = (one.counts().await, two.counts().await);
    assert!(counts.len() > 50, "{counts:?}");
    for (left, right) in counts.iter().zip(&again) {
        assert_eq!(left, right);
    }
    assert_eq!(counts.len(), again.len());
}

/// The same event under another id.
fn sent_again(message: &Message) -> Message {
    let mut event: Value = serde_json::from_slice(&message.payload).unwrap();
    let id = Uuid::now_v7();
    event["event_id"] = json!(id);
    Message {
        id,
        payload: event.to_string().into_bytes(),
        ..message.clone()
    }
}

/// Workers side by side on the same rows: nothing is lost and nobody deadlocks.
#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn workers_side_by_side_count_every_order() {
    let shop = Shop::start().await;
    let orders: Vec<Message> = (0..120_u128).map(|n| bought(&[n % 4, 4 + n % 3, 9])).collect();
    let mut workers = tokio::task::JoinSet::new();
    for batch in orders.chunks(10) {
        let (handler, batch) = (handler(&shop), batch.to_vec());
        workers.spawn(async move { handler.handle(&batch).await });
    }
    while let Some(handled) = workers.join_next().await {
        handled.unwrap().unwrap();
    }
    let orders: i64 = sqlx::query_scalar("select orders from recommendation_items where product_id = $1")
        .bind(product(9))
        .fetch_one(shop.pool.executor())
        .await
        .unwrap();
    assert_eq!(orders, 120);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn synthetic_orders_do_not_count() {
    let shop = Shop::start().await;
    let lines = json!([{"product_id": product(1), "quantity": 1, "price_minor": 5}]);
    let synthetic = message(ORDER_CONFIRMED, json!({"lines": lines, "synthetic": true}));
    handle_both(&shop, &[synthetic]).await;
    assert!(shop.counts().await.is_empty());
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_product_with_many_pairs_keeps_the_strongest() {
    let shop = Shop::start().await;
    sqlx::query(
        "insert into recommendation_pairs select $1, ('00000000-0000-0000-0000-' || lpad(n::text, 12, '0'))::uuid, n \
         from generate_series(1, 500) n",
    )
    .bind(product(1))
    .execute(shop.pool.executor())
    .await
    .unwrap();
    prune(&shop.pool, vec![product(1), product(2)]).await.unwrap();
    let (count, least): (i64, i64) = sqlx::query_as("select count(*), min(orders) from recommendation_pairs")
        .fetch_one(shop.pool.executor())
        .await
        .unwrap();
    assert_eq!((count, least), (200, 301));
    prune(&shop.pool, vec![product(1)]).await.unwrap();
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_customer_s_fifty_newest_products_are_kept() {
    let (shop, user) = (Shop::start().await, Uuid::now_v7());
    for (day, products) in [(2, 1..=40), (3, 31..=60), (1, 61..=70)] {
        let line = |n: u128| json!({"product_id": product(n), "quantity": 1, "price_minor": 100});
        let (lines, placed_at) = (Vec::from_iter(products.map(line)), format!("2026-01-0{day}T00:00:00Z"));
        let event = json!({"user_id": user, "lines": lines, "placed_at": placed_at});
        handle(&shop, &[message(ORDER_CONFIRMED, event)]).await;
    }
    let newest = Vec::from_iter((31..=60).chain(1..=20).map(product));
    assert_eq!(recent::of_user(&shop.pool, user).await.unwrap(), newest);
    let stored = shop.pool.execute("select from recommendation_recent").await.unwrap();
    assert_eq!(stored, 50);
}
