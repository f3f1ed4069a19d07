//! A scrape: all datastores and the API server are asked at once, each with a deadline, and a page is made of what they
//! say. No sample outlives its scrape, so the series of a pod go with it.

mod cluster;
mod page;
#[cfg(test)]
mod tests;

use crate::pods::Pod;
use crate::{Context, lock};
use axum::body::Bytes;
use axum::response::IntoResponse;
use futures::future::join_all;
use http::header::CONTENT_TYPE;
use page::Page;
use shop_drivers::Secrets;
use shop_drivers::statistics::{Session, Statistics};
use shop_kit_config::Env;
use shop_kit_tls::Tls;
use shop_plan::task::SecretRef;
use std::collections::BTreeMap;
use std::path::Path;
use std::time::{Duration, Instant};

/// How long a reading serves: scrapes that have waited for it share it, and no scraper can keep the datastores busy.
const FRESH_FOR: Duration = Duration::from_secs(1);

#[derive(Default)]
pub struct Scrapes {
    reader: tokio::sync::Mutex<Reader>,
    last: tokio::sync::Mutex<Option<Instant>>,
}

#[derive(Default)]
struct Reader {
    last: Option<(Instant, Bytes)>,
    /// By pod and address.
    targets: BTreeMap<(String, Option<String>), Target>,
    /// The last known ones, so that a full volume is seen while the API server is away.
    sizes: cluster::Sizes,
}

#[derive(Default)]
struct Target {
    session: Session,
    is_failing: bool,
}

/// Records by signal, destination and outcome.
#[derive(Default)]
pub struct Counters(std::sync::Mutex<BTreeMap<[&'static str; 3], usize>>);

pub async fn scrape(context: &Context) -> impl IntoResponse + use<> {
    *context.scrapes.last.lock().await = Some(Instant::now());
    let mut reader = context.scrapes.reader.lock().await;
    let (read_at, page) = match reader.last.take().filter(|(read_at, _)| read_at.elapsed() < FRESH_FOR) {
        Some(last) => last,
        None => {
            let page = reader.read(context).await;
            (Instant::now(), page.text().into())
        }
    };
    reader.last = Some((read_at, page.clone()));
    ([(CONTENT_TYPE, "text/plain; version=0.0.4")], page)
}

impl Scrapes {
    pub async fn time_since_last(&self) -> Option<Duration> {
        self.last.lock().await.map(|last| last.elapsed())
    }
}

impl Reader {
    async fn read(&mut self, context: &Context) -> Page {
        let pods = Vec::from_iter(context.pods.borrow().values().filter(|pod| !pod.is_replaced).cloned());
        let key = |pod: &Pod| (pod.instance.pod.clone(), pod.instance.ip.clone());
        let mut kept = std::mem::take(&mut self.targets);
        let readings = join_all(pods.iter().map(|pod| {
            let target = kept.remove(&key(pod)).unwrap_or_default();
            target.read(pod, &context.config.credentials)
        }));
        let (readings, sizes, usage) =
            tokio::join!(readings, cluster::read_sizes(context), cluster::read_usage(context));
        if let Some(sizes) = sizes {
            self.sizes = sizes;
        }
        let mut page = Page::default();
        for (pod, (target, statistics)) in pods.iter().zip(readings) {
            self.targets.insert(key(pod), target);
            page.add_datastore(pod, &statistics, &self.sizes);
            page.add_containers(pod, &usage);
        }
        for (values, count) in lock(&context.counters.0).iter() {
            let labels = ["signal", "destination", "outcome"].into_iter().zip(*values);
            page.add("shop_collector_records_total", labels, *count as f64);
        }
        page
    }
}

impl Target {
    async fn read(mut self, pod: &Pod, credentials: &str) -> (Self, Statistics) {
        let values = |secret: &SecretRef| {
            let file = Path::new(credentials).join(&secret.key);
            std::fs::read_to_string(&file).map_err(|error| format!("{}: {error}", file.display()))
        };
        let secrets = Secrets {
            values: &values,
            tls: Tls::optional(&Env::process()),
        };
        let statistics = shop_drivers::read_statistics(&pod.instance, &mut self.session, &secrets).await;
        if let (Some(error), false) = (&statistics.failure, self.is_failing) {
            tracing::warn!(error, "cannot read the statistics of {}", pod.instance.pod);
        }
        self.is_failing = statistics.failure.is_some();
        (self, statistics)
    }
}

impl Counters {
    /// Both series begin together, so that the first loss is an increase.
    pub fn count(&self, signal: &'static str, destination: &'static str, stored: usize, dropped: usize) {
        for (outcome, records) in [("stored", stored), ("dropped", dropped)] {
            *lock(&self.0).entry([signal, destination, outcome]).or_default() += records;
        }
    }
}
