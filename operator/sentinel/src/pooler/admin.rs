//! Runs commands in a PgBouncer's admin console with `psql`, as the user that may pause and stop it.

use crate::variable;
use anyhow::Result;
use std::path::PathBuf;
use std::process::Stdio;
use std::time::Duration;
use tokio::process::Command;

#[derive(Clone)]
pub struct Admin {
    pub psql: PathBuf,
    /// The user's name without the suffix that alternates when passwords are rotated.
    pub user: String,
    pub passwords: PathBuf,
}

/// The connection failed or the time ran out. The log has the reason.
#[derive(Debug)]
pub struct Unreachable;

pub struct Reply {
    pub output: String,
    /// Whether PgBouncer accepted the last command.
    pub is_accepted: bool,
}

impl Admin {
    pub fn new(user: String) -> Result<Self> {
        Ok(Self {
            psql: "psql".into(),
            user,
            passwords: variable("PASSWORDS")?.into(),
        })
    }

    /// Logs in with the password of this moment.
    pub fn psql(&self, commands: &[&str]) -> Result<Command, Unreachable> {
        let read = |key: &str| match std::fs::read_to_string(self.passwords.join(key)) {
            Ok(text) => Ok(text.trim_end_matches('\n').to_owned()),
            Err(error) => Err(unreachable(&format!("cannot read {key}: {error}"))),
        };
        let user = format!("{}{}", self.user, read("login-suffix")?);
        let mut psql = Command::new(&self.psql);
        psql.args(["--no-psqlrc", "--dbname", "pgbouncer", "--username", &user]);
        psql.args(commands.iter().flat_map(|command| ["--command", command]));
        psql.env("PGPASSWORD", read("postgres-pooler")?);
        Ok(psql)
    }

    pub async fn run(mut psql: Command, limit: Duration) -> Result<Reply, Unreachable> {
        let child = psql
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .kill_on_drop(true)
            .spawn();
        let ended = tokio::time::timeout(limit, async { child?.wait_with_output().await }).await;
        let ended = ended.map_err(|_| unreachable(&format!("no answer within {limit:?}")))?;
        let ended = ended.map_err(|error| unreachable(&format!("cannot run psql: {error}")))?;
        match ended.status.code() {
            Some(code @ (0 | 1)) => Ok(Reply {
                output: String::from_utf8_lossy(&ended.stdout).into_owned(),
                is_accepted: code == 0,
            }),
            // psql has printed the reason.
            _ => Err(Unreachable),
        }
    }
}

fn unreachable(reason: &str) -> Unreachable {
    log!("INFO", "PgBouncer's admin console: {reason}");
    Unreachable
}
