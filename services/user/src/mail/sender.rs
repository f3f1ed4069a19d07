//! Sends what waits, shard by shard. Woken when this process has written a mail, and polls every few seconds for mails
//! of other workers (also those without a mail server), for retries and for what a crashed sender has left.

use super::kind;
use super::metrics::MailMetrics;
use super::smtp::{Answer, Smtp, TIMEOUT};
use crate::store::link;
use crate::store::mail::{Mail, Outcome, claim, settle};
use crate::store::unsent::{Requeued, requeue};
use futures::{StreamExt, stream};
use shop_kit_postgres::{Pool, ShardedPool, StoreError};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use tokio::sync::Notify;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

/// Mails claimed at a time.
const BATCH: i64 = 32;
/// Mails under way at a time.
const PARALLEL_MAILS: usize = 4;
/// Longer than a batch may take: no mail is begun when less than `TIMEOUT` of it is left.
const LEASE: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_secs(5);
/// After the server has deferred a mail: doubled each time, up to an hour.
const RETRY: (Duration, Duration) = (Duration::from_secs(30), Duration::from_secs(3600));
/// Attempts at a mail the server defers, about two days; none is counted while the server cannot be reached.
const ATTEMPTS: i32 = 50;
/// After the server could not be reached.
const RECONNECT_DELAY: Duration = Duration::from_secs(10);

pub struct MailSender {
    pub shards: ShardedPool,
    pub smtp: Smtp,
    pub metrics: MailMetrics,
    pub wake: Arc<Notify>,
}

impl MailSender {
    pub async fn run(self, stop: CancellationToken) {
        while !stop.is_cancelled() {
            let shards = self.shards.all();
            let rounds = shards.iter().map(|shard| self.drain(&shard.pool, &stop));
            for error in futures::future::join_all(rounds)
                .await
                .into_iter()
                .filter_map(Result::err)
            {
                tracing::warn!("mails wait: {error}");
            }
            tokio::select! {
                () = stop.cancelled() => {}
                () = self.wake.notified() => {}
                () = tokio::time::sleep(POLL_INTERVAL) => {}
            }
        }
    }

    /// Until nothing is due, or the server does not answer.
    async fn drain(&self, pool: &Pool, stop: &CancellationToken) -> Result<(), StoreError> {
        let Requeued { waiting, expired } = requeue(pool).await?;
        if waiting + expired > 0 {
            self.metrics.expired(expired);
            let tier = &**pool.tier();
            tracing::info!(tier, waiting, expired, "mails kept without a mail server are sent now");
        }
        while !stop.is_cancelled() && send_due(pool, &self.smtp, &self.metrics).await? {}
        Ok(())
    }
}

/// Sends one batch of a shard. True when there may be more to send at once.
pub async fn send_due(pool: &Pool, smtp: &Smtp, metrics: &MailMetrics) -> Result<bool, StoreError> {
    let batch = Batch {
        pool,
        smtp,
        metrics,
        claimed: Instant::now(),
        no_server: AtomicBool::new(false),
    };
    let mails = claim(pool, BATCH, LEASE).await?;
    let sends: Vec<_> = mails.iter().map(|mail| batch.send(mail)).collect();
    let sent: Vec<Result<(), StoreError>> = stream::iter(sends).buffer_unordered(PARALLEL_MAILS).collect().await;
    // What could not be recorded is sent again under the same Message-ID when its lease has ended.
    sent.into_iter().collect::<Result<(), StoreError>>()?;
    Ok(mails.len() as i64 == BATCH && !batch.no_server.into_inner())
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
    async fn send(&self, mail: &Mail) -> Result<(), StoreError> {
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
        settle(pool, mail, &outcome).await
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
            let doubled = RETRY.0.saturating_mul(1 << mail.attempts.clamp(0, 10));
            Outcome::Retry {
                detail,
                after: doubled.min(RETRY.1),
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
