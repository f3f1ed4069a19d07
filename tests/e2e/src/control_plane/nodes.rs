//! Simulated nodes in three zones, with a node autoscaler and a provisioner of zonal volumes. The real scheduler assigns
//! pods to them. There is no kubelet, so a pod stays `Pending` and gets no IP address.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;

use anyhow::{Context, Result, ensure};
use k8s_openapi::api::core::v1::{Node, PersistentVolume, PersistentVolumeClaim, Pod};
use k8s_openapi::api::storage::v1::{CSINode, StorageClass};
use kube::api::{Api, ListParams, Patch, PatchParams, PostParams};
use kube::{Client, Resource, ResourceExt};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

pub const ZONES: [&str; 3] = ["a", "b", "c"];
const ZONE_LABEL: &str = "topology.kubernetes.io/zone";
const DRIVER: &str = "disks.example.com";
const SELECTED_NODE: &str = "volume.kubernetes.io/selected-node";
/// Parts of the scheduler's messages for which a node autoscaler adds nodes.
const SHORTAGES: [&str; 4] = ["Insufficient", "Too many pods", "max volume count", "topology spread"];

/// What a node has left for pods.
pub struct NodeSize {
    pub cpu: &'static str,
    pub memory: &'static str,
    pub pods: &'static str,
    pub volumes: u32,
}

pub struct Nodes {
    client: Client,
    size: NodeSize,
    most: usize,
    /// The zone of each node.
    zones: BTreeMap<String, &'static str>,
    /// The claims that have a volume, by their UID.
    provisioned: BTreeSet<String>,
}

impl Nodes {
    /// Creates the default StorageClass and one node in each zone. There will never be more than `most` nodes.
    pub async fn create(client: Client, size: NodeSize, most: usize) -> Result<Self> {
        let mut this = Self {
            client,
            size,
            most,
            zones: BTreeMap::new(),
            provisioned: BTreeSet::new(),
        };
        let class = json!({
            "metadata": {"name": "zonal", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}},
            "provisioner": DRIVER,
            "volumeBindingMode": "WaitForFirstConsumer",
        });
        this.post::<StorageClass>(class).await?;
        this.grow().await?;
        Ok(this)
    }

    pub fn count(&self) -> usize {
        self.zones.len()
    }

    /// The zone of the pod's node, once it has one.
    pub fn zone_of(&self, pod: &Pod) -> Option<&'static str> {
        self.zones.get(pod.spec.as_ref()?.node_name.as_ref()?).copied()
    }

    /// Creates the volumes that the scheduler has asked for, and adds a node to each zone if one of these pods fits on
    /// none of the present nodes.
    pub async fn serve(&mut self, pods: &[Pod]) -> Result<()> {
        self.provision().await?;
        // An earlier refusal counts fewer nodes, or a new node that still had its taint.
        let of_all_nodes = format!("0/{} nodes", self.count());
        let is_current = |message: &&str| message.starts_with(&of_all_nodes) && !message.contains("taint");
        let mut refusals = pods.iter().filter_map(refusal).filter(is_current);
        if let Some(message) = refusals.find(|message| SHORTAGES.iter().any(|it| message.contains(it))) {
            ensure!(self.count() < self.most, "{} nodes are too few: {message}", self.most);
            self.grow().await?;
        }
        Ok(())
    }

    async fn grow(&mut self) -> Result<()> {
        let room = json!({"cpu": self.size.cpu, "memory": self.size.memory, "pods": self.size.pods, "ephemeral-storage": "90Gi"});
        for zone in ZONES {
            let name = format!("node-{}", self.count());
            let node = json!({
                "metadata": {"name": name, "labels": {"kubernetes.io/hostname": name, ZONE_LABEL: zone}},
                "status": {"capacity": room, "allocatable": room, "conditions": [{"type": "Ready", "status": "True"}]},
            });
            let driver = json!({"name": DRIVER, "nodeID": name, "allocatable": {"count": self.size.volumes}});
            let drivers = json!({"metadata": {"name": name}, "spec": {"drivers": [driver]}});
            self.post::<CSINode>(drivers).await?;
            self.post::<Node>(node).await?;
            // The API server taints every new node as not ready.
            let ready = Patch::Merge(json!({"spec": {"taints": null}}));
            let nodes: Api<Node> = Api::all(self.client.clone());
            nodes.patch(&name, &PatchParams::default(), &ready).await?;
            self.zones.insert(name, zone);
        }
        Ok(())
    }

    async fn provision(&mut self) -> Result<()> {
        let claims: Api<PersistentVolumeClaim> = Api::all(self.client.clone());
        for claim in claims.list(&ListParams::default()).await? {
            let uid = claim.uid().context("a claim has no UID")?;
            let zone = claim.annotations().get(SELECTED_NODE).and_then(|it| self.zones.get(it));
            let Some(zone) = zone.filter(|_| !self.provisioned.contains(&uid)) else {
                continue;
            };
            let wanted = json!(claim.spec);
            let in_zone = json!({"matchExpressions": [{"key": ZONE_LABEL, "operator": "In", "values": [zone]}]});
            let volume = json!({
                "metadata": {"name": format!("pvc-{uid}")},
                "spec": {
                    "capacity": wanted["resources"]["requests"],
                    "accessModes": wanted["accessModes"],
                    "storageClassName": wanted["storageClassName"],
                    "claimRef": claim.object_ref(&()),
                    "csi": {"driver": DRIVER, "volumeHandle": uid},
                    "nodeAffinity": {"required": {"nodeSelectorTerms": [in_zone]}},
                },
            });
            self.post::<PersistentVolume>(volume).await?;
            self.provisioned.insert(uid);
        }
        Ok(())
    }

    async fn post<K>(&self, object: Value) -> Result<()>
    where
        K: Resource<DynamicType = ()> + Clone + Debug + DeserializeOwned + Serialize,
    {
        let (api, object) = (Api::<K>::all(self.client.clone()), serde_json::from_value(object)?);
        api.create(&PostParams::default(), &object).await?;
        Ok(())
    }
}

/// Why the scheduler last found no node for the pod.
pub fn refusal(pod: &Pod) -> Option<&str> {
    let mut conditions = pod.status.as_ref()?.conditions.iter().flatten();
    let refused = conditions.find(|it| it.type_ == "PodScheduled" && it.status == "False")?;
    refused.message.as_deref()
}
