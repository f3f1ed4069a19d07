//! The section `spec.opensearch`, and what `spec.kafka` has in common with it.

use crate::component::external::ExternalOpenSearch;
use crate::component::pods::{Pods, ServiceMetadata};
use crate::component::resources::{Resources, Storage};
use crate::rule;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct OpenSearch {
    #[serde(flatten)]
    pub members: Members,
    /// Uses an existing OpenSearch. It excludes the other fields of this section. Changing it triggers a rolling update
    /// of the `product` service.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub external: Option<ExternalOpenSearch>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Members {
    /// The container image, which must be built on the default image. Defaults to the image that the operator was
    /// installed with. Changing it triggers a rolling restart of the nodes.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 512))]
    pub image: Option<String>,
    /// The number of nodes: 1, or from 3 to 48. The default is chosen at creation from `spec.audience`: at least 3 for
    /// the size `medium` and above, and 1 otherwise. Changing it does not restart any pods. It cannot be decreased
    /// to 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::one_or_between(3, Members::MOST_NODES.into())]))]
    pub nodes: Option<u16>,
    /// The persistent volume of each node. Up to three nodes each hold a full copy of the data, and more nodes share
    /// three copies. The volume is retained when the shop is deleted.
    pub storage: Storage,
    /// The compute resources of each node. The Java heap is 40% of the memory limit. Unset values are derived from
    /// `spec.audience`. Changing them triggers a rolling restart.
    pub resources: Resources,
    /// Scheduling constraints, labels and annotations for the pods of this component, merged with `spec.pods`. Changing
    /// them triggers a rolling restart of these pods.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pods: Option<Pods>,
    #[serde(flatten)]
    pub service_metadata: ServiceMetadata,
}

impl Members {
    pub const MOST_NODES: u16 = 48;
}
