//! The statistics of one server or one pooler. The connection is kept: a login costs more than a reading, and fails when
//! a server is out of connections. Between readings it is in no transaction, so it holds up nobody.

use super::connect::named;
use super::{FIRST_DATABASE, Login, PostgresError, connect, pooler};
use crate::Secrets;
use crate::statistics::{Failure, Instance, Sample, Session, Statistics};
use shop_plan::component::postgres::{MONITOR, MONITOR_PASSWORD, POOLER_PORT, POSTGRES_PORT};
use shop_plan::task::SecretRef;
use sqlx::PgConnection;

/// SQLSTATE of a missing privilege, and of a login that PgBouncer refuses.
const NO_ACCESS: [&str; 2] = ["42501", "08P01"];

pub async fn read(instance: &Instance, session: &mut Session, secrets: &Secrets<'_>) -> Statistics {
    let (up, database, port) = match (instance.ports.get(POSTGRES_PORT), instance.ports.get(POOLER_PORT)) {
        (Some(&port), _) => ("pg_up", FIRST_DATABASE, port),
        (None, Some(&port)) => ("pgbouncer_up", pooler::CONSOLE, port),
        (None, None) => return Statistics::default(),
    };
    let reading = async {
        // It is broken after a restart of the server, which may be well again.
        if let Some(kept) = session.postgres.take()
            && let Ok(statistics) = ask(kept, database, session).await
        {
            return Ok(statistics);
        }
        let host = instance.ip()?;
        let log_in = |password| async move {
            let login = Login {
                host: host.to_owned(),
                port,
                user: MONITOR.to_owned(),
                password,
                database: database.to_owned(),
                tls: secrets.tls.clone(),
            };
            Ok((connect(&login).await?, login))
        };
        let password = SecretRef::of(&instance.shop, MONITOR_PASSWORD);
        let is_refused = |failure: &Failure| matches!(failure, Failure::NoAccess(_));
        let (connection, login) = secrets.with_either(&password, is_refused, log_in).await?;
        let answer = ask(connection, database, session).await;
        Ok(answer.map_err(|error| named(&login, "reading statistics", error))?)
    };
    Statistics::read(Some(up), reading).await
}

/// Only a connection that has answered is kept.
async fn ask(mut connection: PgConnection, database: &str, session: &mut Session) -> sqlx::Result<Statistics> {
    let statistics = if database == pooler::CONSOLE {
        pooler::read_statistics(&mut connection).await?
    } else {
        read_server(&mut connection).await?
    };
    session.postgres = Some(connection);
    Ok(statistics)
}

async fn read_server(server: &mut PgConnection) -> sqlx::Result<Statistics> {
    let rows = sqlx::query_as(include_str!("statistics.sql"))
        .fetch_all(&mut *server)
        .await?;
    let sample = |(name, label, value): (String, Option<String>, f64)| Sample {
        label: label.map(|label| (if name == "pg_sentinels" { "beside" } else { "state" }, label)),
        name,
        value,
    };
    let free_space = sqlx::query_scalar("select (free_blocks * block_size)::float8 from public.volume");
    Ok(Statistics {
        samples: rows.into_iter().map(sample).collect(),
        free_space: free_space.fetch_one(server).await.ok(),
        failure: None,
    })
}

impl From<PostgresError> for Failure {
    fn from(error: PostgresError) -> Self {
        let why = error.to_string();
        match error {
            PostgresError::WrongPassword { .. } | PostgresError::LoginRefused { .. } => Self::NoAccess(why),
            PostgresError::Refused { code, .. } if NO_ACCESS.contains(&code.as_str()) => Self::NoAccess(why),
            _ => Self::Down(why),
        }
    }
}
