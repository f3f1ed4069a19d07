//! One member, asked again and again over one connection. A primary has to write to its disk for each answer.

use super::News;
use crate::vote::{PROBE_INTERVAL, Vote};
use crate::{AUTHORITIES, CERTIFICATE, KEY, Once, certificate_folder, password};
use sqlx::postgres::{PgConnectOptions, PgSslMode};
use sqlx::{ConnectOptions, PgConnection};
use std::io::ErrorKind;
use std::net::IpAddr;
use std::time::Duration;
use tokio::sync::{mpsc, watch};
use tokio::time::{sleep, timeout};

/// Between two questions while a successor is looked for.
const URGENT: Duration = Duration::from_millis(25);
/// The same between two attempts to connect.
const URGENT_CONNECT: Duration = Duration::from_millis(100);
/// An outage of this length is no failover.
const URGENT_FOR: Duration = Duration::from_secs(30);
/// Then it begins anew. To the router this time is silence like any other.
const PATIENCE: Duration = Duration::from_secs(5);

/// The message is a record in the WAL that is flushed: it needs no table and no transaction id, and waits for no standby.
/// The pause is in the server, so that one that stops is noticed at once.
const PROBE: &str = "select case when not pg_is_in_recovery()
        then left(pg_walfile_name(pg_logical_emit_message(false, 'sentinel', '', true)), 8) end,
    set_config('application_name', $1, false) from pg_sleep($2)";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    /// It has written.
    Primary {
        timeline: u32,
    },
    Standby,
    /// The connection was ended, or the server is starting or stopping.
    Interrupted,
    /// Nobody listens.
    Closed,
    /// Something that says nothing of its health, such as a wrong password or too many connections.
    Unknown,
}

pub async fn run(address: IpAddr, port: u16, mut vote: watch::Receiver<Vote>, tell: mpsc::Sender<News>) {
    let (mut connection, mut last, mut refusal) = (None, None, Once::default());
    loop {
        let was_primary = matches!(last, Some(Answer::Primary { .. }));
        let pause = if was_primary { PROBE_INTERVAL } else { Duration::ZERO };
        let text = vote.borrow_and_update().text();
        last = match timeout(PATIENCE, ask(&mut connection, (address, port), &text, pause)).await {
            Ok(Ok(answer)) => Some(answer),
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
        let now = *vote.borrow();
        let is_urgent = !now.is_calm() && now.overdue < URGENT_FOR;
        match last {
            Some(Answer::Primary { .. }) => refusal.clear(),
            Some(Answer::Standby) if is_urgent => sleep(URGENT).await,
            Some(Answer::Standby) => drop(timeout(PROBE_INTERVAL, vote.changed()).await),
            // Each refusal is a line in the server's log.
            Some(Answer::Unknown) => sleep(PATIENCE).await,
            _ if was_primary => {}
            _ if is_urgent => sleep(URGENT_CONNECT).await,
            _ => sleep(PROBE_INTERVAL).await,
        }
    }
}

/// Only a connection that has answered is kept.
async fn ask(kept: &mut Option<PgConnection>, at: (IpAddr, u16), vote: &str, pause: Duration) -> sqlx::Result<Answer> {
    let mut connection = match kept.take() {
        Some(connection) => connection,
        None => login(at)?.connect().await?,
    };
    let probe = sqlx::query_scalar(PROBE).bind(vote).bind(pause.as_secs_f64());
    let timeline: Option<String> = probe.fetch_one(&mut connection).await?;
    *kept = Some(connection);
    let timeline = timeline.and_then(|digits| u32::from_str_radix(&digits, 16).ok());
    Ok(timeline.map_or(Answer::Standby, |timeline| Answer::Primary { timeline }))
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
