//! The section `spec.postgres`.

use crate::component::pods::{Pods, ServiceMetadata};
use crate::component::resources::{Resources, Storage};
use crate::moves::{Moves, VERSIONS};
use crate::quantity::Quantity;
use crate::rule;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Postgres {
    /// Image with each `version` of Postgres, Patroni, PgBouncer and flock of util-linux; default: the one the operator was installed with.
    /// A change restarts every instance: replicas first, then a switchover per shard (writes pause about a second each).
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 512))]
    pub image: Option<String>,
    /// Of the databases and their poolers, beside what `spec.pods` says of all. A change restarts every instance, as a
    /// new image does.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pods: Option<Pods>,
    #[serde(flatten)]
    pub service_metadata: ServiceMetadata,
    /// Products and stock: read much, written little.
    pub catalog: Database,
    /// Customers and their orders, spread over shards by the customer's id.
    pub orders: ShardedDatabase,
    /// Payments.
    pub payments: Database,
    /// How databases move when their shards, version, revision or volumes change. Taking that edit back, or the field out,
    /// undoes a move that has not ended. A change here restarts nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub moves: Option<Moves>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(extend("x-kubernetes-validations" = [rule::synchronous_needs_a_standby()]))]
pub struct Database {
    /// Standbys beside the primary, 0 to 8; sized by the audience. A change starts or stops standbys, restarts nothing; a
    /// primary that would be stopped is switched over first.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(0, 8)]))]
    pub replicas: Option<u16>,
    /// The volume of each instance.
    #[schemars(with = "MovableStorage")]
    pub storage: Storage,
    /// Of PostgreSQL, 17 or 18; default: the one it has, at first 17. A change moves the database.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::one_of(&VERSIONS.map(u32::from))]))]
    pub version: Option<u16>,
    /// At first 0. Another number moves the database, which evens its shards out and leaves bloat behind.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub revision: Option<u16>,
    /// Of each instance. `shared_buffers` is a quarter of the memory.
    pub resources: Resources,
    /// Of this database and its poolers, beside what `spec.postgres.pods` says of all three: nodes of their own for
    /// `payments`, for example. A change restarts every instance.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pods: Option<Pods>,
    /// Settings of postgresql.conf, such as `work_mem: 16MB`. Those the operator needs itself are refused, and so are
    /// names and values Postgres does not take, buffers that do not fit into its memory, and texts such as `timezone`
    /// that only a start could check. One that is taken out goes
    /// back to its default. Most take effect at once; `shared_buffers` restarts the instances one after the other, and
    /// the condition `Degraded` names any other that needs a restart.
    #[schemars(extend("maxProperties" = 64, "x-kubernetes-validations" = [rule::no_reserved_parameters(), rule::parameters_have_one_spelling()]))]
    pub parameters: BTreeMap<String, String>,
    /// A commit waits until a standby has it, so that a failover loses nothing; default: true when there is a standby.
    /// A change restarts nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub synchronous: Option<bool>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(extend("x-kubernetes-validations" = [rule::synchronous_needs_a_standby()]))]
pub struct ShardedDatabase {
    /// Primaries, 1 to 256; sized by the audience. A change, by a factor of 4 at most, moves the database.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 256)]))]
    pub shards: Option<u16>,
    #[serde(flatten)]
    pub database: Database,
}

/// The schema of a [`Storage`] that may change in any way.
#[derive(JsonSchema)]
#[schemars(rename_all = "camelCase")]
#[expect(dead_code)]
struct MovableStorage {
    /// Bytes, such as `20Gi`; sized by the audience at creation. More restarts nothing, if the StorageClass allows expansion.
    /// Less moves the database.
    size: Option<Quantity>,
    /// A StorageClass; default: the one it has, at first the cluster's default. A change moves the database.
    #[schemars(length(min = 1, max = 253))]
    class_name: Option<String>,
}
