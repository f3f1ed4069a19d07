//! A database's part in a restore point. The operator has the server run these.

use super::chain::Segment;
use super::repository::Repository;
use super::{Backup, DATA, agent, read_if_there};
use anyhow::{Context, Result, bail, ensure};
use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

/// A folder with a file for each point: a [`Part`] for each stanza.
pub const POINTS: &str = "points";
const ARCHIVED_WITHIN: Duration = Duration::from_secs(45);
/// So that a shorter retention delays no point.
const EXPIRED_AT_ONCE: usize = 10;

/// Where the restore of one database begins, and which way it goes.
#[derive(Serialize, Deserialize)]
pub struct Part {
    place: String,
    pub backup: String,
    /// As `recovery_target_timeline`.
    pub timeline: String,
}

/// Prints the [`Part`], once the store has a backup and every file from there to this one.
pub fn confirm(repository: &Repository, file: &str) -> Result<()> {
    let (end, begun) = (Segment::parse(file)?, Instant::now());
    while std::fs::exists(format!("{DATA}/pg_wal/archive_status/{file}.ready"))? {
        ensure!(begun.elapsed() < ARCHIVED_WITHIN, "its WAL is not archived yet");
        std::thread::sleep(Duration::from_millis(200));
    }
    let history = read_if_there(&format!("{DATA}/pg_wal/{}", end.history()))?.unwrap_or_default();
    let (archive, backups) = repository.info()?.context("it has no backup yet")?;
    let way = backups
        .iter()
        .rev()
        .find_map(|it| Some((it, it.files_up_to(end, &history)?)));
    if let Some((backup, files)) = way
        && are_archived(repository, &archive, &files)?
    {
        let part = Part {
            place: repository.place.clone(),
            backup: backup.label.clone(),
            timeline: if files.contains(&end.history()) {
                end.timeline.to_string()
            } else {
                "current".into()
            },
        };
        println!("{}", serde_json::to_string(&part)?);
        return Ok(());
    }
    agent::ask_for_backup(backups.last().map_or("", |it| &it.label))?;
    bail!("the archive has a gap since its last backup, so a new backup is being taken")
}

/// pgBackRest keeps 256 segments in a folder, with their checksums after a `-`.
fn are_archived(repository: &Repository, archive: &str, files: &[String]) -> Result<bool> {
    let folder = |file: &String| match file.len() {
        24 => format!("{archive}/{}", &file[..16]),
        _ => archive.to_owned(),
    };
    let mut found = BTreeSet::new();
    for folder in BTreeSet::from_iter(files.iter().map(folder)) {
        found.extend(
            repository
                .list(&folder)?
                .iter()
                .filter_map(|it| it.split('-').next().map(str::to_owned)),
        );
    }
    Ok(files.iter().all(|file| found.contains(file)))
}

/// With the parts of all databases as its input. From now on it can be restored.
pub fn announce(backup: &Backup, name: &str) -> Result<()> {
    let (repository, first) = (&backup.repository, first_kept(backup));
    let text = std::io::read_to_string(std::io::stdin())?;
    let parts: BTreeMap<String, Part> = serde_json::from_str(&text)?;
    ensure!(
        parts.values().all(|it| it.place == repository.place),
        "not all databases use the same store and path yet"
    );
    repository.put(&format!("{POINTS}/{name}"), &text)?;
    agent::wake()?;
    for expired in repository.list(POINTS)?.range(..first).take(EXPIRED_AT_ONCE) {
        // The agent's expiry finds the points that are left, and reports why.
        if repository.ask(&["repo-rm", &format!("{POINTS}/{expired}")]).is_err() {
            break;
        }
    }
    Ok(())
}

pub fn print_all(backup: &Backup) -> Result<()> {
    let points = backup.repository.list(POINTS)?;
    points.range(first_kept(backup)..).for_each(|it| println!("{it}"));
    Ok(())
}

/// By stanza.
pub fn parts(repository: &Repository, point: &str) -> Result<BTreeMap<String, Part>> {
    Ok(serde_json::from_str(&repository.get(&format!("{POINTS}/{point}"))?)?)
}

/// Names are times, and sort as these do.
pub fn name(time: Timestamp) -> String {
    time.strftime("%Y%m%dT%H%M%SZ").to_string()
}

pub fn first_kept(backup: &Backup) -> String {
    name(Timestamp::now() - SignedDuration::from_hours(24 * i64::from(backup.retention_days)))
}
