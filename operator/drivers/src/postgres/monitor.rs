//! The role that reads statistics, and the table from which it learns a server's free space. Both are made on the
//! primary and reach the standbys by replication.
//! See docs/decisions/collector.md.

use super::connect::named;
use super::database::{WHOLE, password_refused, prepare};
use super::{Login, PostgresError, connect};
use crate::Report;
use shop_plan::component::postgres::MONITOR;
use sqlx::{AssertSqlSafe, Connection, PgConnection};

const ACTION: &str = "creating the monitoring role";

/// Something that has to be there.
struct Part {
    /// `$1` is the role.
    exists: &'static str,
    /// For `format()`: 1 role, 2 password.
    create: &'static str,
    report: &'static str,
}

const PARTS: [Part; 4] = [
    Part {
        exists: "select from pg_roles where rolname = $1",
        create: "create role %1$I login password %2$L",
        report: "created the monitoring role",
    },
    // For a collector and the sentinels of up to three poolers: each with its successor, and one that was given up.
    Part {
        exists: "select from pg_roles where rolname = $1 and rolconnlimit = 12",
        create: "alter role %1$I connection limit 12",
        report: "limited the monitoring role's connections",
    },
    // Reading it writes nothing, so it works on a standby and on a full volume. The program runs in the folder of the
    // data and prints the free blocks and their size; only a superuser can change it.
    Part {
        exists: "select where to_regclass('public.volume') is not null",
        create: r#"create extension if not exists file_fdw;
            create server if not exists programs foreign data wrapper file_fdw;
            create foreign table public.volume (free_blocks bigint, block_size bigint) server programs
                options (program 'stat --file-system --format="%%a %%S" .', delimiter ' ')"#,
        report: "created the free space table",
    },
    Part {
        exists: "select from pg_roles where rolname = $1 and rolcanlogin
            and pg_has_role(oid, 'pg_monitor', 'usage') and has_table_privilege(oid, 'public.volume', 'select')",
        create: "alter role %1$I login; grant pg_monitor to %1$I; grant select on public.volume to %1$I",
        report: "let the monitoring role read statistics",
    },
];

/// `login` is a superuser's, to the primary and to the database that the role will log in to.
pub async fn ensure_monitor(login: &Login, password: &str) -> Result<Report, PostgresError> {
    let done = tokio::time::timeout(WHOLE, ensure(login, password)).await;
    done.map_err(|_| PostgresError::Deadline {
        host: login.host.clone(),
        action: ACTION,
        seconds: WHOLE.as_secs(),
    })?
}

async fn ensure(login: &Login, password: &str) -> Result<Report, PostgresError> {
    let failed = |error| named(login, ACTION, error);
    let mut report = Report::default();
    let mut server = connect(login).await?;
    prepare(&mut server).await.map_err(failed)?;
    for part in PARTS {
        let found = sqlx::query(part.exists).bind(MONITOR).fetch_optional(&mut server).await;
        if found.map_err(failed)?.is_none() {
            write(&mut server, part.create, password).await.map_err(failed)?;
            report.wrote(part.report.to_owned());
        }
    }
    let own = Login {
        user: MONITOR.to_owned(),
        password: password.to_owned(),
        ..login.clone()
    };
    if password_refused(&own).await? {
        let template = "alter role %1$I password %2$L";
        write(&mut server, template, password).await.map_err(failed)?;
        report.wrote("set the monitoring role's password".to_owned());
    }
    let _ = server.close().await;
    Ok(report)
}

async fn write(server: &mut PgConnection, template: &str, password: &str) -> Result<(), sqlx::Error> {
    let statement: String = sqlx::query_scalar("select format($1, $2, $3)")
        .bind(template)
        .bind(MONITOR)
        .bind(password)
        .fetch_one(&mut *server)
        .await?;
    sqlx::raw_sql(AssertSqlSafe(statement)).execute(server).await?;
    Ok(())
}
