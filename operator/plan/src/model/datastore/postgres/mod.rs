//! The settings of a PostgreSQL database, what its shards report about themselves, and the tasks of its driver.

pub mod backup;
mod database;
pub mod moves;
pub mod names;
mod task;
mod view;

use crate::object::ComponentId;
pub use database::{
    Addition, DECLARED_SLOT, Database, FailoverPolicy, Floor, Floors, MemoryBasis, Pooler, ShardId, ids,
};
pub use task::Task;
pub use view::{CAUGHT_UP, Cluster, Contents, FAR_BEHIND, Member, Patroni, View};

/// Label value of everything here.
pub const NAME: &str = "postgres";
pub const PATRONI_PORT: &str = "patroni";
/// Commands Patroni; no role of a database.
pub const PATRONI_PASSWORD: &str = "postgres-patroni";

/// The component of a database: `postgres/orders`.
pub fn component(database: &str) -> ComponentId {
    ComponentId(format!("{NAME}/{database}"))
}
