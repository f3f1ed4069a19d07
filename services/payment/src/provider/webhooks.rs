//! Delivers the test provider's webhooks: signed, and received by the same code as those that come over HTTP. One that was
//! refused is delivered again; one that was received is repeated as often as its token asks for.

use crate::databases::Databases;
use crate::metrics::PaymentMetrics;
use crate::provider::ledger;
use crate::wake::{self, Schedule};
use crate::{signature, webhook};
use shop_kit_config::Secret;
use shop_kit_postgres::{Pool, StoreError};
use shop_kit_token::now;
use shop_kit_wake::Intervals;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

const BATCH: i64 = 64;
/// The time between two deliveries of a webhook.
const REPEAT_AFTER: Duration = Duration::from_millis(500);
const SCHEDULE: Schedule = Schedule {
    job: wake::TEST_WEBHOOKS,
    intervals: Intervals {
        poll: REPEAT_AFTER,
        sweep: Duration::from_secs(30),
    },
    pause: Duration::from_millis(50),
};

/// Runs until `stop` is cancelled.
pub async fn deliver_webhooks(databases: Databases, secret: Secret, metrics: PaymentMetrics, stop: CancellationToken) {
    let (databases, secret, metrics) = (&databases, &secret, &metrics);
    let deliver = |pool: Pool, stop: CancellationToken| async move {
        let round = || deliver_due(databases, &pool, secret, metrics);
        SCHEDULE.in_database(&pool).run(&stop, round).await;
    };
    databases.in_each(&stop, deliver).await;
}

/// Returns the time until the next round, if any webhook may have deliveries left.
async fn deliver_due(
    databases: &Databases,
    pool: &Pool,
    secret: &Secret,
    metrics: &PaymentMetrics,
) -> Result<Option<Duration>, StoreError> {
    let due = ledger::due_webhooks(pool, BATCH).await?;
    let next = (!due.is_empty()).then_some(REPEAT_AFTER);
    for event in due {
        let Ok(body) = serde_json::to_vec(&event) else { continue };
        let (event_id, now) = (event.event_id, now());
        let signature = signature::sign(secret.expose(), now, &body);
        match webhook::receive(databases, secret, metrics, Some(&signature), now, &body).await {
            Ok(()) => ledger::count_delivery(pool, event_id).await?,
            Err(error) => tracing::warn!(%event_id, "webhook refused: {}", error.detail),
        }
    }
    Ok(next)
}
