//! Applies answers of the provider, from calls or from a webhook, to payments and refunds in one transaction. An answer that
//! comes late or twice changes nothing.

use crate::backoff;
use crate::effects::{AfterCommit, Effects};
use crate::machine::{Input, Operation, Phase, Verdict};
use crate::provider::{Key, Outcome};
use crate::store::payment::{self, Locked, Payment, UnknownState};
use crate::store::{refund, write};
use shop_contract::event::PAYMENT_AUTHENTICATION_REQUIRED;
use shop_kit_postgres::{Pool, StoreError, Transaction};
use std::collections::BTreeMap;
use std::time::Duration;
use uuid::Uuid;

#[derive(Clone, Debug)]
pub struct Answer {
    pub key: Key,
    pub outcome: Outcome,
}

#[derive(Clone, Copy, Debug)]
pub struct RetrySettings {
    /// For so long after a call became due nobody else makes it.
    pub lease: Duration,
    /// After the first call without an answer; doubles each time.
    pub first_delay: Duration,
}

impl RetrySettings {
    fn delay(self, outcome: &Outcome, attempts: i32) -> Duration {
        match outcome {
            Outcome::Pending | Outcome::Authenticate(_) => backoff::WEBHOOK,
            _ => backoff::delay(self.first_delay, attempts, rand::random()),
        }
    }
}

/// In a transaction of its own.
pub async fn apply(pool: &Pool, answers: &[Answer], retry: RetrySettings) -> Result<AfterCommit, StoreError> {
    let mut transaction = pool.begin().await?;
    let (after_commit, unknown) = apply_in(&mut transaction, answers, retry).await?;
    transaction.commit().await?;
    for unknown in unknown {
        // The later version calls again, under the same key.
        tracing::info!("an answer was not written: {unknown}");
    }
    Ok(after_commit)
}

/// Also returns the payments whose answers were left out.
pub async fn apply_in(
    transaction: &mut Transaction,
    answers: &[Answer],
    retry: RetrySettings,
) -> Result<(AfterCommit, Vec<UnknownState>), StoreError> {
    let ids: Vec<Uuid> = answers.iter().map(|answer| answer.key.payment()).collect();
    let Locked { known, unknown } = payment::lock_by_id(transaction, &ids).await?;
    let mut locked: BTreeMap<Uuid, Payment> = known.into_iter().map(|locked| (locked.id, locked)).collect();
    let mut effects = Effects::default();
    for Answer { key, outcome } in answers {
        match (locked.get_mut(&key.payment()), *key) {
            (Some(payment), Key::Refund { refund, .. }) => {
                apply_to_refund(transaction, &mut effects, payment, refund, outcome, retry).await?;
            }
            (Some(payment), _) => {
                if let Outcome::Authenticate(secret) = outcome
                    && write::await_authentication(transaction, payment.id, secret).await?
                {
                    effects.publish(payment, PAYMENT_AUTHENTICATION_REQUIRED, payment.amount_minor);
                }
                apply_to_payment(&mut effects, payment, key.operation(), outcome, retry);
            }
            (None, _) if unknown.iter().any(|unknown| unknown.payment == key.payment()) => {}
            (None, _) => tracing::warn!(%key, "an answer about a payment that does not exist"),
        }
    }
    let after_commit = effects.write(transaction, locked.values()).await?;
    Ok((after_commit, unknown))
}

fn apply_to_payment(
    effects: &mut Effects,
    payment: &mut Payment,
    operation: Operation,
    outcome: &Outcome,
    retry: RetrySettings,
) {
    if payment.state.phase.call() != Some(operation) {
        return;
    }
    let verdict = match outcome {
        Outcome::Done => Verdict::Done,
        Outcome::AlreadyCaptured => return effects.apply(payment, Input::FoundCaptured, retry.lease),
        Outcome::Declined(reason) => {
            payment.reason = Some(reason.clone());
            Verdict::Declined
        }
        _ if operation == Operation::Authorize && payment.is_overdue() => {
            return effects.apply(payment, Input::Expired, retry.lease);
        }
        Outcome::Pending | Outcome::Authenticate(_) | Outcome::Unknown(_) => {
            payment.attempts = payment.attempts.saturating_add(1);
            return effects.retry(payment, retry.delay(outcome, payment.attempts));
        }
    };
    effects.apply(payment, Input::Answered(operation, verdict), retry.lease);
}

async fn apply_to_refund(
    transaction: &mut Transaction,
    effects: &mut Effects,
    payment: &mut Payment,
    id: Uuid,
    outcome: &Outcome,
    retry: RetrySettings,
) -> Result<(), StoreError> {
    match outcome {
        Outcome::Done => {
            let Some(amount_minor) = refund::end(transaction, id, None).await? else {
                return Ok(());
            };
            // A bank may take back what was refunded already.
            payment.refunded_minor = payment.amount_minor.min(payment.refunded_minor + amount_minor);
            effects.refunded(payment, amount_minor);
            if payment.refunded_minor >= payment.amount_minor {
                effects.apply(payment, Input::Answered(Operation::Refund, Verdict::Done), retry.lease);
            }
        }
        Outcome::Declined(reason) => {
            let ended = refund::end(transaction, id, Some(reason)).await?;
            if ended.is_some() && payment.state.phase == Phase::Refunding {
                let (trace_id, order_id) = (payment.cause.map(|span| span.trace_id()), payment.order_id);
                tracing::error!(trace_id, %order_id, reason, "the refund of a cancelled order was declined");
                effects.apply(
                    payment,
                    Input::Answered(Operation::Refund, Verdict::Declined),
                    retry.lease,
                );
                effects.delay_refund(payment.id, backoff::DECLINED_REFUND);
            }
        }
        Outcome::Pending | Outcome::Authenticate(_) | Outcome::AlreadyCaptured | Outcome::Unknown(_) => {
            refund::retry(transaction, id, |attempts| retry.delay(outcome, attempts)).await?;
        }
    }
    Ok(())
}
