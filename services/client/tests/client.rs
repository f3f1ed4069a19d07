//! The client against a stub: what an error says, and how long an order is waited for.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

use axum::extract::State;
use axum::http::StatusCode;
use axum::routing::{get, post};
use axum::{Json, Router};
use serde_json::{Value, json};
use shop_client::Client;
use shop_client::payment_token::PAYS;
use shop_contract::api::OrderStatus;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;
use uuid::Uuid;

async fn sold_out() -> (StatusCode, Json<Value>) {
    let errors = json!([{"pointer": "/lines/0", "detail": "there is not so much in stock"}]);
    let problem = json!({"type": "urn:shop:problem:out-of-stock", "title": "Conflict", "status": 409,
        "detail": "see `errors`", "tier": "service/inventory", "errors": errors});
    (StatusCode::CONFLICT, Json(problem))
}

/// Confirmed when it is asked for the third time.
async fn order(State(asked): State<Arc<AtomicU32>>) -> Json<Value> {
    let status = if asked.fetch_add(1, Ordering::Relaxed) < 2 {
        "placed"
    } else {
        "confirmed"
    };
    Json(
        json!({"id": Uuid::nil(), "user_id": Uuid::nil(), "status": status, "total_minor": 1, "currency": "EUR",
        "shard": 0, "lines": [], "created_at": ""}),
    )
}

async fn stub() -> Client {
    let router = Router::new()
        .route("/api/v1/orders", post(sold_out))
        .route("/api/v1/orders/{id}", get(order))
        .route("/api/v1/cart", get(|| async { "no JSON" }))
        .with_state(Arc::default());
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    tokio::spawn(async move { axum::serve(listener, router).await });
    let http = shop_kit_tls::plain_http_client();
    Client::new(http, &format!("http://{address}"))
}

#[tokio::test]
async fn an_error_says_what_was_asked_and_what_came_back() {
    let shop = stub().await;
    let refused = shop.buy(Uuid::nil(), PAYS).await.unwrap_err();
    assert_eq!((refused.kind(), refused.may_have_succeeded()), ("out-of-stock", false));
    assert_eq!(
        refused.to_string(),
        "POST /api/v1/orders: 409 Conflict: see `errors`; /lines/0 there is not so much in stock \
         (at fault: service/inventory)"
    );
    let missing = shop.products(3, None).await.unwrap_err();
    assert_eq!(
        (missing.status, missing.kind(), missing.may_have_succeeded()),
        (Some(StatusCode::NOT_FOUND), "", false)
    );
    let unreadable = shop.cart().await.unwrap_err().to_string();
    assert!(unreadable.contains("GET /api/v1/cart: 200 OK"), "{unreadable}");
    let nobody = shop.at("http://127.0.0.1:9").cart().await.unwrap_err();
    assert!(nobody.status.is_none() && nobody.may_have_succeeded(), "{nobody}");
}

#[tokio::test]
async fn an_order_is_waited_for_until_it_is_settled_or_time_is_over() {
    let shop = stub().await;
    let early = shop.wait_for_order(Uuid::nil(), Duration::ZERO).await.unwrap();
    assert_eq!(early.status, OrderStatus::Placed);
    let settled = shop.wait_for_order(Uuid::nil(), Duration::from_secs(30)).await.unwrap();
    assert_eq!(settled.status, OrderStatus::Confirmed);
}

#[tokio::test]
async fn a_response_beyond_the_limit_is_an_error() {
    let read = async |limit| {
        stub()
            .await
            .with_response_limit(limit)
            .get::<Value>("/api/v1/orders/1")
            .await
    };
    read(1000).await.unwrap();
    let error = read(100).await.unwrap_err().to_string();
    assert!(error.contains("it has more than 100 bytes"), "{error}");
}
