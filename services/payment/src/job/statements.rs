//! Asks a real provider what it knows of a payment: after a webhook, and else once, a day later. That is how refunds in its
//! dashboard and disputes become known.

use super::answers::{Answer, apply_in};
use super::calls::Calls;
use crate::TABLES;
use crate::effects::event;
use crate::provider::{Key, Outcome, Provider};
use crate::store::payment::Payment;
use crate::store::{due, reference, refund};
use crate::wake::{self, Schedule};
use futures::future::join_all;
use shop_contract::event::{PAYMENT_DISPUTED, PAYMENT_REFUND_FAILED};
use shop_kit_events::append_all;
use shop_kit_postgres::{Pool, StoreError, Time};
use shop_kit_wake::Intervals;
use std::time::Duration;

pub const SCHEDULE: Schedule = Schedule {
    job: wake::STATEMENTS,
    intervals: Intervals {
        poll: Duration::from_secs(1),
        sweep: Duration::from_secs(30),
    },
    pause: Duration::from_millis(50),
};
/// Together with `PERIOD`, this leaves most of the provider's rate limit to customers.
const BATCH: i64 = 5;
/// The shortest time between the starts of two batches.
const PERIOD: Duration = Duration::from_secs(1);

/// Reads one batch if any statement is due. Returns the time until the next round is needed.
pub async fn read_due<P: Provider>(pool: &Pool, calls: &Calls<P>) -> Result<Option<Duration>, StoreError> {
    let next = due::statement(pool).await?;
    if next != Some(Duration::ZERO) {
        return Ok(next);
    }
    let period = tokio::time::sleep(PERIOD);
    let mut reads = Vec::new();
    for (payment, lease) in reference::take_due(pool, BATCH).await? {
        reads.push(read(pool, calls, payment, lease));
    }
    for result in join_all(reads).await {
        if let Err(error) = result {
            tracing::warn!("a statement was not read and will be requested again: {error}");
        }
    }
    period.await;
    Ok(Some(Duration::ZERO))
}

async fn read<P: Provider>(pool: &Pool, calls: &Calls<P>, mut payment: Payment, lease: Time) -> anyhow::Result<()> {
    let charge = payment.charge();
    let statement = tokio::time::timeout(calls.settings.timeout, calls.provider.statement(&charge)).await?;
    let statement = statement.map_err(anyhow::Error::msg)?;
    let mut transaction = pool.begin().await?;
    if !reference::settle(&mut transaction, payment.id, lease, statement.dispute.as_ref()).await? {
        return Ok(());
    }
    if let Some((before, after)) = refund::take_back(&mut transaction, payment.id, &statement.failed).await? {
        payment.refunded_minor = after;
        let (outgoing, _) = event(&payment, PAYMENT_REFUND_FAILED, before - after);
        append_all(&mut transaction, &TABLES, &[outgoing]).await?;
    }
    let mut answers = Vec::new();
    for reversal in &statement.reversals {
        refund::insert_reported(&mut transaction, payment.id, reversal).await?;
        answers.push(Answer {
            key: Key::Refund {
                payment: payment.id,
                refund: reversal.refund,
            },
            outcome: Outcome::Done,
            payment: None,
        });
    }
    let (mut done, _) = apply_in(&mut transaction, &answers, calls.settings.retry).await?;
    if let Some(dispute) = statement.dispute.filter(|it| Some(it.status) != payment.dispute) {
        tracing::warn!(order_id = %payment.order_id, "dispute {}: {}", dispute.status, dispute.reason);
        payment.dispute = Some(dispute.status);
        // So that an order is not free to be shipped between this event and that of the chargeback.
        payment.refunded_minor = done
            .events
            .last()
            .map_or(payment.refunded_minor, |(_, it)| it.refunded_minor);
        let (outgoing, disputed) = event(&payment, PAYMENT_DISPUTED, dispute.amount_minor);
        append_all(&mut transaction, &TABLES, &[outgoing]).await?;
        done.events.push((PAYMENT_DISPUTED, disputed));
        // The end of a dispute releases the refunds that it has held.
        refund::announce(&mut transaction);
    }
    transaction.commit().await?;
    calls.metrics.count(&done.events);
    Ok(())
}
