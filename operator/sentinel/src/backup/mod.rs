//! `shop-sentinel backup`: tells pgBackRest what to do, beside the data. Backups and the archive need no operator; restore points do.
//! See docs/decisions/backups.md.

mod agent;
mod beside;
mod chain;
mod creation;
mod expiry;
mod in_place;
mod layout;
mod point;
mod repository;
mod restore;
mod retired;
mod rows;

use anyhow::{Context, Result, bail, ensure};
use repository::Repository;
use serde::Deserialize;
use std::io::Write;
use std::os::unix::process::CommandExt;
use std::process::{Child, Command, Stdio};

const SETTINGS: &str = "/etc/patroni/backup.json";
const DATA: &str = "/data/postgres";
/// In the data of a restored database, and so in its copies: the point, and what tells this restore from any other.
const ORIGIN: &str = "shop-origin";

/// As the operator writes them. They may change at any time.
#[derive(Deserialize)]
struct Settings {
    backup: Option<Backup>,
    restore: Option<restore::Restore>,
    /// Whether the backup path must be checked before an empty database is created.
    #[serde(default)]
    guards_creation: bool,
}

#[derive(Deserialize)]
struct Backup {
    repository: Repository,
    /// As in cron, with a time zone.
    full: String,
    incremental: String,
    retention_days: u16,
    /// One database of a shop does.
    keeps_points: bool,
    /// Set for that database.
    shop: Option<retired::Shop>,
}

fn settings() -> Result<Settings> {
    let text = read_if_there(SETTINGS)?;
    Ok(serde_json::from_str(text.as_deref().unwrap_or("{}"))?)
}

fn backup() -> Result<Backup> {
    settings()?.backup.context("this pod has no backup settings")
}

/// Its last line ends up in the shop's status.
pub fn main() -> ! {
    let arguments = Vec::from_iter(std::env::args().skip(2));
    let outcome = run(&Vec::from_iter(arguments.iter().map(String::as_str)));
    if let Err(error) = &outcome {
        let (reason, words) = repository::explain(error);
        match arguments.first().map(String::as_str) {
            Some("restore") => eprintln!("not restored: {reason}: {words}"),
            // Whoever has started it explains.
            Some("load") => eprintln!("{error:#}"),
            _ => eprintln!("{words}"),
        }
    }
    std::process::exit(outcome.is_err().into())
}

fn run(arguments: &[&str]) -> Result<()> {
    match arguments {
        ["version"] => Err(Command::new("pgbackrest").arg("version").exec().into()),
        ["guard"] => creation::guard(),
        ["agent"] => agent::run(),
        ["push", file] => agent::push(file),
        ["confirm", file] => point::confirm(&backup()?.repository, file),
        ["announce", name] => point::announce(&backup()?, name),
        ["restore"] => restore::run(&settings()?.restore.context("this pod has nothing to restore")?),
        ["full"] => agent::ask_for_full_backup(&backup()?.repository),
        ["expire"] => retired::expire(&backup()?),
        ["points"] => point::print_all(&backup()?),
        ["order", order @ ..] => in_place::take(&order.join(" ")),
        ["load", point, selection] => beside::work(&backup()?.repository, point, selection),
        ["rows", step, point, selection, overwrite] => {
            rows::run(&backup()?.repository, step, point, selection, overwrite)
        }
        ["pgbackrest", rest @ ..] => Err(backup()?.repository.command(0, rest)?.exec().into()),
        _ => bail!("usage: shop-sentinel backup pgbackrest ARGUMENT…"),
    }
}

fn read_if_there(path: &str) -> Result<Option<String>> {
    match std::fs::read_to_string(path) {
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(None),
        read => read.map(Some).with_context(|| format!("cannot read {path}")),
    }
}

/// Bytes of the volume: all, and those that are free.
fn space() -> Result<(u64, u64)> {
    let told = output(
        Command::new("stat").args(["--file-system", "--format=%b %a %S", "/data"]),
        "",
    )?;
    let numbers = Vec::from_iter(told.split_whitespace().filter_map(|it| it.parse::<u64>().ok()));
    let [blocks, free, bytes] = *numbers.first_chunk().context("the size of the volume is unknown")?;
    Ok((blocks * bytes, free * bytes))
}

/// Runs a script with these variables. An error quotes no row.
fn sql(database: &str, variables: &[(&str, &str)], script: &str) -> Result<String> {
    let mut psql = Command::new("psql");
    psql.args([
        "-XqAt",
        "--set=ON_ERROR_STOP=1",
        "--set=VERBOSITY=terse",
        "--dbname",
        database,
    ])
    .args(variables.iter().map(|(name, value)| format!("--set={name}={value}")))
    .env(
        "PGOPTIONS",
        "-c statement_timeout=0 -c transaction_timeout=0 -c lock_timeout=10s -c default_transaction_read_only=off",
    );
    output(&mut psql, script)
}

/// What it prints; the error is its complaint, in one line.
fn output(command: &mut Command, input: &str) -> Result<String> {
    let mut child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()?;
    let given = child
        .stdin
        .take()
        .context("cannot open the command's standard input")?
        .write_all(input.as_bytes());
    let printed = outcome(child)?;
    given?;
    Ok(printed)
}

fn outcome(child: Child) -> Result<String> {
    let ended = child.wait_with_output()?;
    // As `timeout` ends.
    ensure!(ended.status.code() != Some(124), "the store gives no answer in time");
    let complaint = String::from_utf8_lossy(&ended.stderr);
    let complaint = complaint.split_once("ERROR: ").map_or(&*complaint, |(_, error)| error);
    ensure!(
        ended.status.success(),
        "{} ({})",
        Vec::from_iter(complaint.split_whitespace()).join(" "),
        ended.status
    );
    Ok(String::from_utf8_lossy(&ended.stdout).into())
}
