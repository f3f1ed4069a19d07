//! Asks a real provider what it knows of a payment: after an event about it, and daily while it is disputed or in review.
//! That is how refunds in its dashboard, disputes and fraud reviews become known.

use super::answers::{Answer, apply_in};
use super::calls::Calls;
use crate::TABLES;
use crate::databases::Databases;
use crate::effects::event;
use crate::machine::Phase;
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
use tokio_util::sync::CancellationToken;

const SCHEDULE: Schedule = Schedule {
    job: wake::STATEMENTS,
    intervals: Intervals {
        poll: Duration::from_secs(1),
        sweep: Duration::from_secs(30),
    },
    pause: Duration::from_millis(50),
};
const BATCH: i64 = 5;
/// The shortest time between the starts of two batches.
const PERIOD: Duration = Duration::from_secs(1);
/// A statement waits for all other calls. This is less than its lease.
const TIMEOUT: Duration = Duration::from_secs(100);

pub async fn run<P: Provider>(databases: &Databases, calls: &Calls<P>, stop: &CancellationToken) {
    let read = |pool: Pool, stop: CancellationToken| async move {
        let rounds = SCHEDULE.in_database(&pool).run(&stop, || read_due(&pool, calls));
        stop.run_until_cancelled(rounds).await;
    };
    databases.in_each(stop, read).await;
}

/// Reads one batch if any statement is due. Returns the time until the next round is needed.
async fn read_due<P: Provider>(pool: &Pool, calls: &Calls<P>) -> Result<Option<Duration>, StoreError> {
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
    if matches!(
        payment.state.phase,
        Phase::Authorizing | Phase::Authorized | Phase::Capturing
    ) {
        // It is read when the lease has expired. The capture itself reports an open review.
        return Ok(());
    }
    let charge = payment.charge();
    let statement = tokio::time::timeout(TIMEOUT, calls.provider.statement(&charge)).await?;
    let Some(statement) = statement.map_err(anyhow::Error::msg)? else {
        tracing::warn!(order_id = %payment.order_id, "the provider does not find the payment: the key may be another account's");
        return Ok(reference::give_up_statement(pool, payment.id, lease).await?);
    };
    let mut transaction = pool.begin().await?;
    if !reference::settle(&mut transaction, payment.id, lease, &statement).await? {
        return Ok(());
    }
    let is_review_changed = std::mem::replace(&mut payment.in_review, statement.in_review) != statement.in_review;
    if let Some((before, after)) = refund::take_back(&mut transaction, payment.id, &statement.failed).await? {
        payment.refunded_minor = after;
        let (outgoing, _) = event(&payment, PAYMENT_REFUND_FAILED, before - after);
        append_all(&mut transaction, &TABLES, &[outgoing]).await?;
    }
    let answer = |refund, outcome| Answer {
        key: Key::Refund {
            payment: charge.payment_id,
            refund,
        },
        subject: charge.subject(),
        outcome,
        payment: None,
    };
    // A pending refund would otherwise learn of its failure only hours later.
    let declined = |id: &_| answer(*id, Outcome::Declined(refund::NOT_TAKEN.to_owned()));
    let mut answers = Vec::from_iter(statement.failed.iter().map(declined));
    for reversal in &statement.reversals {
        refund::insert_reported(&mut transaction, payment.id, reversal).await?;
        answers.push(answer(reversal.refund, Outcome::Done));
    }
    let (mut done, _) = apply_in(&mut transaction, &answers, calls.settings.retry).await?;
    // So that an order is not free to be shipped between the end of a dispute or review and the event of its refund.
    if let Some((_, refunded)) = done.events.last() {
        payment.refunded_minor = refunded.refunded_minor;
    }
    if let Some(dispute) = statement.dispute.filter(|it| Some(it.status) != payment.dispute) {
        tracing::warn!(order_id = %payment.order_id, "dispute {}: {}", dispute.status, dispute.reason);
        payment.dispute = Some(dispute.status);
        let (outgoing, disputed) = event(&payment, PAYMENT_DISPUTED, dispute.amount_minor);
        append_all(&mut transaction, &TABLES, &[outgoing]).await?;
        done.events.push((PAYMENT_DISPUTED, disputed));
        // The end of a dispute releases the refunds that it has held.
        refund::announce(&mut transaction);
    } else if is_review_changed {
        tracing::info!(order_id = %payment.order_id, in_review = payment.in_review, "the fraud review has changed");
        let (outgoing, _) = event(&payment, PAYMENT_DISPUTED, payment.amount_minor);
        append_all(&mut transaction, &TABLES, &[outgoing]).await?;
    }
    transaction.commit().await?;
    calls.metrics.count(&done.events);
    Ok(())
}
