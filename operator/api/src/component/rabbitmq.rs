//! The section `spec.rabbitmq`.

use crate::component::pods::{Pods, ServiceMetadata};
use crate::component::resources::{Resources, Storage};
use crate::rule;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct RabbitMq {
    /// Image with RabbitMQ 4 (`/usr/sbin/rabbitmq-server`), flock of util-linux and the Erlang modules
    /// `shop_membership`, `shop_replicas` and `shop_resize`: best built on the operator's own; default: the one the
    /// operator was installed with. A change restarts every node, one at a time.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 512))]
    pub image: Option<String>,
    /// Beside what `spec.pods` says of all. A change restarts every node, one at a time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pods: Option<Pods>,
    #[serde(flatten)]
    pub service_metadata: ServiceMetadata,
    /// Nodes: 1, 3, 5 or 7; sized by the audience at creation. Odd, because queues need a majority. A change adds or
    /// removes nodes while the shop runs, and restarts nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::one_of(&[1, 3, 5, 7])]))]
    pub nodes: Option<u16>,
    /// The volume of each node.
    pub storage: Storage,
    /// Of each node.
    pub resources: Resources,
}
