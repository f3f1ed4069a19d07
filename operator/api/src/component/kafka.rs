//! The section `spec.kafka`.

use crate::component::external::ExternalKafka;
use crate::component::members::Members;
use crate::network::NAMESPACE;
use crate::rule;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use shop_contract::stream::TOPICS;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Kafka {
    #[serde(flatten)]
    pub members: Members,
    /// The number of days for which events are retained, from 1 to 3650. Events are deleted earlier if their topic
    /// fills its share of the volume. Defaults to 30. Changing it does not restart any pods.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 3650)]))]
    pub retention_days: Option<u16>,
    /// The merchant's systems that consume the event stream at `<shop>-kafka:9095`. At most 16 are allowed, and there
    /// are none by default. Changing the list does not restart any pods.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16), extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["name"]))]
    pub subscribers: Vec<Subscriber>,
    /// Uses an existing Kafka. It excludes the other fields of this section. Changing it triggers a rolling update of
    /// the services.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub external: Option<ExternalKafka>,
}

/// An external consumer of the event stream.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Subscriber {
    /// The SASL/PLAIN user name of the subscriber. Its password is the `<name>.password` entry of the Secret
    /// `<shop>-kafka`. The names of its consumer groups must start with `<name>.`.
    #[schemars(length(min = 1, max = 40), regex(pattern = NAMESPACE))]
    pub name: String,
    /// The topics that the subscriber can read.
    #[schemars(length(min = 1, max = 6), extend("items" = {"type": "string", "enum": TOPICS.map(|topic| topic.name)}))]
    pub topics: Vec<String>,
    /// The namespace whose pods can connect to Kafka. By default, only the shop's custom services can connect.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 63), regex(pattern = NAMESPACE))]
    pub namespace: Option<String>,
}
