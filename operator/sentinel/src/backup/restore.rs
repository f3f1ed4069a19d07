//! Fills an empty volume from a restore point, before Patroni starts. It works in a folder of its own, which gets the name of the
//! data last: whatever interrupts it, it begins again. It never writes to the store.

use super::point::{POINTS, Part};
use super::repository::Repository;
use super::{DATA, ORIGIN, output, read_if_there};
use anyhow::{Context, Result, bail, ensure};
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::process::Command;

const WORK: &str = "/data/postgres.restoring";
/// For the socket and the settings of the server that replays WAL.
const PRIVATE: &str = "/tmp/restore";

#[derive(Deserialize)]
pub struct Restore {
    repository: Repository,
    point: String,
    database: String,
    /// Of the whole shop.
    stanzas: BTreeSet<String>,
}

pub fn run(wanted: &Restore) -> Result<()> {
    let Restore { repository, point, .. } = wanted;
    if fs::exists(DATA)? && fs::remove_dir(DATA).is_err() {
        let origin = read_if_there(&format!("{DATA}/{ORIGIN}"))?.unwrap_or_default();
        ensure!(
            origin.starts_with(point),
            "this volume has other data, which are left alone: restore under another name"
        );
        return Ok(());
    }
    let Part { backup, timeline, .. } = part(wanted)?;
    log!("INFO", "restoring {point} from the backup {backup}");
    for folder in [WORK, PRIVATE] {
        if fs::exists(folder)? {
            fs::remove_dir_all(folder)?;
        }
    }
    let arguments = [
        "restore",
        "--pg1-path",
        WORK,
        "--set",
        &backup,
        "--process-max=2",
        "--type=name",
        "--target",
        point,
        "--target-timeline",
        &timeline,
        "--target-action=promote",
    ];
    let mut restore = repository.command(0, &arguments)?;
    output(&mut restore, "")?;
    replay(wanted, &restore)?;
    // The settings of the source, and those of the restore.
    let _ = fs::remove_file(format!("{WORK}/patroni.dynamic.json"));
    fs::write(format!("{WORK}/postgresql.auto.conf"), "")?;
    fs::write(
        format!("{WORK}/{ORIGIN}"),
        format!("{point} {}", fs::read_to_string("/proc/sys/kernel/random/uuid")?),
    )?;
    let sync = || output(Command::new("sync").args(["--file-system", "/data"]), "");
    sync()?;
    fs::rename(WORK, DATA)?;
    sync().map(drop)
}

fn part(
    Restore {
        repository,
        point,
        stanzas,
        ..
    }: &Restore,
) -> Result<Part> {
    let points = repository.list(POINTS)?;
    if !points.contains(point) {
        let newest = points.last().context("there is no restore point at this path")?;
        bail!(
            "the point {point} has expired or never was: create the shop anew, without its volumes; the newest is {newest}"
        );
    }
    let mut parts: BTreeMap<String, Part> = serde_json::from_str(&repository.get(&format!("{POINTS}/{point}"))?)?;
    let shards = parts.keys().filter(|it| it.starts_with("orders-")).count();
    ensure!(
        parts.keys().eq(stanzas),
        "the point needs spec.postgres.orders.shards: {shards}"
    );
    let part = parts
        .remove(&repository.stanza)
        .context("the point lacks this database")?;
    let (_, backups) = repository.info()?.unwrap_or_default();
    ensure!(
        backups.iter().any(|it| it.label == part.backup),
        "the point {point} has expired: its backup is gone"
    );
    Ok(part)
}

/// Up to the point; a server that runs out of WAL before ends with an error. It fetches them with the settings of `restore`.
fn replay(wanted: &Restore, restore: &Command) -> Result<()> {
    fs::create_dir(PRIVATE)?;
    fs::write(format!("{PRIVATE}/access"), "local all postgres peer")?;
    let settings = format!(
        "listen_addresses = ''\nunix_socket_directories = '{PRIVATE}'\nhba_file = '{PRIVATE}/access'\nhot_standby = off\n\
         wal_level = logical\nwal_log_hints = on\nmax_connections = 10\nshared_buffers = {}\nmax_wal_size = 128MB\nlog_min_error_statement = panic\n",
        crate::variable("SHARED_BUFFERS")?
    );
    fs::write(format!("{PRIVATE}/settings"), settings)?;
    let mut server = Command::new("postgres")
        .args(["-D", WORK, &format!("--config-file={PRIVATE}/settings")])
        .envs(restore.get_envs().filter_map(|(name, value)| Some((name, value?))))
        .spawn()?;
    while !read_if_there(&format!("{WORK}/postmaster.pid"))?.is_some_and(|it| it.contains("\nready")) {
        ensure!(
            server.try_wait()?.is_none(),
            "the archive is damaged or away: WAL up to {} cannot be replayed",
            wanted.point
        );
        std::thread::sleep(std::time::Duration::from_millis(200));
    }
    let mut psql = Command::new("psql");
    psql.args([
        "--no-psqlrc",
        "--set=ON_ERROR_STOP=1",
        "--host",
        PRIVATE,
        &wanted.database,
    ]);
    let prepared = output(&mut psql, include_str!("restored.sql"));
    output(Command::new("pg_ctl").args(["stop", "--no-wait", "--pgdata", WORK]), "")?;
    ensure!(server.wait()?.success(), "the restored server did not shut down");
    prepared.map(drop)
}
