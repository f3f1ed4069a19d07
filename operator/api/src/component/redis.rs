//! The section `spec.redis`.

use crate::component::external::ExternalRedis;
use crate::component::pods::{Pods, ServiceMetadata};
use crate::component::resources::{Resources, Storage};
use crate::quantity::Quantity;
use crate::rule;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(extend("x-kubernetes-validations" = [
    rule::a_single_server_has_no_replica(),
    rule::stays_single_or_a_cluster()
]))]
pub struct Redis {
    /// The container image of the Redis servers. It must contain Valkey, with `/usr/bin/valkey-server` and
    /// `valkey-cli`. Defaults to the image that the operator was installed with. Changing it triggers a rolling restart
    /// of the servers, replicas first.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 512))]
    pub image: Option<String>,
    /// Scheduling constraints, labels and annotations for the Redis pods, merged with `spec.pods`. Changing them
    /// triggers a rolling restart of the servers, replicas first.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pods: Option<Pods>,
    #[serde(flatten)]
    pub service_metadata: ServiceMetadata,
    /// The number of Redis primaries: 1 for a single server, or 3 to 100 for a cluster. The default is derived from
    /// `spec.audience` when the shop is created. Changing it migrates hash slots online. A single server cannot be
    /// converted to a cluster, nor a cluster to a single server.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::one_or_a_cluster()]))]
    pub shards: Option<u16>,
    /// The number of replicas of each primary, from 0 to 4. It must be 0 for a single server. The default is derived
    /// from `spec.audience`. Changing it adds or removes replicas without restarting other pods.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(0, 4)]))]
    pub replicas: Option<u16>,
    /// The persistent volume of each Redis server. The volume is retained when the shop is deleted.
    pub storage: Storage,
    /// The compute resources of each Redis server. Unset values are derived from `spec.audience`. Changing them
    /// triggers a rolling restart.
    pub resources: Resources,
    /// The memory that each server can use for data, in bytes, such as `256Mi`. When it is full, the least recently
    /// used keys are evicted. Defaults to two thirds of the memory limit. Changing it triggers a rolling restart of the
    /// servers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_memory: Option<Quantity>,
    /// Uses an existing Redis or Valkey. It excludes the other fields of this section. Changing it triggers a rolling
    /// update of the `product` service.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub external: Option<ExternalRedis>,
}
