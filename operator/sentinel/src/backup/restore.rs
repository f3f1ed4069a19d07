//! Fills an empty volume from a restore point, before Patroni starts. It works in a folder of its own, which gets the name of the
//! data last: whatever interrupts it, it begins again. It never writes to the store.

use super::point::{POINTS, Part};
use super::repository::{HAS_EXPIRED, HAS_NO_ROOM, IS_DAMAGED, Repository, explain};
use super::{DATA, ORIGIN, layout, output, read_if_there, space, sql};
use anyhow::{Context, Result, anyhow, bail, ensure};
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::process::{Child, Command, Stdio};

const WORK: &str = "/data/postgres.restoring";
/// For the socket and the settings of the server that replays WAL.
const PRIVATE: &str = "/tmp/restore";

/// For the WAL that is fetched ahead of the replay.
const SPOOL: &str = "/tmp/restore-spool";

pub const EVENTS: &str = include_str!("sql/events.sql");

#[derive(Deserialize)]
pub struct Restore {
    repository: Repository,
    point: String,
    /// Of the whole shop.
    stanzas: BTreeSet<String>,
    #[serde(default)]
    is_rehearsal: bool,
}

pub fn run(wanted: &Restore) -> Result<()> {
    let Restore { repository, point, .. } = wanted;
    if fs::exists(DATA)? && fs::remove_dir(DATA).is_err() {
        let origin = read_if_there(&format!("{DATA}/{ORIGIN}"))?.unwrap_or_default();
        ensure!(
            origin.starts_with(point),
            "this volume contains other data, which is not modified: restore under another name"
        );
        return Ok(());
    }
    let parts = parts(repository, point)?;
    layout::check_new_shop(&parts.keys().cloned().collect(), &wanted.stanzas)?;
    // After a move its shards have other indexes, in the same order.
    let index = |stanza: &String| {
        stanza
            .strip_prefix(repository.database())?
            .strip_prefix('-')?
            .parse::<u16>()
            .ok()
    };
    let first = parts.keys().filter_map(index).min().unwrap_or_default();
    let mut repository = repository.clone();
    repository.stanza = format!(
        "{}-{}",
        repository.database(),
        first + index(&repository.stanza).unwrap_or_default()
    );
    let repository = &repository;
    let settings = format!("shared_buffers = {}", crate::variable("SHARED_BUFFERS")?);
    let server = start(repository, point, 0, &settings)?;
    let script = [include_str!("sql/new_shop.sql"), EVENTS].concat();
    let prepared = sql(
        &login(repository),
        &[("is_rehearsal", &wanted.is_rehearsal.to_string())],
        &script,
    );
    stop(server)?;
    prepared?;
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

fn parts(repository: &Repository, point: &str) -> Result<BTreeMap<String, Part>> {
    let points = repository.list(POINTS)?;
    if !points.contains(point) {
        let newest = points.last().context("there is no restore point at this path")?;
        bail!("the point {point} {HAS_EXPIRED}; the newest is {newest}");
    }
    super::point::parts(repository, point)
}

/// To the server that [`start`] gives.
pub fn login(repository: &Repository) -> String {
    format!("host={PRIVATE} dbname={}", repository.database())
}

pub fn clean_up() -> Result<()> {
    // A process that fetches ahead may still be writing there.
    let _ = fs::remove_dir_all(SPOOL);
    for folder in [WORK, PRIVATE] {
        if fs::exists(folder)? {
            fs::remove_dir_all(folder)?;
        }
    }
    Ok(())
}

/// A server with the data of the point, if there is room for them and so many bytes `more`. Nobody else can reach it.
pub fn start(repository: &Repository, point: &str, more: u64, settings: &str) -> Result<Child> {
    let mut parts = parts(repository, point)?;
    let Some(Part { backup, timeline, .. }) = parts.remove(&repository.stanza) else {
        bail!(layout::why_missing(&parts.into_keys().collect(), repository.database()));
    };
    let (_, backups) = repository.info()?.unwrap_or_default();
    let found = backups.iter().find(|it| it.label == backup);
    let found = found.with_context(|| format!("the backup of the point {point} {HAS_EXPIRED}"))?;
    clean_up()?;
    let (needed, (size, free)) = (found.info.size + more, space()?);
    let spare = if fs::exists(DATA)? { size / 5 } else { 0 };
    ensure!(
        free > needed + spare,
        "{HAS_NO_ROOM}: {} MiB must be free",
        (needed + spare) >> 20
    );
    println!("restoring {point} from the backup {backup}");
    let arguments = format!(
        "restore --pg1-path={WORK} --set={backup} --type=name --target={point} \
         --target-timeline={timeline} --target-action=promote"
    );
    let mut restore = repository.command(0, &Vec::from_iter(arguments.split(' ')))?;
    // The server that replays WAL inherits these. It shares no lock with the archiving of a live server beside it.
    restore.envs([
        ("PGBACKREST_PROCESS_MAX", repository.processes().to_string().as_str()),
        ("PGBACKREST_ARCHIVE_ASYNC", "y"),
        ("PGBACKREST_ARCHIVE_GET_QUEUE_MAX", "256MiB"),
        ("PGBACKREST_SPOOL_PATH", SPOOL),
        ("PGBACKREST_LOCK_PATH", SPOOL),
    ]);
    if let Err(error) = output(&mut restore, "") {
        // A file that cannot be decrypted looks like a wrong key, but this one has opened the list of backups.
        let is_damage =
            ["BackupFailed", "WrongKey"].contains(&explain(&error).0) && !error.to_string().contains("signal");
        let damage = if is_damage {
            format!("the backup {backup} {IS_DAMAGED}: ")
        } else {
            String::new()
        };
        return Err(cause(repository, format!("{damage}{error}")));
    }
    let version = fs::read_to_string(format!("{WORK}/PG_VERSION"))?;
    let (version, own) = (version.trim(), output(Command::new("postgres").arg("--version"), "")?);
    ensure!(
        own.contains(&format!(") {version}.")),
        "the point needs spec.postgres.{}.version: {version}",
        repository.database()
    );
    fs::create_dir(PRIVATE)?;
    fs::write(format!("{PRIVATE}/access"), "local all postgres peer")?;
    let settings = format!(
        "listen_addresses = ''\nunix_socket_directories = '{PRIVATE}'\nhba_file = '{PRIVATE}/access'\nhot_standby = off\n\
         wal_level = logical\nwal_log_hints = on\nmax_connections = 10\nmax_wal_size = 128MB\nautovacuum = off\n\
         max_logical_replication_workers = 0\nmax_locks_per_transaction = 1024\nlog_min_error_statement = panic\n{settings}\n"
    );
    fs::write(format!("{PRIVATE}/settings"), settings)?;
    // It fetches WAL with the settings of `restore`, and ends if that runs out before the point.
    let mut server = Command::new("postgres")
        .args(["-D", WORK, &format!("--config-file={PRIVATE}/settings")])
        .envs(restore.get_envs().filter_map(|(name, value)| Some((name, value?))))
        .stderr(Stdio::from(std::io::stdout()))
        .spawn()?;
    while !read_if_there(&format!("{WORK}/postmaster.pid"))?.is_some_and(|it| it.contains("\nready")) {
        if let Some(end) = server.try_wait()? {
            ensure!(end.code().is_some(), "the server that replays WAL has ended with {end}");
            return Err(cause(
                repository,
                format!("the archive {IS_DAMAGED}: WAL up to {point} cannot be replayed"),
            ));
        }
        std::thread::sleep(std::time::Duration::from_millis(200));
    }
    Ok(server)
}

/// It is the `damage` only while there is room and the store answers.
fn cause(repository: &Repository, damage: String) -> anyhow::Error {
    match (space(), repository.info()) {
        (Ok((size, free)), _) if free < size / 20 => anyhow!(HAS_NO_ROOM),
        (Err(error), _) | (_, Err(error)) => error,
        _ => anyhow!(damage),
    }
}

pub fn stop(mut server: Child) -> Result<()> {
    output(Command::new("pg_ctl").args(["stop", "--no-wait", "--pgdata", WORK]), "")?;
    ensure!(server.wait()?.success(), "the restored server did not shut down");
    let _ = fs::remove_dir_all(SPOOL);
    Ok(())
}
