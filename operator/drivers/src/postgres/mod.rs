//! Postgres: roles and databases on a primary (`database`), standbys that cannot catch up (`standby`), and Patroni's
//! REST interface (`patroni`).
//!
//! In come addresses and the wanted state, out come reports. Never reads or writes rows of the shop.

mod connect;
mod database;
mod error;
mod free_space;
mod logins;
mod monitor;
mod patroni;
mod pooler;
pub mod region;
mod restore_point;
mod standby;
pub(crate) mod statistics;
mod wanted;

pub use connect::{Login, connect};
pub use database::ensure_database;
pub use error::PostgresError;
pub use free_space::{PrimaryReport, space_and_backups, space_and_backups_again};
pub use logins::{ensure_second_login, set_password};
pub use monitor::ensure_monitor;
pub use standby::oldest_wal;
pub use wanted::Database;

use crate::{Error, Secrets};
use shop_contract::port::POSTGRES;
use shop_plan::component::postgres::{Cluster, Member, OWN_ROLES, Patroni, SUPERUSER, Task, View};
use shop_plan::task::SecretRef;
use sqlx::PgConnection;
use std::time::Duration;

/// The database a superuser logs in to before any other exists.
const FIRST_DATABASE: &str = "postgres";
/// For a primary to tell its free space. Patroni's answer counts with and without it.
const FREE_SPACE_TIMEOUT: Duration = Duration::from_secs(3);

/// `kept` is the connection of the previous poll, with the pod that was the primary then.
pub(crate) async fn read_view(
    cluster: &Cluster,
    kept: &mut Option<(String, PgConnection)>,
    secrets: &Secrets<'_>,
) -> Result<View, Error> {
    let previous = kept.take();
    let tls = secrets.tls.as_ref();
    let mut view = patroni::read_cluster(&cluster.members, tls).await?;
    (view.settings, view.read_only) = match patroni::read_config(&cluster.members, tls).await {
        // Before its first start a cluster has no configuration yet.
        Err(_) if !view.members.iter().any(Member::is_well) => Default::default(),
        answer => answer?,
    };
    if let Some(primary) = view.primary().map(|member| member.name.clone()) {
        let connection = previous
            .filter(|(pod, _)| *pod == primary)
            .map(|(_, connection)| connection);
        let asking = ask_primary(cluster, connection, secrets);
        if let Ok(Ok(told)) = tokio::time::timeout(FREE_SPACE_TIMEOUT, asking).await {
            (view.free_space, view.backup, view.contents) = (Some(told.free_space), told.backup, told.contents);
            *kept = told.connection.map(|connection| (primary, connection));
        }
    }
    Ok(view)
}

async fn ask_primary(
    cluster: &Cluster,
    kept: Option<PgConnection>,
    secrets: &Secrets<'_>,
) -> Result<PrimaryReport, Error> {
    if let Some(connection) = kept
        && let Ok(told) = space_and_backups_again(connection).await
    {
        return Ok(told);
    }
    let login = superuser(&cluster.host, &cluster.superuser_password, secrets).await?;
    Ok(space_and_backups(&login).await?)
}

pub(crate) async fn run(task: &Task, secrets: &Secrets<'_>) -> Result<String, Error> {
    let tls = secrets.tls.as_ref();
    match task {
        Task::EnsureDatabase {
            host,
            superuser_password,
            database,
            password,
            max_connections,
            monitor_password,
            ..
        } => {
            let login = superuser(host, superuser_password, secrets).await?;
            let mut logins = secrets.logins(database, password)?;
            logins.sort();
            let [(role, role_password), (second, second_password)] = logins;
            let wanted = Database {
                role,
                role_password,
                database: database.clone(),
                max_connections: *max_connections,
            };
            let mut report = ensure_database(&login, &wanted).await?;
            ensure_second_login(&login, &wanted, &second, second_password.as_deref()).await?;
            for step in ensure_monitor(&login, &secrets.get(monitor_password)?).await?.steps {
                report.wrote(step);
            }
            for (role, key) in OWN_ROLES {
                let key = password.beside(key);
                let present = secrets.get(&key)?;
                if secrets.other(&key).is_some_and(|other| other != present) {
                    set_password(&login, role, &present).await?;
                }
            }
            Ok(report.to_string())
        }
        Task::MakeRestorePoint {
            primaries,
            superuser_password,
            ..
        } => {
            let mut logins = Vec::new();
            for it in primaries {
                let login = Login {
                    database: it.database.clone(),
                    ..superuser(&it.host, superuser_password, secrets).await?
                };
                logins.push((it.stanza.clone(), login));
            }
            Ok(restore_point::make(&logins).await?)
        }
        Task::Restore {
            host,
            superuser_password,
            order,
        } => {
            restore_point::order(&superuser(host, superuser_password, secrets).await?, order).await?;
            Ok(order.clone())
        }
        Task::MarkHandover {
            host,
            superuser_password,
            id,
        } => {
            region::mark_handover(&superuser(host, superuser_password, secrets).await?, id).await?;
            Ok(String::new())
        }
        Task::EnsureConfig { members, config, .. } => {
            let ensure =
                |password: String| async move { Ok(patroni::ensure_config(members, tls, &password, config).await?) };
            Ok(as_operator(members, secrets, ensure).await?.join(", "))
        }
        Task::Switchover { members, from, to, .. } => {
            let switch =
                |password: String| async move { Ok(patroni::switchover(members, tls, &password, from, to).await?) };
            as_operator(members, secrets, switch).await?;
            Ok(format!("{to} is the primary"))
        }
        Task::Reinitialize {
            scope: _,
            host,
            superuser_password,
            standby,
        } => {
            let primary = superuser(host, superuser_password, secrets).await?;
            standby::replace(&primary, standby, &secrets.get(&standby.password)?).await?;
            Ok(format!("{} is being cloned", standby.pod))
        }
    }
}

/// With the password of Patroni's REST interface, which is the same for all members.
async fn as_operator<T, Attempt: Future<Output = Result<T, Error>>>(
    members: &[Patroni],
    secrets: &Secrets<'_>,
    attempt: impl Fn(String) -> Attempt,
) -> Result<T, Error> {
    match members.first() {
        Some(one) => {
            secrets
                .with_either(&one.password, Error::is_wrong_password, attempt)
                .await
        }
        None => attempt(String::new()).await,
    }
}

/// While its password is being changed, with the one that the server takes.
pub(crate) async fn superuser(host: &str, password: &SecretRef, secrets: &Secrets<'_>) -> Result<Login, Error> {
    let mut login = Login {
        host: host.to_owned(),
        port: POSTGRES,
        user: SUPERUSER.to_owned(),
        password: secrets.get(password)?,
        database: FIRST_DATABASE.to_owned(),
        tls: secrets.tls.clone(),
    };
    if let Some(other) = secrets.other(password).filter(|other| *other != login.password)
        && database::password_refused(&login).await?
    {
        login.password = other;
    }
    Ok(login)
}
