//! One moment in all databases of a shop. See docs/decisions/backups.md.

use super::connect::named;
use super::{Login, PostgresError, connect};
use futures::future::try_join_all;
use serde_json::Value;
use shop_contract::database::{CONTENT, INVENTORY, ORDERS, RELAY_LOCK};
use shop_contract::gate;
use shop_plan::datastore::postgres::backup::{POINT_NAME, Report};
use sqlx::{AssertSqlSafe, PgConnection, Row};
use std::collections::BTreeSet;
use std::time::Duration;

/// Events wait for no longer. A server lets them go by itself if this process stands still.
const HELD_SECONDS: u64 = 2;

struct Session<'a> {
    login: &'a Login,
    server: PgConnection,
    /// Of the WAL, with the point in it.
    file: String,
}

impl Session<'_> {
    /// The text in the last row that these statements give.
    async fn run(&mut self, action: &'static str, statements: String) -> Result<String, PostgresError> {
        let rows = sqlx::Executor::fetch_all(&mut self.server, AssertSqlSafe(statements)).await;
        let rows = rows.map_err(|error| named(self.login, action, error))?;
        Ok(rows.last().and_then(|row| row.try_get(0).ok()).unwrap_or_default())
    }

    /// Has the server run `shop-sentinel backup`, which prints nothing or JSON unless it fails.
    async fn sentinel(&mut self, action: &'static str, arguments: String, input: &str) -> Result<Value, PostgresError> {
        let input = base64::Engine::encode(&base64::prelude::BASE64_STANDARD, input);
        let statements = format!(
            "set synchronous_commit = local; set statement_timeout = '90s'; create temporary table told (line text) on commit drop;
             copy told from program 'echo {input} | base64 -d | shop-sentinel backup {arguments} 2>&1 || echo .';
             select coalesce(string_agg(line, ''), 'null') from told"
        );
        let told = self.run(action, statements).await?;
        serde_json::from_str(&told).map_err(|_| PostgresError::Failed {
            host: self.login.host.clone(),
            action,
            cause: told.trim_end_matches('.').into(),
        })
    }
}

/// `logins` are a superuser's, by stanza; the last one announces the point. Returns its name.
pub async fn make(logins: &[(String, Login)]) -> Result<String, PostgresError> {
    let servers = try_join_all(logins.iter().map(|(_, login)| connect(login))).await?;
    let mut sessions = Vec::from_iter(logins.iter().zip(servers).map(|((_, login), server)| Session {
        login,
        server,
        file: String::new(),
    }));
    let name = jiff::Timestamp::now().strftime(POINT_NAME).to_string();
    let marked = tokio::time::timeout(Duration::from_secs(HELD_SECONDS), mark(&mut sessions, &name)).await;
    marked.map_err(|_| PostgresError::Deadline {
        host: "a database".into(),
        action: "creating a restore point",
        seconds: HELD_SECONDS,
    })??;
    let parts = try_join_all(sessions.iter_mut().map(archive)).await?;
    let parts = Value::from_iter(logins.iter().map(|(stanza, _)| stanza).zip(parts));
    if let Some(last) = sessions.last_mut() {
        last.sentinel(
            "announcing a restore point",
            format!("announce {name}"),
            &parts.to_string(),
        )
        .await?;
    }
    Ok(name)
}

/// A database is marked before those that its rows depend on, so that the point has whatever a row refers to. A checkout
/// reserves stock before it writes an order, and a product or an edit is in `catalog` before it has stock or content.
/// The transfer to `analytics` needs no order, because each of its steps shares the lock that [`mark`] holds.
fn turn(database: &str) -> usize {
    match database {
        ORDERS => 0,
        INVENTORY | CONTENT => 1,
        _ => 2,
    }
}

/// While no event is published, and in the order of [`turn`].
async fn mark(sessions: &mut [Session<'_>], name: &str) -> Result<(), PostgresError> {
    let hold = format!(
        "begin; set local lock_timeout = '{HELD_SECONDS}s'; set local idle_in_transaction_session_timeout = '{HELD_SECONDS}s';
         select pg_advisory_xact_lock_shared({});
         do $$ begin if not has_schema_privilege('pg_database_owner', 'public', 'usage') then raise 'it has just moved'; end if; end $$;
         select pg_advisory_xact_lock({RELAY_LOCK})", gate::LOCK
    );
    try_join_all(sessions.iter_mut().map(|it| it.run("holding events", hold.clone()))).await?;
    for current in BTreeSet::from_iter(sessions.iter().map(|it| turn(&it.login.database))) {
        let mut marking = Vec::new();
        for it in sessions.iter_mut().filter(|it| turn(&it.login.database) == current) {
            marking.push(async {
                let mark = format!("select pg_walfile_name(pg_create_restore_point('{name}') - 1)");
                it.run("creating a restore point", mark)
                    .await
                    .map(|file| it.file = file)
            });
        }
        try_join_all(marking).await?;
    }
    // Proves that each lock has lasted.
    try_join_all(
        sessions
            .iter_mut()
            .map(|it| it.run("releasing events", "commit".into())),
    )
    .await
    .map(drop)
}

async fn archive(session: &mut Session<'_>) -> Result<Value, PostgresError> {
    let action = "archiving a restore point";
    // This commit waits for the standby, so it never ends on a primary that has been replaced.
    session
        .run(action, "select pg_logical_emit_message(true, 'point', '')".into())
        .await?;
    session.run(action, "select pg_switch_wal()".into()).await?;
    let file = String::from_iter(session.file.chars().filter(char::is_ascii_hexdigit));
    session.sentinel(action, format!("confirm {file}"), "").await
}

/// Also while the volume is nearly full: the order may make room.
pub(super) async fn order(login: &Login, order: &str) -> Result<(), PostgresError> {
    let (action, server, file) = ("requesting a restore", connect(login).await?, String::new());
    let mut session = Session { login, server, file };
    session
        .run(action, "set default_transaction_read_only = off".into())
        .await?;
    let order = order.replace(|it: char| !it.is_ascii_alphanumeric(), " ");
    session.sentinel(action, format!("order {order}"), "").await.map(drop)
}

/// `None` where no agent runs.
pub(super) async fn report(server: &mut PgConnection) -> Option<Box<Report>> {
    let text = sqlx::query_scalar::<_, Option<String>>("select pg_read_file('/tmp/backup-report', 0, 10000, true)");
    serde_json::from_str(&text.fetch_one(server).await.ok()??).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use shop_contract::database::{CATALOG, PAYMENTS};

    #[test]
    fn a_database_is_marked_before_those_that_it_depends_on() {
        for (earlier, later) in [
            (ORDERS, INVENTORY),
            (ORDERS, PAYMENTS),
            (INVENTORY, CATALOG),
            (CONTENT, CATALOG),
        ] {
            assert!(turn(earlier) < turn(later), "{earlier}, {later}");
        }
    }
}
