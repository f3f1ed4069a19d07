//! Postgres: roles and databases on a primary (`database`), standbys that cannot catch up (`standby`), and Patroni's
//! REST interface (`patroni`).
//!
//! In come addresses and the wanted state, out come reports. Never reads or writes rows of the shop.

mod connect;
mod database;
mod error;
mod free_space;
mod monitor;
mod patroni;
mod pooler;
mod standby;
pub(crate) mod statistics;
mod wanted;

pub use connect::{Login, connect};
pub use database::ensure_database;
pub use error::PostgresError;
pub use free_space::free_space;
pub use monitor::ensure_monitor;
pub use standby::oldest_wal;
pub use wanted::Database;

use crate::{Error, Secrets};
use shop_contract::port::POSTGRES;
use shop_plan::component::postgres::{Cluster, Member, Patroni, SUPERUSER, Task, View};
use std::time::Duration;

/// The database a superuser logs in to before any other exists.
const FIRST_DATABASE: &str = "postgres";
/// For a primary to tell its free space. Patroni's answer counts with and without it.
const FREE_SPACE_TIMEOUT: Duration = Duration::from_secs(3);

pub(crate) async fn read_view(cluster: &Cluster, secrets: &Secrets<'_>) -> Result<View, Error> {
    let mut view = patroni::read_cluster(&cluster.members).await?;
    view.read_only = match patroni::is_read_only(&cluster.members).await {
        // Before its first start a cluster has no configuration yet.
        Err(_) if !view.members.iter().any(Member::is_well) => false,
        answer => answer?,
    };
    if view.primary().is_some()
        && let Ok(password) = secrets(&cluster.superuser_password)
    {
        let primary = superuser(&cluster.host, password);
        let told = tokio::time::timeout(FREE_SPACE_TIMEOUT, free_space(&primary)).await;
        view.free_space = told.ok().and_then(Result::ok);
    }
    Ok(view)
}

pub(crate) async fn run(task: &Task, secrets: &Secrets<'_>) -> Result<String, Error> {
    // All have the same one.
    let password_of = |members: &[Patroni]| members.first().map_or(Ok(String::new()), |one| secrets(&one.password));
    match task {
        Task::EnsureDatabase {
            scope: _,
            host,
            superuser_password,
            database,
            password,
            max_connections,
            monitor_password,
        } => {
            let login = superuser(host, secrets(superuser_password)?);
            let wanted = Database {
                role: database.clone(),
                role_password: secrets(password)?,
                database: database.clone(),
                max_connections: *max_connections,
            };
            let mut report = ensure_database(&login, &wanted).await?;
            for step in ensure_monitor(&login, &secrets(monitor_password)?).await?.steps {
                report.wrote(step);
            }
            Ok(report.to_string())
        }
        Task::EnsureConfig { members, config, .. } => {
            let wrote = patroni::ensure_config(members, &password_of(members)?, config).await?;
            Ok(if wrote { "configuration written" } else { "" }.to_owned())
        }
        Task::Switchover { members, from, to, .. } => {
            patroni::switchover(members, &password_of(members)?, from, to).await?;
            Ok(format!("{to} is the primary"))
        }
        Task::Reinitialize {
            scope: _,
            host,
            superuser_password,
            standby,
        } => {
            let primary = superuser(host, secrets(superuser_password)?);
            standby::replace(&primary, standby, &secrets(&standby.password)?).await?;
            Ok(format!("{} is being cloned", standby.pod))
        }
    }
}

fn superuser(host: &str, password: String) -> Login {
    Login {
        host: host.to_owned(),
        port: POSTGRES,
        user: SUPERUSER.to_owned(),
        password,
        database: FIRST_DATABASE.to_owned(),
    }
}
