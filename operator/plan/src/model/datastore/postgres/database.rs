//! A validated database and its shards.

use super::moves::{Move, Pending};
use super::names;
use crate::object::ComponentId;
use crate::shop::{Bytes, Storage};
use jiff::{SignedDuration, Timestamp};
use k8s_openapi::api::core::v1::ResourceRequirements;
use serde::{Deserialize, Serialize};
use shop_api::moves::Layout;
use shop_contract::database::CATALOG;
use std::collections::BTreeMap;

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Database {
    /// One of [`shop_contract::database::KNOWN`].
    pub name: String,
    pub image: String,
    /// The installation's image, if the instance manager has to be copied from it into a custom `image`.
    #[serde(skip)]
    pub manager_image: Option<String>,
    /// These four are its [`Layout`].
    pub first: u16,
    pub shards: u16,
    pub version: u16,
    pub revision: u16,
    #[serde(skip)]
    pub moving: Option<Box<Move>>,
    #[serde(skip)]
    pub pending: Option<Pending>,
    #[serde(skip)]
    pub floor: Floor,
    /// Standbys beside the primary, per shard.
    pub replicas: u16,
    pub storage: Storage,
    pub resources: ResourceRequirements,
    /// What Postgres may count on: the memory limit, else the request. `shared_buffers` is a quarter of it.
    pub memory: Bytes,
    #[serde(skip)]
    pub memory_basis: MemoryBasis,
    /// The user's postgresql.conf settings; none of them is one the operator sets itself.
    pub parameters: BTreeMap<String, String>,
    /// The user's logical replication slots, each with its output plugin.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub slots: BTreeMap<String, String>,
    /// A commit waits for a standby.
    pub synchronous: bool,
    /// `None`: Patroni alone fails over.
    pub failover: Option<FailoverPolicy>,
    /// `max_connections` of each instance.
    pub max_connections: u32,
    pub pooler: Pooler,
}

/// What the default memory of a database follows. Where its StatefulSets disagree, the last of these applies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum MemoryBasis {
    /// The size of the shop, until the database turns out to be new or restored.
    Undecided,
    /// The size of the shop.
    Size,
    /// The working set of the audience's data, and at least the size of the shop.
    Data,
}

impl MemoryBasis {
    pub fn name(self) -> &'static str {
        match self {
            Self::Undecided => "undecided",
            Self::Size => "size",
            Self::Data => "data",
        }
    }

    pub fn named(name: &str) -> Option<Self> {
        [Self::Undecided, Self::Size, Self::Data]
            .into_iter()
            .find(|it| it.name() == name)
    }
}

/// PgBouncer in front of each shard's primary.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Pooler {
    pub replicas: u16,
    /// Connections one PgBouncer holds to Postgres (`default_pool_size`).
    pub pool_size: u32,
    /// Clients one PgBouncer accepts (`max_client_conn`).
    pub max_clients: u32,
    pub resources: ResourceRequirements,
}

impl Database {
    pub fn layout(&self) -> Layout {
        let Self {
            first,
            shards,
            version,
            revision,
            ..
        } = *self;
        Layout {
            first,
            shards,
            version,
            revision,
        }
    }

    /// Whether these servers were created together with the shop, and not by a move or for a later section.
    pub fn is_original(&self) -> bool {
        self.first == 0 && self.floor.addition.is_none()
    }

    /// Itself, and during a move the servers that do not serve.
    pub fn sides(&self) -> impl Iterator<Item = &Self> {
        [self].into_iter().chain(self.moving.as_ref().map(|it| &it.other))
    }

    /// Of the pods with this label `name`.
    pub fn is_only_for_move(&self, label: &str) -> bool {
        let is_of = |id| format!("{label}-").starts_with(&format!("{}-", names::label(&id)));
        self.moving
            .as_ref()
            .is_some_and(|it| label == names::mover_label(&self.name) || ids(&it.other).any(is_of))
    }

    pub fn component(&self) -> ComponentId {
        super::component(&self.name)
    }

    /// Standbys are read only if there are several. A single one takes over when the primary is lost, and nobody would be
    /// left to answer.
    pub fn has_readable_standbys(&self) -> bool {
        self.replicas > 1
    }

    /// Whether standbys answer the services' reads that may lag, through a pooler. Only those of the catalogue do.
    pub fn reads_standbys(&self) -> bool {
        self.name == CATALOG && self.has_readable_standbys()
    }
}

/// One database cluster: a shard, or the whole of a database without shards.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ShardId {
    pub database: String,
    pub index: u16,
}

impl ShardId {
    /// The shard of a database that has one.
    pub fn only(database: &Database) -> Self {
        Self {
            database: database.name.clone(),
            index: database.first,
        }
    }
}

/// Every shard of a database, in order.
pub fn ids(database: &Database) -> impl Iterator<Item = ShardId> {
    database.layout().indexes().map(move |index| ShardId {
        database: database.name.clone(),
        index,
    })
}

/// What a database keeps when an edit would reduce it as a side effect.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Floor {
    /// This and the memory are kept when the audience is lowered.
    pub standbys: Option<u16>,
    pub memory_bytes: Option<u64>,
    /// The values that `storage.size` had before the volumes were expanded. A revert to one of them starts no move.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub former_volume_bytes: Vec<u64>,
    /// The shards of the point in `spec.restoreFrom`, if the shop was created with another number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub restored_shards: Option<u16>,
    /// Set if the database was added to a shop that had its data in the others.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub addition: Option<Addition>,
}

/// How far the addition of a database has come. It never goes back.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Addition {
    /// The servers are created, but restore points at the backup path still keep them from starting empty.
    Requested,
    /// The services have run without the database, which proves that it replaces no data. It may start empty.
    Permitted,
    /// The services and the restore points include the database, and it must never start empty again.
    InUse,
}

impl Floor {
    /// Whether the shop still runs without this database.
    pub fn is_being_added(&self) -> bool {
        self.addition.is_some_and(|it| it != Addition::InUse)
    }
}

/// By the name of the database.
pub type Floors = BTreeMap<String, Floor>;

/// Among Patroni's settings, which reach every member at once and outlast the operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FailoverPolicy {
    /// The poolers, and a member.
    pub(crate) voters: u16,
    pub(crate) detection_milliseconds: i64,
    pub cool_down_seconds: i64,
    pub max_per_hour: u16,
}

impl FailoverPolicy {
    /// In words, if the sentinels' `failovers`, oldest first, have used up those of an hour.
    pub fn exhaustion(&self, failovers: &[Timestamp], now: Timestamp) -> Option<String> {
        let oldest = failovers.get(failovers.len().checked_sub(self.max_per_hour.into())?)?;
        let until = oldest.checked_add(SignedDuration::from_hours(1)).ok()?;
        (now < until).then(|| {
            format!(
                "until {until:.0} an unresponsive primary is replaced only when its lock expires: \
                 spec.policies.failover.maxPerHour is reached"
            )
        })
    }
}

/// Marks the entries of Patroni's setting `slots` that come from the spec. The operator removes no others.
pub const DECLARED_SLOT: &str = "declared";
