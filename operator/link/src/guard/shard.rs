//! The guard's connection to the leader of one shard.

use super::pace::{Pace, Primary};
use super::rules::Leader;

use anyhow::{Context, Result, bail, ensure};
use shop_contract::barrier::{INSTALL, Setting};
use shop_plan::datastore::region::{APPLICATION_PREFIX, SLOT, name_in_other_region};
use sqlx::postgres::PgConnectOptions;
use sqlx::types::Json;
use sqlx::{AssertSqlSafe, ConnectOptions, Connection, PgConnection};
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::time::timeout;

/// All shards are read together, so one that hangs delays the others by this much.
const READ_LIMIT: Duration = Duration::from_secs(2);
/// The commit waits for the local standby.
const WRITE_LIMIT: Duration = Duration::from_secs(3);

const SETTING: &str = "(select obj_description(oid, 'pg_namespace') from pg_namespace where nspname = 'shop_region')";
/// An advisory lock that serializes the link pods' changes of the setting.
const LOCK: i64 = 8_316_019_239_545_168_301;

/// The conditions on the WAL senders are those of [`INSTALL`].
const PRIMARY: &str = "(pg_current_wal_flush_lsn() - '0/0')::int8,
    (select coalesce(json_object_agg(application_name, confirmed), '{}') from (
        select application_name, max(least(flush_lsn, sent_lsn) - '0/0')::int8 as confirmed from pg_stat_replication
        where starts_with(application_name, $1) and flush_lsn is not null and replay_lsn is not null group by 1
    ) as senders)";

/// Only the standby leader uses the other region's slot. Its member name is the `application_name` of its connection.
const COPY: &str = r"select substring(current_setting('primary_conninfo') from 'application_name=(\S+)'),
    (select extract(epoch from now() - last_msg_receipt_time)::float8 from pg_stat_wal_receiver where status = 'streaming')
    where current_setting('primary_slot_name') = $1";

pub struct Shard {
    /// A superuser's, to the shard's own database at whichever member leads.
    options: PgConnectOptions,
    connection: Option<PgConnection>,
    pace: Option<Pace>,
    problem: Option<String>,
}

impl Shard {
    pub fn new(options: PgConnectOptions) -> Self {
        Self {
            // The services own the schema `public`.
            options: options
                .options([("search_path", "pg_catalog")])
                .disable_statement_logging(),
            connection: None,
            pace: None,
            problem: None,
        }
    }

    /// `clock` returns the time of a monotonic clock.
    pub async fn read(&mut self, label: &str, region: &str, clock: impl Fn() -> Duration) -> Leader {
        let read = timeout(READ_LIMIT, self.try_read(region, clock)).await;
        match read.context("no answer in time").flatten() {
            Ok(leader) => {
                self.problem = None;
                leader
            }
            Err(error) => {
                let problem = format!("{error:#}");
                if self.problem.as_ref() != Some(&problem) {
                    tracing::warn!(shard = label, error = problem, "cannot read the leader");
                }
                (self.problem, self.pace) = (Some(problem), None);
                Leader::Unknown
            }
        }
    }

    /// The connection is put back only after a success, so that the next attempt finds the new leader.
    async fn try_read(&mut self, region: &str, clock: impl Fn() -> Duration) -> Result<Leader> {
        let mut server = self.connect().await?;
        let in_recovery = sqlx::query_scalar("select pg_is_in_recovery()").fetch_one(&mut server);
        let leader = if in_recovery.await? {
            self.pace = None;
            read_copy(&mut server, region).await?
        } else {
            let primary = read_primary(&mut server).await?;
            let pace = Pace::after(self.pace.take(), primary, clock());
            Leader::Primary(self.pace.insert(pace).clone())
        };
        self.connection = Some(server);
        Ok(leader)
    }

    async fn connect(&mut self) -> sqlx::Result<PgConnection> {
        match self.connection.take() {
            Some(connection) => Ok(connection),
            None => self.options.connect().await,
        }
    }

    /// Returns whether the setting was written. It is not if another pod has written the same or a newer one.
    pub async fn write(&mut self, setting: &Setting) -> Result<bool> {
        let writing = async {
            let mut server = self.connect().await?;
            let is_written = write_setting(&mut server, setting).await?;
            self.connection = Some(server);
            Ok(is_written)
        };
        timeout(WRITE_LIMIT, writing).await.context("no answer in time")?
    }
}

fn parse(setting: Option<&str>) -> Result<Setting> {
    serde_json::from_str(setting.unwrap_or("{}")).context("the comment on the schema shop_region is not a setting")
}

async fn read_primary(server: &mut PgConnection) -> Result<Primary> {
    let query = sqlx::query_as(AssertSqlSafe(format!("select {SETTING}, {PRIMARY}")));
    let (setting, flushed, Json(confirmed)): (Option<String>, i64, Json<BTreeMap<String, i64>>) =
        query.bind(APPLICATION_PREFIX).fetch_one(server).await?;
    Ok(Primary {
        setting: parse(setting.as_deref())?,
        flushed,
        confirmed,
    })
}

async fn read_copy(server: &mut PgConnection, region: &str) -> Result<Leader> {
    let row: Option<(Option<String>, Option<f64>)> = sqlx::query_as(COPY).bind(SLOT).fetch_optional(server).await?;
    let Some((Some(member), silence)) = row else {
        bail!("it is in recovery, but does not follow the other region");
    };
    Ok(Leader::Copy {
        name: name_in_other_region(region, &member),
        silence: silence.map(|it| Duration::try_from_secs_f64(it).unwrap_or_default()),
    })
}

async fn write_setting(server: &mut PgConnection, setting: &Setting) -> Result<bool> {
    let mut transaction = server.begin_with("begin isolation level read committed").await?;
    let lock = sqlx::query_scalar("select pg_try_advisory_xact_lock($1)").bind(LOCK);
    let is_locked: bool = lock.fetch_one(&mut *transaction).await?;
    ensure!(is_locked, "another change of the setting is in progress");
    let query = format!("select {SETTING}, format('comment on schema shop_region is %L', $1::text)");
    let query = sqlx::query_as(AssertSqlSafe(query)).bind(serde_json::to_string(setting)?);
    let (current, comment): (Option<String>, String) = query.fetch_one(&mut *transaction).await?;
    let is_newer = setting.supersedes(&parse(current.as_deref())?);
    if is_newer {
        let statements = sqlx::raw_sql(AssertSqlSafe(format!(
            "set local client_min_messages = warning; {INSTALL}; {comment}"
        )));
        statements.execute(&mut *transaction).await?;
    }
    transaction.commit().await?;
    Ok(is_newer)
}
