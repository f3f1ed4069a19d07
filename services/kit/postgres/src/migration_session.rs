//! One attempt at the migrations of a service, in a session of its own: sqlx takes an advisory lock, which PgBouncer
//! would not pass on. The time that a migration takes is no reason to end it, because the next attempt would begin
//! anew. It ends with its client, and when the server is lost.

use crate::error::may_be_closed;
use crate::pool::{connect_options, within};
use crate::{Credentials, Timeouts};
use shop_contract::gate::{ENTER, NOTE, Note};
use shop_contract::shard_map::Address;
use sqlx::migrate::{Migrate, MigrateError, Migration, Migrator};
use sqlx::{AssertSqlSafe, ConnectOptions, Connection, PgConnection};
use std::io;
use std::time::Duration;

/// To connect, and for short statements.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(15);
/// Between two looks whether the server still works on a migration.
const CHECK_INTERVAL: Duration = Duration::from_secs(30);
/// Looks without an answer after which the server is lost.
const MAX_UNANSWERED: u32 = 4;

/// Limits of ordinary statements lie at the login in this database, because PgBouncer passes on no session state. The
/// lock is for two services that migrate one database: Postgres refuses to change a role twice at the same time.
const LIMITS: &str = "do $$ declare statement text; begin
    perform pg_advisory_xact_lock(20261124);
    set local role none;
    foreach statement in array array[
        format('alter role %I in database %I set statement_timeout = %L',
            session_user, current_database(), current_setting('shop.statement_timeout')),
        format('alter role %I in database %I set idle_in_transaction_session_timeout = %L',
            session_user, current_database(), '60s')]
    loop execute statement; end loop;
end $$";

pub(crate) enum Attempt {
    Migrated,
    /// A move has closed the database to services.
    Closed(Note),
}

/// `table` is the migrator's.
pub(crate) async fn attempt(
    primary: &Address,
    credentials: &Credentials,
    timeouts: Timeouts,
    migrator: &Migrator,
    table: &str,
) -> Result<Attempt, sqlx::Error> {
    let mut connection = within(ANSWER_TIMEOUT, connect_options(primary, credentials).connect()).await?;
    let prepared = within(ANSWER_TIMEOUT, prepare(&mut connection, migrator, table)).await;
    // A closed database hides its tables, so it looks like one that was never migrated.
    let note = match &prepared {
        Ok((_, true)) => None,
        Err(error) if !may_be_closed(error) => None,
        _ => within(ANSWER_TIMEOUT, note_if_closed(&mut connection)).await?,
    };
    if let Some(note) = note {
        connection.close().await?;
        return Ok(Attempt::Closed(note));
    }
    let (process, applied) = prepared?;
    if !applied {
        tokio::select! {
            done = run(&mut connection, migrator) => done.map_err(migration_error)?,
            error = wait_until_lost(primary, credentials, process) => return Err(error),
        }
    }
    // A standby has received the limits from its primary.
    let in_recovery = sqlx::query_scalar::<_, bool>(crate::promotion::IN_RECOVERY);
    if !(timeouts.accepts_standby && within(ANSWER_TIMEOUT, in_recovery.fetch_one(&mut connection)).await?) {
        within(ANSWER_TIMEOUT, limit(&mut connection, timeouts)).await?;
    }
    connection.close().await?;
    Ok(Attempt::Migrated)
}

async fn note_if_closed(connection: &mut PgConnection) -> sqlx::Result<Option<Note>> {
    let select = sqlx::query_scalar(AssertSqlSafe(format!("select {NOTE} where not ({ENTER})")));
    let comment: Option<Option<String>> = select.fetch_optional(connection).await?;
    Ok(comment.map(|it| Note::parse(it.as_deref())))
}

/// Whoever waits for a table's lock has everybody else waiting behind, so that is given up soon and tried again. Not sooner
/// than `deadlock_timeout`, after which autovacuum gives way. The wait for another migration has no limit.
async fn run(connection: &mut PgConnection, migrator: &Migrator) -> Result<(), MigrateError> {
    sqlx::query("select set_config('application_name', $1, false)")
        .bind(shop_contract::gate::MIGRATION)
        .execute(&mut *connection)
        .await?;
    connection.lock().await?;
    sqlx::query("set lock_timeout = '2s'").execute(&mut *connection).await?;
    migrator.run_direct(None, &mut *connection, false).await?;
    connection.unlock().await
}

/// Returns the session's process, and whether there is nothing to do. That is known before sqlx takes its lock, which a
/// later release may hold for long: meanwhile pods of this one start.
async fn prepare(connection: &mut PgConnection, migrator: &Migrator, table: &str) -> sqlx::Result<(i32, bool)> {
    // A migration may take long, but not longer than its client lives.
    for setting in [
        "set statement_timeout = 0",
        "set client_connection_check_interval = '10s'",
        // On a volume that is nearly full the operator lets transactions only read, unless they ask for more.
        "set default_transaction_read_only = off",
    ] {
        sqlx::query(setting).execute(&mut *connection).await?;
    }
    let select = sqlx::query_as("select pg_backend_pid(), to_regclass($1) is not null").bind(table);
    let (process, begun): (i32, bool) = select.fetch_one(&mut *connection).await?;
    if !begun {
        return Ok((process, false));
    }
    let applied = connection.list_applied_migrations(table).await;
    let applied = applied.map_err(migration_error)?;
    let is_applied = |known: &Migration| {
        let mut applied = applied.iter();
        applied.any(|applied| applied.version == known.version && applied.checksum == known.checksum)
    };
    Ok((process, migrator.iter().all(is_applied)))
}

/// Ends when the server no longer works for this process. One that vanished with its node does not say so.
async fn wait_until_lost(primary: &Address, credentials: &Credentials, process: i32) -> sqlx::Error {
    let mut unanswered = 0;
    loop {
        tokio::time::sleep(CHECK_INTERVAL).await;
        match within(ANSWER_TIMEOUT, is_working(primary, credentials, process)).await {
            // One that is full or starting answers, too.
            Ok(true) | Err(sqlx::Error::Database(_)) => unanswered = 0,
            Ok(false) => return io::Error::new(io::ErrorKind::ConnectionReset, "the session is gone").into(),
            Err(error) => {
                unanswered += 1;
                if unanswered == MAX_UNANSWERED {
                    return error;
                }
            }
        }
    }
}

async fn is_working(primary: &Address, credentials: &Credentials, process: i32) -> sqlx::Result<bool> {
    let mut connection = connect_options(primary, credentials).connect().await?;
    let select = sqlx::query_scalar("select exists (select from pg_stat_activity where pid = $1)").bind(process);
    let found = select.fetch_one(&mut connection).await?;
    connection.close().await?;
    Ok(found)
}

async fn limit(connection: &mut PgConnection, timeouts: Timeouts) -> sqlx::Result<()> {
    sqlx::query("select set_config('shop.statement_timeout', $1, false)")
        .bind(format!("{}ms", timeouts.statement.as_millis()))
        .execute(&mut *connection)
        .await?;
    sqlx::query(LIMITS).execute(connection).await.map(drop)
}

fn migration_error(error: MigrateError) -> sqlx::Error {
    match error {
        MigrateError::Execute(error) | MigrateError::ExecuteMigration(error, _) => error,
        other => sqlx::Error::Migrate(Box::new(other)),
    }
}
