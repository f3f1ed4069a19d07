//! `shop-sentinel supervise HELPERS` runs in the background of a member or a pooler. It keeps the helper processes running,
//! and has the server reload its certificate and passwords. The server remains the container's first process, so a helper
//! that fails never restarts the container.

use crate::instance::patroni_file;
use crate::pooler::{users, watchdog};
use crate::reload::{self, Watcher};
use crate::{certificate_folder, container, name_process, own_binary, signal_server, variable};
use anyhow::{Context, Result};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::thread::{sleep, spawn as spawn_thread};
use std::time::Duration;

/// Passes the contents of the watched files from before the server started.
const LOADED: &str = "LOADED";
/// Changes with every other file of a Secret.
const UPDATED: &str = "updated";

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Helpers {
    Member,
    MemberWithBackup,
    Pooler,
    PoolerWithSentinel,
}

impl Helpers {
    const ALL: [Self; 4] = [
        Self::Member,
        Self::MemberWithBackup,
        Self::Pooler,
        Self::PoolerWithSentinel,
    ];

    fn name(self) -> &'static str {
        match self {
            Self::Member => "member",
            Self::MemberWithBackup => "member-with-backup",
            Self::Pooler => "pooler",
            Self::PoolerWithSentinel => "pooler-with-sentinel",
        }
    }

    fn is_member(self) -> bool {
        matches!(self, Self::Member | Self::MemberWithBackup)
    }

    fn watched_files(self) -> Result<Vec<PathBuf>> {
        let password = if self.is_member() { "postgres-patroni" } else { UPDATED };
        let password = Path::new(&variable("PASSWORDS")?).join(password);
        let certificate = certificate_folder().map(|folder| folder.join(UPDATED));
        Ok(certificate.into_iter().chain([password]).collect())
    }

    fn reload(self) -> Result<()> {
        if self.is_member() {
            patroni_file::update_password()?;
        } else {
            users::write()?;
        }
        signal_server("HUP")
    }
}

/// Starts the supervisor, and replaces this process with `command`.
pub fn launch(helpers: Helpers, command: &[&str]) -> Result<()> {
    spawn(helpers)?;
    exec(command)
}

pub fn spawn(helpers: Helpers) -> Result<()> {
    container::prepare()?;
    let mut supervisor = Command::new(own_binary()?);
    supervisor.args(["supervise", helpers.name()]).stdin(Stdio::null());
    supervisor.env(LOADED, reload::contents(&helpers.watched_files()?));
    supervisor.spawn().map(drop).context("cannot start the supervisor")
}

pub fn exec(command: &[&str]) -> Result<()> {
    let (program, arguments) = command.split_first().context("the command is missing")?;
    Err(Command::new(program).args(arguments).exec()).with_context(|| format!("cannot run {program}"))
}

pub fn run(name: &str) -> Result<()> {
    name_process("shop-supervisor");
    let helpers = Helpers::ALL.into_iter().find(|helpers| helpers.name() == name);
    let helpers = helpers.with_context(|| format!("there are no helpers named {name}"))?;
    let binary = own_binary()?;
    if helpers.is_member() {
        keep_running(helper(&binary, &["member"]), Duration::from_secs(1));
    }
    if helpers == Helpers::MemberWithBackup {
        let agent = helper(Path::new("nice"), &[&binary.to_string_lossy(), "backup", "agent"]);
        keep_running(agent, Duration::from_secs(5));
    }
    if helpers == Helpers::PoolerWithSentinel {
        let (sentinel, heartbeat) = (helper(&binary, &["pooler"]), watchdog::Heartbeat::new()?);
        spawn_thread(move || watchdog::run(sentinel, &heartbeat));
    }
    Watcher::new(helpers.watched_files()?, variable(LOADED)?).run(|| helpers.reload())
}

fn helper(program: &Path, arguments: &[&str]) -> Command {
    let mut command = Command::new(program);
    command.args(arguments).env_remove(LOADED);
    command
}

/// Starts the command again whenever it has exited and `pause` has passed.
fn keep_running(mut command: Command, pause: Duration) {
    spawn_thread(move || {
        loop {
            if let Err(error) = command.status() {
                log!("WARNING", "cannot run {}: {error}", command.get_program().display());
            }
            sleep(pause);
        }
    });
}
