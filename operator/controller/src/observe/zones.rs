//! The zones of the nodes on which the shops run. Kubernetes 1.35 and later copies a node's zone to its pods. For any
//! other pod, the node is read once and remembered, which costs less than a watch on all nodes of a large cluster.

use futures::StreamExt;
use k8s_openapi::api::core::v1::{Node, Pod};
use kube::api::ListParams;
use kube::{Api, Client, ResourceExt};
use shop_plan::Seen;
use shop_plan::names::ZONE_LABEL;
use shop_plan::pod;
use std::collections::{BTreeSet, HashMap};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// A node does not change its zone, but an administrator may add the label or the operator's permission later.
const KNOWN_FOR: Duration = Duration::from_secs(3600);
const UNKNOWN_FOR: Duration = Duration::from_secs(60);
const TIMEOUT: Duration = Duration::from_secs(3);
const AT_ONCE: usize = 8;

/// By node: its zone, and when to read it again.
#[derive(Default)]
pub struct Zones(Mutex<HashMap<String, (Option<String>, Instant)>>);

impl Zones {
    fn lock(&self) -> MutexGuard<'_, HashMap<String, (Option<String>, Instant)>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Adds the zone label to each of these pods whose node is known to have one. `is_required` is true for a shop that
    /// must span zones.
    pub async fn label(&self, client: &Client, pods: &mut Seen<Vec<Pod>>, is_required: bool) {
        let Seen::Known(pods) = pods else { return };
        let unlabelled = pods.iter().filter(|it| pod::zone(it).is_none());
        let mut nodes = BTreeSet::from_iter(unlabelled.filter_map(pod::node).map(str::to_owned));
        let now = Instant::now();
        nodes.retain(|node| match self.lock().get(node) {
            None => true,
            Some((zone, due)) => {
                *due + if zone.is_some() || is_required {
                    Duration::ZERO
                } else {
                    KNOWN_FOR
                } < now
            }
        });
        if !nodes.is_empty() {
            let reads = futures::stream::iter(nodes).for_each_concurrent(AT_ONCE, |node| self.read(client, node));
            // What is left is read in the next reconcile.
            let _ = tokio::time::timeout(TIMEOUT, reads).await;
            self.lock().retain(|_, (_, due)| *due + 2 * KNOWN_FOR > now);
        }
        let zones = self.lock();
        for it in pods.iter_mut().filter(|it| pod::zone(it).is_none()) {
            if let Some(zone) = pod::node(it).and_then(|node| zones.get(node)?.0.clone()) {
                it.labels_mut().insert(ZONE_LABEL.into(), zone);
            }
        }
    }

    /// A node that cannot be read keeps the zone that it had.
    async fn read(&self, client: &Client, node: String) {
        let named = ListParams::default().fields(&format!("metadata.name={node}"));
        let found = Api::<Node>::all(client.clone()).list_metadata(&named).await;
        let found = found.inspect_err(|error| tracing::debug!(node, %error, "its zone is unknown"));
        let zone = found
            .ok()
            .and_then(|list| list.items.first()?.labels().get(ZONE_LABEL).cloned());
        let due = Instant::now() + if zone.is_some() { KNOWN_FOR } else { UNKNOWN_FOR };
        let mut zones = self.lock();
        let before = zones.remove(&node).and_then(|(zone, _)| zone);
        zones.insert(node, (zone.or(before), due));
    }
}
