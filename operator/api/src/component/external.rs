//! Datastores that someone else runs, such as the managed services of a cloud. See docs/external-datastores.md.

use crate::component::storage::StorageSecretRef;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A DNS name or an IPv4 address, and a port.
pub const ENDPOINT: &str = r"^[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?:[0-9]{1,5}$";

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ExternalAccess {
    /// A Secret in the shop's namespace with the keys `username` and `password`, and optionally `ca.crt`. Changing its
    /// content triggers a rolling update of the services.
    pub secret_ref: StorageSecretRef,
    /// Whether to use TLS and verify the server's certificate and host name. Defaults to true.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tls: Option<bool>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ExternalPostgres {
    /// The `catalog` database.
    pub catalog: ExternalDatabase,
    /// The `orders` database.
    pub orders: ExternalShards,
    /// The `payments` database.
    pub payments: ExternalDatabase,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ExternalDatabase {
    /// The `host:port` of the primary. The name must follow a failover.
    #[schemars(length(max = 259), regex(pattern = ENDPOINT))]
    pub endpoint: String,
    #[serde(flatten)]
    pub login: DatabaseLogin,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ExternalShards {
    /// The `host:port` of each shard's primary, from 1 to 256. Their number and order cannot be changed.
    #[schemars(length(min = 1, max = 256), inner(length(max = 259), regex(pattern = ENDPOINT)))]
    pub endpoints: Vec<String>,
    #[serde(flatten)]
    pub login: DatabaseLogin,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct DatabaseLogin {
    /// The name of the database on the server, which must exist. Defaults to `catalog`, `orders` or `payments`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 63), regex(pattern = r"^[A-Za-z0-9_.-]+$"))]
    pub database: Option<String>,
    #[serde(flatten)]
    pub access: ExternalAccess,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ExternalRedis {
    /// The `host:port` of the primary, or of a cluster's configuration endpoint.
    #[schemars(length(max = 259), regex(pattern = ENDPOINT))]
    pub endpoint: String,
    /// Whether the servers run in cluster mode. Defaults to false.
    #[serde(default)]
    pub cluster: bool,
    #[serde(flatten)]
    pub access: ExternalAccess,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ExternalRabbitMq {
    /// The `host:port` for AMQP 0-9-1.
    #[schemars(length(max = 259), regex(pattern = ENDPOINT))]
    pub endpoint: String,
    /// The `host:port` of the management API, through which the operator declares exchanges, queues and policies.
    #[schemars(length(max = 259), regex(pattern = ENDPOINT))]
    pub management_endpoint: String,
    /// The virtual host, which must exist and must not be used by another shop. Defaults to `shop`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 255), regex(pattern = r"^[A-Za-z0-9_/-][A-Za-z0-9_./-]*$"))]
    pub virtual_host: Option<String>,
    #[serde(flatten)]
    pub access: ExternalAccess,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ExternalKafka {
    /// The `host:port` of 1 to 16 bootstrap servers.
    #[schemars(length(min = 1, max = 16), inner(length(max = 259), regex(pattern = ENDPOINT)))]
    pub endpoints: Vec<String>,
    /// The SASL mechanism. Defaults to `PLAIN`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(extend("enum" = shop_contract::stream::SASL_MECHANISMS))]
    pub sasl_mechanism: Option<String>,
    /// The text before each topic name, such as `shop.orders`. No two shops may share it. Defaults to
    /// `<namespace>.<name>.`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 200), regex(pattern = r"^[A-Za-z0-9_.-]*$"))]
    pub topic_prefix: Option<String>,
    #[serde(flatten)]
    pub access: ExternalAccess,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ExternalOpenSearch {
    /// The `host:port` of the REST API, which is called with basic authentication.
    #[schemars(length(max = 259), regex(pattern = ENDPOINT))]
    pub endpoint: String,
    /// The text before the names of the shop's indexes and of their alias `products`. No two shops may share it.
    /// Defaults to `<namespace>.<name>.`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 128), regex(pattern = r"^[a-z0-9][a-z0-9_.-]*$"))]
    pub index_prefix: Option<String>,
    #[serde(flatten)]
    pub access: ExternalAccess,
}
