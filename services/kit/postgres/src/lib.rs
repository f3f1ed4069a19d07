//! Pools of one database or of all its shards, routed by the published shard map. Connections are made when first
//! used, so an unreachable shard does not affect the others; every error names its tier, such as `postgres/orders/1`.
//! Made for PgBouncer in transaction mode: no session state, no LISTEN, no advisory lock outside migrations.

mod acquire_timeout;
mod barrier;
mod batches;
mod connections;
mod database;
pub mod embedded;
mod error;
mod executor;
mod former;
mod map_file;
mod migrate;
mod migration_session;
pub mod month;
mod permits;
mod pool;
mod promotion;
mod purge;
mod query;
mod reads;
mod routes;
mod settings;
mod sharded;
mod span;
mod spare;
mod time;
mod transaction;

pub use batches::Batches;
pub use error::{ShardsError, StoreError, Unanswered};
pub use former::erase_in_former_schemas;
pub use migrate::{migrate, migrate_remaining, migrate_shards};
pub use pool::Pool;
pub use promotion::{Promotion, until_primary};
pub use purge::purge;
pub use query::{parsed, parsed_optional};
pub use reads::Reads;
pub use settings::{
    Credentials, DatabaseSettings, OrdersSettings, ProductShardSettings, ShardSettings, Timeouts, may_begin_transfer,
};
pub use sharded::{Shard, ShardedPool};
pub use span::traceparent;
pub use time::Time;
pub use transaction::Transaction;
