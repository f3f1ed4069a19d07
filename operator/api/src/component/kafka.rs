//! The section `spec.kafka`.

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
    /// Days after which events are deleted, 1 to 3650; default 30. They go sooner when their topic has filled its share of the
    /// volume. A change restarts nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 3650)]))]
    pub retention_days: Option<u16>,
    /// At most 16 systems of the merchant that read the stream at `<shop>-kafka:9095`; default: none. A change restarts nothing.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16), extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["name"]))]
    pub subscribers: Vec<Subscriber>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Subscriber {
    /// Its login (SASL/PLAIN), with the key `<name>.password` of the Secret `<shop>-kafka`. Its consumer groups begin with `<name>.`.
    #[schemars(length(min = 1, max = 40), regex(pattern = NAMESPACE))]
    pub name: String,
    /// Those that it may read.
    #[schemars(length(min = 1, max = 6), extend("items" = {"type": "string", "enum": TOPICS.map(|topic| topic.name)}))]
    pub topics: Vec<String>,
    /// Whose pods may connect; default: only the shop's custom services may.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 63), regex(pattern = NAMESPACE))]
    pub namespace: Option<String>,
}
