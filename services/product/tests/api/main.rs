//! What customers and merchants see of the catalogue, with real Postgres, Redis and RabbitMQ.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

mod bodies;
mod cache;
mod catalogue;
mod content;
mod edge;
mod engine;
mod events;
mod facets;
mod files;
mod index_builds;
mod index_workers;
mod merchant;
mod pictures;
mod price;
mod real_files;
mod retention;
mod roles;
mod saved_files;
mod search;
mod seeding;
mod slow_searches;
mod standby_prices;
mod stock_availability;
mod tax_classes;
mod uploads;
mod words;

use catalogue::Catalogue;
use serde_json::json;
use shop_contract::api::Role;
use shop_contract::probe::SYNTHETIC_PRODUCT;

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_synthetic_product_is_there_for_orders_only() {
    let shop = Catalogue::uncached().await;
    let path = format!("/api/v1/products/{SYNTHETIC_PRODUCT}");
    let changes = [
        ("GET", String::new(), None),
        ("PATCH", String::new(), Some(json!({"status": "published"}))),
        (
            "PUT",
            "/price".to_owned(),
            Some(json!({"price_minor": 1, "currency": "EUR"})),
        ),
        ("DELETE", String::new(), None),
    ];
    for (method, below, body) in changes {
        let path = format!("{path}{below}");
        let answer = shop.ask(method, &path, Some(Role::Merchant), body, &[]).await;
        assert_eq!(answer.status, 404, "{method} {path}: {answer:?}");
    }
    let (status, page) = shop.get(&format!("/internal/v1/offers?ids={SYNTHETIC_PRODUCT}")).await;
    let product = &page["items"][0];
    assert_eq!(
        (status, &product["price_minor"], &product["refusal"]),
        (200, &json!(100), &json!(null)),
        "{page}"
    );
    let (_, page) = shop.get("/api/v1/products").await;
    assert_eq!(page["items"], json!([]));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn unknown_products_are_not_found() {
    let shop = Catalogue::uncached().await;
    let unknown = format!("/api/v1/products/{}", uuid::Uuid::now_v7());
    for path in [
        "/api/v1/products/seven",
        &unknown,
        "/api/v1/products/",
        "/api/v1/products/%00",
    ] {
        let (got, body) = shop.get(path).await;
        assert_eq!((got, &body["status"]), (404, &json!(404)), "{path}: {body}");
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_lost_database_is_named() {
    let shop = Catalogue::uncached().await;
    shop.pool.close().await;
    let (status, body) = shop.get("/api/v1/products").await;
    assert_eq!((status, &body["tier"]), (503, &json!("postgres/catalog")), "{body}");
}
