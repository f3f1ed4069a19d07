//! Sends the mails that are due, shard by shard. A shard is read when this process has written a mail there, when the API
//! announces one and when a retry is due. Routine checks find the mails of crashed workers and of workers without a mail server.

use super::kind;
use super::metrics::MailMetrics;
use super::smtp::{Answer, Smtp, TIMEOUT};
use crate::schedule::{Schedule, ShardWaker};
use crate::store::link;
use crate::store::mail::{JOB, Mail, Outcome, claim, settle};
use crate::store::unsent::{Requeued, requeue};
use futures::future::join_all;
use futures::{StreamExt, stream};
use shop_kit_backoff::Backoff;
use shop_kit_postgres::{Pool, ShardedPool, StoreError};
use shop_kit_wake::Intervals;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

/// Mails claimed at a time.
const BATCH: i64 = 32;
/// Mails under way at a time.
const PARALLEL_MAILS: usize = 4;
/// Longer than a batch may take: no mail is begun when less than `TIMEOUT` of it is left.
const LEASE: Duration = Duration::from_secs(60);
const INTERVALS: Intervals = Intervals {
    poll: Duration::from_secs(5),
    sweep: Duration::from_secs(60),
};
/// After the server has deferred a mail. On average, the delays grow from a minute to an hour.
const RETRY: Backoff = Backoff::new(Duration::from_secs(80), Duration::from_secs(80 * 60));
/// Attempts at a mail the server defers, about two days; none is counted while the server cannot be reached.
const ATTEMPTS: i32 = 50;
/// After the server could not be reached.
const RECONNECT_DELAY: Duration = Duration::from_secs(10);

pub struct MailSender {
    pub shards: ShardedPool,
    pub smtp: Smtp,
    pub metrics: MailMetrics,
    pub waker: ShardWaker,
}

impl MailSender {
    pub async fn run(self, stop: CancellationToken) {
        let mut schedule = Schedule::new(self.shards.clone(), JOB, INTERVALS, self.waker.clone());
        while let Some(shards) = stop.run_until_cancelled(schedule.due()).await {
            let mut rounds = Vec::new();
            for shard in &shards {
                rounds.push(self.drain(&shard.pool, &stop));
            }
            let results = join_all(rounds).await;
            for (shard, result) in shards.iter().zip(results) {
                match result {
                    Ok(next_due) => schedule.succeeded(shard.index, next_due),
                    Err(error) => {
                        tracing::warn!("mails wait: {error}");
                        schedule.failed(shard.index);
                    }
                }
            }
        }
    }

    /// Sends until nothing is due or the server does not answer. Returns the time until the next mail is due.
    async fn drain(&self, pool: &Pool, stop: &CancellationToken) -> Result<Option<Duration>, StoreError> {
        loop {
            let sent = send_due(pool, &self.smtp, &self.metrics).await?;
            let has_requeued = sent.has_unsent && self.requeue_unsent(pool).await?;
            if stop.is_cancelled() || !(sent.has_more || has_requeued) {
                return Ok(sent.next_due);
            }
        }
    }

    /// Returns whether any mail has become due.
    async fn requeue_unsent(&self, pool: &Pool) -> Result<bool, StoreError> {
        let Requeued { waiting, expired } = requeue(pool).await?;
        if waiting + expired > 0 {
            self.metrics.expired(expired);
            let tier = &**pool.tier();
            tracing::info!(tier, waiting, expired, "mails kept without a mail server are sent now");
        }
        Ok(waiting > 0)
    }
}

/// The state of a shard after one batch.
#[derive(Clone, Copy, Debug)]
pub struct SentBatch {
    /// Whether more mails may be ready to send at once.
    pub has_more: bool,
    /// The time until the next retry, or until the lease of another sender ends.
    pub next_due: Option<Duration>,
    pub has_unsent: bool,
}

/// Sends one batch of a shard.
pub async fn send_due(pool: &Pool, smtp: &Smtp, metrics: &MailMetrics) -> Result<SentBatch, StoreError> {
    let batch = Batch {
        pool,
        smtp,
        metrics,
        claimed: Instant::now(),
        no_server: AtomicBool::new(false),
    };
    let claimed = claim(pool, BATCH, LEASE).await?;
    let other_due_at = claimed.next_due.map(|delay| Instant::now() + delay);
    let sends: Vec<_> = claimed.mails.iter().map(|mail| batch.send(mail)).collect();
    let sent: Vec<_> = stream::iter(sends).buffer_unordered(PARALLEL_MAILS).collect().await;
    // What could not be recorded is sent again under the same Message-ID when its lease has ended.
    let retries = sent.into_iter().collect::<Result<Vec<_>, StoreError>>()?;
    let due_at = retries.into_iter().flatten().chain(other_due_at).min();
    Ok(SentBatch {
        has_more: claimed.mails.len() as i64 == BATCH && !batch.no_server.into_inner(),
        next_due: due_at.map(|at| at.saturating_duration_since(Instant::now())),
        has_unsent: claimed.has_unsent,
    })
}

struct Batch<'a> {
    pool: &'a Pool,
    smtp: &'a Smtp,
    metrics: &'a MailMetrics,
    claimed: Instant,
    /// Once the server did not answer, the rest of the batch does not try it.
    no_server: AtomicBool,
}

impl Batch<'_> {
    /// Returns the time of the next attempt, if there is one.
    async fn send(&self, mail: &Mail) -> Result<Option<Instant>, StoreError> {
        let pool = &self.pool.of_user(mail.user_id);
        let late = self.claimed.elapsed() + TIMEOUT >= LEASE;
        let outcome = if late || self.no_server.load(Ordering::Relaxed) {
            // Not logged: the mail that was tried says why.
            self.metrics.retried();
            without_server("the server takes none at the moment".to_owned())
        } else {
            let token = match kind::link_of(&mail.kind) {
                Some(purpose) => Some(link::issue(pool, mail.user_id, purpose, &mail.recipient).await?),
                None => None,
            };
            let answer = self.smtp.send(mail, token.as_deref()).await;
            if matches!(answer, Answer::Unavailable(_)) {
                self.no_server.store(true, Ordering::Relaxed);
            }
            outcome(answer, mail, self.metrics)
        };
        settle(pool, mail, &outcome).await?;
        Ok(match outcome {
            Outcome::Retry { after, .. } => Some(Instant::now() + after),
            Outcome::Sent | Outcome::Failed { .. } => None,
        })
    }
}

fn without_server(detail: String) -> Outcome {
    Outcome::Retry {
        detail,
        after: RECONNECT_DELAY,
        counted: false,
    }
}

fn outcome(answer: Answer, mail: &Mail, metrics: &MailMetrics) -> Outcome {
    let (kind, object) = (&mail.kind, mail.object_id);
    let trace_id = mail.cause.map(|span| span.trace_id());
    let order_id = mail.data.order_id.map(String::from);
    match answer {
        Answer::Accepted => {
            metrics.sent();
            Outcome::Sent
        }
        Answer::Deferred(detail) if mail.attempts < ATTEMPTS => {
            metrics.retried();
            tracing::info!(trace_id, order_id, kind, %object, attempts = mail.attempts, "mail deferred: {detail}");
            Outcome::Retry {
                detail,
                after: RETRY.delay_after(mail.attempts.unsigned_abs()),
                counted: true,
            }
        }
        Answer::Unavailable(detail) => {
            metrics.retried();
            tracing::warn!(trace_id, order_id, kind, %object, "mails wait, the server takes none: {detail}");
            without_server(detail)
        }
        Answer::Deferred(detail) | Answer::Refused(detail) => {
            metrics.failed();
            tracing::warn!(trace_id, order_id, kind, %object, "mail refused for good: {detail}");
            Outcome::Failed { detail }
        }
    }
}
