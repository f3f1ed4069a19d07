//! Calls to the provider, outside of any transaction: many at a time, each for a limited time. Answers are written in
//! batches as they come. A call whose answer is lost is made again under its key.
//! See docs/decisions/payment-calls.md.

use crate::effects::Call;
use crate::job::answer_writer::AnswerWriter;
use crate::job::answers::{Answer, RetrySettings};
use crate::machine::Operation;
use crate::metrics::{PaymentMetrics, WorkerMetrics};
use crate::provider::{Outcome, Provider};
use prometheus::{IntCounterVec, Opts, Registry};
use shop_kit_telemetry::Scope;
use shop_kit_telemetry::trace::{Span, SpanKind};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{Semaphore, mpsc};
use tokio_util::task::TaskTracker;

#[derive(Clone, Copy, Debug)]
pub struct CallSettings {
    /// Of one call. Without an answer by then it may or may not have taken effect.
    pub timeout: Duration,
    pub concurrency: usize,
    pub retry: RetrySettings,
}

impl Default for CallSettings {
    fn default() -> Self {
        Self {
            timeout: Duration::from_secs(3),
            concurrency: 512,
            retry: RetrySettings {
                lease: Duration::from_secs(15),
                first_delay: Duration::from_millis(200),
            },
        }
    }
}

/// Cloning shares the calls in progress.
pub struct Calls<P> {
    pub provider: Arc<P>,
    pub settings: CallSettings,
    permits: Arc<Semaphore>,
    answers: mpsc::UnboundedSender<Answer>,
    in_progress: TaskTracker,
    count: IntCounterVec,
    pub metrics: PaymentMetrics,
    pub worker_metrics: WorkerMetrics,
}

impl<P> Clone for Calls<P> {
    fn clone(&self) -> Self {
        Self {
            provider: self.provider.clone(),
            settings: self.settings,
            permits: self.permits.clone(),
            answers: self.answers.clone(),
            in_progress: self.in_progress.clone(),
            count: self.count.clone(),
            metrics: self.metrics.clone(),
            worker_metrics: self.worker_metrics.clone(),
        }
    }
}

impl<P: Provider> Calls<P> {
    /// [`AnswerWriter::run`] has to run beside the calls.
    pub fn new(provider: P, settings: CallSettings, registry: &Registry) -> prometheus::Result<(Self, AnswerWriter)> {
        // Unbounded, but limited by the permits: an answer is sent while its call holds one.
        let (answers, received) = mpsc::unbounded_channel();
        let this = Self {
            provider: Arc::new(provider),
            settings,
            permits: Arc::new(Semaphore::new(settings.concurrency)),
            answers,
            in_progress: TaskTracker::new(),
            count: call_counters(registry)?,
            metrics: PaymentMetrics::new(registry)?,
            worker_metrics: WorkerMetrics::new(registry)?,
        };
        Ok((this, AnswerWriter(received)))
    }

    /// Returns when every call has begun, which slows down a caller that brings more than the provider takes.
    pub async fn start(&self, calls: Vec<Call>) {
        for call in calls {
            let Ok(permit) = self.permits.clone().acquire_owned().await else {
                return;
            };
            let this = self.clone();
            self.in_progress.spawn(Scope::current().run(async move {
                let answer = this.call(call).await;
                // Nobody receives answers any more when the process ends; the call stays due.
                let _ = this.answers.send(answer);
                drop(permit);
            }));
        }
    }

    /// Begins no more calls and waits for those in progress.
    pub async fn finish(&self) {
        self.permits.close();
        self.in_progress.close();
        self.in_progress.wait().await;
    }

    async fn call(&self, call: Call) -> Answer {
        let Call {
            key,
            charge,
            cause,
            payment,
        } = call;
        let (operation, text) = (key.operation(), key.to_string());
        let mut span = Span::start(SpanKind::Client, cause, format_args!("{operation} payment"))
            .order(Some(charge.order_id))
            .with("peer.service", "payment-provider");
        let call = self.provider.call(operation, &text, &charge);
        let outcome = tokio::time::timeout(self.settings.timeout, call).await;
        let outcome = outcome.unwrap_or_else(|_| Outcome::Unknown("no answer in time".to_owned()));
        let answer = match &outcome {
            Outcome::Done | Outcome::CapturedInReview | Outcome::AlreadyCaptured => "done",
            Outcome::Declined(reason) => {
                let (trace_id, order_id) = (span.trace_id(), charge.order_id);
                tracing::info!(trace_id, %order_id, "{operation} declined: {reason}");
                "declined"
            }
            Outcome::Pending | Outcome::Authenticate(_) => "pending",
            Outcome::Unknown(why) => {
                span.fail("no_answer", why);
                let (trace_id, order_id) = (span.trace_id(), charge.order_id);
                tracing::info!(trace_id, %order_id, key = text, "to be called again: {why}");
                "unknown"
            }
        };
        span.set("payment.answer", answer);
        // Those always succeed, and would outnumber the failures of a quiet night.
        if !charge.synthetic {
            self.count.with_label_values(&[&*operation.to_string(), answer]).inc();
        }
        Answer {
            key,
            subject: charge.subject(),
            outcome,
            payment,
        }
    }
}

fn call_counters(registry: &Registry) -> prometheus::Result<IntCounterVec> {
    let help = "Calls to the payment provider for customers' orders, by operation and response.";
    let count = IntCounterVec::new(Opts::new("shop_payment_calls_total", help), &["operation", "answer"])?;
    registry.register(Box::new(count.clone()))?;
    for operation in [
        Operation::Authorize,
        Operation::Capture,
        Operation::Void,
        Operation::Refund,
    ] {
        for answer in ["done", "declined", "pending", "unknown"] {
            count.with_label_values(&[&operation.to_string(), answer]);
        }
    }
    Ok(count)
}
