//! What caches in front of the service are told, and what stands in for a search that fails.

use crate::catalogue::{Catalogue, TIMEOUT};
use axum::body::Body;
use axum::http::Request;
use futures::StreamExt;
use serde_json::json;
use shop_contract::degradation::DEGRADED;
use shop_contract::edge::{FILLS, PRODUCT_CHANGES, SURROGATE_KEY};
use tower::ServiceExt;

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_tag_holds_until_the_product_changes_and_prices_to_charge_are_not_kept() {
    let shop = Catalogue::cached().await;
    let id = shop.create(json!({})).await;
    let path = format!("/api/v1/products/{id}");
    let first = shop.ask("GET", &path, None, None, &[]).await.headers;
    assert!(first["cache-control"].as_bytes().starts_with(b"max-age=5") && !first.contains_key(SURROGATE_KEY));
    let tags = format!("\"other\", W/{}", first["etag"].to_str().unwrap());
    let again = async || {
        shop.ask("GET", &path, None, None, &[("if-none-match", &tags)])
            .await
            .status
    };
    assert_eq!(again().await, 304);
    shop.send("PATCH", &path, json!({"name": "Urn"})).await;
    assert_eq!(again().await, 200);
    let prices = shop
        .ask("GET", &format!("/api/v1/products?ids={id}"), None, None, &[])
        .await;
    assert_eq!(prices.headers["cache-control"], "no-store");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_edge_cache_hears_of_a_change_and_then_gets_the_new_page() {
    let (shop, id) = (Catalogue::cached().await, uuid::Uuid::now_v7());
    shop.insert(id, "Samovar").await;
    let search = "/api/v1/products?q=samovar";
    shop.get(search).await;
    let changes = shop
        .app
        .clone()
        .oneshot(Request::get(PRODUCT_CHANGES).body(Body::empty()).unwrap());
    let mut lines = changes.await.unwrap().into_body().into_data_stream();
    let mut next = async || {
        tokio::time::timeout(TIMEOUT, lines.next())
            .await
            .unwrap()
            .unwrap()
            .unwrap()
    };
    assert_eq!(next().await, "\n");
    shop.send(
        "PATCH",
        &format!("/api/v1/products/{id}"),
        json!({"name": "Red samovar"}),
    )
    .await;
    assert_eq!(next().await, format!("{id}\n\n"));
    let page = shop.ask("GET", search, None, None, &[(FILLS, "1")]).await;
    assert_eq!(page.body["items"][0]["name"], "Red samovar");
    assert_eq!(page.headers[SURROGATE_KEY], id.to_string());
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn every_gateway_hears_of_a_change_also_one_that_connects_later() {
    let shop = Catalogue::uncached().await;
    let named = format!("{}\n\n", shop.create(json!({})).await);
    let first_lines = async || {
        let request = Request::get(PRODUCT_CHANGES).body(Body::empty()).unwrap();
        let answer = shop.app.clone().oneshot(request).await.unwrap();
        let mut lines = answer.into_body().into_data_stream();
        let first = tokio::time::timeout(TIMEOUT, lines.next()).await;
        assert_eq!(first.unwrap().unwrap().unwrap(), named);
    };
    tokio::join!(first_lines(), first_lines());
    first_lines().await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_search_that_fails_lists_the_category_that_it_names() {
    let shop = Catalogue::uncached().await;
    for (slug, name) in [("desk", "Desk lamps"), ("floor", "Floor lamps")] {
        shop.send("PUT", &format!("/api/v1/categories/{slug}"), json!({"name": name}))
            .await;
        shop.create(json!({"name": name, "categories": [slug]})).await;
    }
    let broken = sqlx::query("alter table products drop search");
    broken.execute(shop.pool.executor()).await.unwrap();
    for (query, category) in [("q=blue+Desk+lamp", "desk"), ("q=desk&category=floor", "floor")] {
        let page = shop
            .ask("GET", &format!("/api/v1/products?{query}"), None, None, &[])
            .await;
        assert_eq!(
            [&page.body["fallback_category"], &page.body["items"][0]["categories"][0]],
            [category; 2],
            "{page:?}"
        );
        assert_eq!(
            [&page.headers[DEGRADED], &page.headers["cache-control"]],
            ["category-list", "no-store"]
        );
    }
    assert_eq!(shop.get("/api/v1/products?q=kettle").await.0, 500);
}
