//! From a training to what is recommended.

use crate::learning::{events_of, learn};
use crate::recommendations::{bought, handle, shown, together};
use crate::shop::{Shop, product, view};
use crate::shoppers::generate;
use axum::http::Request;
use serde_json::{Value, json};
use shop_contract::api::Role;
use shop_kit_events::Message;
use shop_recommendation::job::training::train_if_due;
use shop_recommendation::model::Model;
use shop_recommendation::store::model::next_run;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

const TRAINING: &str = "/api/v1/analytics/training";

async fn request(shop: &Shop) {
    let answer = shop
        .post(Request::post(TRAINING), &json!({}), Some((Uuid::nil(), Role::Merchant)))
        .await;
    assert_eq!(answer.0, 202);
}

async fn run(shop: &Shop, model: impl Future<Output = Model>) -> Value {
    let model = Box::pin(async { Ok(model.await) });
    train_if_due(&shop.databases.pool().await.unwrap(), model, &CancellationToken::new())
        .await
        .unwrap();
    shop.merchant(TRAINING).await
}

pub async fn train(shop: &Shop, events: &[Message]) -> Value {
    request(shop).await;
    run(shop, async { learn(events) }).await
}

pub fn viewed_together(products: &[u128]) -> Vec<Message> {
    (0..3)
        .flat_map(|user| products.iter().map(move |n| view(Uuid::from_u128(user), *n)))
        .collect()
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_model_comes_first_then_counts_the_category_and_best_sellers() {
    let learned = [
        (2, "also_liked"),
        (4, "bought_together"),
        (6, "same_category"),
        (5, "same_category"),
        (9, "best_seller"),
    ];
    let counted = [
        (2, "bought_together"),
        (4, "bought_together"),
        (6, "best_seller"),
        (9, "best_seller"),
    ];
    for (shop, expected) in [
        (Shop::with_stream().await, &learned[..]),
        (Shop::start().await, &counted),
    ] {
        for (statement, ns) in [
            (
                "update products set categories = '{cups}' where id = any($1)",
                [1, 5, 6, 7],
            ),
            (
                "update stock_slots set reserved = on_hand where product_id = any($1)",
                [3, 7, 7, 7],
            ),
        ] {
            shop.pool
                .execute(sqlx::query(statement).bind(ns.map(product)))
                .await
                .unwrap();
        }
        handle(&shop, &[bought(&[1, 2, 4]), bought(&[6, 9])]).await;
        // 3 is sold out, and 999 does not exist.
        train(&shop, &viewed_together(&[1, 2, 3, 999])).await;
        let (_, body) = shop
            .get(&format!("/api/v1/recommendations/bought-together/{}", product(1)), None)
            .await;
        assert_eq!(json!(shown(&body)), json!(expected));
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn what_is_served_is_what_was_measured_and_outlives_the_stream() {
    let (shop, ann, events) = (
        Shop::with_stream().await,
        Uuid::now_v7(),
        events_of(&generate(6, 1_000)),
    );
    let first = train(&shop, &events).await;
    assert_eq!(train(&shop, &events).await["model"]["digest"], first["model"]["digest"]);
    let recall = shop
        .metric(r#"shop_recommendation_recall_ratio{kind="model"}"#)
        .await
        .unwrap();
    assert!((recall - first["model"]["quality"]["recall"].as_f64().unwrap()).abs() < 1e-9);
    assert!(shop.metric("shop_recommendation_trained_timestamp_seconds").await > Some(0.0));

    let little = viewed_together(&[1, 2]);
    assert!(train(&shop, &little).await["problem"].is_string());
    shop.project(&[view(ann, 3), view(ann, 25)]).await;
    let (_, body) = shop
        .get("/api/v1/recommendations/for-you", Some((ann, Role::Customer)))
        .await;
    let mut expected = learn(&events).neighbours.recommend(&[product(3), product(25)], 100);
    expected.retain(|it| *it < product(100));
    assert_eq!(
        Vec::from_iter(shown(&body).iter().map(|it| product(it.0))),
        expected[..10]
    );

    let age = r#"update recommendation_training set model = model || '{"trained_at": "2020-01-01T00:00:00Z"}'"#;
    shop.pool.execute(age).await.unwrap();
    assert!(train(&shop, &little).await["problem"].is_null());
    assert_eq!(
        shop.pool
            .execute("select from recommendation_neighbours")
            .await
            .unwrap(),
        2
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn one_worker_trains_at_a_time_and_one_that_lost_its_lease_changes_nothing() {
    let shop = Shop::with_stream().await;
    let slow = async {
        run(&shop, async { panic!("another has the lease") }).await;
        shop.pool
            .execute("update recommendation_training set leased_until = now()")
            .await
            .unwrap();
        train(&shop, &viewed_together(&[1, 2])).await;
        learn(&viewed_together(&[1, 3]))
    };
    assert_eq!(run(&shop, slow).await["pending"], false);
    assert_eq!(together(&shop, 1).await, [(2, "also_liked".to_owned())]);
    run(&shop, async { panic!("none is due") }).await;
    assert!(!next_run(&shop.pool).await.unwrap().is_zero());
    request(&shop).await;
    assert!(next_run(&shop.pool).await.unwrap().is_zero());
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_training_stays_due_when_it_is_requested_during_another_or_fails() {
    let shop = Shop::with_stream().await;
    let overtaken = async {
        request(&shop).await;
        learn(&[])
    };
    assert_eq!(run(&shop, overtaken).await["pending"], true);
    let failing = async { anyhow::bail!("away") };
    train_if_due(&shop.pool, failing, &CancellationToken::new())
        .await
        .unwrap_err();
    let state = shop.merchant(TRAINING).await;
    assert_eq!((&state["pending"], &state["problem"]), (&json!(true), &json!("away")));
}
