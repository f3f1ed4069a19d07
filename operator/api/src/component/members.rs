//! The section `spec.opensearch`, and what `spec.kafka` has in common with it.

use crate::component::pods::{Pods, ServiceMetadata};
use crate::component::resources::{Resources, Storage};
use crate::rule;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Members {
    /// Built on the operator's own; default: the one the operator was installed with. A change restarts every node, one at a time.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 512))]
    pub image: Option<String>,
    /// 1 or 3; default at creation: 3 from medium on. Raising it restarts nothing. Cannot be lowered.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::one_of(&[1, 3])]))]
    pub nodes: Option<u16>,
    /// The volume of each node, which holds all data.
    pub storage: Storage,
    /// Of each node. Two fifths of the memory limit are Java's heap.
    pub resources: Resources,
    /// Beside what `spec.pods` says of all. A change restarts every node, one at a time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pods: Option<Pods>,
    #[serde(flatten)]
    pub service_metadata: ServiceMetadata,
}
