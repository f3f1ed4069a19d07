//! Who may read what reconciliation found, and that the committed description is the code's.

use crate::shop::{Shop, TOTAL};
use axum::Router;
use axum::body::{Body, to_bytes};
use axum::http::{Request, header};
use serde_json::Value;
use shop_contract::api::Role;
use shop_kit_token::{Claims, Signer};
use shop_reconciliation::check::Limits;
use shop_reconciliation::job::reconcile::reconcile_orders;
use shop_reconciliation::router::{AppState, description, router};
use std::path::Path;
use tower::ServiceExt;
use uuid::Uuid;

/// 32 times the byte 1, in base64.
const SEED: &str = "AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE=";

fn bearer(role: Role) -> String {
    let now = jiff::Timestamp::now().as_second().unsigned_abs();
    let claims = Claims::new(Uuid::now_v7(), false, now).with_role(role);
    format!("Bearer {}", Signer::from_seed(SEED).unwrap().sign(&claims))
}

async fn get(app: &Router, path: &str, token: Option<&str>) -> (u16, Value) {
    let mut request = Request::get(path);
    if let Some(token) = token {
        request = request.header(header::AUTHORIZATION, token);
    }
    let answer = app.clone().oneshot(request.body(Body::empty()).unwrap()).await.unwrap();
    let status = answer.status().as_u16();
    let bytes = to_bytes(answer.into_body(), usize::MAX).await.unwrap();
    (status, serde_json::from_slice(&bytes).unwrap_or_default())
}

fn app(shop: &Shop) -> Router {
    router(AppState {
        payments: shop.payments.clone(),
        verifier: Signer::from_seed(SEED).unwrap().verifier(),
    })
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn every_route_serves_support_and_admin_only() {
    let shop = Shop::start().await;
    let app = app(&shop);
    for operation in description().operations() {
        for role in Role::ALL {
            let (status, body) = get(&app, &operation.path, Some(&bearer(role))).await;
            let expected = if matches!(role, Role::Support | Role::Admin) {
                200
            } else {
                403
            };
            assert_eq!(status, expected, "{operation:?} as {role:?}: {body}");
        }
        assert_eq!(get(&app, &operation.path, None).await.0, 401);
        assert_eq!(
            get(&app, &operation.path, Some("Bearer eyJhbGciOiJub25lIn0.e30."))
                .await
                .0,
            401
        );
    }
    for query in ["limit=0", "limit=101", "cursor=x", "page=1"] {
        let path = format!("/api/v1/reconciliation/audit?{query}");
        assert_eq!(get(&app, &path, Some(&bearer(Role::Admin))).await.0, 400, "{query}");
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn findings_and_repairs_can_be_read() {
    let shop = Shop::start().await;
    let app = app(&shop);
    let order = shop.order(0, "placed").await;
    shop.pay(order, "captured", &[("authorize", TOTAL), ("capture", TOTAL)])
        .await;
    shop.reserve(order.id, "claimed").await;
    reconcile_orders(&shop.sources, &[order.id], &Limits::default(), &crate::shop::metrics())
        .await
        .unwrap();
    let (_, reconciliation) = get(&app, "/api/v1/reconciliation", Some(&bearer(Role::Support))).await;
    assert_eq!(
        reconciliation["findings"][0]["invariant"], "order_settled",
        "{reconciliation}"
    );
    assert_eq!(reconciliation["findings"][0]["lasting"], false);
    assert_eq!(reconciliation["invariants"].as_array().unwrap().len(), 11);
    for _ in 0..3 {
        let ago = "update reconciliation_findings set first_seen = now() - interval '1 day', repair_at = now() - interval '1 day'";
        shop.payments(ago.to_owned()).await;
        reconcile_orders(&shop.sources, &[order.id], &Limits::default(), &crate::shop::metrics())
            .await
            .unwrap();
    }
    let (_, first) = get(
        &app,
        "/api/v1/reconciliation/audit?limit=2",
        Some(&bearer(Role::Support)),
    )
    .await;
    assert_eq!(first["items"].as_array().unwrap().len(), 2, "{first}");
    let next = format!(
        "/api/v1/reconciliation/audit?limit=2&cursor={}",
        first["next_cursor"].as_str().unwrap()
    );
    let (_, last) = get(&app, &next, Some(&bearer(Role::Support))).await;
    assert_eq!(
        (last["items"].as_array().unwrap().len(), &last["next_cursor"]),
        (1, &Value::Null)
    );
}

#[test]
fn the_committed_description_is_the_codes() {
    description()
        .compare(Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/openapi.json")))
        .unwrap();
}
