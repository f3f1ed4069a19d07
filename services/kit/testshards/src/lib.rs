//! Databases for the tests of services: two shards of `orders`, or one database. In: their migrations. Out: settings
//! and pools as a service has them, on real Postgres servers with an ordinary role, the shards on two servers, so that
//! a row in the wrong shard is a row that is missing. Waits are generous: a loaded machine is slow, not broken.

mod barrier;
mod database;
mod login;
mod template;

pub use barrier::{close_barrier, held_at_barrier, lift_barrier};
pub use database::OneDatabase;

use anyhow::Context;
use login::{TIMEOUTS, address, credentials};
use shop_contract::bucket::{bucket_of, bucket_of_key};
use shop_contract::shard_map::{FILE, ShardMap};
use shop_kit_postgres::{OrdersSettings, ShardedPool};
use shop_kit_testbed::Postgres;
use sqlx::migrate::Migrator;
use std::time::Duration;
use tempfile::TempDir;
use template::{create_database, unique_name};
use tokio::sync::OnceCell;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// For whatever a test waits for.
pub const TIMEOUT: Duration = Duration::from_secs(120);
static SECOND: OnceCell<Postgres> = OnceCell::const_new();

pub struct TwoShards {
    pub settings: OrdersSettings,
    map: ShardMap,
    /// Holds the shard map's file.
    _folder: TempDir,
}

/// A service's migrations and the table their versions are kept in.
pub type Migrations = (fn() -> Migrator, &'static str);

impl TwoShards {
    pub async fn start(migrations: &[Migrations]) -> anyhow::Result<Self> {
        let servers = [
            Postgres::shared().await?,
            SECOND.get_or_try_init(Postgres::start).await?,
        ];
        Self::start_on(servers, migrations).await
    }

    pub async fn start_on(servers: [&Postgres; 2], migrations: &[Migrations]) -> anyhow::Result<Self> {
        let name = unique_name("test");
        for server in servers {
            create_database(server, &name, migrations).await?;
        }
        let at = |index: u16| address(servers[usize::from(index)]);
        let folder = tempfile::tempdir()?;
        let settings = OrdersSettings {
            credentials: credentials(&name),
            shard_map: folder.path().join(FILE),
            timeouts: TIMEOUTS,
        };
        let this = Self {
            settings,
            map: ShardMap::even(1, 2, |index| (at(index), at(index))),
            _folder: folder,
        };
        this.write(&this.map)?;
        Ok(this)
    }

    /// All shards, as a service opens them.
    pub fn open(&self) -> ShardedPool {
        ShardedPool::open(self.settings.clone(), CancellationToken::new()).expect("the map was written before")
    }

    /// All shards, as a service opens them in a shop with synchronous replication between regions.
    pub fn open_with_barrier(&self) -> ShardedPool {
        let mut settings = self.settings.clone();
        settings.timeouts.barrier = Some(TIMEOUT);
        ShardedPool::open(settings, CancellationToken::new()).expect("the map was written before")
    }

    /// All shards, of which `lost` is unavailable. (A server that does not answer may be about to return, so it would
    /// be waited for; a closed pool is not.)
    pub async fn open_without(&self, lost: u16) -> anyhow::Result<ShardedPool> {
        let shards = self.open();
        shards.get(lost).context("no such shard")?.pool.close().await;
        Ok(shards)
    }

    /// A new customer id whose shard is `index`.
    pub fn user_in(&self, index: u16) -> Uuid {
        let mut ids = std::iter::repeat_with(Uuid::now_v7);
        ids.find(|id| {
            self.map
                .shard_of(bucket_of(*id))
                .is_some_and(|shard| shard.index == index)
        })
        .unwrap_or_default()
    }

    /// A new e-mail address whose directory row lies in shard `index`.
    pub fn email_in(&self, index: u16) -> String {
        let mut emails = std::iter::repeat_with(|| format!("{}@example.com", Uuid::now_v7().simple()));
        let lies_there = |email: &String| {
            self.map
                .shard_of(bucket_of_key(email.as_bytes()))
                .is_some_and(|shard| shard.index == index)
        };
        emails.find(lies_there).unwrap_or_default()
    }

    fn write(&self, map: &ShardMap) -> anyhow::Result<()> {
        Ok(std::fs::write(&self.settings.shard_map, serde_json::to_string(map)?)?)
    }
}
