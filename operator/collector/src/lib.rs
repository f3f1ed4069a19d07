//! The collector of one shop, `shop-operator collect`: it reads the statistics of datastores (`metrics`), follows all
//! containers (`logs`), takes traces (`spans`) and tells the operator what does not work (`status`). Its
//! memory is bounded, it changes nothing in the shop, and no request waits for it.
//! See docs/decisions/collector.md.

mod client;
mod logs;
mod metrics;
mod pods;
mod rate_limit;
pub mod record;
mod server;
mod spans;
mod status;
mod store;

pub use client::url;
pub use logs::line::{is_heartbeat, record as log_record};
pub use store::QUERY;

use anyhow::Context as _;
use shop_contract::port::{OTLP_HTTP, SERVICE_ADMIN};
use shop_plan::component::observability::collector::Config;
use std::net::IpAddr;
use std::sync::Arc;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::watch;
use tokio::task::JoinSet;

/// What all tasks share.
struct Context {
    config: Config,
    kube: kube::Client,
    http: client::Client,
    pods: watch::Sender<pods::Pods>,
    board: status::Board,
    counters: metrics::Counters,
    scrapes: metrics::Scrapes,
    spans: spans::Queues,
}

/// Runs until SIGTERM. Without `listen` it answers on every address.
pub async fn run(config: Config, listen: Option<IpAddr>) -> anyhow::Result<()> {
    let mut terminate = signal(SignalKind::terminate())?;
    let (admin, otlp) = (
        server::bind(listen, SERVICE_ADMIN).await?,
        server::bind(listen, OTLP_HTTP).await?,
    );
    let context = Arc::new(Context {
        kube: client::kubernetes().await?,
        http: client::Client::new(None).map_err(anyhow::Error::msg)?,
        pods: watch::Sender::default(),
        board: status::Board::default(),
        counters: metrics::Counters::default(),
        scrapes: metrics::Scrapes::default(),
        spans: spans::Queues::new(config.span_bytes_per_second),
        config,
    });
    let mut tasks = JoinSet::new();
    tasks.spawn(pods::watch(context.clone()));
    if let Some(url) = &context.config.logs_url {
        tasks.spawn(logs::collect(context.clone(), url.clone()));
    }
    spans::start(&context, &mut tasks);
    status::start(&context, &mut tasks);
    tracing::info!("collecting");
    tokio::select! {
        _ = terminate.recv() => Ok(()),
        ended = tasks.join_next() => anyhow::bail!("a task has ended: {ended:?}"),
        ended = axum::serve(admin, server::router(&context)) => ended.context("health and metrics"),
        ended = axum::serve(otlp, spans::router(&context)) => ended.context("OTLP"),
    }
}

/// No lock is held over anything that can fail.
fn lock<T>(mutex: &std::sync::Mutex<T>) -> std::sync::MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(std::sync::PoisonError::into_inner)
}
