//! Takes spans by OTLP/HTTP and answers at once. The store and the user's endpoint each have a queue, so that neither
//! holds up the other; what does not fit is dropped and counted.

mod convert;
mod forward;
mod queue;
#[cfg(test)]
mod tests;

use crate::client::{DEADLINE, Failure};
use crate::rate_limit::RateLimit;
use crate::record::{Record, SPAN};
use crate::status::Grace;
use crate::{Context, lock, store};
use axum::Router;
use axum::body::Bytes;
use axum::extract::{DefaultBodyLimit, FromRequest, Request, State};
use axum::response::{IntoResponse, Result};
use axum::routing::post;
use forward::Forwarder;
use http::StatusCode;
use http::header::{CONTENT_ENCODING, CONTENT_TYPE};
use jiff::Timestamp;
use opentelemetry_proto::tonic::collector::trace::v1::ExportTraceServiceRequest as Export;
use prost::Message;
use queue::Queue;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::Semaphore;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

const PATH: &str = "/v1/traces";
/// Takes the gateway's access log, of which its spans are made.
const LOGS_PATH: &str = "/v1/logs";
const PROTOBUF: &str = "application/x-protobuf";
const MAX_REQUEST_BYTES: usize = 1 << 20;
/// Requests that are read at once.
static READING: Semaphore = Semaphore::const_new(16);
/// Without spans, an empty export tells whether the endpoint works.
const PROBE_INTERVAL: Duration = Duration::from_secs(30);
const RETRY_DELAY: Duration = Duration::from_secs(3);

pub struct Queues {
    store: Queue,
    store_limit: Mutex<RateLimit>,
    /// So that a flood of good spans does not crowd out those that failed.
    failures_limit: Mutex<RateLimit>,
    otlp: Queue,
}

impl Queues {
    pub fn new(bytes_per_second: u64) -> Self {
        let quarter = bytes_per_second / 4;
        Self {
            store: Queue::default(),
            store_limit: Mutex::new(RateLimit::new(3 * quarter)),
            failures_limit: Mutex::new(RateLimit::new(quarter)),
            otlp: Queue::default(),
        }
    }

    /// Returns how many spans were dropped.
    fn store(&self, span: &Record) -> usize {
        let line = span.to_line();
        let admits = |limit| lock::<RateLimit>(limit).admits(line.len(), Timestamp::now());
        match admits(&self.store_limit) || (span.get("status") == "error" && admits(&self.failures_limit)) {
            true => self.store.push(&line, 1),
            false => 1,
        }
    }
}

pub fn router(context: &Arc<Context>) -> Router {
    let routes = Router::new().route(PATH, post(receive)).route(LOGS_PATH, post(receive));
    let routes = routes.layer(DefaultBodyLimit::max(MAX_REQUEST_BYTES));
    routes.with_state(context.clone())
}

pub fn start(context: &Arc<Context>, tasks: &mut JoinSet<()>) {
    if let Some(url) = &context.config.logs_url {
        tasks.spawn(store_all(context.clone(), url.clone()));
    }
    if let Some(otlp) = &context.config.otlp {
        tasks.spawn(forward_all(context.clone(), Forwarder::new(otlp.clone())));
    }
}

async fn receive(State(context): State<Arc<Context>>, request: Request) -> Result<impl IntoResponse> {
    let headers = request.headers();
    if headers.get(CONTENT_TYPE).is_none_or(|kind| kind != PROTOBUF) || headers.contains_key(CONTENT_ENCODING) {
        return Err((
            StatusCode::UNSUPPORTED_MEDIA_TYPE,
            format!("send {PROTOBUF}, uncompressed\n"),
        )
            .into());
    }
    let decode = match request.uri().path() {
        LOGS_PATH => convert::decode_access_log,
        _ => convert::decode,
    };
    let reading = async {
        let _turn = READING.acquire().await;
        Bytes::from_request(request, &()).await
    };
    let body = timeout(DEADLINE, reading)
        .await
        .map_err(|_| StatusCode::REQUEST_TIMEOUT)??;
    let mut export = decode(&body).map_err(|why| (StatusCode::BAD_REQUEST, format!("{why}\n")))?;
    if context.config.logs_url.is_some() {
        let records = convert::spans(&export).map(|(service, span)| convert::record(service, span));
        let dropped = records.map(|record| record.map_or(1, |record| context.spans.store(&record)));
        context.counters.count(SPAN, store::NAME, 0, dropped.sum());
    }
    if context.config.otlp.is_some() {
        convert::name_shop(&mut export, &context.config.namespace, &context.config.shop);
        let dropped = context
            .spans
            .otlp
            .push(&export.encode_to_vec(), convert::spans(&export).count());
        context.counters.count(SPAN, forward::NAME, 0, dropped);
    }
    Ok([(CONTENT_TYPE, PROTOBUF)])
}

/// A store that is down is reported by whoever copies the logs.
async fn store_all(context: Arc<Context>, url: String) {
    let mut batch = (Bytes::new(), 0);
    loop {
        let result = store::insert(&context.http, &url, &convert::STREAM, batch.0.clone()).await;
        if settle(&context, store::NAME, batch.1, &result).await {
            batch = context.spans.store.pop(PROBE_INTERVAL).await;
        }
    }
}

async fn forward_all(context: Arc<Context>, mut forwarder: Forwarder) {
    let mut batch = (Bytes::new(), 0);
    loop {
        let result = forwarder.send(batch.0.clone()).await;
        let problem = result.as_ref().err().map(|failure| forwarder.problem(failure));
        context.board.report(forward::NAME, Grace::EXTERNAL, problem);
        if settle(&context, forward::NAME, batch.1, &result).await {
            batch = context
                .spans
                .otlp
                .pop(if result.is_ok() { PROBE_INTERVAL } else { RETRY_DELAY })
                .await;
        }
    }
}

/// Counts a batch that is done with. Otherwise waits, and it has to be sent again.
async fn settle(context: &Context, destination: &'static str, spans: usize, result: &Result<(), Failure>) -> bool {
    let (stored, dropped) = match result {
        Ok(()) => (spans, 0),
        // OTLP allows a retry after no other status.
        Err(Failure::Status(status)) if !matches!(status.as_u16(), 429 | 502..=504) => (0, spans),
        Err(_) => {
            sleep(RETRY_DELAY).await;
            return false;
        }
    };
    context.counters.count(SPAN, destination, stored, dropped);
    true
}
