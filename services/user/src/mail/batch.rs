//! Claims a batch of one shard's mails, sends them, and records what became of each.

use super::health::{RUN, untried};
use super::kind;
use super::metrics::MailMetrics;
use super::reply::Failure;
use super::smtp::{NotSent, Smtp};
use crate::store::mail::{Mail, Outcome, Retry, claim, renew, settle};
use crate::store::{failed_mail, link};
use futures::{StreamExt, stream};
use shop_contract::api::notification::MailId;
use shop_kit_postgres::{Pool, StoreError};
use std::convert::Infallible;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};
use std::time::Duration;
use tokio::time::Instant;

/// Mails claimed at a time.
const BATCH: i64 = 32;
/// A living sender renews its claim, so this is how long the mails of a crashed one wait.
const LEASE: Duration = Duration::from_secs(60);
const RENEWAL_INTERVAL: Duration = Duration::from_secs(15);

/// The state of a shard after one batch.
#[derive(Clone, Copy, Debug)]
pub struct SentBatch {
    /// Whether more mails may be ready to send at once.
    pub has_more: bool,
    /// The time until the next retry, or until the lease of another sender ends.
    pub next_due: Option<Duration>,
    pub has_unsent: bool,
    pub has_sent: bool,
    /// Whether the batch ended early, because the server takes no mail at the moment.
    pub is_halted: bool,
}

/// Sends one batch of a shard.
pub async fn send_due(pool: &Pool, smtp: &Smtp, metrics: &MailMetrics) -> Result<SentBatch, StoreError> {
    let claimed = claim(pool, BATCH, LEASE).await?;
    if !claimed.mails.is_empty()
        && let Err(error) = pool.pass_barrier().await
    {
        for mail in &claimed.mails {
            let outcome = untried(mail, "the standby region has not confirmed it".to_owned());
            settle(&pool.of_user(mail.user_id), mail, &outcome).await?;
        }
        return Err(error);
    }
    let batch = Batch {
        pool,
        smtp,
        metrics,
        rejections: AtomicUsize::new(0),
        has_sent: AtomicBool::new(false),
        is_halted: AtomicBool::new(false),
    };
    let other_due_at = claimed.next_due.map(|delay| Instant::now() + delay);
    let sends: Vec<_> = claimed.mails.iter().map(|mail| batch.send(mail)).collect();
    let sends = stream::iter(sends).buffer_unordered(smtp.limits.connections.get().into());
    let sent = tokio::select! {
        sent = sends.collect::<Vec<_>>() => sent,
        never = batch.keep_claimed(&claimed.mails) => match never {},
    };
    // What could not be recorded is sent again under the same Message-ID when its lease has ended.
    let retries = sent.into_iter().collect::<Result<Vec<_>, StoreError>>()?;
    let due_at = retries.into_iter().flatten().chain(other_due_at).min();
    let (is_full, is_halted) = (claimed.mails.len() as i64 == BATCH, batch.is_halted.load(Relaxed));
    Ok(SentBatch {
        has_more: is_full && !is_halted,
        next_due: match is_full {
            true => Some(Duration::ZERO),
            false => due_at.map(|at| at.saturating_duration_since(Instant::now())),
        },
        has_unsent: claimed.has_unsent,
        has_sent: batch.has_sent.load(Relaxed),
        is_halted,
    })
}

struct Batch<'a> {
    pool: &'a Pool,
    smtp: &'a Smtp,
    metrics: &'a MailMetrics,
    /// Consecutive rejections that the mail account may have caused.
    rejections: AtomicUsize,
    has_sent: AtomicBool,
    /// Once this is set, the remaining mails return to the queue without an attempt.
    is_halted: AtomicBool,
}

impl Batch<'_> {
    async fn keep_claimed(&self, mails: &[Mail]) -> Infallible {
        loop {
            tokio::time::sleep(RENEWAL_INTERVAL).await;
            if let Err(error) = renew(self.pool, mails, LEASE).await {
                tracing::warn!("mails wait, because their claim cannot be renewed: {error}");
                self.is_halted.store(true, Relaxed);
            }
        }
    }

    /// Returns the time of the next attempt, if there is one.
    async fn send(&self, mail: &Mail) -> Result<Option<Instant>, StoreError> {
        let pool = &self.pool.of_user(mail.user_id);
        let result = self.attempt(pool, mail).await?;
        let _recording = match &result {
            Some(Err(not_sent)) if not_sent.failure == Failure::RecipientRefused => {
                Some(self.smtp.health.recording.lock().await)
            }
            _ => None,
        };
        let (outcome, to_revive) = match result {
            Some(Ok(())) => {
                self.smtp.health.accepted();
                self.rejections.store(0, Relaxed);
                self.has_sent.store(true, Relaxed);
                (Outcome::Sent, Vec::new())
            }
            Some(Err(not_sent)) => self.judge(mail, not_sent),
            // This is not logged, because the mail that was tried has logged the cause.
            None => (
                untried(mail, "the server takes none at the moment".to_owned()),
                Vec::new(),
            ),
        };
        let due_at = match &outcome {
            Outcome::Sent => {
                self.metrics.sent();
                None
            }
            Outcome::Failed { .. } => {
                self.metrics.failed();
                None
            }
            Outcome::Retry { after, .. } => {
                self.metrics.retried();
                Some(Instant::now() + after.unwrap_or_default())
            }
        };
        settle(pool, mail, &outcome).await?;
        for mail in to_revive {
            let (id, kind) = (mail.object_id, mail.kind);
            failed_mail::revive(&self.pool.of_user(mail.user_id), &MailId { id, kind }).await?;
        }
        Ok(due_at)
    }

    /// Returns `None` if the mail was not tried.
    async fn attempt(&self, pool: &Pool, mail: &Mail) -> Result<Option<Result<(), NotSent>>, StoreError> {
        let connections = &self.smtp.connections;
        let ready = async {
            let slot = connections.slot().await;
            if !self.is_halted.load(Relaxed) {
                connections.turn().await;
            }
            slot
        };
        let slot = self.smtp.closing.run_until_cancelled(ready).await;
        let Some(slot) = slot.filter(|_| !self.is_halted.load(Relaxed)) else {
            return Ok(None);
        };
        let token = match kind::link_of(&mail.kind) {
            Some(purpose) => Some(link::issue(pool, mail.user_id, purpose, &mail.recipient).await?),
            None => None,
        };
        Ok(Some(self.smtp.send(&slot, mail, token.as_deref()).await))
    }

    fn judge(&self, mail: &Mail, not_sent: NotSent) -> (Outcome, Vec<Mail>) {
        let verdict = self.smtp.health.judge(mail, not_sent);
        let (kind, object) = (&mail.kind, mail.object_id);
        let trace_id = mail.cause.map(|span| span.trace_id());
        let order_id = mail.data.order_id.map(String::from);
        match &verdict.outcome {
            Outcome::Sent => {}
            Outcome::Failed { detail } => tracing::warn!(trace_id, order_id, kind, %object, "mail given up: {detail}"),
            Outcome::Retry { detail, retry, .. } => {
                let is_outage = match retry {
                    Retry::Counted => false,
                    Retry::Outage => self.rejections.fetch_add(1, Relaxed) + 1 >= RUN,
                    Retry::Untried | Retry::Unconfirmed => true,
                };
                if is_outage {
                    self.is_halted.store(true, Relaxed);
                    tracing::warn!(trace_id, order_id, kind, %object, "mails wait, the server takes none: {detail}");
                } else {
                    tracing::info!(trace_id, order_id, kind, %object, attempts = mail.attempts, "mail deferred: {detail}");
                }
            }
        }
        (verdict.outcome, verdict.to_revive)
    }
}
