//! The PostgreSQL beside it, through its socket.

use super::postmaster::Postmaster;
use crate::variable;
use crate::vote::{HAS_LOCK, POSTMASTER_HANGS, Vote};
use anyhow::Result;
use sqlx::postgres::{PgConnectOptions, PgSslMode};
use sqlx::{ConnectOptions, Executor, PgConnection};
use std::time::{Duration, Instant};
use tokio::time::timeout;

const NAME: &str = "shop-sentinel";
const SOCKETS: &str = "/run/postgresql";
const DEADLINE: Duration = Duration::from_secs(2);
/// By a standby: as long as Patroni's lock lasts if it is not renewed.
const ANNOUNCED_FOR: Duration = Duration::from_secs(20);

/// A vote counts for a second, two probes, and once for each pod. All times are this server's. The statistics come from
/// functions, because the joins in the views cost more than the rest of the statement.
const LOOK: &str = "select case when not pg_is_in_recovery() then (pg_current_wal_flush_lsn() - '0/0')::int8 end,
    current_setting('synchronous_standby_names') <> '',
    coalesce(receiver.status = 'streaming', false), current_setting('primary_conninfo') <> '',
    (case when pg_is_in_recovery() then pg_last_wal_receive_lsn() else sender.flush_lsn end - '0/0')::int8,
    receiver.received_tli, (pg_last_wal_receive_lsn() - pg_last_wal_replay_lsn())::int8,
    array(select distinct on (client_addr) application_name from pg_stat_get_activity(null)
        where application_name like 'sentinel %' and usesysid = (select to_regrole('monitor'))
            and query_start between now() - interval '1 s' and now() + interval '1 s'
        order by client_addr, query_start desc),
    case when pg_is_in_recovery() then receiver.pid else sender.pid end,
    date_part('epoch', now() - case when pg_is_in_recovery() then receiver.last_msg_receipt_time
        when sender.flush_lsn < pg_current_wal_flush_lsn()
        then (select min(query_start) from pg_stat_get_activity(null) where wait_event = 'SyncRep') end)
    from pg_stat_get_wal_receiver() as receiver,
        (select max(flush_lsn) as flush_lsn, max(pid) as pid from pg_stat_get_wal_senders() where sync_state = 'sync') as sender";

pub struct Seen {
    pub role: Role,
    /// How far the standby has got in the WAL: this one, or the synchronous one of this primary if it is connected.
    pub position: Option<i64>,
    /// How long ago replication was last known to work. On a standby, this is the age of the last message from the primary.
    /// On a primary, it is the age of the oldest statement that waits for the standby.
    pub age: Duration,
    /// The process ID of the WAL receiver, or of the WAL sender that serves the synchronous standby.
    pub process: Option<i32>,
    /// Of the WAL that a standby is receiving.
    pub timeline: Option<u32>,
    /// Bytes of WAL that a standby has to replay before it can take writes.
    pub backlog: i64,
    /// Of the poolers that reach this member.
    pub votes: Vec<Vote>,
}

#[derive(Clone, Copy)]
pub enum Role {
    /// `waits`: its commits do, for a standby.
    Primary { waits: bool, flushed: i64 },
    /// `follows`: its Patroni knows where the primary is.
    Standby { is_streaming: bool, follows: bool },
}

pub struct Server {
    login: PgConnectOptions,
    connection: Option<PgConnection>,
    announced: Option<Instant>,
    pub postmaster: Postmaster,
    pub has_announced_hang: bool,
}

impl Server {
    pub fn new() -> Result<Self> {
        let login = PgConnectOptions::new_without_pgpass()
            .socket(SOCKETS)
            .port(variable("PGPORT")?.parse()?)
            .username("postgres")
            .database("postgres")
            .ssl_mode(PgSslMode::Disable)
            .application_name(NAME);
        Ok(Self {
            postmaster: Postmaster::new(format!("{SOCKETS}/.s.PGSQL.{}", login.get_port()).into()),
            has_announced_hang: false,
            login,
            connection: None,
            announced: None,
        })
    }

    pub async fn look(&mut self) -> Result<Seen> {
        type Row = (
            Option<i64>,
            bool,
            bool,
            bool,
            Option<i64>,
            Option<i32>,
            Option<i64>,
            Vec<String>,
            Option<i32>,
            Option<f64>,
        );
        let row: Row = self
            .ask(async |server| sqlx::query_as(LOOK).fetch_one(server).await)
            .await?;
        let (flushed, waits, is_streaming, follows, position, timeline, backlog, votes, process, age) = row;
        if flushed.is_none() && self.announced.is_some_and(|at| at.elapsed() > ANNOUNCED_FOR) {
            self.connection = None;
        }
        Ok(Seen {
            role: flushed.map_or(Role::Standby { is_streaming, follows }, |flushed| Role::Primary {
                waits,
                flushed,
            }),
            position,
            age: Duration::try_from_secs_f64(age.unwrap_or(0.0)).unwrap_or_default(),
            process,
            timeline: timeline.map(i32::cast_unsigned),
            backlog: backlog.unwrap_or(0),
            votes: votes.iter().filter_map(|text| Vote::parse(text)).collect(),
        })
    }

    /// While the postmaster hangs the poolers do not count their writes.
    pub async fn announce_hang(&mut self, hangs: bool) -> Result<()> {
        if hangs != self.has_announced_hang {
            self.announce(if hangs { POSTMASTER_HANGS } else { NAME }).await?;
            (self.announced, self.has_announced_hang) = (None, hangs);
            if hangs {
                log!("WARNING", "the postmaster is not accepting connections");
            }
        }
        Ok(())
    }

    /// Commits go on waiting: only Patroni ends that, after it has recorded that this standby may not take over.
    pub async fn disconnect_standby(&mut self) -> Result<()> {
        let statement = "select pg_terminate_backend(pid, 200) from pg_stat_replication where sync_state = 'sync'";
        self.ask(async |server| server.execute(statement).await.map(drop)).await
    }

    pub async fn announce_lock(&mut self) -> Result<()> {
        self.announce(HAS_LOCK).await?;
        self.announced = Some(Instant::now());
        Ok(())
    }

    pub fn has_announced_something(&self) -> bool {
        self.announced.is_some() || self.has_announced_hang
    }

    /// Tells the poolers, until it tells something else or the connection ends.
    async fn announce(&mut self, words: &'static str) -> Result<()> {
        let statement = sqlx::query("select set_config('application_name', $1, false)").bind(words);
        self.ask(async |server| server.execute(statement).await.map(drop)).await
    }

    /// Only a connection that has answered is kept.
    async fn ask<T>(&mut self, ask: impl AsyncFnOnce(&mut PgConnection) -> sqlx::Result<T>) -> Result<T> {
        let asking = async {
            let mut connection = match self.connection.take() {
                Some(connection) => connection,
                None => {
                    (self.announced, self.has_announced_hang) = (None, false);
                    self.login.connect().await?
                }
            };
            let answer = ask(&mut connection).await?;
            self.connection = Some(connection);
            Ok(answer)
        };
        timeout(DEADLINE, asking).await?
    }
}
