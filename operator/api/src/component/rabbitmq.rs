//! The section `spec.rabbitmq`.

use crate::component::external::ExternalRabbitMq;
use crate::component::pods::{Pods, ServiceMetadata};
use crate::component::resources::{Resources, Storage};
use crate::rule;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct RabbitMq {
    /// The container image of RabbitMQ. It must contain RabbitMQ 4 at `/usr/sbin/rabbitmq-server`, `flock` from
    /// util-linux, and the Erlang modules `shop_membership`, `shop_replicas` and `shop_resize`, so it is best built on
    /// the default image. Defaults to the image that the operator was installed with. Changing it triggers a rolling
    /// restart of RabbitMQ.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 512))]
    pub image: Option<String>,
    /// Scheduling constraints, labels and annotations for the RabbitMQ pods, merged with `spec.pods`. Changing them
    /// triggers a rolling restart of RabbitMQ.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pods: Option<Pods>,
    #[serde(flatten)]
    pub service_metadata: ServiceMetadata,
    /// The number of RabbitMQ nodes: 1, 3, 5 or 7. The number is odd because queues need a majority. The default is
    /// derived from `spec.audience` when the shop is created. Changing it adds or removes nodes online, without
    /// restarting the others.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::one_of(&[1, 3, 5, 7])]))]
    pub nodes: Option<u16>,
    /// The persistent volume of each RabbitMQ node. The volume is retained when the shop is deleted.
    pub storage: Storage,
    /// The compute resources of each RabbitMQ node. Unset values are derived from `spec.audience`. Changing them
    /// triggers a rolling restart.
    pub resources: Resources,
    /// Uses an existing RabbitMQ. It must be chosen when the shop is created, and excludes the other fields of this
    /// section.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub external: Option<ExternalRabbitMq>,
}
