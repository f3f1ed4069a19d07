//! The two logins to a test server: the ordinary role that owns every test database, and the superuser.

use crate::TIMEOUT;
use anyhow::Context;
use shop_contract::shard_map::Address;
use shop_kit_config::Secret;
use shop_kit_postgres::{Credentials, Timeouts};
use shop_kit_testbed::Postgres;
use sqlx::{AssertSqlSafe, Connection, PgConnection};

/// All tests share one role, because the tables in a copy of a template keep their owner.
pub(crate) const ROLE: &str = "tester";
pub(crate) const PASSWORD: &str = "test-only";
pub(crate) const TIMEOUTS: Timeouts = Timeouts {
    acquire: TIMEOUT,
    statement: TIMEOUT,
    connections: 4,
    barrier: None,
    accepts_standby: false,
};

pub(crate) fn credentials(database: &str) -> Credentials {
    Credentials {
        external: None,
        database: database.to_owned(),
        user: ROLE.to_owned(),
        password: Secret::new(PASSWORD),
        tls: None,
    }
}

pub(crate) fn address(server: &Postgres) -> Address {
    Address {
        host: server.host().to_owned(),
        port: server.port(),
    }
}

/// Runs the statements in order on a new connection, each in its own transaction.
pub(crate) async fn run_as_superuser(server: &Postgres, statements: &[String]) -> anyhow::Result<()> {
    let work = async {
        let mut connection = PgConnection::connect(&server.url("postgres")).await?;
        for statement in statements {
            let query = sqlx::query(AssertSqlSafe(statement.clone()));
            query.execute(&mut connection).await?;
        }
        connection.close().await
    };
    tokio::time::timeout(TIMEOUT, Box::pin(work))
        .await
        .with_context(|| format!("timed out running {statements:?}"))?
        .with_context(|| format!("cannot run {statements:?}"))
}
