//! `POST /api/v1/payments/webhooks`: for the provider, which signs its requests instead of sending a token.

use crate::databases::Route;
use crate::provider::BUCKET;
use crate::router::AppState;
use crate::store::reference::{self, News};
use crate::{signature, webhook};
use axum::body::Bytes;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use serde_json::Value;
use shop_contract::api::PAYMENTS;
use shop_contract::api::payment::PaymentWebhook;
use shop_contract::bucket::{BUCKETS, Bucket};
use shop_kit_http::ApiError;
use shop_kit_postgres::StoreError;
use shop_kit_token::now;

/// Reports the outcome of a call that was answered with "pending" or not at all.
#[utoipa::path(
    post,
    path = "/api/v1/payments/webhooks",
    operation_id = "receivePaymentWebhook",
    tag = "payments",
    params(("shop-signature" = String, Header, description = "`t=<seconds since 1970>,v1=<hex of HMAC-SHA-256 over t.body>`, at most 5 minutes old")),
    request_body = PaymentWebhook,
    responses(
        (status = 204, description = "Received, now or before"),
        (status = 401, description = "The signature is invalid")
    )
)]
pub async fn receive(State(state): State<AppState>, headers: HeaderMap, body: Bytes) -> Result<StatusCode, ApiError> {
    let signature = headers.get(signature::HEADER).and_then(|value| value.to_str().ok());
    let (databases, secret) = (&state.databases, &state.webhook_secret);
    webhook::receive(databases, secret, &state.metrics, signature, now(), &body).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// For Stripe. An event only says which payment to ask about, so it may come twice, late, or in any version.
#[utoipa::path(
    post, context_path = PAYMENTS, path = "/webhooks/stripe", operation_id = "receiveStripeWebhook", tag = "payments",
    params(("stripe-signature" = String, Header)), request_body = Value,
    responses(
        (status = 204, description = "Received, also if it concerns nobody here"),
        (status = 401, description = "The signature is invalid, or the shop has no Stripe")
    )
)]
pub async fn from_stripe(
    State(state): State<AppState>,
    headers: HeaderMap,
    body: Bytes,
) -> Result<StatusCode, ApiError> {
    let header = headers.get("stripe-signature").and_then(|value| value.to_str().ok());
    let signed = state.stripe_webhook_secret.as_ref().zip(header);
    if signed.is_none_or(|(secret, header)| signature::check(secret.expose(), header, now(), &body).is_err()) {
        let detail = "`stripe-signature` is missing, over 5 minutes old, or not made with the secret of `spec.payment`";
        return Err(ApiError::new(StatusCode::UNAUTHORIZED, "signature", detail));
    }
    let event: Value = serde_json::from_slice(&body).unwrap_or_default();
    let object = &event["data"]["object"];
    let kind = object["object"].as_str().unwrap_or_default();
    let changes_statement = ["refund", "dispute", "review", "radar.early_fraud_warning"].contains(&kind)
        || event["type"] == "charge.refunded";
    let route = state.databases.current_route().await?;
    match object["payment_intent"].as_str().or(object["id"].as_str()) {
        Some(reference) if changes_statement => {
            let event = event["id"].as_str();
            reference::request_statements(route, &[News { event, reference }]).await?;
        }
        Some(intent) => wake_authorization(route, intent, &object["metadata"][BUCKET]).await?,
        None => {}
    }
    Ok(StatusCode::NO_CONTENT)
}

/// Asks every shard about a PaymentIntent that has no bucket, because an earlier release or another system created it.
async fn wake_authorization(route: Route<'_>, intent: &str, bucket: &Value) -> Result<(), StoreError> {
    let bucket = bucket.as_str().and_then(|text| text.parse().ok());
    if let Some(bucket) = bucket.filter(|bucket| *bucket < BUCKETS) {
        return reference::wake_authorization(&route.of_bucket(Bucket(bucket))?, intent).await;
    }
    let woken = route.in_all(|pool| async move { reference::wake_authorization(&pool, intent).await });
    woken.await.into_iter().collect()
}
