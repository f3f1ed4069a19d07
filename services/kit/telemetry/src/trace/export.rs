//! Sends the spans of this process to a collector by OTLP/HTTP, in the background. What it does not take is dropped and
//! counted; the log says when that begins and when it ends.

use super::otlp;
use super::queue::{DROPPED, Queue, RATE_LIMITED};
use super::span::SpanData;
use crate::{Resource, counters};
use prometheus::{IntCounterVec, Registry};
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::{Duration, Instant};

const INTERVAL: Duration = Duration::from_secs(1);
/// Spans in one request.
const BATCH: usize = 512;
const TIMEOUT: Duration = Duration::from_secs(5);
/// How much longer a process may take to end.
const FLUSH: Duration = Duration::from_secs(2);
const EXPORTED: &str = "exported";

static EXPORTER: OnceLock<Exporter> = OnceLock::new();

struct Exporter {
    url: String,
    client: reqwest::Client,
    resource: Resource,
    queue: Mutex<Queue>,
    spans: IntCounterVec,
    /// Whether the last request failed. Held during an export, so that a flush waits for the one under way.
    failing: tokio::sync::Mutex<bool>,
}

/// Turns tracing on, once in a process and inside a runtime. A wrong `endpoint` is like a collector that is down.
pub fn start(endpoint: &str, resource: Resource, registry: &Registry) -> anyhow::Result<()> {
    let (help, outcomes) = (
        "Trace spans queued for export, by outcome.",
        [EXPORTED, DROPPED, RATE_LIMITED],
    );
    let exporter = Exporter {
        url: format!("{}/v1/traces", endpoint.trim_end_matches('/')),
        client: shop_kit_tls::http_client(None).timeout(TIMEOUT).build()?,
        resource,
        queue: Mutex::default(),
        spans: counters(registry, "shop_spans_total", help, "outcome", outcomes)?,
        failing: false.into(),
    };
    let exporter = EXPORTER.get_or_init(|| exporter);
    tokio::spawn(async move {
        loop {
            tokio::time::sleep(INTERVAL).await;
            exporter.export().await;
        }
    });
    Ok(())
}

pub fn is_enabled() -> bool {
    EXPORTER.get().is_some()
}

/// Sends what waits, before the process ends.
pub async fn flush() {
    if let Some(exporter) = EXPORTER.get() {
        let _ = tokio::time::timeout(FLUSH, exporter.export()).await;
    }
}

/// Whether the queue took it.
pub(super) fn submit(span: SpanData) -> bool {
    EXPORTER.get().is_some_and(|exporter| {
        let queued = exporter.queue().push(span, Instant::now());
        queued.inspect_err(|outcome| exporter.count(outcome, 1)).is_ok()
    })
}

impl Exporter {
    async fn export(&self) {
        let mut failing = self.failing.lock().await;
        loop {
            let spans = self.queue().take(BATCH);
            let count = spans.len();
            if count == 0 {
                return;
            }
            let sent = self.send(spans).await;
            self.count(if sent.is_ok() { EXPORTED } else { DROPPED }, count);
            match (&sent, std::mem::replace(&mut *failing, sent.is_err())) {
                (Err(error), false) => tracing::warn!(
                    url = self.url,
                    "spans are dropped until the collector takes them: {error:#}"
                ),
                (Ok(()), true) => tracing::info!("the collector takes spans again"),
                _ => {}
            }
            if *failing || count < BATCH {
                return;
            }
        }
    }

    async fn send(&self, spans: Vec<SpanData>) -> anyhow::Result<()> {
        let request = self
            .client
            .post(&self.url)
            .header("content-type", "application/x-protobuf");
        let answer = request.body(otlp::encode(&self.resource, spans)).send().await?;
        // Read to its end, or the connection could not be used again.
        answer.error_for_status()?.bytes().await?;
        Ok(())
    }

    fn queue(&self) -> MutexGuard<'_, Queue> {
        self.queue.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn count(&self, outcome: &str, spans: usize) {
        self.spans.with_label_values(&[outcome]).inc_by(spans as u64);
    }
}
