//! A role has one password, so a database has a second login, which acts as its owner. The two are changed in turn.

use super::connect::named;
use super::database::{password_refused, prepare};
use super::{Database, Login, PostgresError, connect};
use sqlx::{AssertSqlSafe, Connection};

/// 1 the login, 2 the owner, 3 the database, 4 the connection limit. It gets the settings that migrations gave the owner.
const AS_OWNER: &str = "
    select format('create role %I', $1) where not exists (select from pg_roles where rolname = $1)
    union all
    select format('alter role %1$I login connection limit %3$s; grant %2$I to %1$I; alter role %1$I set role = %2$I', $1, $2, $4)
    union all
    select format('alter role %I in database %I set %I = %L', $1, $3, split_part(one, '=', 1), substr(one, strpos(one, '=') + 1))
    from pg_db_role_setting, unnest(setconfig) as one
    where setrole = (select oid from pg_roles where rolname = $2) and setdatabase = (select oid from pg_database where datname = $3)";
/// 1 the login. No part of the shop has a session of it any more.
const WITHOUT_PASSWORD: &str = "
    select format('alter role %1$I password null; select pg_terminate_backend(pid) from pg_stat_activity where usename = %1$L', $1)
    from pg_authid where rolname = $1 and rolpassword is not null";

/// Without a password nobody logs in as `name`, and it is not created.
pub async fn ensure_second_login(
    login: &Login,
    of: &Database,
    name: &str,
    password: Option<&str>,
) -> Result<(), PostgresError> {
    let Some(password) = password else {
        return remove_password(login, name).await;
    };
    execute(
        login,
        AS_OWNER,
        &[name, &of.role, &of.database, &of.max_connections.to_string()],
    )
    .await?;
    let own = Login {
        user: name.to_owned(),
        password: password.to_owned(),
        database: of.database.clone(),
        ..login.clone()
    };
    if password_refused(&own).await? {
        set_password(login, name, password).await?;
    }
    Ok(())
}

pub async fn set_password(login: &Login, role: &str, password: &str) -> Result<(), PostgresError> {
    execute(
        login,
        "select format('alter role %I password %L', $1, $2)",
        &[role, password],
    )
    .await
}

pub(super) async fn remove_password(login: &Login, role: &str) -> Result<(), PostgresError> {
    execute(login, WITHOUT_PASSWORD, &[role]).await
}

/// The statements that a query makes.
async fn execute(login: &Login, query: &'static str, values: &[&str]) -> Result<(), PostgresError> {
    let mut server = connect(login).await?;
    let work = async {
        prepare(&mut server).await?;
        let query = values
            .iter()
            .fold(sqlx::query_scalar(query), |query, value| query.bind(*value));
        let statements: Vec<String> = query.fetch_all(&mut server).await?;
        for statement in statements {
            sqlx::raw_sql(AssertSqlSafe(statement)).execute(&mut server).await?;
        }
        server.close().await
    };
    work.await.map_err(|error| named(login, "changing a login", error))
}
