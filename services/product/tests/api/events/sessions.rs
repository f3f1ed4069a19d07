//! A merchant's access token stops working when its session ends.

use crate::catalogue::Catalogue;
use axum::body::Body;
use axum::http::Request;
use serde_json::json;
use shop_contract::api::Role;
use shop_contract::event::{AccountEvent, STAFF_LOGGED_OUT};
use shop_kit_events::{Handler, Message};
use shop_kit_token::{Claims, Signer, now};
use shop_product::job::refresh::CacheRefresher;
use shop_product::session::refuse_ended;
use tower::ServiceExt;
use uuid::Uuid;

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_merchant_whose_session_has_ended_is_treated_as_a_visitor() {
    let shop = Catalogue::uncached().await;
    let signer = Signer::from_seed("AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=").unwrap();
    let app = refuse_ended(shop.app.clone(), shop.pool.clone(), signer.verifier());
    let product = format!("/api/v1/products/{}", shop.create(json!({})).await);
    let status = async |session: Uuid, method: &str, path: &str| {
        let claims = Claims::new(shop.merchant, false, now()).with_role(Role::Merchant);
        let request = Request::builder()
            .method(method)
            .uri(path)
            .header(
                "authorization",
                format!("Bearer {}", signer.sign(&claims.in_session(session))),
            )
            .header("content-type", "application/json");
        let request = request.body(Body::from(json!({"name": "Urn"}).to_string())).unwrap();
        app.clone().oneshot(request).await.unwrap().status().as_u16()
    };
    let [ended, other] = [Uuid::now_v7(), Uuid::now_v7()];
    assert_eq!(status(ended, "PATCH", &product).await, 200);

    let event = AccountEvent {
        sessions: vec![ended],
        ..AccountEvent::default()
    };
    let message = Message {
        id: Uuid::now_v7(),
        kind: STAFF_LOGGED_OUT.to_owned(),
        payload: serde_json::to_vec(&event).unwrap(),
        attempt: 1,
    };
    // Redis is down, which must not delay the event.
    let (pool, cache) = (shop.pool.clone(), shop.cache.clone());
    let consumer = CacheRefresher {
        pool,
        content: Default::default(),
        cache,
    };
    consumer.handle(&[message.clone(), message]).await.unwrap();
    for (method, path, expected) in [
        ("PATCH", product.as_str(), 401),
        ("DELETE", &product, 401),
        ("PUT", "/api/v1/vouchers/FREE", 401),
        ("GET", "/api/v1/vouchers", 401),
        ("GET", &product, 200),
    ] {
        assert_eq!(status(ended, method, path).await, expected, "{method} {path}");
    }
    assert_eq!(status(other, "PATCH", &product).await, 200);
}
