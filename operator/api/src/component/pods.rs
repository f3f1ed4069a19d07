//! Which nodes pods run on, and the labels and annotations that pods and Services carry: of the shop, or of one section.

use crate::rule;
use k8s_openapi::api::core::v1::{NodeAffinity, Toleration};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The fields mean what they mean in a Kubernetes pod, and are added to what the operator sets itself.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Pods {
    /// Labels a node must have, such as `disktype: ssd`. A pod whose volume lies on one node, such as a local disk,
    /// cannot leave it: see to it that this node matches.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(extend("maxProperties" = 32))]
    pub node_selector: BTreeMap<String, String>,
    /// Taints of nodes that the pods tolerate.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32))]
    pub tolerations: Vec<Toleration>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub affinity: Option<Affinity>,
    /// An existing PriorityClass.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 253), regex(pattern = r"^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$"))]
    pub priority_class_name: Option<String>,
    /// At most 32. Those by which the operator finds its pods are refused.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(extend("maxProperties" = 32, "x-kubernetes-validations" = [rule::no_reserved_labels()]))]
    pub labels: BTreeMap<String, String>,
    /// At most 32.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(extend("maxProperties" = 32, "x-kubernetes-validations" = [rule::no_reserved_annotations()]))]
    pub annotations: BTreeMap<String, String>,
}

/// Rules for nodes that `nodeSelector` cannot express. How pods are spread over the nodes is up to the operator.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Affinity {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub node_affinity: Option<NodeAffinity>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct ServiceMetadata {
    /// Labels of its Kubernetes Services, at most 32. A section's are added to the shop's, and win. A change restarts nothing.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(extend("maxProperties" = 32, "x-kubernetes-validations" = [rule::no_reserved_labels()]))]
    pub service_labels: BTreeMap<String, String>,
    /// The same for annotations, such as `networking.gke.io/load-balancer-type: Internal` for the gateway.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(extend("maxProperties" = 32, "x-kubernetes-validations" = [rule::no_reserved_annotations()]))]
    pub service_annotations: BTreeMap<String, String>,
}
