//! Asks whether the node of a local volume still exists and another could take its place, and only while its pod cannot
//! be scheduled. The pass takes what was read last. Whatever cannot be read counts as being there.

use crate::cache::ShopKey;
use crate::context;
use crate::memory::Shared;
use k8s_openapi::api::core::v1::{Node, PersistentVolume, PersistentVolumeClaim, Pod};
use kube::api::ListParams;
use kube::{Api, Client, ResourceExt};
use shop_plan::observed::Observed;
use shop_plan::pod;
use shop_plan::topology::placement;
use shop_plan::volume::claim_of;
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

const INTERVAL: Duration = Duration::from_secs(20);
/// A node that is only registered anew is back by then.
const MISSING_READINGS: u32 = 4;
/// Where the scheduler had a claim's volume made.
const SELECTED_NODE: &str = "volume.kubernetes.io/selected-node";
const HOSTNAME: &str = "kubernetes.io/hostname";

#[derive(Debug, Default)]
pub struct DeletedNodes {
    read: Option<Instant>,
    /// How often in a row a node was not there.
    missing: BTreeMap<Missing, u32>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Missing {
    claim: String,
    uid: String,
    node: String,
}

impl DeletedNodes {
    /// Uid of a claim → its node.
    pub fn certain(&self) -> BTreeMap<String, String> {
        let certain = self.missing.iter().filter(|(_, times)| **times >= MISSING_READINGS);
        certain.map(|(one, _)| (one.uid.clone(), one.node.clone())).collect()
    }

    /// Its member takes a node that the others of its StatefulSet have counted on as well: they are read anew.
    pub fn replaced(&mut self, claim: &str) {
        let set = |claim: &str| pod::ordinal(claim).map(|(set, _)| set.to_owned());
        self.missing.retain(|other, _| set(&other.claim) != set(claim));
    }

    fn note(&mut self, missing: Vec<Missing>) {
        let counted = |one: Missing| {
            let times = self.missing.get(&one).map_or(1, |before| before + 1);
            (one, times)
        };
        self.missing = missing.into_iter().map(counted).collect();
    }
}

/// A member that cannot be scheduled.
struct Waiting {
    pod: Pod,
    claim: PersistentVolumeClaim,
    /// Nodes that it must not share with another member.
    taken: Vec<String>,
}

fn waiting(seen: &Observed) -> Vec<Waiting> {
    let with_claim = |pod: &Pod| {
        let its = claim_of(pod::name(pod));
        let claim = seen.claims.known()?.iter().find(|claim| claim.name_any() == its)?;
        Some(Waiting {
            pod: pod.clone(),
            claim: claim.clone(),
            taken: placement::taken_nodes(pod, seen),
        })
    };
    let pods = seen.pods.known().into_iter().flatten();
    pods.filter(|pod| pod::is_unschedulable(pod))
        .filter_map(with_claim)
        .collect()
}

/// Reads in the background if it is time, and wakes the shop then.
pub fn refresh(context: &context::Shared, key: &ShopKey, memory: &Shared, seen: &Observed) {
    let waiting = waiting(seen);
    {
        let deleted_nodes = &mut memory.lock().deleted_nodes;
        if waiting.is_empty() {
            *deleted_nodes = DeletedNodes::default();
            return;
        }
        if let Some(wait) = deleted_nodes.read.and_then(|read| INTERVAL.checked_sub(read.elapsed())) {
            return context.queue.wake_in(key.clone(), wait);
        }
        deleted_nodes.read = Some(Instant::now());
    }
    let (context, key, memory) = (context.clone(), key.clone(), memory.clone());
    let tracker = context.tasks.clone();
    tracker.spawn(async move {
        let mut missing = Vec::new();
        for member in &waiting {
            let claim = member.claim.name_any();
            match missing_node(&context.client, member).await {
                Ok(node) => {
                    missing.extend(
                        member
                            .claim
                            .uid()
                            .zip(node)
                            .map(|(uid, node)| Missing { claim, uid, node }),
                    )
                }
                Err(error) => tracing::info!(shop = %key, pod = member.pod.name_any(), %error, "its node is unknown"),
            }
        }
        memory.lock().deleted_nodes.note(missing);
        context.queue.wake_now(key);
    });
}

/// The node that its volume was on, if that is gone and another would take the member.
async fn missing_node(client: &Client, Waiting { pod, claim, taken }: &Waiting) -> kube::Result<Option<String>> {
    let Some(volume) = claim.spec.as_ref().and_then(|spec| spec.volume_name.as_ref()) else {
        return Ok(None);
    };
    let volume = Api::<PersistentVolume>::all(client.clone()).get(volume).await?;
    let selected = claim.annotations().get(SELECTED_NODE);
    let Some((label, value)) = only_node(&volume, selected) else {
        return Ok(None);
    };
    // A storage driver's label comes later than the node itself.
    let (name, nodes) = (selected.map_or(value, String::as_str), Api::<Node>::all(client.clone()));
    let labelled = ListParams::default().labels(&format!("{label}={value}"));
    if node_exists(client, name).await? || !nodes.list_metadata(&labelled).await?.items.is_empty() {
        return Ok(None);
    }
    let nodes = nodes.list(&ListParams::default()).await?.items;
    let is_free = |node: &Node| !taken.contains(&node.name_any()) && placement::admits(node, pod);
    Ok(nodes.iter().any(is_free).then(|| name.to_owned()))
}

pub async fn node_exists(client: &Client, name: &str) -> kube::Result<bool> {
    let named = ListParams::default().fields(&format!("metadata.name={name}"));
    let found = Api::<Node>::all(client.clone()).list_metadata(&named).await?;
    Ok(!found.items.is_empty())
}

/// The label, with its value, that ties a volume to one node. That of a zone does not: another node may come there.
fn only_node<'a>(volume: &'a PersistentVolume, selected: Option<&String>) -> Option<(&'a str, &'a str)> {
    let required = volume.spec.as_ref()?.node_affinity.as_ref()?.required.as_ref()?;
    let [term] = required.node_selector_terms.as_slice() else {
        return None;
    };
    term.match_expressions.iter().flatten().find_map(|rule| {
        let [value] = rule.values.as_deref()? else { return None };
        let names_a_node = rule.key == HOSTNAME || Some(value) == selected;
        (rule.operator == "In" && names_a_node).then_some((rule.key.as_str(), value.as_str()))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn only_a_volume_of_one_node_can_lose_it() {
        let is_local = |rules: &[(&str, &str, &[&str])]| {
            let term = |(key, operator, values): &(&str, &str, &[&str])| json!({"matchExpressions": [{"key": key, "operator": operator, "values": values}]});
            let required = json!({"nodeSelectorTerms": Vec::from_iter(rules.iter().map(term))});
            let volume = json!({"metadata": {}, "spec": {"nodeAffinity": {"required": required}}});
            only_node(
                &serde_json::from_value(volume).expect("a volume"),
                Some(&"node1".into()),
            )
            .is_some()
        };
        assert!(is_local(&[(HOSTNAME, "In", &["host1"])]));
        assert!(is_local(&[("topology.topolvm.io/node", "In", &["node1"])]));
        assert!(!is_local(&[("topology.kubernetes.io/zone", "In", &["a"])]));
        assert!(!is_local(&[(HOSTNAME, "In", &["host1", "host2"])]));
        assert!(!is_local(&[(HOSTNAME, "NotIn", &["host1"])]));
        assert!(!is_local(&[(HOSTNAME, "In", &["host1"]), (HOSTNAME, "In", &["host2"])]));
        assert!(!is_local(&[]));
    }

    fn missing(claim: &str) -> Missing {
        Missing {
            claim: claim.into(),
            uid: claim.into(),
            node: "node1".into(),
        }
    }

    #[test]
    fn a_node_counts_as_deleted_when_it_was_missing_every_time() {
        let mut deleted_nodes = DeletedNodes::default();
        for is_missing in [true, true, true, false, true, true, true] {
            deleted_nodes.note(Vec::from_iter(is_missing.then(|| missing("data-x-0"))));
            assert!(deleted_nodes.certain().is_empty());
        }
        deleted_nodes.note(vec![missing("data-x-0")]);
        assert_eq!(deleted_nodes.certain()["data-x-0"], "node1");
    }

    #[test]
    fn two_members_do_not_count_on_one_free_node() {
        let mut deleted_nodes = DeletedNodes::default();
        for _ in 0..MISSING_READINGS {
            deleted_nodes.note(["data-x-0", "data-x-1", "data-y-0"].map(missing).into());
        }
        deleted_nodes.replaced("data-x-0");
        assert_eq!(Vec::from_iter(deleted_nodes.certain().keys()), ["data-y-0"]);
    }
}
