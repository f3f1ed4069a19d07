//! Webhooks of the provider. In: the signature and the body as they came. The event and its effect are written in one
//! transaction; one that came before changes nothing. Their order does not matter either, because a payment takes an answer
//! only to the call it is waiting for.

use crate::databases::Databases;
use crate::job::answers::{Answer, RetrySettings, apply_in};
use crate::metrics::PaymentMetrics;
use crate::provider::{Key, Outcome};
use crate::signature;
use axum::http::StatusCode;
use serde_json::error::Category;
use shop_contract::api::payment::{PaymentWebhook, WebhookOutcome};
use shop_kit_config::Secret;
use shop_kit_http::ApiError;
use std::time::Duration;

/// Characters of a key and of a reason.
const MAX_LENGTH: usize = 200;
/// Calls that follow are due at once: the worker makes them, because this process may be the API's.
const DUE_NOW: RetrySettings = RetrySettings {
    lease: Duration::ZERO,
    first_delay: Duration::ZERO,
};

pub async fn receive(
    databases: &Databases,
    secret: &Secret,
    metrics: &PaymentMetrics,
    signature: Option<&str>,
    now: u64,
    body: &[u8],
) -> Result<(), ApiError> {
    signature::check(secret.expose(), signature.unwrap_or_default(), now, body)
        .map_err(|error| ApiError::new(StatusCode::UNAUTHORIZED, "signature", error.to_string()))?;
    let (webhook, key, outcome) = read(body)?;
    let Some((pool, subject)) = databases.current_route().await?.locate(key.payment()).await? else {
        tracing::warn!(%key, "a webhook about a payment that does not exist");
        return Ok(());
    };
    let answer = Answer {
        key,
        subject,
        outcome,
        payment: None,
    };
    let insert =
        "insert into payment_webhooks (event_id, key, user_id, outcome) values ($1, $2, $3, $4) on conflict do nothing";
    let insert = sqlx::query(insert)
        .bind(webhook.event_id)
        .bind(&webhook.key)
        .bind(subject.user_id);
    let mut transaction = pool.begin().await?;
    if transaction.execute(insert.bind(webhook.outcome.to_string())).await? == 0 {
        return Ok(());
    }
    let (after_commit, unknown) = apply_in(&mut transaction, &[answer], DUE_NOW).await?;
    if let Some(unknown) = unknown.first() {
        // Nothing is written, so that the provider sends it again.
        return Err(ApiError::unavailable("service/payment", unknown.to_string()));
    }
    transaction.commit().await?;
    metrics.count(&after_commit.events);
    Ok(())
}

fn read(body: &[u8]) -> Result<(PaymentWebhook, Key, Outcome), ApiError> {
    let webhook: PaymentWebhook = serde_json::from_slice(body).map_err(|error| match error.classify() {
        Category::Data => ApiError::invalid_field("", error.to_string()),
        Category::Io | Category::Syntax | Category::Eof => ApiError::new(
            StatusCode::BAD_REQUEST,
            "not-json",
            format!("the body is not JSON: {error}"),
        ),
    })?;
    let invalid = |text: &str| text.chars().count() > MAX_LENGTH || text.contains(char::is_control);
    if invalid(&webhook.key) || webhook.reason.as_deref().is_some_and(invalid) {
        let detail = format!("`key` and `reason` have at most {MAX_LENGTH} characters on one line");
        return Err(ApiError::invalid_field("", detail));
    }
    let key = webhook.key.parse();
    let key = key.map_err(|error: String| ApiError::invalid_field("/key", error))?;
    let outcome = match webhook.outcome {
        WebhookOutcome::Done => Outcome::Done,
        WebhookOutcome::Declined => Outcome::Declined(webhook.reason.clone().unwrap_or_default()),
    };
    Ok((webhook, key, outcome))
}
