//! The section `spec.postgres`.

use crate::component::external::ExternalPostgres;
use crate::component::pods::{Pods, ServiceMetadata};
use crate::component::resources::{Resources, Storage};
use crate::moves::{Moves, VERSIONS};
use crate::quantity::Quantity;
use crate::rule;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use shop_contract::database::{ANALYTICS, CATALOG, CONTENT, INVENTORY, ORDERS, PAYMENTS};
use shop_contract::service::Placement;
use std::collections::BTreeMap;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(extend("x-kubernetes-validations" = ([INVENTORY, CONTENT, ANALYTICS].map(rule::the_database_is_managed))))]
pub struct Postgres {
    /// The container image of the databases. It must contain each PostgreSQL `version` in use, Patroni, PgBouncer, and
    /// `flock` from util-linux. Defaults to the image that the operator was installed with. Changing it restarts every
    /// instance: first the standbys, and then each primary after a switchover, which pauses writes to its shard for
    /// about a second.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 512))]
    pub image: Option<String>,
    /// Scheduling constraints, labels and annotations for all databases and their connection poolers, merged with
    /// `spec.pods`. Changing them restarts every instance in the same way as changing `image`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pods: Option<Pods>,
    #[serde(flatten)]
    pub service_metadata: ServiceMetadata,
    /// Configures the `catalog` database, which stores products and, by default, the stock. Its workload is read-heavy.
    pub catalog: Database,
    /// Configures the `orders` database, which stores customers and their orders and is sharded by customer ID.
    pub orders: ShardedDatabase,
    /// Configures the `payments` database, which stores the records of reconciliation and, by default, the payments.
    pub payments: Database,
    /// The database that stores payments: `payments`, which is the default and has one primary, or `orders`, where each
    /// payment is in its customer's shard. Changing it to `orders` transfers the existing payments while the shop stays
    /// available. That change cannot be reverted after the transfer has begun.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub payments_database: Option<PaymentsDatabase>,
    /// Gives the stock its own database, `inventory`, which is sharded by product. Checkouts then reserve no stock in
    /// `catalog`. Adding the section transfers the existing stock while the shop stays available. It cannot be removed
    /// after the database has been created, and cannot be combined with `external`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub inventory: Option<ProductDatabase>,
    /// Gives the descriptions and the edit history of products their own database, `content`, which is sharded by
    /// product. A search then finds words in descriptions only with `spec.opensearch`. Adding the section transfers the
    /// existing data online. It cannot be removed after the database has been created, or combined with `external`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub content: Option<ProductDatabase>,
    /// Gives recommendations and sales figures their own database, `analytics`, which has no shards. Adding the section
    /// transfers the existing data online. It cannot be removed after the database has been created, or combined with
    /// `external`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub analytics: Option<Database>,
    /// Configures moves. A move is an online migration of a database to new servers. It starts when the database's
    /// `shards`, `version`, `revision` or `storage.className` changes, or when its `storage.size` is reduced. Reverting
    /// that change, or removing the changed field, undoes a move that has not completed. Changing these settings does
    /// not restart any pods.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub moves: Option<Moves>,
    /// Uses existing PostgreSQL servers for all three databases. Their provider is responsible for failover and backups.
    /// It must be chosen when the shop is created, and excludes the other fields of this section except `paymentsDatabase`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub external: Option<ExternalPostgres>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum PaymentsDatabase {
    Payments,
    Orders,
}

impl Postgres {
    pub fn has_payments_in_shards(&self) -> bool {
        self.payments_database == Some(PaymentsDatabase::Orders)
    }

    /// The name and the section of each database that the shop has.
    pub fn databases(&self) -> impl Iterator<Item = (&'static str, &Database)> {
        let usual = [
            (CATALOG, &self.catalog),
            (ORDERS, &self.orders.database),
            (PAYMENTS, &self.payments),
        ];
        usual
            .into_iter()
            .chain(self.inventory.iter().map(|it| (INVENTORY, &it.database)))
            .chain(self.content.iter().map(|it| (CONTENT, &it.database)))
            .chain(self.analytics.iter().map(|it| (ANALYTICS, it)))
    }

    pub fn has_database(&self, database: &str) -> bool {
        self.databases().any(|(name, _)| name == database)
    }

    pub(crate) fn databases_mut(&mut self) -> impl Iterator<Item = &mut Database> {
        let usual = [&mut self.catalog, &mut self.orders.database, &mut self.payments];
        usual
            .into_iter()
            .chain(
                self.inventory
                    .iter_mut()
                    .chain(&mut self.content)
                    .map(|it| &mut it.database),
            )
            .chain(&mut self.analytics)
    }

    /// The number of shards that the spec sets for a database.
    pub fn shards_of(&self, database: &str) -> Option<u16> {
        match database {
            ORDERS => self.orders.shards,
            INVENTORY => self.inventory.as_ref()?.shards,
            CONTENT => self.content.as_ref()?.shards,
            _ => None,
        }
    }

    pub fn placement(&self) -> Placement {
        self.placement_with(|database| self.has_database(database))
    }

    /// The placement of the payments, with the optional databases that `has` accepts.
    pub fn placement_with(&self, has: impl Fn(&str) -> bool) -> Placement {
        Placement {
            has_payments_in_shards: self.has_payments_in_shards(),
            has_stock_database: has(INVENTORY),
            has_content_database: has(CONTENT),
            has_analytics_database: has(ANALYTICS),
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(extend("x-kubernetes-validations" = [rule::synchronous_needs_a_standby()]))]
pub struct Database {
    /// The number of standbys for each primary, from 0 to 8. The default is derived from `spec.audience`. Changing it
    /// adds or removes standbys without restarting other pods. If the pod to be removed is the primary, a switchover
    /// happens first.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(0, 8)]))]
    pub replicas: Option<u16>,
    /// The persistent volume of each instance. The volume is retained when the shop is deleted.
    #[schemars(with = "MovableStorage")]
    pub storage: Storage,
    /// The major version of PostgreSQL: 17 or 18. Defaults to 17 for a new database, and to the current version for an
    /// existing one. Changing it starts an online migration to new servers (see `spec.postgres.moves`).
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::one_of(&VERSIONS.map(u32::from))]))]
    pub version: Option<u16>,
    /// An arbitrary number, initially 0. Changing it starts an online migration to new servers, which rebalances the
    /// shards and removes bloat.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub revision: Option<u16>,
    /// The compute resources of each instance. `shared_buffers` is set to a quarter of the memory. Unset values are
    /// derived from `spec.audience`. Changing them triggers a rolling restart.
    pub resources: Resources,
    /// Configures the PgBouncer connection poolers of this database.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pooler: Option<Pooler>,
    /// Scheduling constraints, labels and annotations for this database and its connection poolers, merged with
    /// `spec.postgres.pods`. Use them, for example, to run `payments` on dedicated nodes. Changing them restarts every
    /// instance of the database.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pods: Option<Pods>,
    /// Up to 64 `postgresql.conf` parameters, such as `work_mem: 16MB`. The operator rejects parameters that it manages
    /// itself, names and values that PostgreSQL does not accept, buffers that do not fit in memory, and string
    /// parameters such as `timezone` that can only be validated by starting the server. A parameter that is removed
    /// returns to its default. Most changes take effect immediately. Changing `shared_buffers` triggers a rolling
    /// restart of the instances, and the `Degraded` condition lists any other parameter that requires a restart.
    #[schemars(extend("maxProperties" = 64, "x-kubernetes-validations" = [rule::no_reserved_parameters(), rule::parameters_have_one_spelling()]))]
    pub parameters: BTreeMap<String, String>,
    /// Whether synchronous replication is used. If true, a commit waits until a standby has received it, so that a
    /// failover loses no committed data. Defaults to true if the database has a standby. Changing it does not restart
    /// any pods.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub synchronous: Option<bool>,
    /// Up to 8 logical replication slots for your own consumers, such as Debezium. Each shard gets every slot, and
    /// keeps it through failovers and switchovers. The slots and `replicas` together must not exceed 8. Adding a slot
    /// restarts PostgreSQL on the standbys, and removing one drops it. A database that has slots cannot be moved.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 8), extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["name"]))]
    pub replication_slots: Vec<ReplicationSlot>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Pooler {
    /// The compute resources of each pooler, and of the pod that coordinates a move of the database. Unset values are
    /// derived from `spec.audience`. Changing them triggers a rolling update of the poolers.
    pub resources: Resources,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ReplicationSlot {
    /// The name of the slot, which consists of lower-case letters, digits and underscores. It must not start with
    /// `pg_`, `shop_move_`, or the names of the shop and the database, as in `demo_orders_`.
    #[schemars(length(min = 1, max = 63), regex(pattern = r"^[a-z0-9_]+$"))]
    pub name: String,
    /// The output plugin: `pgoutput` or `test_decoding`. Defaults to `pgoutput`. Changing it drops the slot and creates
    /// a new one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(extend("enum" = ReplicationSlot::PLUGINS))]
    pub plugin: Option<String>,
}

impl ReplicationSlot {
    /// Those that come with PostgreSQL. The first is the default.
    pub const PLUGINS: [&str; 2] = ["pgoutput", "test_decoding"];
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(extend("x-kubernetes-validations" = [rule::synchronous_needs_a_standby()]))]
pub struct ShardedDatabase {
    /// The number of shards, each with its own primary, from 1 to 256. The default is derived from `spec.audience` when
    /// the shop is created. Changing it starts online resharding (see `spec.postgres.moves`). One change can increase
    /// or decrease the number by a factor of at most 4.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 256)]))]
    pub shards: Option<u16>,
    #[serde(flatten)]
    pub database: Database,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(extend("x-kubernetes-validations" = [rule::synchronous_needs_a_standby()]))]
pub struct ProductDatabase {
    /// The number of shards, each with its own primary, from 1 to 32. The default is derived from `spec.audience` when
    /// the database is created. Changing it starts online resharding (see `spec.postgres.moves`). One change can
    /// increase or decrease the number by a factor of at most 4.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 32)]))]
    pub shards: Option<u16>,
    #[serde(flatten)]
    pub database: Database,
}

/// The schema of a [`Storage`] that may change in any way.
#[derive(JsonSchema)]
#[schemars(rename_all = "camelCase")]
#[expect(dead_code)]
struct MovableStorage {
    /// The volume size in bytes, such as `20Gi`. The default is derived from `spec.audience` when the shop is created.
    /// Increasing it expands the volumes without a restart if the StorageClass allows expansion. Decreasing it starts
    /// an online migration to new servers.
    size: Option<Quantity>,
    /// The name of the StorageClass. Defaults to the cluster's default class for a new database, and to the current
    /// class for an existing one. Changing it starts an online migration to new servers.
    #[schemars(length(min = 1, max = 253))]
    class_name: Option<String>,
}
