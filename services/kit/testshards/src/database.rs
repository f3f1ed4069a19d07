//! One database of an ordinary role, for services without shards: `catalog` and `payments`.

use crate::Migrations;
use crate::login::{TIMEOUTS, address, credentials, run_as_superuser};
use crate::template::{create_database, unique_name};
use shop_contract::shard_map::Address;
use shop_kit_postgres::{Credentials, Pool, Timeouts};
use shop_kit_testbed::Postgres;

/// The parts of `DatabaseSettings`; pooler and primary are one.
#[derive(Clone, Debug)]
pub struct OneDatabase {
    pub credentials: Credentials,
    pub address: Address,
    pub timeouts: Timeouts,
}

impl OneDatabase {
    /// On the server all tests of a binary share.
    pub async fn start(migrations: &[Migrations]) -> anyhow::Result<Self> {
        Self::start_on(Postgres::shared().await?, migrations).await
    }

    pub async fn start_on(server: &Postgres, migrations: &[Migrations]) -> anyhow::Result<Self> {
        let name = unique_name("test");
        create_database(server, &name, migrations).await?;
        Ok(Self {
            credentials: credentials(&name),
            address: address(server),
            timeouts: TIMEOUTS,
        })
    }

    /// From now on a commit on a new connection that waits until it is durable waits for a standby that does not exist.
    /// The database must be on the shared server.
    pub async fn lose_standby(&self) -> anyhow::Result<()> {
        let server = Postgres::shared().await?;
        let statements = [
            // All other databases of the server wait for nothing.
            format!(
                "alter database {} set synchronous_commit = on",
                self.credentials.database
            ),
            "alter system set synchronous_standby_names = 'nobody'".to_owned(),
            "select pg_reload_conf()".to_owned(),
        ];
        run_as_superuser(server, &statements).await?;
        // The setting takes effect when the checkpointer has read it. The server signals the checkpointer before it
        // accepts a new connection, and the checkpointer handles that signal before the second checkpoint at the latest.
        run_as_superuser(server, &["checkpoint".to_owned(), "checkpoint".to_owned()]).await
    }

    /// A pool of it that calls itself `tier`.
    pub fn pool(&self, tier: &str) -> Pool {
        Pool::lazy(tier, &self.address, &self.credentials, self.timeouts)
    }
}
