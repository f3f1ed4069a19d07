//! A model of Kubernetes: stored objects, the controllers of StatefulSets and Deployments, three nodes with local
//! volumes, and kubelets. Only the pods of StatefulSets are affected by the loss of a node.

use crate::planner::{POSTGRES, claim_of, names};
use crate::postgres::Contents;
use jiff::{SignedDuration, Timestamp};
use k8s_openapi::api::core::v1::{Container, PersistentVolumeClaim};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeMap;
use std::sync::Arc;

pub const STATEFUL_SET: &str = "StatefulSet";
pub const DEPLOYMENT: &str = "Deployment";
pub const CONFIG_MAP: &str = "ConfigMap";
pub const POD: &str = "Pod";

/// Kubernetes evicts the pods of a node that has been unreachable for this long.
const EVICTION_DELAY: SignedDuration = SignedDuration::from_mins(5);
/// The number of steps that a slow volume takes to attach.
const SLOW_ATTACH: u32 = 6;

#[derive(Clone)]
pub struct Cluster {
    /// By kind and name.
    pub objects: BTreeMap<(String, String), Stored>,
    pub pods: BTreeMap<String, Pod>,
    pub claims: BTreeMap<String, Claim>,
    pub nodes: [Node; 3],
    uids: u64,
}

#[derive(Clone)]
pub struct Stored {
    pub uid: String,
    pub body: Arc<Value>,
    pub template: Arc<Template>,
    /// What a mover has written into its ConfigMap.
    pub report: Option<shop_api::moves::Report>,
}

/// The parts of a workload's pod template, or of a single pod, that the operator keeps in its cache.
pub struct Template {
    pub metadata: ObjectMeta,
    pub containers: Vec<Container>,
}

#[derive(Clone)]
pub struct Node {
    pub name: String,
    pub lost_since: Option<Timestamp>,
}

#[derive(Clone)]
pub struct Pod {
    pub uid: String,
    /// The kind and the name of the stored object that the pod belongs to.
    pub owner: (String, String),
    pub template: Arc<Template>,
    pub created: Timestamp,
    /// `None` for the member of a StatefulSet means that it cannot be scheduled.
    pub node: Option<String>,
    /// The number of steps until its containers run.
    pub starts_in: u32,
    pub is_running: bool,
    pub is_ready: bool,
    pub ready_changed: Timestamp,
    pub deleted: Option<Timestamp>,
    pub is_stranded: bool,
}

#[derive(Clone)]
pub struct Claim {
    pub object: PersistentVolumeClaim,
    pub stateful_set: String,
    pub node: String,
    /// `None` until PostgreSQL has initialised the volume.
    pub contents: Option<Contents>,
    pub is_foreign: bool,
    pub is_slow: bool,
}

impl Stored {
    pub fn replicas(&self) -> u32 {
        self.body["spec"]["replicas"].as_u64().unwrap_or(1) as u32
    }
}

impl Template {
    pub fn of(body: &Value) -> Self {
        let pod = if body["kind"] == POD {
            body
        } else {
            &body["spec"]["template"]
        };
        let container = |it: &Value| Container {
            name: it["name"].as_str().unwrap_or_default().into(),
            ports: Deserialize::deserialize(&it["ports"]).expect("the ports are valid"),
            resources: Deserialize::deserialize(&it["resources"]).expect("the resources are valid"),
            ..Container::default()
        };
        let containers = pod["spec"]["containers"].as_array().into_iter().flatten();
        Self {
            metadata: ObjectMeta::deserialize(&pod["metadata"]).unwrap_or_default(),
            containers: containers.map(container).collect(),
        }
    }

    pub fn component(&self) -> &str {
        let labels = self.metadata.labels.as_ref();
        labels
            .and_then(|it| it.get(names::COMPONENT))
            .map_or("", String::as_str)
    }
}

impl Pod {
    pub fn set_ready(&mut self, is_ready: bool, now: Timestamp) -> bool {
        let differs = self.is_ready != is_ready;
        if differs {
            (self.is_ready, self.ready_changed) = (is_ready, now);
        }
        differs
    }

    pub fn terminate(&mut self, now: Timestamp) {
        self.deleted.get_or_insert(now + SignedDuration::from_secs(30));
        self.is_running = false;
        self.set_ready(false, now);
    }
}

impl Claim {
    pub fn is_deleted(&self) -> bool {
        self.object.metadata.deletion_timestamp.is_some()
    }

    /// Volumes are bound and expanded at once.
    pub fn bind(&mut self) {
        let resources = self.object.spec.as_ref().and_then(|it| it.resources.as_ref());
        let status = self.object.status.get_or_insert_default();
        (status.phase, status.capacity) = (Some("Bound".into()), resources.and_then(|it| it.requests.clone()));
    }
}

impl Cluster {
    pub fn new() -> Self {
        let node = |name: &str| Node {
            name: name.into(),
            lost_since: None,
        };
        Self {
            objects: BTreeMap::new(),
            pods: BTreeMap::new(),
            claims: BTreeMap::new(),
            nodes: ["node-a", "node-b", "node-c"].map(node),
            uids: 0,
        }
    }

    pub fn new_uid(&mut self) -> String {
        self.uids += 1;
        format!("u{}", self.uids)
    }

    pub fn get(&self, kind: &str, name: &str) -> Option<&Stored> {
        self.objects.get(&(kind.into(), name.into()))
    }

    pub fn all(&self, kind: &str) -> impl Iterator<Item = (&String, &Stored)> {
        let of_kind = self.objects.iter().filter(move |(key, _)| key.0 == kind);
        of_kind.map(|(key, stored)| (&key.1, stored))
    }

    pub fn pods_of(&self, workload: &str) -> impl Iterator<Item = (&String, &Pod)> {
        self.pods.iter().filter(move |(_, pod)| pod.owner.1 == workload)
    }

    pub fn has_ready_pod(&self, workload: &str) -> bool {
        self.pods_of(workload).any(|(_, pod)| pod.is_ready)
    }

    /// The claims of a StatefulSet that are not being deleted, and whose node still exists.
    pub fn volumes_of(&self, stateful_set: &str) -> impl Iterator<Item = &Claim> {
        let claims = self.claims.values().filter(move |it| it.stateful_set == stateful_set);
        claims.filter(|it| !it.is_deleted() && self.node(&it.node).is_some())
    }

    pub fn node(&self, name: &str) -> Option<&Node> {
        self.nodes.iter().find(|node| node.name == name)
    }

    pub fn crash(&mut self, pod: &str) {
        let pod = self.pods.get_mut(pod).expect("the pod exists");
        (pod.is_running, pod.starts_in) = (false, 3);
    }

    pub fn terminate_all(&mut self, now: Timestamp) {
        self.pods.values_mut().for_each(|pod| pod.terminate(now));
    }

    pub fn replace_node(&mut self, nth: usize) {
        let name = format!("node-{}", self.new_uid());
        let old = std::mem::replace(&mut self.nodes[nth], Node { name, lost_since: None });
        self.pods.retain(|_, pod| pod.node.as_ref() != Some(&old.name));
    }

    /// Lets every controller and every kubelet act once, and returns whether anything has changed.
    pub fn step(&mut self, now: Timestamp) -> bool {
        let mut has_changed = self.run_kubelets(now) | self.remove_deleted_claims();
        for (name, pod) in &mut self.pods {
            let is_wanted = self
                .objects
                .get(&pod.owner)
                .is_some_and(|owner| pod.owner.0 != STATEFUL_SET || ordinal(name) < owner.replicas());
            if !is_wanted && pod.deleted.is_none() {
                pod.terminate(now);
                has_changed = true;
            }
        }
        let workloads = self
            .objects
            .iter()
            .filter(|(key, _)| [STATEFUL_SET, DEPLOYMENT, POD].contains(&&*key.0));
        for (key, stored) in Vec::from_iter(workloads.map(|(key, stored)| (key.clone(), stored.clone()))) {
            has_changed |= match &*key.0 {
                STATEFUL_SET => self.run_stateful_set(&key, &stored, now),
                DEPLOYMENT => self.run_deployment(&key, &stored, now),
                _ => self.create_pod(key.1.clone(), &key, &stored, now),
            };
        }
        has_changed
    }

    fn run_kubelets(&mut self, now: Timestamp) -> bool {
        let (mut has_changed, nodes) = (false, &self.nodes);
        self.pods.retain(|_, pod| {
            let before = (pod.starts_in, pod.is_running, pod.is_stranded);
            let node = nodes.iter().find(|node| Some(&node.name) == pod.node.as_ref());
            if let Some(since) = node.and_then(|node| node.lost_since) {
                pod.is_running = false;
                if now >= since + EVICTION_DELAY {
                    pod.terminate(now);
                    pod.is_stranded = true;
                }
            } else if pod.deleted.is_some() {
                has_changed = true;
                return false;
            } else if node.is_some() || pod.owner.0 != STATEFUL_SET {
                pod.starts_in = pod.starts_in.saturating_sub(1);
                pod.is_running = pod.starts_in == 0;
            }
            // The model of PostgreSQL decides when its pods are ready.
            if pod.owner.0 != STATEFUL_SET || pod.template.component() != POSTGRES {
                has_changed |= pod.set_ready(pod.is_running, now);
            }
            has_changed |= before != (pod.starts_in, pod.is_running, pod.is_stranded);
            true
        });
        has_changed
    }

    /// A claim is protected for as long as a scheduled pod uses it.
    fn remove_deleted_claims(&mut self) -> bool {
        let (before, pods) = (self.claims.len(), &self.pods);
        let is_used = |claim: &str| {
            pods.iter()
                .any(|(name, pod)| pod.node.is_some() && claim_of(name) == claim)
        };
        self.claims.retain(|name, claim| !claim.is_deleted() || is_used(name));
        self.claims.len() != before
    }

    fn create_pod(&mut self, name: String, owner: &(String, String), stored: &Stored, now: Timestamp) -> bool {
        if self.pods.contains_key(&name) {
            return false;
        }
        let pod = Pod {
            uid: self.new_uid(),
            owner: owner.clone(),
            template: stored.template.clone(),
            created: now,
            node: None,
            // A test pod that only prints a version ends at once.
            starts_in: u32::from(owner.0 != POD),
            is_running: owner.0 == POD,
            is_ready: false,
            ready_changed: now,
            deleted: None,
            is_stranded: false,
        };
        self.pods.insert(name, pod);
        true
    }

    fn run_stateful_set(&mut self, key: &(String, String), set: &Stored, now: Timestamp) -> bool {
        let mut has_changed = false;
        for name in (0..set.replicas()).map(|ordinal| names::pod(&key.1, ordinal)) {
            has_changed |= self.create_pod(name.clone(), key, set, now);
            if self.pods[&name].node.is_some() || self.pods[&name].deleted.is_some() {
                continue;
            }
            if !self.claims.contains_key(&claim_of(&name)) {
                let template = Deserialize::deserialize(&set.body["spec"]["volumeClaimTemplates"][0]);
                self.create_claim(&name, template.expect("the claim template is valid"), now);
                has_changed = true;
            }
            let claim = &self.claims[&claim_of(&name)];
            if !claim.is_deleted() && self.node(&claim.node).is_some_and(|it| it.lost_since.is_none()) {
                let pod = self.pods.get_mut(&name).expect("the pod exists");
                pod.node = Some(claim.node.clone());
                pod.starts_in = if claim.is_slow { SLOW_ATTACH } else { 1 };
                has_changed = true;
            }
        }
        has_changed
    }

    /// The volumes of a StatefulSet are spread over the nodes that are up.
    pub fn create_claim(&mut self, pod: &str, mut object: PersistentVolumeClaim, now: Timestamp) -> &mut Claim {
        let stateful_set = pod.rsplit_once('-').expect("a member has an ordinal").0;
        object.metadata.name = Some(claim_of(pod));
        (object.metadata.uid, object.metadata.creation_timestamp) = (Some(self.new_uid()), Some(now.into()));
        object
            .spec
            .get_or_insert_default()
            .storage_class_name
            .get_or_insert("local".into());
        let load = |node: &&Node| {
            let here = || self.claims.values().filter(|it| it.node == node.name);
            let siblings = here().filter(|it| it.stateful_set == stateful_set).count();
            (node.lost_since.is_some(), siblings, here().count())
        };
        let mut claim = Claim {
            object,
            stateful_set: stateful_set.into(),
            node: self
                .nodes
                .iter()
                .min_by_key(load)
                .expect("there are nodes")
                .name
                .clone(),
            contents: None,
            is_foreign: false,
            is_slow: false,
        };
        claim.bind();
        self.claims.entry(claim_of(pod)).or_insert(claim)
    }

    /// The pods of an old template are removed when all those of the new one are ready.
    fn run_deployment(&mut self, key: &(String, String), deployment: &Stored, now: Timestamp) -> bool {
        let is_current = |pod: &Pod| pod.template.metadata == deployment.template.metadata;
        let pods = self
            .pods
            .values_mut()
            .filter(|it| it.owner == *key && it.deleted.is_none());
        let (mut current, old): (Vec<_>, Vec<_>) = pods.partition(|pod| is_current(pod));
        let wanted = deployment.replicas() as usize;
        let mut surplus = current.split_off(wanted.min(current.len()));
        if current.iter().filter(|pod| pod.is_ready).count() == wanted {
            surplus.extend(old);
        }
        surplus.iter_mut().for_each(|pod| pod.terminate(now));
        let (has_surplus, missing) = (!surplus.is_empty(), wanted - current.len());
        for _ in 0..missing {
            let name = format!("{}-{}", key.1, self.new_uid());
            self.create_pod(name, key, deployment, now);
        }
        has_surplus || missing > 0
    }
}

/// The number at the end of the name of a member or of a shard.
pub fn ordinal(name: &str) -> u32 {
    let number = name.rsplit('-').next().and_then(|it| it.parse().ok());
    number.expect("the name ends with a number")
}
