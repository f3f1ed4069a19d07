//! The console of the PgBouncer beside it, which lets its own user in without a password.

use super::route::Route;
use crate::variable;
use anyhow::{Context, Result};
use sqlx::postgres::{PgConnectOptions, PgRow, PgSslMode};
use sqlx::{AssertSqlSafe, ConnectOptions, PgConnection, Row};
use std::net::IpAddr;
use std::time::{Duration, Instant};
use tokio::time::timeout;

/// Less than what the container gives a sentinel that hangs. A busy PgBouncer is slow, and beginning anew is slower.
const DEADLINE: Duration = Duration::from_secs(4);
/// `PAUSE` takes effect at once, and answers when the last transaction has ended.
const PAUSE_ANSWER: Duration = Duration::from_millis(50);
/// A primary has all clients held back for two seconds at most before it stops.
const FORGOTTEN_PAUSE: Duration = Duration::from_secs(3);
/// For transactions on a former primary that still writes. Its successor's promotion takes about as long.
const GRACE: Duration = Duration::from_millis(300);
/// For those that came through the Service, which may have led to the successor.
const SERVICE_GRACE: Duration = Duration::from_secs(2);
const STATE_INTERVAL: Duration = Duration::from_secs(1);
/// The settings that differ when PgBouncer connects to a member's address. No certificate names an address. Connections
/// need not expire soon, because a change of the address closes them, and each new one costs a login and cold caches.
const BY_ADDRESS: [(&str, &str); 2] = [
    ("server_tls_sslmode = verify-full", "server_tls_sslmode = verify-ca"),
    ("server_lifetime = 60\n", "server_lifetime = 600\n"),
];

pub struct Console {
    login: PgConnectOptions,
    connection: Option<PgConnection>,
    /// The file that leads to the Service, and the one that PgBouncer reads.
    base: String,
    file: String,
    database: String,
    port: u16,
    /// None while it is not certain.
    route: Option<Route>,
    /// The last member that clients were sent to.
    member: Option<IpAddr>,
    /// When the transactions that are left on a former one count as stuck.
    stuck: Option<Instant>,
    may_hold: bool,
    /// Whether PgBouncer was found paused although the primary is available.
    is_paused: bool,
    /// When its state was last asked for, and when it was last known that no pause is forgotten.
    asked: Instant,
    in_order: Instant,
}

impl Console {
    /// `port` is that of the members.
    pub fn new(port: u16) -> Result<Self> {
        let login = PgConnectOptions::new_without_pgpass()
            .socket("/tmp")
            .port(variable("PGPORT")?.parse()?)
            .username("pgbouncer")
            .database("pgbouncer")
            .ssl_mode(PgSslMode::Disable)
            .extra_float_digits(None);
        Ok(Self {
            login,
            connection: None,
            base: variable("BASE_FILE")?,
            file: variable("ROUTE_FILE")?,
            database: variable("ROLE")?,
            port,
            route: Some(Route::Service),
            member: None,
            stuck: None,
            may_hold: false,
            is_paused: false,
            asked: Instant::now(),
            in_order: Instant::now(),
        })
    }

    /// Whether [`Self::ensure`] has unfinished work and must be called again soon.
    pub fn is_busy(&self) -> bool {
        self.route.is_none() || self.stuck.is_some() || self.is_paused
    }

    /// `serves`: the primary has just written.
    pub async fn ensure(&mut self, route: Route, serves: bool) -> Result<()> {
        if !serves || self.route != Some(route) || !matches!(route, Route::Member(_)) {
            (self.in_order, self.is_paused) = (Instant::now(), false);
        }
        if self.route == Some(route) {
            timeout(DEADLINE, self.end_stuck())
                .await
                .context("it does not answer")??;
            if self.asked.elapsed() < STATE_INTERVAL || !matches!(route, Route::Member(_)) {
                return Ok(());
            }
            let done = timeout(DEADLINE, self.end_forgotten_pause()).await;
            // From now: however slow PgBouncer is, there is time to look at the primary.
            self.asked = Instant::now();
            return done.context("it does not answer")?;
        }
        let before = self.route.take();
        let done = timeout(DEADLINE, self.change(before, route, serves)).await;
        done.context("it does not answer")??;
        self.route = Some(route);
        Ok(())
    }

    async fn change(&mut self, before: Option<Route>, route: Route, serves: bool) -> Result<()> {
        match route {
            Route::Hold => {
                log!("INFO", "the primary has stopped, or cannot commit: pausing clients");
                self.pause().await
            }
            Route::HoldFor(address) => {
                log!("INFO", "{address} has the leader lock: pausing clients");
                self.pause().await?;
                self.lead_to(address, GRACE * u32::from(serves)).await
            }
            Route::Member(address) => {
                if before != Some(Route::HoldFor(address)) {
                    self.lead_to(address, SERVICE_GRACE * u32::from(before == Some(Route::Service)))
                        .await?;
                }
                self.resume().await?;
                log!("INFO", "connecting to {address}; resuming clients");
                Ok(())
            }
            Route::Service => {
                log!(
                    "WARNING",
                    "no member is known to accept writes: connecting to the Service"
                );
                self.reload(std::fs::read_to_string(&self.base)?).await?;
                self.resume().await
            }
        }
    }

    async fn pause(&mut self) -> Result<()> {
        self.may_hold = true;
        // The short wait must not go by before the command is sent.
        if self.connection.is_none() {
            self.connection = Some(self.login.connect().await?);
        }
        timeout(PAUSE_ANSWER, self.toggle("PAUSE")).await.unwrap_or(Ok(()))
    }

    async fn resume(&mut self) -> Result<()> {
        if self.may_hold {
            self.toggle("RESUME").await?;
            self.may_hold = false;
        }
        Ok(())
    }

    async fn lead_to(&mut self, address: IpAddr, grace: Duration) -> Result<()> {
        let base = std::fs::read_to_string(&self.base)?;
        let settings = by_address(&base, &self.database, address, self.port)?;
        self.reload(settings).await?;
        if self.member.is_some_and(|before| before != address) {
            // A primary that stops in order has the pooler paused itself.
            self.may_hold = true;
            self.stuck = Some(Instant::now() + grace);
        }
        self.member = Some(address);
        self.end_stuck().await
    }

    async fn reload(&mut self, settings: String) -> Result<()> {
        let new = format!("{}.new", self.file);
        std::fs::write(&new, settings).and_then(|()| std::fs::rename(&new, &self.file))?;
        self.tell("RELOAD").await?;
        Ok(())
    }

    /// A former primary may have had the pooler paused after its successor had it resumed, and nobody else would end that.
    /// The pause of one database is a person's, and stays.
    async fn end_forgotten_pause(&mut self) -> Result<()> {
        let state = self.tell("SHOW STATE").await?;
        self.is_paused = state
            .iter()
            .any(|row| (text(row, "key"), text(row, "value")) == ("paused", "yes"));
        if !self.is_paused {
            self.in_order = Instant::now();
        } else if self.in_order.elapsed() > FORGOTTEN_PAUSE {
            log!(
                "WARNING",
                "clients are paused although the primary is available: resuming them"
            );
            self.toggle("RESUME").await?;
        }
        Ok(())
    }

    /// Clients that wait for a server of the former route would do so until a timeout, and keep its place in the pool.
    async fn end_stuck(&mut self) -> Result<()> {
        if self.stuck.is_none_or(|stuck| Instant::now() < stuck) {
            return Ok(());
        }
        let servers = self.tell("SHOW SERVERS").await?;
        let former = servers.iter().filter(|server| text(server, "close_needed") == "1");
        let links: Vec<&str> = former.map(|server| text(server, "link")).collect();
        let mut clients = self.tell("SHOW CLIENTS").await?;
        clients.retain(|client| links.contains(&text(client, "ptr")));
        for client in &clients {
            self.toggle(&format!("KILL_CLIENT {}", text(client, "id"))).await?;
        }
        self.stuck = None;
        log!("INFO", "terminated {} transactions on an old primary", clients.len());
        Ok(())
    }

    /// A command that is refused when things are so already.
    async fn toggle(&mut self, command: &str) -> Result<()> {
        match self.tell(command).await {
            Ok(_) | Err(sqlx::Error::Database(_)) => Ok(()),
            Err(error) => Err(error.into()),
        }
    }

    /// Only a connection that has answered is kept.
    async fn tell(&mut self, command: &str) -> sqlx::Result<Vec<PgRow>> {
        let mut connection = match self.connection.take() {
            Some(connection) => connection,
            None => self.login.connect().await?,
        };
        let rows = sqlx::raw_sql(AssertSqlSafe(command)).fetch_all(&mut connection).await;
        if matches!(rows, Ok(_) | Err(sqlx::Error::Database(_))) {
            self.connection = Some(connection);
        }
        rows
    }
}

/// The settings in `base`, changed so that they lead to one member.
fn by_address(base: &str, database: &str, address: IpAddr, port: u16) -> Result<String> {
    let rest = base.lines().find_map(|line| Some(line.split_once(" dbname=")?.1));
    let rest = rest.context("its settings name no database")?;
    // A second section `[pgbouncer]` would reset the first.
    let mut settings = format!("{base}[databases]\n{database} = host={address} port={port} dbname={rest}\n");
    for (from, to) in BY_ADDRESS {
        settings = settings.replace(from, to);
    }
    Ok(settings)
}

/// The answer to a simple query is text, whatever the column's type.
fn text<'a>(row: &'a PgRow, column: &str) -> &'a str {
    row.try_get_unchecked(column).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn connections_to_an_address_skip_the_host_name_check_and_live_longer() {
        let start = "[databases]\norders = host=service port=5432 dbname=orders\n[pgbouncer]\n";
        let base = format!("{start}server_lifetime = 60\nserver_tls_sslmode = verify-full\n");
        let expected = format!(
            "{start}server_lifetime = 600\nserver_tls_sslmode = verify-ca\n\
             [databases]\norders = host=10.0.0.1 port=5434 dbname=orders\n"
        );
        let address = IpAddr::from([10, 0, 0, 1]);
        assert_eq!(by_address(&base, "orders", address, 5434).unwrap(), expected);
    }
}
