//! Applies the provider's answers, from calls or from a webhook, to payments and refunds. An answer that comes late or twice
//! changes nothing.

use crate::effects::{AfterCommit, Change};
use crate::machine::{Input, Operation, Phase, Verdict};
use crate::provider::{Key, Outcome};
use crate::store::changes::{write_locked, write_unlocked};
use crate::store::payment::{self, Locked, Payment, Subject, UnknownState};
use crate::store::{refund, write};
use shop_contract::event::{PAYMENT_AUTHENTICATION_REQUIRED, PAYMENT_DISPUTED, PAYMENT_REFUNDED};
use shop_kit_backoff::Backoff;
use shop_kit_postgres::{Pool, StoreError, Transaction};
use std::collections::BTreeMap;
use std::time::Duration;
use uuid::Uuid;

const LONGEST_DELAY: Duration = Duration::from_secs(60);
/// The delay before a call is repeated if the provider has promised a webhook, which usually arrives first.
const WEBHOOK_DELAY: Duration = Duration::from_secs(30);
/// A provider may hold a refund for days, for example until the merchant's balance covers it.
const PENDING_REFUND_DELAYS: Backoff = Backoff::new(WEBHOOK_DELAY, Duration::from_secs(6 * 3600));
/// The delay after a declined refund, which may require manual action.
const DECLINED_REFUND_DELAY: Duration = Duration::from_secs(3600);

#[derive(Clone, Debug)]
pub struct Answer {
    pub key: Key,
    pub subject: Subject,
    pub outcome: Outcome,
    /// The payment as it was stored when the call began, if that is known.
    pub payment: Option<Payment>,
}

#[derive(Clone, Copy, Debug)]
pub struct RetrySettings {
    /// For so long after a call became due nobody else makes it.
    pub lease: Duration,
    /// After the first call without an answer; doubles each time.
    pub first_delay: Duration,
}

impl Answer {
    /// The payment to which the answer can be applied without a lock, because no other statement is needed.
    fn unlocked_payment(&self) -> Option<&Payment> {
        match (self.key, &self.outcome) {
            (Key::Refund { .. }, _) | (_, Outcome::Authenticate(_)) => None,
            _ => self.payment.as_ref(),
        }
    }
}

impl RetrySettings {
    fn delay(self, outcome: &Outcome, attempts: i32) -> Duration {
        match outcome {
            Outcome::Pending | Outcome::Authenticate(_) => WEBHOOK_DELAY,
            _ => Backoff::new(self.first_delay, LONGEST_DELAY).delay_after(attempts.try_into().unwrap_or(0)),
        }
    }
}

/// Writes the answers in one statement if their payments have not changed during the calls, and the remaining answers in a
/// transaction. Whatever was committed is added to `done`, even if an error follows.
pub async fn apply(
    pool: &Pool,
    answers: &[Answer],
    retry: RetrySettings,
    done: &mut AfterCommit,
) -> Result<(), StoreError> {
    let unlocked = write_unlocked(pool, decide_unlocked(answers, retry)).await?;
    let mut remaining = Vec::new();
    for answer in answers {
        if answer.unlocked_payment().is_none() || !unlocked.written.contains_key(&answer.key.payment()) {
            remaining.push(answer.clone());
        }
    }
    done.merge(unlocked);
    if remaining.is_empty() {
        return Ok(());
    }
    let mut transaction = pool.begin().await?;
    let (locked, unknown) = apply_in(&mut transaction, &remaining, retry).await?;
    transaction.commit().await?;
    done.merge(locked);
    for unknown in unknown {
        // The later version calls again, under the same key.
        tracing::info!("an answer was not written: {unknown}");
    }
    Ok(())
}

fn decide_unlocked(answers: &[Answer], retry: RetrySettings) -> Vec<Change> {
    let mut changes: BTreeMap<Uuid, Change> = BTreeMap::new();
    for answer in answers {
        if let Some(payment) = answer.unlocked_payment() {
            let change = changes
                .entry(payment.id)
                .or_insert_with(|| Change::of_stored(payment.clone(), retry.lease));
            apply_to_payment(change, answer.key.operation(), &answer.outcome, retry);
        }
    }
    changes.into_values().collect()
}

/// Locks the payments and applies the answers to them. Also returns the payments whose answers were left out.
pub async fn apply_in(
    transaction: &mut Transaction,
    answers: &[Answer],
    retry: RetrySettings,
) -> Result<(AfterCommit, Vec<UnknownState>), StoreError> {
    let orders: Vec<Uuid> = answers.iter().map(|answer| answer.subject.order_id).collect();
    let Locked { known, unknown } = payment::lock_by_order(transaction, &orders).await?;
    let mut changes: BTreeMap<Uuid, Change> = BTreeMap::new();
    for payment in known {
        changes.insert(payment.id, Change::of_stored(payment, retry.lease));
    }
    for Answer { key, outcome, .. } in answers {
        match (changes.get_mut(&key.payment()), *key) {
            (Some(change), Key::Refund { refund, .. }) => {
                apply_to_refund(transaction, change, refund, outcome, retry).await?;
            }
            (Some(change), _) => {
                if let Outcome::Authenticate(secret) = outcome
                    && write::await_authentication(transaction, change.payment.id, secret).await?
                {
                    change.publish(PAYMENT_AUTHENTICATION_REQUIRED, change.payment.amount_minor);
                }
                apply_to_payment(change, key.operation(), outcome, retry);
            }
            (None, _) if unknown.iter().any(|unknown| unknown.payment == key.payment()) => {}
            (None, _) => tracing::warn!(%key, "an answer about a payment that does not exist"),
        }
    }
    let changes: Vec<Change> = changes.into_values().collect();
    let locked = changes.len();
    let done = write_locked(transaction, changes).await?;
    if done.written.len() < locked {
        // A locked payment cannot have changed. If one was skipped nevertheless, its refunds must not be committed.
        return Err(transaction.error(&sqlx::Error::RowNotFound));
    }
    Ok((done, unknown))
}

fn apply_to_payment(change: &mut Change, operation: Operation, outcome: &Outcome, retry: RetrySettings) {
    if change.payment.state.phase.call() != Some(operation) {
        return;
    }
    let verdict = match outcome {
        Outcome::Done => Verdict::Done,
        Outcome::CapturedInReview => {
            change.payment.in_review = true;
            change.publish(PAYMENT_DISPUTED, change.payment.amount_minor);
            Verdict::Done
        }
        Outcome::AlreadyCaptured => return change.apply(Input::FoundCaptured),
        Outcome::Declined(reason) => {
            change.payment.reason = Some(reason.clone());
            Verdict::Declined
        }
        _ if operation == Operation::Authorize && change.payment.is_overdue() => {
            return change.apply(Input::Expired);
        }
        Outcome::Pending | Outcome::Authenticate(_) | Outcome::Unknown(_) => {
            let attempts = change.payment.attempts.saturating_add(1);
            change.payment.attempts = attempts;
            return change.retry(retry.delay(outcome, attempts));
        }
    };
    change.apply(Input::Answered(operation, verdict));
}

async fn apply_to_refund(
    transaction: &mut Transaction,
    change: &mut Change,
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
            let payment = &mut change.payment;
            payment.refunded_minor = payment.amount_minor.min(payment.refunded_minor + amount_minor);
            change.publish(PAYMENT_REFUNDED, amount_minor);
            if change.payment.refunded_minor >= change.payment.amount_minor {
                change.apply(Input::Answered(Operation::Refund, Verdict::Done));
            }
        }
        Outcome::Declined(reason) => {
            let ended = refund::end(transaction, id, Some(reason)).await?;
            let payment = &change.payment;
            if ended.is_some() && payment.state.phase == Phase::Refunding {
                let (trace_id, order_id) = (payment.cause.map(|span| span.trace_id()), payment.order_id);
                tracing::error!(trace_id, %order_id, reason, "the refund of a cancelled order was declined");
                change.apply(Input::Answered(Operation::Refund, Verdict::Declined));
                change.refund = change.refund.and(Some(DECLINED_REFUND_DELAY));
            }
        }
        Outcome::Pending => {
            let delay = |attempts: i32| PENDING_REFUND_DELAYS.delay_after(attempts.unsigned_abs());
            refund::retry(transaction, id, delay).await?;
        }
        Outcome::Authenticate(_) | Outcome::CapturedInReview | Outcome::AlreadyCaptured | Outcome::Unknown(_) => {
            refund::retry(transaction, id, |attempts| retry.delay(outcome, attempts)).await?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn delays_double_up_to_a_minute() {
        let retry = RetrySettings {
            lease: Duration::ZERO,
            first_delay: Duration::from_millis(200),
        };
        for (attempts, bound) in [(i32::MIN, 200), (1, 200), (3, 800), (i32::MAX, 60_000)] {
            let delay = retry.delay(&Outcome::Unknown(String::new()), attempts).as_millis();
            assert!(
                (bound / 2..=bound).contains(&delay),
                "{delay} ms after {attempts} attempts"
            );
        }
    }
}
