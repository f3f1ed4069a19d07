//! Delivers the test provider's webhooks: signed, and received by the same code as those that come over HTTP. One that was
//! refused is delivered again; one that was received is repeated as often as its token asks for.

use crate::metrics::PaymentMetrics;
use crate::provider::ledger;
use crate::{signature, webhook};
use shop_kit_config::Secret;
use shop_kit_postgres::{Pool, StoreError};
use shop_kit_token::now;

const BATCH: i64 = 64;

pub async fn deliver_webhooks(pool: &Pool, secret: &Secret, metrics: &PaymentMetrics) -> Result<(), StoreError> {
    for event in ledger::due_webhooks(pool, BATCH).await? {
        let Ok(body) = serde_json::to_vec(&event) else { continue };
        let (event_id, now) = (event.event_id, now());
        let signature = signature::sign(secret.expose(), now, &body);
        match webhook::receive(pool, secret, metrics, Some(&signature), now, &body).await {
            Ok(()) => ledger::count_delivery(pool, event_id).await?,
            Err(error) => tracing::warn!(%event_id, "webhook refused: {}", error.detail),
        }
    }
    Ok(())
}
