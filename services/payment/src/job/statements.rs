//! Asks a real provider what it knows of a payment: after a webhook, and else once, a day later. That is how refunds in its
//! dashboard and disputes become known.

use super::answers::{Answer, apply_in};
use super::calls::Calls;
use crate::effects::Effects;
use crate::provider::{Key, Outcome, Provider};
use crate::store::payment::Payment;
use crate::store::{reference, refund};
use futures::future::join_all;
use shop_contract::event::{PAYMENT_DISPUTED, PAYMENT_REFUND_FAILED};
use shop_kit_postgres::{Pool, Time};
use std::time::Duration;

pub const EVERY: Duration = Duration::from_secs(1);
/// Few, so that customers keep most of the provider's rate limit.
const BATCH: i64 = 5;

pub async fn read_due<P: Provider>(pool: &Pool, calls: &Calls<P>) -> anyhow::Result<()> {
    let due = reference::take_due(pool, BATCH).await?;
    join_all(
        due.into_iter()
            .map(|(payment, lease)| read(pool, calls, payment, lease)),
    )
    .await
    .into_iter()
    .collect()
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
        let mut effects = Effects::default();
        effects.publish(&payment, PAYMENT_REFUND_FAILED, before - after);
        effects.write(&mut transaction, [].iter()).await?;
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
        let mut effects = Effects::default();
        effects.publish(&payment, PAYMENT_DISPUTED, dispute.amount_minor);
        done.events
            .extend(effects.write(&mut transaction, [].iter()).await?.events);
    }
    transaction.commit().await?;
    calls.metrics.count(&done.events);
    Ok(())
}
