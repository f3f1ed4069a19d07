//! Makes calls again whose process crashed or that had no answer, when they are due, under the same key.

use crate::effects::Call;
use crate::job::calls::Calls;
use crate::provider::{Key, Provider};
use crate::store::{payment, refund};
use shop_kit_postgres::{Pool, StoreError};
use std::time::Duration;
use tokio_util::sync::CancellationToken;

const BATCH: i64 = 64;
/// Between two reads: after one that found something, and at most.
const PAUSE: (Duration, Duration) = (Duration::from_millis(50), Duration::from_secs(1));

pub async fn retry_due<P: Provider>(pool: Pool, calls: Calls<P>, stop: CancellationToken) {
    let mut pause = PAUSE.1;
    while !stop.is_cancelled() {
        pause = match take_due(&pool, calls.settings.retry.lease).await {
            Ok(due) if due.is_empty() => (pause * 2).min(PAUSE.1),
            Ok(due) => {
                calls.start(due).await;
                PAUSE.0
            }
            Err(error) => {
                tracing::warn!("due calls not read: {error}");
                PAUSE.1
            }
        };
        tokio::select! {
            () = stop.cancelled() => {}
            () = tokio::time::sleep(pause) => {}
        }
    }
}

async fn take_due(pool: &Pool, lease: Duration) -> Result<Vec<Call>, StoreError> {
    let payments = payment::take_due(pool, lease, BATCH).await?;
    let payments = payments.iter().filter_map(|payment| {
        let key = Key::of(payment.state.phase.call()?, payment.id)?;
        let (charge, cause) = (payment.charge(), payment.cause);
        Some(Call { key, charge, cause })
    });
    let refunds = refund::take_due(pool, lease, BATCH).await?;
    Ok(payments.chain(refunds).collect())
}
