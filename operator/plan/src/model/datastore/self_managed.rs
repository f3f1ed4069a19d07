//! The settings and reports of the engines whose members form their cluster themselves.

use crate::shop::{Bytes, Storage};
use k8s_openapi::api::core::v1::ResourceRequirements;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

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
    /// The ordinals of the members that were asked to leave and hold no data. `None` from an image that cannot run more
    /// than three members.
    pub vacated: Option<Vec<u16>>,
}

impl Status {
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
