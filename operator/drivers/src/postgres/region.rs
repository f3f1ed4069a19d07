//! The replication of a shard between two regions, and the mark that ends a region's turn.

use super::connect::named;
use super::{Login, PostgresError, connect};
use shop_plan::datastore::region::{APPLICATION_PREFIX, Leader};
use sqlx::{AssertSqlSafe, Connection};

/// The mark is the comment on the database `postgres`. It is replicated like a row, and needs no table.
const MARK_PREFIX: &str = "shop-operator handover ";

/// A primary reports the WAL that the other region has not flushed, and a standby the WAL that it has heard of and not
/// replayed. A clone is not streaming, although it has a WAL sender, because it replays nothing.
/// A primary takes its timeline from the name of its WAL file, because the control file is behind after a promotion.
const LEADER: &str = "select pg_is_in_recovery(),
    (case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_lsn() end - '0/0')::int8,
    case when pg_is_in_recovery()
        then greatest((pg_control_checkpoint()).timeline_id, (pg_control_recovery()).min_recovery_end_timeline)
        else ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int8 end,
    (select shobj_description(oid, 'pg_database') from pg_database where datname = 'postgres'),
    (case when pg_is_in_recovery()
        then (select greatest(latest_end_lsn - pg_last_wal_replay_lsn(), 0) from pg_stat_wal_receiver where status = 'streaming')
        else (select min(greatest(pg_current_wal_lsn() - flush_lsn, 0)) from pg_stat_replication
            where starts_with(application_name, $1) and state in ('streaming', 'catchup') and replay_lsn is not null)
    end)::int8,
    case when pg_is_in_recovery()
        then to_char(pg_last_xact_replay_timestamp() at time zone 'UTC', 'YYYY-MM-DD\"T\"HH24:MI:SS\"Z\"') end";

/// `login` is a superuser's, to the leader of a shard.
pub async fn read_leader(login: &Login) -> Result<Leader, PostgresError> {
    type Row = (bool, i64, i64, Option<String>, Option<i64>, Option<String>);
    let mut server = connect(login).await?;
    let row = sqlx::query_as(LEADER).bind(APPLICATION_PREFIX).fetch_one(&mut server);
    let (is_in_recovery, position, timeline, comment, lag, last_commit): Row = row
        .await
        .map_err(|error| named(login, "reading its replication", error))?;
    let _ = server.close().await;
    Ok(Leader {
        is_in_recovery,
        position,
        timeline,
        handover: comment.and_then(|it| Some(it.strip_prefix(MARK_PREFIX)?.to_owned())),
        lag_bytes: lag.map(i64::unsigned_abs),
        last_commit: last_commit.filter(|_| lag.is_none()),
    })
}

pub async fn mark_handover(login: &Login, id: &str) -> Result<(), PostgresError> {
    let failed = |error| named(login, "marking the handover", error);
    let mut server = connect(login).await?;
    let quoted = sqlx::query_scalar("select format('comment on database postgres is %L', $1::text)");
    let quoted = quoted.bind(format!("{MARK_PREFIX}{id}")).fetch_one(&mut server);
    let statement: String = quoted.await.map_err(failed)?;
    let marked = sqlx::raw_sql(AssertSqlSafe(statement)).execute(&mut server);
    marked.await.map_err(failed)?;
    let _ = server.close().await;
    Ok(())
}
