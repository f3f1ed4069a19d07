//! Inspects and repairs the member's volume. A file that cannot be read is an error, and never counts as missing.
//! See docs/decisions/interrupted-startup.md.

use anyhow::{Context, Result, ensure};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io::{self, ErrorKind};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::process::Command;

const STATE: &str = "Database cluster state";

#[derive(Clone)]
pub struct Volume {
    pub root: PathBuf,
    /// The folder of PostgreSQL's binaries. If it is empty, they are found on the `PATH`.
    pub binaries: PathBuf,
    /// A writable folder outside the volume.
    pub scratch: PathBuf,
}

/// The output of `pg_controldata`.
pub struct Control(BTreeMap<String, String>);

impl Control {
    pub fn get(&self, name: &str) -> Result<&str> {
        let value = self.0.get(name).map(String::as_str);
        value.with_context(|| format!("pg_controldata does not report \"{name}\""))
    }
}

impl Volume {
    pub fn of_pod() -> Self {
        Self {
            root: "/data".into(),
            binaries: PathBuf::new(),
            scratch: "/tmp".into(),
        }
    }

    pub fn data(&self) -> PathBuf {
        self.root.join("postgres")
    }

    /// Holds an incomplete data directory until the cluster has a complete database.
    fn incomplete(&self) -> PathBuf {
        self.root.join("postgres.incomplete")
    }

    /// Exists from before a database is created or cloned in an empty volume until the database has started.
    fn unfinished(&self) -> PathBuf {
        self.root.join(".unfinished")
    }

    /// `kubectl shop fence` creates the file. It is in the volume so that it outlasts the pod.
    pub fn is_fenced(&self) -> Result<bool> {
        exists(&self.root.join(".fenced"))
    }

    pub fn is_unfinished(&self) -> Result<bool> {
        exists(&self.unfinished())
    }

    pub fn mark_unfinished(&self) -> Result<()> {
        create(&self.unfinished())
    }

    pub fn mark_finished(&self) -> Result<()> {
        unless_missing(&self.unfinished(), |path| fs::remove_file(path)).map(drop)
    }

    pub fn is_standby(&self) -> bool {
        self.data().join("standby.signal").exists()
    }

    /// The names in the data directory.
    pub fn entries(&self) -> Result<BTreeSet<String>> {
        names_in(&self.data())
    }

    pub fn control(&self) -> Result<Control> {
        let output = self.binary("pg_controldata").arg(self.data()).output();
        let output = output.context("cannot run pg_controldata")?;
        let complaint = String::from_utf8_lossy(&output.stderr);
        // A wrong checksum only causes a warning.
        ensure!(
            output.status.success() && complaint.is_empty(),
            "pg_controldata ended with {}: {}",
            output.status,
            Vec::from_iter(complaint.split_whitespace()).join(" ")
        );
        let text = String::from_utf8_lossy(&output.stdout);
        let fields = text.lines().filter_map(|line| line.split_once(':'));
        let fields = fields.map(|(name, value)| (name.to_owned(), value.trim().to_owned()));
        Ok(Control(fields.collect()))
    }

    /// Whether a promotion has finished. Warnings are ignored, because the server may be writing its control file.
    pub fn is_writable(&self) -> bool {
        let in_production = || {
            let output = self.binary("pg_controldata").arg(self.data()).output();
            output.is_ok_and(|output| String::from_utf8_lossy(&output.stdout).contains("in production"))
        };
        !self.is_standby() && in_production()
    }

    /// An interrupted `initdb` or `pg_basebackup` may leave no control file, and a power failure one without content.
    fn has_control_file(&self) -> Result<bool> {
        let content = unless_missing(&self.data().join("global/pg_control"), |path| fs::read(path))?;
        Ok(content.is_some_and(|bytes| bytes.iter().any(|byte| *byte != 0)))
    }

    /// `pg_basebackup` copies the control file last, and renames its manifest when everything is on disk. PostgreSQL
    /// renames the label when it starts for the first time.
    pub fn is_partial_clone(&self, entries: &BTreeSet<String>) -> Result<bool> {
        Ok(
            entries.contains("backup_label")
                && (entries.contains("backup_manifest.tmp") || !self.has_control_file()?),
        )
    }

    /// Whether fewer than three WAL segments of the first timeline were written, and the database is neither a clone nor
    /// the cluster's own, whose system identifier is `identifier`.
    pub fn is_partial_bootstrap(&self, entries: &BTreeSet<String>, identifier: Option<&str>) -> Result<bool> {
        if !self.has_control_file()? {
            return Ok(true);
        }
        if entries.contains("backup_label") || entries.contains("standby.signal") {
            return Ok(false);
        }
        let control = self.control()?;
        if Some(control.get("Database system identifier")?) == identifier || control.get(STATE)?.contains("recovery") {
            return Ok(false);
        }
        let is_young = segment(control.get("Latest checkpoint location")?)? < 3;
        Ok(is_young && control.get("Latest checkpoint's TimeLineID")? == "1")
    }

    /// A complete clone that has never run still has the control file of the primary.
    pub fn is_unstarted_clone(&self, entries: &BTreeSet<String>) -> Result<bool> {
        Ok(entries.contains("backup_label") && !self.control()?.get(STATE)?.contains("recovery"))
    }

    /// Patroni 4.0 takes an unstarted clone for a crashed primary and recovers it in single-user mode. That writes WAL on
    /// the primary's timeline. The clone can then never follow the primary, and Patroni sees nothing to rewind.
    pub fn start_once_as_standby(&self) -> Result<()> {
        println!("this copy was interrupted before its first start: starting it once as a standby");
        create(&self.data().join("standby.signal"))?;
        // The process IDs in the lock files of an earlier start may belong to other processes by now.
        unless_missing(&self.data().join("postmaster.pid"), |path| fs::remove_file(path))?;
        let sockets = self.scratch.join("first-start");
        unless_missing(&sockets, |path| fs::remove_dir_all(path))?;
        let created = fs::DirBuilder::new().mode(0o700).create(&sockets);
        created.with_context(|| sockets.display().to_string())?;
        let options = format!(
            "-h '' -k {} -c hot_standby=off -c primary_conninfo= -c ssl=off -c shared_buffers=16MB",
            sockets.display()
        );
        for (action, options) in [("start", &["--options", &options][..]), ("stop", &[])] {
            let mut pg_ctl = self.binary("pg_ctl");
            pg_ctl.arg(action).args(options).arg("--pgdata").arg(self.data());
            let status = pg_ctl.args(["--timeout", "3600"]).status();
            let status = status.context("cannot run pg_ctl")?;
            ensure!(status.success(), "pg_ctl cannot {action} the copy");
        }
        Ok(())
    }

    /// Renames the data directory, so that an administrator can get it back. Only the first one is kept, because every
    /// later one began as an empty directory.
    pub fn set_aside(&self) -> Result<()> {
        println!("starting over: this database was interrupted during bootstrap");
        let outcome = if exists(&self.incomplete())? {
            fs::remove_dir_all(self.data())
        } else {
            fs::rename(self.data(), self.incomplete())
        };
        outcome.with_context(|| self.data().display().to_string())
    }

    pub fn remove_incomplete(&self) -> Result<()> {
        unless_missing(&self.incomplete(), |path| fs::remove_dir_all(path)).map(drop)
    }

    pub fn binary(&self, name: &str) -> Command {
        Command::new(self.binaries.join(name))
    }
}

/// The number of the 16 MiB WAL segment that contains a position such as `1/842290`.
pub fn segment(position: &str) -> Result<u64> {
    let parse = |half| u64::from_str_radix(half, 16).ok();
    let halves = position.split_once('/');
    let number = halves.and_then(|(high, low)| Some(parse(high)? << 8 | parse(low)? >> 24));
    number.with_context(|| format!("{position} is not a WAL position"))
}

/// A folder that does not exist is empty.
pub fn names_in(folder: &Path) -> Result<BTreeSet<String>> {
    let name = |entry: io::Result<fs::DirEntry>| Ok(entry?.file_name().to_string_lossy().into_owned());
    let names = unless_missing(folder, |path| fs::read_dir(path)?.map(name).collect())?;
    Ok(names.unwrap_or_default())
}

/// Returns `None` if `action` finds nothing at the path.
pub fn unless_missing<T>(path: &Path, action: impl FnOnce(&Path) -> io::Result<T>) -> Result<Option<T>> {
    match action(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        outcome => outcome.map(Some).with_context(|| path.display().to_string()),
    }
}

fn exists(path: &Path) -> Result<bool> {
    fs::exists(path).with_context(|| path.display().to_string())
}

fn create(path: &Path) -> Result<()> {
    fs::write(path, "").with_context(|| path.display().to_string())
}
