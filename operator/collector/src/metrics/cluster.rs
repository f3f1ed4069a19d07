//! What the API server adds to a scrape: the sizes of volumes, and what containers use where a metrics server runs.

use crate::Context;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use kube::api::{ListParams, ObjectMeta};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use shop_drivers::statistics::DEADLINE;
use shop_plan::{names, quantity};
use std::collections::BTreeMap;

/// Bytes by claim.
pub type Sizes = BTreeMap<String, f64>;
/// By pod.
pub type Usage = BTreeMap<String, Vec<ContainerMetrics>>;

#[derive(Deserialize)]
struct List<T> {
    items: Vec<T>,
}

#[derive(Deserialize)]
struct PodMetrics {
    metadata: ObjectMeta,
    containers: Vec<ContainerMetrics>,
}

#[derive(Deserialize)]
pub struct ContainerMetrics {
    pub name: String,
    usage: BTreeMap<String, String>,
}

pub async fn read_sizes(context: &Context) -> Option<Sizes> {
    let size = |claim: PersistentVolumeClaim| {
        let size = bytes(&claim.status?.capacity?.get("storage")?.0)?;
        Some((claim.metadata.name?, size))
    };
    let claims = list(context, "api/v1", "persistentvolumeclaims").await?;
    Some(claims.into_iter().filter_map(size).collect())
}

pub async fn read_usage(context: &Context) -> Usage {
    let pods = list(context, "apis/metrics.k8s.io/v1beta1", "pods").await;
    let usage = |pod: PodMetrics| Some((pod.metadata.name?, pod.containers));
    pods.into_iter().flatten().filter_map(usage).collect()
}

/// From the API server's cache.
async fn list<T: DeserializeOwned>(context: &Context, api: &str, plural: &str) -> Option<Vec<T>> {
    let path = format!("/{api}/namespaces/{}/{plural}", context.config.namespace);
    let selected = ListParams::default().labels(&names::managed_selector(&context.config.shop));
    let request = kube::core::Request::new(path).list(&selected.match_any()).ok()?;
    let answer = tokio::time::timeout(DEADLINE, context.kube.request::<List<T>>(request))
        .await
        .ok()?;
    let answer = answer.inspect_err(|error| tracing::debug!(%error, api, "cannot list {plural}"));
    Some(answer.ok()?.items)
}

impl ContainerMetrics {
    pub fn cpu_cores(&self) -> Option<f64> {
        let text = self.usage.get("cpu")?;
        let in_unit = |(unit, per_core): (&str, f64)| Some(text.strip_suffix(unit)?.parse::<f64>().ok()? / per_core);
        [("n", 1e9), ("u", 1e6), ("m", 1e3), ("", 1.0)]
            .into_iter()
            .find_map(in_unit)
    }

    pub fn memory_bytes(&self) -> Option<f64> {
        bytes(self.usage.get("memory")?)
    }
}

fn bytes(text: &str) -> Option<f64> {
    Some(quantity::bytes(text).ok()?.0 as f64)
}
