//! Loads a point, or some of its rows, into a schema of the database that runs. Standbys and the archive get that like any other write.

use super::repository::{HAS_NO_ROOM, Repository};
use super::{outcome, output, restore, space, sql};
use anyhow::{Context, Result, ensure};
use std::fs::{self, File};
use std::os::unix::process::CommandExt;
use std::process::{Command, Stdio};
use std::time::Duration;

/// A selection. The others are `table:NAME` and `customer:ID`.
pub const ALL: &str = "all";
/// Of the table that was selected, in case it was dropped.
pub const DEFINITION: &str = "/tmp/restore-definition";
/// Of the last load. Not the container's, where it would be taken for that of the database.
const LOG: &str = "/tmp/restore.log";

fn schema(selection: &str) -> &'static str {
    if selection == ALL { "shop_restored" } else { "shop_rows" }
}

pub fn lock() -> Result<File> {
    let file = File::create("/tmp/restore-lock")?;
    file.try_lock()
        .ok()
        .context("another restore is under way in this database")?;
    Ok(file)
}

pub fn discard(repository: &Repository, selection: &str) -> Result<()> {
    let script = format!("drop schema if exists {} cascade", schema(selection));
    sql(repository.database(), &[], &script).map(drop)
}

/// The schema gets the comment `id` when it is complete. Selling comes first: it gives up when a tenth of the volume is left.
pub fn load(
    repository: &Repository,
    point: &str,
    selection: &str,
    id: &str,
    is_wanted: impl Fn() -> bool,
) -> Result<()> {
    let _lock = lock()?;
    discard(repository, selection)?;
    let worker = Command::new("nice")
        .args(["shop-sentinel", "backup", "load", point, selection])
        .process_group(0)
        .stdout(File::create(LOG)?)
        .stderr(Stdio::piped())
        .spawn()?;
    let (group, working) = (worker.id(), std::thread::spawn(|| outcome(worker)));
    let watch = || {
        while !working.is_finished() {
            let (size, free) = space()?;
            ensure!(free > size / 10, "{HAS_NO_ROOM} for a second copy of the data");
            ensure!(is_wanted(), "the restore was cancelled");
            std::thread::sleep(Duration::from_millis(250));
        }
        Ok(())
    };
    let watched = watch();
    if watched.is_err() {
        output(
            Command::new("bash").args(["-c", &format!("kill -KILL -- -{group}; sleep 2")]),
            "",
        )?;
    }
    let loaded = watched.and(working.join().ok().context("a load panicked")?);
    restore::clean_up()?;
    let loaded = loaded.and_then(|_| match selection {
        ALL => sql(repository.database(), &[], include_str!("sql/transfer.sql")).map(drop),
        _ => Ok(()),
    });
    if let Err(error) = loaded {
        let end = "select pg_terminate_backend(pid) from pg_stat_activity where application_name = 'shop-load'";
        sql(repository.database(), &[], end)?;
        discard(repository, selection)?;
        return Err(error);
    }
    let script = format!("comment on schema {} is :'id'", schema(selection));
    sql(repository.database(), &[("id", id)], &script).map(drop)
}

/// The worker of [`load`].
pub fn work(repository: &Repository, point: &str, selection: &str) -> Result<()> {
    let size =
        "select coalesce(sum(pg_total_relation_size(relid)), 0) from pg_stat_user_tables where schemaname = 'public'";
    let more = if selection == ALL {
        sql(repository.database(), &[], size)?.trim().parse()?
    } else {
        0
    };
    let server = restore::start(repository, point, more, "shared_buffers = 32MB\nfsync = off")?;
    let copied = copy(&restore::login(repository), repository.database(), selection);
    restore::stop(server)?;
    copied
}

fn copy(from: &str, to: &str, selection: &str) -> Result<()> {
    let (kind, name) = selection.split_once(':').unwrap_or((selection, ""));
    sql(
        from,
        &[(kind, name)],
        &[super::rows::BRING, include_str!("sql/select.sql")].concat(),
    )?;
    if kind == "table" {
        let table = format!("--table-and-children=public.{name}");
        fs::write(
            DEFINITION,
            output(Command::new("pg_dump").args(["--schema-only", &table, from]), "")?,
        )?;
    }
    let script = r#"pg_dump --schema "$0" "$1" | psql -Xq --set=ON_ERROR_STOP=1 --set=VERBOSITY=terse "$2"
        vacuumdb --quiet --analyze-only --schema "$0" "$2""#;
    let mut shell = Command::new("bash");
    shell
        .args(["-eo", "pipefail", "-c", script, schema(selection), from, to])
        .env("PGAPPNAME", "shop-load")
        .env(
            "PGOPTIONS",
            "-c statement_timeout=0 -c synchronous_commit=local -c max_parallel_maintenance_workers=0",
        );
    output(&mut shell, "").map(drop)
}
