//! The settings and reports of the engines whose members form their cluster themselves.

use crate::shop::{Bytes, Storage};
use k8s_openapi::api::core::v1::ResourceRequirements;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Settings {
    pub image: String,
    pub nodes: u16,
    pub storage: Storage,
    pub resources: ResourceRequirements,
    /// The memory limit of a node.
    #[serde(skip)]
    pub memory: Bytes,
    pub heap_mib: u64,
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
}
