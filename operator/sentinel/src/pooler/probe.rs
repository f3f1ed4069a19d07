//! One member, asked again and again over one connection. A primary has to write to its disk for each answer.

use super::News;
use super::postmaster::Postmaster;
use super::route::Route;
use crate::vote::{HAS_LOCK, POSTMASTER_HANGS, PROBE_INTERVAL, Vote};
use crate::{AUTHORITIES, CERTIFICATE, KEY, Once, beat, certificate_folder, password};
use sqlx::postgres::{PgConnectOptions, PgSslMode};
use sqlx::{ConnectOptions, Connection, PgConnection};
use std::collections::BTreeSet;
use std::io::ErrorKind;
use std::net::IpAddr;
use std::time::{Duration, Instant};
use tokio::net::TcpStream;
use tokio::sync::{mpsc, watch};
use tokio::time::{sleep, timeout};

/// Between two questions while a successor is looked for.
const URGENT: Duration = Duration::from_millis(25);
/// The interval between two probes of a primary that cannot be used yet.
const RETRY: Duration = Duration::from_millis(100);
/// Between two attempts to connect while a successor is looked for.
const URGENT_CONNECT: Duration = Duration::from_millis(100);
/// An outage of this length is no failover.
const URGENT_FOR: Duration = Duration::from_secs(30);
/// Then it begins anew. To the router this time is silence like any other.
const PATIENCE: Duration = Duration::from_secs(5);
/// The same for a standby, which may have been promoted behind a short cut: the kernel's next retransmission comes after 6 s.
const STANDBY_PATIENCE: Duration = Duration::from_secs(3);
/// Between two attempts to reach a member that was silent. The kernel would repeat one after a second at the earliest.
const KNOCK: Duration = Duration::from_millis(200);

/// The message is a record in the WAL that is flushed: it needs no table and no transaction id, and waits for no standby.
/// With NULL for `$2` nothing is written. The statistics come from functions, because the joins in the views cost more than
/// the rest of the statement. A WAL sender that serves the other region is connected to the link, which is no member.
const PROBE: &str = "select case when not pg_is_in_recovery()
        then left(pg_walfile_name(pg_logical_emit_message(false, 'sentinel', '', $2)), 8) end,
    coalesce(array_agg(application_name)
        filter (where usesysid = 'postgres'::regrole and application_name like 'shop-sentinel%'), '{}'),
    coalesce(array_agg(host(client_addr))
        filter (where backend_type = 'walsender' and client_addr is not null and application_name not like 'region %'), '{}'),
    case when current_setting('synchronous_standby_names') <> '' and pg_has_role('pg_read_all_stats', 'usage')
        then (select coalesce(max(flush_lsn) - '0/0', 0)::int8 from pg_stat_get_wal_senders() where sync_state <> 'async') end,
    set_config('application_name', $1, false)
    from pg_stat_get_activity(null)";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    /// It has written.
    Primary {
        timeline: u32,
        /// Its sentinel says so. Without a sentinel it may have it too.
        has_lock: bool,
        /// Its commits wait for a standby, and none has confirmed anything since the last probe.
        is_stranded: bool,
    },
    Standby {
        has_lock: bool,
    },
    /// The connection was ended, or the server is starting or stopping.
    Interrupted,
    /// Nobody listens.
    Closed,
    /// Something that says nothing of its health, such as a wrong password or too many connections.
    Unknown,
}

/// What the router makes of all answers.
#[derive(Clone, Copy, Default)]
pub struct Outlook {
    pub route: Route,
    pub vote: Vote,
}

impl Outlook {
    /// A successor is looked for. Clients are held back before the vote changes.
    pub fn is_urgent(self) -> bool {
        matches!(self.route, Route::Hold | Route::HoldFor(_))
            || (!self.vote.is_calm() && self.vote.overdue < URGENT_FOR)
    }
}

pub async fn run(address: IpAddr, port: u16, mut outlook: watch::Receiver<Outlook>, tell: mpsc::Sender<News>) {
    let (mut kept, mut last, mut refusal) = (Kept::default(), None, Once::default());
    loop {
        let was_primary = matches!(last, Some(Answer::Primary { .. }));
        if last.is_none() {
            reach((address, port)).await;
        }
        let Outlook { route, vote } = *outlook.borrow_and_update();
        // One that writes and is not used yet may be a successor that is about to tell of its lock.
        let pause = match route {
            _ if !was_primary => Duration::ZERO,
            Route::Member(primary) if primary == address => until_next_probe(),
            Route::HoldFor(successor) if successor != address => until_next_probe(),
            _ => RETRY,
        };
        let was_standby = matches!(last, Some(Answer::Standby { .. }));
        // A promotion is a write too, and the checkpoint that follows it keeps the disk busy.
        let asking = ask(&mut kept, (address, port), vote, pause, !was_standby);
        last = match timeout(if was_standby { STANDBY_PATIENCE } else { PATIENCE }, asking).await {
            Ok(Ok((answer, standbys))) => {
                // DNS may name a new member only after it has become the primary.
                if !standbys.is_empty() {
                    let _ = tell.send(News::Members(standbys)).await;
                }
                Some(answer)
            }
            Ok(Err(error)) => {
                let answer = meaning(&error);
                if answer == Some(Answer::Unknown) {
                    refusal.warn(format!("{address} cannot be probed: {error}"));
                }
                answer
            }
            Err(_) => None,
        };
        if let Some(answer) = last {
            let _ = tell.send(News::Answer(address, answer)).await;
        }
        let is_urgent = outlook.borrow().is_urgent();
        match last {
            Some(Answer::Primary { .. }) => refusal.clear(),
            Some(Answer::Standby { has_lock }) if is_urgent || has_lock => sleep(URGENT).await,
            // A vote expires after a second, and a standby may take over although the primary answers.
            Some(Answer::Standby { .. }) => drop(timeout(until_next_probe(), outlook.changed()).await),
            // Each refusal is a line in the server's log.
            Some(Answer::Unknown) => sleep(PATIENCE).await,
            _ if was_primary => {}
            None => sleep(URGENT_CONNECT).await,
            _ if is_urgent => sleep(URGENT_CONNECT).await,
            _ => sleep(PROBE_INTERVAL).await,
        }
    }
}

fn until_next_probe() -> Duration {
    beat::until_next(PROBE_INTERVAL, Duration::ZERO)
}

/// Returns as soon as its kernel answers, or ours says why not. A pooler that comes back from a cut with the former primary
/// sends its clients there until it has found the successor.
async fn reach(at: (IpAddr, u16)) {
    let knocking = async { while timeout(KNOCK, TcpStream::connect(at)).await.is_err() {} };
    // The round trip may be longer than that.
    tokio::select! {
        () = knocking => {}
        _ = timeout(PATIENCE, TcpStream::connect(at)) => {}
    }
}

struct Session {
    connection: PgConnection,
    postmaster: Postmaster,
}

impl Session {
    /// Waits for `pause`, and fails as soon as the server stops.
    async fn rest(&mut self, pause: Duration) -> sqlx::Result<()> {
        let end = Instant::now() + pause;
        while Instant::now() < end {
            if !self.postmaster.keep_watching(Instant::now()).await {
                self.connection.ping().await?;
            }
            let left = end.saturating_duration_since(Instant::now());
            self.postmaster.wait(left).await;
        }
        Ok(())
    }
}

/// From one question to the next.
#[derive(Default)]
struct Kept {
    session: Option<Session>,
    /// How far the standby had got in the WAL, if it waits for one.
    confirmed: Option<i64>,
}

/// With the standbys that follow it. Only a connection that has answered is kept.
async fn ask(
    kept: &mut Kept,
    at: (IpAddr, u16),
    vote: Vote,
    pause: Duration,
    flushes: bool,
) -> sqlx::Result<(Answer, BTreeSet<IpAddr>)> {
    let mut session = match kept.session.take() {
        Some(session) => session,
        None => Session {
            connection: login(at)?.connect().await?,
            postmaster: Postmaster::new(at),
        },
    };
    session.rest(pause).await?;
    let mut writes = true;
    let (timeline, has_lock, standbys, confirmed) = loop {
        let probe = sqlx::query_as(PROBE).bind(vote.text()).bind(writes.then_some(flushes));
        let (timeline, said, standbys, confirmed): (Option<String>, Vec<String>, Vec<String>, Option<i64>) =
            probe.fetch_one(&mut session.connection).await?;
        let says = |words| said.iter().any(|name| name == words);
        if writes && !says(POSTMASTER_HANGS) {
            break (timeline, says(HAS_LOCK), standbys, confirmed);
        }
        // The standby would take them for a sign of life.
        writes = !says(POSTMASTER_HANGS);
        sleep(RETRY).await;
    };
    // It falls when the primary gives up the connection to its standby.
    let is_stranded = confirmed.is_some() && confirmed <= kept.confirmed;
    (kept.session, kept.confirmed) = (Some(session), confirmed);
    let timeline = timeline.and_then(|digits| u32::from_str_radix(&digits, 16).ok());
    let answer = timeline.map_or(Answer::Standby { has_lock }, |timeline| Answer::Primary {
        timeline,
        has_lock,
        is_stranded,
    });
    Ok((answer, standbys.iter().filter_map(|text| text.parse().ok()).collect()))
}

fn login((address, port): (IpAddr, u16)) -> sqlx::Result<PgConnectOptions> {
    let password = password("postgres-monitor").map_err(|error| sqlx::Error::Configuration(error.into()))?;
    let options = PgConnectOptions::new_without_pgpass()
        .host(&address.to_string())
        .port(port)
        .username("monitor")
        .password(&password)
        .database("postgres")
        // A limit that somebody set for all sessions must not end a probe.
        .options([("statement_timeout", "0")]);
    Ok(match certificate_folder() {
        None => options.ssl_mode(PgSslMode::Disable),
        Some(folder) => options
            .ssl_mode(PgSslMode::VerifyCa)
            .ssl_root_cert(folder.join(AUTHORITIES))
            .ssl_client_cert(folder.join(CERTIFICATE))
            .ssl_client_key(folder.join(KEY)),
    })
}

/// None: as if it had said nothing.
fn meaning(error: &sqlx::Error) -> Option<Answer> {
    use ErrorKind::{BrokenPipe, ConnectionAborted, ConnectionRefused, ConnectionReset, UnexpectedEof};
    use ErrorKind::{HostUnreachable, NetworkUnreachable, TimedOut};
    match error {
        sqlx::Error::Io(error) => match error.kind() {
            ConnectionRefused => Some(Answer::Closed),
            BrokenPipe | ConnectionAborted | ConnectionReset | UnexpectedEof => Some(Answer::Interrupted),
            HostUnreachable | NetworkUnreachable | TimedOut => None,
            _ => Some(Answer::Unknown),
        },
        // SQLSTATE class 57: operator intervention.
        sqlx::Error::Database(error) if error.code().is_some_and(|code| code.starts_with("57")) => {
            Some(Answer::Interrupted)
        }
        _ => Some(Answer::Unknown),
    }
}
