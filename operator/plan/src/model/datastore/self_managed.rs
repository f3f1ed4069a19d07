//! The settings and reports of the engines whose members form their cluster themselves.

use crate::shop::{Bytes, Storage};
use k8s_openapi::api::core::v1::ResourceRequirements;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Settings {
    pub image: String,
    pub nodes: u16,
    /// Among how many pieces the nodes divide the data: the partitions of a topic, or the shards of the index.
    #[serde(skip)]
    pub pieces: u16,
    pub storage: Storage,
    pub resources: ResourceRequirements,
    /// The memory limit of a node.
    #[serde(skip)]
    pub memory: Bytes,
    pub heap_mib: u64,
}

/// The most copies of a partition or a shard. So many of the first members also have the votes.
pub const COPIES: u16 = 3;

/// How many copies of pieces the fullest of so many nodes holds.
pub fn pieces_per_node(pieces: u16, nodes: u16) -> u16 {
    (pieces * COPIES.min(nodes)).div_ceil(nodes)
}

impl Settings {
    /// The share of one copy of the data that the fullest node holds.
    pub fn share(&self) -> f64 {
        share(self.pieces, self.nodes)
    }
}

pub fn share(pieces: u16, nodes: u16) -> f64 {
    f64::from(pieces_per_node(pieces, nodes)) / f64::from(pieces)
}

/// By pod, of those that answer.
pub type View = BTreeMap<String, Status>;

/// What a member says of its cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Status {
    pub serves: bool,
    pub problem: Option<String>,
    pub restart_blocker: Option<String>,
    /// How many members keep data, according to the configuration that this member has read.
    pub staying: Option<u16>,
    /// The ordinals of the members that hold data. `None` while the cluster does not answer.
    pub holding: Option<Vec<u16>>,
    /// The names of the nodes that OpenSearch allocates no shards to. It is reported together with `holding`.
    pub excluded: Option<Vec<String>>,
    /// The zone with which a node of OpenSearch has started.
    pub zone: Option<String>,
    /// Only the leader of Kafka's quorum reports it, and only in a cluster of more than three members.
    pub layout: Option<Layout>,
    /// The ordinals of the members that were asked to leave and hold no data. An earlier image, which moves data without
    /// instructions, reports this instead of the five fields above. The image of 0.1.0 reports none of them.
    pub vacated: Option<Vec<u16>>,
}

/// Where the replicas of Kafka's partitions are.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Layout {
    /// The epoch of the quorum's leader. If two members report a layout, the higher epoch is the current one.
    pub epoch: u64,
    /// The members that are not fenced.
    pub brokers: BTreeSet<u16>,
    pub topics: BTreeMap<String, TopicLayout>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct TopicLayout {
    /// It is negative if there is no limit.
    pub retention_bytes: i64,
    /// In the order of their numbers.
    pub partitions: Vec<Partition>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Partition {
    /// The preferred leader is first. During a reassignment, the list has both the old and the new members.
    pub replicas: Vec<u16>,
    pub in_sync: Vec<u16>,
    pub adding: Vec<u16>,
    pub removing: Vec<u16>,
}

impl Partition {
    pub fn is_moving(&self) -> bool {
        !self.adding.is_empty() || !self.removing.is_empty()
    }
}

impl Status {
    /// Whether its image can run more than three members.
    pub fn can_grow(&self) -> bool {
        self.staying.is_some() || self.vacated.is_some()
    }

    /// Whether this member knows that the other one is leaving, holds no data and will get none.
    pub fn has_seen_vacate(&self, pod: &str, ordinal: u16) -> bool {
        if let Some(vacated) = &self.vacated {
            return vacated.contains(&ordinal);
        }
        self.staying.is_some_and(|staying| staying <= ordinal)
            && self.holding.as_ref().is_some_and(|all| !all.contains(&ordinal))
            && self.excluded.as_ref().is_none_or(|all| all.iter().any(|it| it == pod))
    }

    /// Why some data are not known to have all their copies.
    pub fn weakness(&self) -> Option<String> {
        let outage = || {
            self.problem
                .clone()
                .unwrap_or_else(|| "the cluster does not serve".into())
        };
        self.restart_blocker.clone().or_else(|| (!self.serves).then(outage))
    }
}
