//! A Postgres on loopback (the newest Debian has installed), without fsync, with one superuser.
//!
//! `shared()` is one server for all tests of a binary; `fresh_database()` gives each test its own empty database.

use crate::guard::{Guard, Server};
use crate::place;
use crate::wait::{STARTS, until_ready};
use anyhow::{Context, Result, bail, ensure};
use sqlx::{AssertSqlSafe, Connection, PgConnection};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
use tokio::sync::OnceCell;

const DEADLINE: Duration = Duration::from_secs(60);
const SUPERUSER: &str = "postgres";
/// Words: data folder, password file, settings. Both in the guard's hands, so that neither outlives the test.
const INITIALISE_AND_SERVE: &str = r#"
data=$1 password=$2; shift 2
"$PROGRAMS/initdb" --pgdata "$data" --pwfile "$password" --username "$SUPERUSER" --auth-host scram-sha-256 --auth-local trust \
    --encoding UTF8 --locale C.UTF-8 --no-sync --no-instructions $INITDB_OPTIONS &&
exec "$PROGRAMS/postgres" -D "$data" -k "$data" "$@"
"#;
/// The same words. The standby streams through a slot, and can therefore synchronize its primary's logical slots.
const CLONE_AND_SERVE: &str = r#"
data=$1; shift 2
"$PROGRAMS/pg_basebackup" --pgdata "$data" --dbname "$PRIMARY" --write-recovery-conf --create-slot --slot standby \
    --checkpoint fast --no-sync &&
exec "$PROGRAMS/postgres" -D "$data" -k "$data" -c hot_standby_feedback=on "$@"
"#;
/// As in a shop, where it makes a shutdown begin a new WAL segment.
const ARCHIVING: [&str; 4] = ["-c", "archive_mode=on", "-c", "archive_command=true"];
static SHARED: OnceCell<Postgres> = OnceCell::const_new();

pub struct Postgres {
    host: String,
    port: u16,
    password: String,
    version: u32,
    _guard: Guard,
}

impl Postgres {
    /// The one server of this test binary, started by whoever asks first.
    pub async fn shared() -> Result<&'static Self> {
        SHARED.get_or_try_init(Self::start).await
    }

    /// A server of its own, which ends with the value.
    pub async fn start() -> Result<Self> {
        Self::start_with(None, &[]).await
    }

    /// The same, with WAL archiving turned on.
    pub async fn start_archiving() -> Result<Self> {
        Self::start_with(None, &ARCHIVING).await
    }

    /// The same, with the module `pg_stat_statements` loaded. It also counts the planning of statements.
    pub async fn start_with_statement_statistics() -> Result<Self> {
        let settings = [
            "shared_preload_libraries=pg_stat_statements",
            "pg_stat_statements.track_planning=on",
        ];
        Self::start_with(None, &settings.map(|it| ["-c", it]).concat()).await
    }

    /// A streaming standby of this server. There can be only one.
    pub async fn standby(&self) -> Result<Self> {
        Self::start_with(Some(self), &ARCHIVING).await
    }

    /// A fast shutdown, which sends all WAL to the standby, or an immediate one, which is like a crash.
    pub async fn shut_down(&self, is_clean: bool) -> Result<()> {
        self._guard.signal_server(if is_clean { "INT" } else { "QUIT" })?;
        let begun = Instant::now();
        while self._guard.ended().is_none() {
            ensure!(
                begun.elapsed() < DEADLINE,
                "Postgres does not stop:\n{}",
                self._guard.log()
            );
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        Ok(())
    }

    async fn start_with(primary: Option<&Self>, options: &[&str]) -> Result<Self> {
        let mut last = None;
        for _ in 0..STARTS {
            match Self::start_once(primary, options).await {
                Ok(server) => return Ok(server),
                Err(error) => last = Some(error),
            }
        }
        Err(last.expect("a start was tried")).with_context(|| format!("Postgres did not start in {STARTS} tries"))
    }

    pub fn host(&self) -> &str {
        &self.host
    }

    pub fn port(&self) -> u16 {
        self.port
    }

    /// The major version, such as 17.
    pub fn version(&self) -> u32 {
        self.version
    }

    pub fn superuser(&self) -> &'static str {
        SUPERUSER
    }

    pub fn password(&self) -> &str {
        &self.password
    }

    /// Address of a database as the superuser.
    pub fn url(&self, database: &str) -> String {
        format!(
            "postgres://{SUPERUSER}:{}@{}:{}/{database}?sslmode=disable",
            self.password, self.host, self.port
        )
    }

    /// Makes an empty database and returns its address as the superuser.
    pub async fn fresh_database(&self) -> Result<String> {
        let name = format!("test_{:016x}", place::random());
        let work = async {
            let mut connection = PgConnection::connect(&self.url("postgres")).await?;
            // The name is hexadecimal digits; template0 is never in use, so that tests can do this side by side.
            let statement = AssertSqlSafe(format!("create database {name} template template0"));
            sqlx::query(statement).execute(&mut connection).await?;
            connection.close().await
        };
        match tokio::time::timeout(DEADLINE, work).await {
            Ok(done) => done.with_context(|| format!("cannot make database {name} on {}:{}", self.host, self.port))?,
            Err(_) => bail!("making database {name} took longer than {} s", DEADLINE.as_secs()),
        }
        Ok(self.url(&name))
    }

    async fn start_once(primary: Option<&Self>, options: &[&str]) -> Result<Self> {
        let (version, programs) = newest()?;
        let account = place::account("postgres")?;
        let (ip, password) = (
            place::address(),
            primary.map_or_else(place::password, |it| it.password.clone()),
        );
        let script = primary.map_or(INITIALISE_AND_SERVE, |_| CLONE_AND_SERVE);
        let port = place::free_ports(ip, 1)?[0];
        let folder = place::folder("postgres", account)?;
        let password_file = folder.path().join("password");
        place::write(&password_file, &password, account)?;
        let data = folder.path().join("data").display().to_string();
        let server = Server {
            program: Path::new("/bin/sh"),
            arguments: [
                vec!["-c".to_owned(), script.to_owned(), "start".to_owned()],
                vec![data, password_file.display().to_string()],
                settings(&ip.to_string(), port),
                options.iter().map(ToString::to_string).collect(),
            ]
            .concat(),
            environment: vec![
                ("PROGRAMS", programs.display().to_string()),
                ("SUPERUSER", SUPERUSER.to_owned()),
                ("PRIMARY", primary.map(|it| it.url("postgres")).unwrap_or_default()),
                ("INITDB_OPTIONS", initdb_options(version).to_owned()),
            ],
            account,
            stop_signal: "QUIT",
        };
        let guard = Guard::start(folder, &server)?;
        let server = Self {
            host: ip.to_string(),
            port,
            password,
            version,
            _guard: guard,
        };
        let url = server.url("postgres");
        until_ready("Postgres", &server._guard, DEADLINE, async || {
            let mut connection = PgConnection::connect(&url).await?;
            sqlx::query("select 1").execute(&mut connection).await?;
            Ok(connection.close().await?)
        })
        .await?;
        Ok(server)
    }
}

/// The newest major version under Debian's folder, and the folder of its binaries.
fn newest() -> Result<(u32, PathBuf)> {
    const BASE: &str = "/usr/lib/postgresql";
    let base = crate::shipped::outside(BASE);
    let versions = std::fs::read_dir(&base).into_iter().flatten().flatten();
    let newest = versions
        .filter_map(|entry| {
            Some((
                entry.file_name().to_str()?.parse::<u32>().ok()?,
                entry.path().join("bin"),
            ))
        })
        .filter(|(_, programs)| programs.join("initdb").is_file() && programs.join("postgres").is_file())
        .max();
    newest
        .map(|(version, _)| (version, PathBuf::from(format!("{BASE}/{version}/bin"))))
        .with_context(|| {
            format!(
                "no Postgres server under {}: install the Debian package postgresql",
                base.display()
            )
        })
}

/// By default, every login costs the client 4,096 rounds of hashing. PostgreSQL 16 made the number configurable.
fn initdb_options(version: u32) -> &'static str {
    if version >= 16 { "-c scram_iterations=1" } else { "" }
}

/// Durability is off: a test's data need not survive a power cut.
fn settings(ip: &str, port: u16) -> Vec<String> {
    let port = port.to_string();
    let settings = [
        ("listen_addresses", ip),
        ("port", &port),
        ("wal_level", "logical"),
        ("max_logical_replication_workers", "6"),
        ("wal_retrieve_retry_interval", "100ms"),
        ("fsync", "off"),
        ("full_page_writes", "off"),
        ("synchronous_commit", "off"),
        ("max_connections", "500"),
        ("shared_buffers", "32MB"),
        ("dynamic_shared_memory_type", "mmap"),
        ("logging_collector", "off"),
        // The operator disables JIT compilation too.
        ("jit", "off"),
    ];
    settings
        .iter()
        .flat_map(|(key, value)| ["-c".to_owned(), format!("{key}={value}")])
        .collect()
}
