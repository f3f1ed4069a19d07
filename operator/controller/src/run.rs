//! `shop-operator run`: connects, watches, leads, works, stops. The order matters: health is served first, shops are
//! worked on only while the lease is held and after the first lists are complete.

use crate::cache::ShopKey;
use crate::context::{Context, Settings, Shared};
use crate::leader::Leadership;
use crate::metrics::Metrics;
use crate::{background, http, reconcile, watch};
use anyhow::Context as _;
use futures::FutureExt;
use kube::client::ClientBuilder;
use kube::{Client, Config};
use std::net::SocketAddr;
use std::panic::AssertUnwindSafe;
use std::time::{Duration, Instant};
use tokio::signal::unix::{SignalKind, signal};
use tower::util::MapRequestLayer;

/// Shops worked on at once.
const WORKERS: usize = 4;
/// Work in flight may end within this time after SIGTERM; the pod's grace period is longer.
const GRACE: Duration = Duration::from_secs(15);
/// A pass that panicked is tried again after this.
const AFTER_PANIC: Duration = Duration::from_secs(60);
const FIRST_LISTS_TIMEOUT: Duration = Duration::from_secs(120);
/// After this, a watched namespace that cannot be listed no longer holds up the others.
const EVERY_NAMESPACE_TIMEOUT: Duration = Duration::from_secs(15);

pub async fn run(settings: Settings, listen: Option<SocketAddr>) -> anyhow::Result<()> {
    let metrics = Metrics::new()?;
    let client = client(&metrics).await?;
    let context = Context::new(client, settings, metrics);
    stop_on_signal(&context)?;
    let health = tokio::spawn(http::serve(context.clone(), listen));
    watch::start(&context);
    let leadership = lead(&context).await?;
    context.stop.cancel();
    context.tasks.close();
    if tokio::time::timeout(GRACE, context.tasks.wait()).await.is_err() {
        tracing::warn!(
            seconds = GRACE.as_secs(),
            "some work did not finish in time; the lease will expire"
        );
        return Ok(());
    }
    // Given back only when nothing we started can write any more.
    if let Some(mut leadership) = leadership {
        leadership.release().await;
    }
    health.await.context("health and metrics")?
}

/// A client that counts its requests.
async fn client(metrics: &Metrics) -> anyhow::Result<Client> {
    let config = Config::infer()
        .await
        .context("cannot connect to a cluster: not running in a pod, and KUBECONFIG is not readable")?;
    let requests = metrics.api_requests.clone();
    let count = MapRequestLayer::new(move |request: axum::http::Request<kube::client::Body>| {
        requests.with_label_values(&[request.method().as_str()]).inc();
        request
    });
    Ok(ClientBuilder::try_from(config)?.with_layer(&count).build())
}

fn stop_on_signal(context: &Shared) -> anyhow::Result<()> {
    let mut terminate = signal(SignalKind::terminate())?;
    let mut interrupt = signal(SignalKind::interrupt())?;
    let stop = context.stop.clone();
    tokio::spawn(async move {
        tokio::select! {
            _ = terminate.recv() => {}
            _ = interrupt.recv() => {}
        }
        tracing::info!("stopping");
        stop.cancel();
    });
    Ok(())
}

/// Waits for the lease and works while it is held; what is returned is still to be given back. A lost lease is an error
/// that ends the process at once.
async fn lead(context: &Shared) -> anyhow::Result<Option<Leadership>> {
    let Settings {
        namespace,
        lease,
        identity,
        ..
    } = &context.settings;
    let mut leadership = Leadership::new(context.client.clone(), namespace, lease, identity);
    if !leadership.acquire(&context.stop).await {
        return Ok(None);
    }
    tracing::info!(identity, "leading");
    context.metrics.leader.set(1);
    for _ in 0..WORKERS {
        context.tasks.spawn(work(context.clone()));
    }
    background::start(context);
    let kept = leadership.keep(&context.stop).await;
    context.metrics.leader.set(0);
    kept.map(|()| Some(leadership))
}

async fn work(context: Shared) {
    tokio::select! {
        () = first_lists(&context) => {}
        () = context.stop.cancelled() => return,
    }
    loop {
        let key = tokio::select! {
            key = context.queue.next() => key,
            () = context.stop.cancelled() => return,
        };
        let again = reconcile_catching_panic(&context, &key).await;
        context.queue.done(&key, again);
        // A pass that writes nothing never waits. Many in a row would keep watches and the Lease from the runtime's threads.
        tokio::task::yield_now().await;
    }
}

/// A mistake of ours in one shop must not end the work on all others.
async fn reconcile_catching_panic(context: &Shared, key: &ShopKey) -> Option<Duration> {
    AssertUnwindSafe(reconcile::reconcile(context, key))
        .catch_unwind()
        .await
        .unwrap_or_else(|_| {
            tracing::error!(shop = %key, "a reconciliation failed unexpectedly (bug): please report the message above");
            Some(AFTER_PANIC)
        })
}

/// Until all kinds are listed; a kind that cannot be (missing rights, say) holds it up for a while and is named.
async fn first_lists(context: &Shared) {
    let begun = Instant::now();
    let is_waiting = || match begun.elapsed() {
        waited if waited < EVERY_NAMESPACE_TIMEOUT => {
            !context.settings.scopes.iter().all(|it| context.cache.complete(it))
        }
        waited => waited < FIRST_LISTS_TIMEOUT && context.missing_lists().is_some(),
    };
    while is_waiting() {
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    if let Some(missing) = context.missing_lists() {
        tracing::error!(missing, "some kinds cannot be listed: check the ClusterRole");
    }
}
