//! What every section asks of the cluster: compute and volumes.

use crate::quantity::Quantity;
use crate::rule;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Compute of each pod. Unwritten values are sized by the audience. A change restarts the pods, one at a time.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Resources {
    /// The resources that the scheduler reserves.
    pub requests: ResourceList,
    /// The most that a container can use. A container that exceeds its memory limit is terminated. For datastores, the
    /// memory limit defaults to the request.
    pub limits: ResourceList,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct ResourceList {
    /// The CPU in cores, such as `2` or `500m`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cpu: Option<Quantity>,
    /// The memory in bytes, such as `1Gi` or `512Mi`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub memory: Option<Quantity>,
}

/// The volume of each pod; kept when the shop is deleted.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(extend("x-kubernetes-validations" = [
    rule::never_lowered("size", "volumes cannot shrink; omit the field to keep the current size"),
    rule::immutable("className", "to use another StorageClass, create a new shop")
]))]
pub struct Storage {
    /// The volume size in bytes, such as `20Gi`. The default is derived from `spec.audience` at creation and does not
    /// follow later changes to it. If the StorageClass allows expansion, the size can be increased at any time without
    /// a restart. It cannot be decreased.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub size: Option<Quantity>,
    /// The name of the StorageClass. Defaults to the cluster's default class. It cannot be changed after creation.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 253))]
    pub class_name: Option<String>,
}
