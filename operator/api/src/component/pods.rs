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
    /// Up to 32 labels that a node must have, such as `disktype: ssd`. A pod with a node-local volume cannot move to
    /// another node, so make sure that its node matches.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(extend("maxProperties" = 32))]
    pub node_selector: BTreeMap<String, String>,
    /// Up to 32 tolerations for node taints, as in a Pod spec.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32))]
    pub tolerations: Vec<Toleration>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub affinity: Option<Affinity>,
    /// The name of an existing PriorityClass for the pods.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 253), regex(pattern = r"^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$"))]
    pub priority_class_name: Option<String>,
    /// Up to 32 additional pod labels. Labels that the operator uses to select its pods are rejected.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(extend("maxProperties" = 32, "x-kubernetes-validations" = [rule::no_reserved_labels()]))]
    pub labels: BTreeMap<String, String>,
    /// Up to 32 additional pod annotations.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(extend("maxProperties" = 32, "x-kubernetes-validations" = [rule::no_reserved_annotations()]))]
    pub annotations: BTreeMap<String, String>,
}

/// Node scheduling rules that `nodeSelector` cannot express. The operator controls how pods are spread across nodes.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Affinity {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub node_affinity: Option<NodeAffinity>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct ServiceMetadata {
    /// Up to 32 additional labels for Kubernetes Services. A component's labels are merged with `spec.serviceLabels`
    /// and take precedence. Changes do not restart pods.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(extend("maxProperties" = 32, "x-kubernetes-validations" = [rule::no_reserved_labels()]))]
    pub service_labels: BTreeMap<String, String>,
    /// Up to 32 additional annotations for Kubernetes Services, such as
    /// `networking.gke.io/load-balancer-type: Internal` for the gateway. A component's annotations are merged with
    /// `spec.serviceAnnotations` and take precedence. Changes do not restart pods.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(extend("maxProperties" = 32, "x-kubernetes-validations" = [rule::no_reserved_annotations()]))]
    pub service_annotations: BTreeMap<String, String>,
}
