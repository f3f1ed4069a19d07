//! Creates test databases as copies of a template. Each list of migrations runs once per server, in its template.

use crate::login::{PASSWORD, ROLE, TIMEOUTS, address, credentials, run_as_superuser};
use crate::{Migrations, TIMEOUT};
use shop_kit_postgres::migrate;
use shop_kit_testbed::Postgres;
use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use tokio::sync::Mutex;
use tokio::time::Instant;
use uuid::Uuid;

/// The names of the finished templates, by fingerprint. If a test is cancelled while it creates a template, that
/// template is never recorded, and the next test creates another one under a new name.
static TEMPLATES: Mutex<BTreeMap<u64, String>> = Mutex::const_new(BTreeMap::new());

/// A database name that needs no quoting.
pub(crate) fn unique_name(prefix: &str) -> String {
    format!("{prefix}_{}", Uuid::now_v7().simple())
}

/// Creates the database `name` with the migrations applied.
pub(crate) async fn create_database(server: &Postgres, name: &str, migrations: &[Migrations]) -> anyhow::Result<()> {
    let template = Box::pin(template(server, migrations)).await?;
    run_as_superuser(server, &[copy_statement(server, &template, name)]).await?;
    // No migration is pending. This sets the role's timeouts in the database, which PostgreSQL does not copy.
    Box::pin(apply(server, name, migrations)).await
}

async fn template(server: &Postgres, migrations: &[Migrations]) -> anyhow::Result<String> {
    let key = fingerprint(server, migrations);
    let mut templates = TEMPLATES.lock().await;
    if let Some(name) = templates.get(&key) {
        return Ok(name.clone());
    }
    let name = unique_name("template");
    let create_role = format!(
        "do $$ begin create role {ROLE} login password '{PASSWORD}'; \
         exception when duplicate_object or unique_violation then null; end $$"
    );
    run_as_superuser(server, &[create_role, copy_statement(server, "template0", &name)]).await?;
    Box::pin(apply(server, &name, migrations)).await?;
    // PostgreSQL copies only a database that has no sessions, and a session can outlive its closed connection.
    let disconnect = [
        format!("alter database {name} allow_connections false"),
        format!("select pg_terminate_backend(pid, 60000) from pg_stat_activity where datname = '{name}'"),
    ];
    run_as_superuser(server, &disconnect).await?;
    templates.insert(key, name.clone());
    Ok(name)
}

/// Identifies a server and the content of a list of migrations.
fn fingerprint(server: &Postgres, migrations: &[Migrations]) -> u64 {
    let mut hasher = DefaultHasher::new();
    (server.host(), server.port()).hash(&mut hasher);
    for (migrator, table) in migrations {
        table.hash(&mut hasher);
        for migration in migrator().iter() {
            (migration.version, &migration.checksum).hash(&mut hasher);
        }
    }
    hasher.finish()
}

/// Since PostgreSQL 15, the default strategy writes every page to the WAL to avoid two checkpoints. Without fsync, the
/// checkpoints are cheaper.
fn copy_statement(server: &Postgres, template: &str, name: &str) -> String {
    let strategy = if server.version() >= 15 {
        "strategy file_copy"
    } else {
        ""
    };
    format!("create database {name} owner {ROLE} template {template} {strategy}")
}

async fn apply(server: &Postgres, database: &str, migrations: &[Migrations]) -> anyhow::Result<()> {
    let (at, role) = (address(server), credentials(database));
    for (migrator, table) in migrations {
        let (deadline, migrator) = (Instant::now() + TIMEOUT, migrator());
        migrate("postgres/test", &at, &role, TIMEOUTS, migrator, table, deadline).await?;
    }
    Ok(())
}
