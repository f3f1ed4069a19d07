//! Beside a primary: takes backups when they are due, archives WAL, and reports. Its processes talk through files.

use super::expiry::{self, Expiry};
use super::point::{POINTS, first_kept};
use super::repository::{IS_TAKEN, Repository, SPOOL, STORE_FAILS, STORE_FULL, explain};
use super::{Backup, DATA, ORIGIN, backup, beside, chain, in_place, output, read_if_there, restore, settings, space};
use crate::Once;
use anyhow::{Result, anyhow, ensure};
use jiff::Timestamp;
use serde::Serialize;
use shop_kit_backoff::Backoff;
use std::fs;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

/// The operator reads it.
const REPORT: &str = "/tmp/backup-report";
/// The place that is known to be this database's.
const CLAIMED: &str = "/tmp/backup-claimed";
/// From a failure to archive until the store has answered again.
const AWAY: &str = "/tmp/backup-away";
/// Why the last file of WAL was not archived.
const PUSH_FAILED: &str = "/tmp/backup-push-failed";
/// The label of a backup that no longer leads to the present.
const WANTED: &str = "/tmp/backup-wanted";
/// The label of a full backup after which a person wants another.
const FULL_WANTED: &str = "/tmp/backup-full-wanted";
const WAKE: &str = "/tmp/backup-wake";

const LOOK: Duration = Duration::from_secs(120);
const LOOK_IN_TROUBLE: Duration = Duration::from_secs(15);
/// The pause after a failed backup grows, because each attempt may read all data.
const PAUSES: Backoff = Backoff::new(Duration::from_secs(15), Duration::from_secs(3600));
const SEGMENT_BYTES: u64 = 16 << 20;

#[derive(Default, Serialize)]
struct Report {
    place: String,
    /// A backup and the archive lead to the present, as far as is known.
    is_continuous: bool,
    problem: Option<(&'static str, String)>,
    expiry_problem: Option<String>,
    last_backup: Option<String>,
    oldest_point: Option<String>,
    newest_point: Option<String>,
    restore: Option<in_place::Report>,
}

#[derive(Default)]
struct Agent {
    running: Option<JoinHandle<Result<String>>>,
    /// Why the last backup failed, when to try again, and how many backups have failed in a row.
    failure: Option<(anyhow::Error, Instant, u32)>,
    report: Report,
    in_place: in_place::Worker,
    expiry: Expiry,
}

pub fn wake() -> Result<()> {
    Ok(fs::write(WAKE, "")?)
}

pub fn ask_for_backup(after: &str) -> Result<()> {
    fs::write(WANTED, after)?;
    wake()
}

fn last_full(backups: &[chain::Backup]) -> Option<&chain::Backup> {
    backups.iter().rfind(|it| it.kind == "full")
}

pub fn ask_for_full_backup(repository: &Repository) -> Result<()> {
    let (_, backups) = repository.info()?.unwrap_or_default();
    fs::write(FULL_WANTED, last_full(&backups).map_or("", |it| &it.label))?;
    wake()
}

pub fn run() -> Result<()> {
    let (mut agent, mut next, mut once) = (Agent::default(), Instant::now(), Once::default());
    // After a load that has ended with its container.
    if let (true, Ok(_lock)) = (fs::exists(format!("{DATA}/PG_VERSION"))?, beside::lock()) {
        restore::clean_up()?;
    }
    loop {
        std::thread::sleep(Duration::from_secs(1));
        let has = |file| fs::exists(format!("{DATA}/{file}"));
        let pid_file = read_if_there(&format!("{DATA}/postmaster.pid"))?;
        if has("standby.signal")? || !pid_file.is_some_and(|it| it.contains("\nready")) {
            if fs::remove_file(REPORT).is_ok() {
                in_place::take("")?;
            }
            (next, agent.failure) = (Instant::now(), None);
            continue;
        }
        let Ok(backup) = backup() else { continue };
        if agent.report.place != backup.repository.place {
            agent.report = Report {
                place: backup.repository.place.clone(),
                ..Report::default()
            };
            (agent.failure, agent.expiry) = Default::default();
            next = Instant::now();
        }
        let has_ended = agent.running.as_ref().is_some_and(JoinHandle::is_finished)
            || agent.in_place.has_ended()
            || agent.expiry.has_ended();
        if fs::remove_file(WAKE).is_err() && !has_ended && Instant::now() < next {
            continue;
        }
        // Not before the operator has created the database.
        agent.report.restore = agent.in_place.look(&backup.repository).ok();
        // The store may be slow, and an interrupted restore must be known before the services start. Without a place,
        // the report says nothing about the backups.
        if !fs::exists(REPORT)? {
            let restore = agent.report.restore.clone();
            publish(&Report {
                restore,
                ..Report::default()
            })?;
        }
        agent.expiry.collect();
        agent.report.expiry_problem = agent.expiry.problem();
        let had_problem = agent.report.problem.is_some();
        let problem = agent.look(&backup).err().map(|error| explain(&error));
        agent.report.problem = problem.or_else(|| Some(explain(&agent.failure.as_ref()?.0)));
        match &agent.report.problem {
            Some((_, words)) => once.warn(format!("backups: {words}")),
            None => once.clear(),
        }
        if had_problem && agent.report.problem.is_none() {
            agent.expiry.end_pause();
        }
        // Deleting is what helps a store that is full.
        let may_expire = match &agent.report.problem {
            None => agent.report.is_continuous,
            Some((STORE_FULL | STORE_FAILS, _)) => read_if_there(CLAIMED)?.as_ref() == Some(&agent.report.place),
            Some(_) => false,
        };
        if may_expire && agent.running.is_none() {
            agent.expiry.start_if_due(backup, agent.report.last_backup.clone());
        }
        let is_well = agent.report.problem.is_none() && agent.report.restore.is_some() && !agent.in_place.has_failed();
        next = Instant::now() + if is_well { LOOK } else { LOOK_IN_TROUBLE };
        publish(&agent.report)?;
    }
}

fn publish(report: &Report) -> Result<()> {
    fs::write(format!("{REPORT}.new"), serde_json::to_vec(report)?)?;
    Ok(fs::rename(format!("{REPORT}.new"), REPORT)?)
}

impl Agent {
    fn look(&mut self, backup: &Backup) -> Result<()> {
        if let Some(ended) = self.running.take_if(|it| it.is_finished()) {
            let failures = self.failure.take().map_or(1, |(.., failures)| failures + 1);
            let retry_at = Instant::now() + PAUSES.delay_after(failures);
            let outcome = ended.join().map_err(|_| anyhow!("a backup panicked"))?;
            self.failure = outcome.err().map(|error| (error, retry_at, failures));
        }
        let repository = &backup.repository;
        self.report.is_continuous = false;
        let info = repository.info()?;
        if info.is_none() || read_if_there(CLAIMED)?.as_ref() != Some(&self.report.place) {
            claim(repository)?;
            fs::write(CLAIMED, &self.report.place)?;
        }
        let _ = fs::remove_file(AWAY);
        let backups = info.unwrap_or_default().1;
        let last = backups
            .last()
            .and_then(|it| Timestamp::from_second(it.timestamp.stop).ok());
        self.report.last_backup = last.map(|it| it.to_string());
        if backup.keeps_points {
            let points = repository.list(POINTS)?;
            self.report.oldest_point = points.range(first_kept(backup)..).next().cloned();
            self.report.newest_point = points.last().cloned();
        }
        if let Some(why) = read_if_there(PUSH_FAILED)?.filter(|_| waiting().is_ok_and(|files| files > 0)) {
            return Err(anyhow!(why));
        }
        let wanted = read_if_there(WANTED)?;
        self.report.is_continuous = backups.last().is_some_and(|it| Some(&it.label) != wanted.as_ref());
        let may_try = self
            .failure
            .as_ref()
            .is_none_or(|(_, retry_at, _)| Instant::now() > *retry_at);
        let is_asked = read_if_there(FULL_WANTED)?.as_ref() == last_full(&backups).map(|it| &it.label);
        match is_asked
            .then_some("full")
            .or(due(backup, &backups, wanted, Timestamp::now())?)
        {
            Some(kind) if may_try && self.running.is_none() && !self.expiry.excludes_backups() => {
                log!("INFO", "taking a backup of type {kind}");
                let processes = format!("--process-max={}", repository.processes());
                let arguments = ["backup", "--start-fast", "--no-expire-auto", "--type", kind, &processes];
                let mut command = repository.command(0, &arguments)?;
                command.args(expiry::retention(backup));
                self.running = Some(std::thread::spawn(move || output(&mut command, "")));
            }
            Some(_) => {}
            None => self.failure = None,
        }
        Ok(())
    }
}

/// pgBackRest tells databases apart by an identifier which a restored one shares with its source.
fn claim(repository: &Repository) -> Result<()> {
    let own = read_if_there(&format!("{DATA}/{ORIGIN}"))?.unwrap_or("new".into());
    let file = format!("origins/{}", repository.stanza);
    if repository.list("origins")?.contains(&repository.stanza) {
        ensure!(repository.get(&file)? == own, IS_TAKEN);
    } else {
        repository.put(&file, &own)?;
    }
    repository.ask(&["stanza-create"]).map(drop)
}

/// The type of backup to take now. One that was missed is made up for, once.
fn due(
    settings: &Backup,
    backups: &[chain::Backup],
    wanted: Option<String>,
    now: Timestamp,
) -> Result<Option<&'static str>> {
    let has_come = |schedule: &str, last: Option<&chain::Backup>| -> Result<bool> {
        let Some(last) = last else { return Ok(true) };
        let next = cronexpr::parse_crontab(schedule)?.find_next(Timestamp::from_second(last.timestamp.stop)?)?;
        Ok(next.timestamp() <= now)
    };
    if has_come(&settings.full, last_full(backups))? {
        return Ok(Some("full"));
    }
    let is_wanted = wanted.as_ref() == backups.last().map(|it| &it.label);
    Ok((is_wanted || has_come(&settings.incremental, backups.last())?).then_some("incr"))
}

/// Files of WAL that are not archived.
fn waiting() -> Result<u64> {
    let marks = fs::read_dir(format!("{DATA}/pg_wal/archive_status"))?.flatten();
    Ok(marks
        .filter(|it| it.path().extension().is_some_and(|it| it == "ready"))
        .count() as u64)
}

/// Selling comes first: WAL may wait in a quarter of the volume, and for a store that is away only while 15 % are free.
fn must_drop(waiting: u64, size: u64, free: u64, is_away: bool) -> bool {
    waiting > 4 && (waiting * SEGMENT_BYTES > size / 4 || (is_away && free < size / 100 * 15))
}

/// The `archive_command`. What is dropped is found missing with the next restore point.
pub fn push(file: &str) -> Result<()> {
    let Some(Backup { repository, .. }) = settings()?.backup else {
        return Ok(());
    };
    let (size, free) = space()?;
    let is_away = fs::exists(AWAY)? || read_if_there(CLAIMED)?.as_ref() != Some(&repository.place);
    let waiting = waiting()?;
    if must_drop(waiting, size, free, is_away) {
        log!(
            "WARNING",
            "{file} is not archived: too much WAL is waiting for the store"
        );
        return Ok(());
    }
    // At once, also after a failure: a server that shuts down waits for this.
    ensure!(!is_away, "{file} waits for the store");
    // Asynchronous archiving stores the following files too, in parallel. For a single file it only costs more processes.
    let name = file.rsplit('/').next().unwrap_or(file);
    let is_stored = fs::exists(format!("{SPOOL}/archive/{}/out/{name}.ok", repository.stanza))?;
    let processes = format!("--process-max={}", repository.processes());
    let mut arguments = vec!["archive-push", file];
    if waiting > 2 || is_stored {
        arguments.extend(["--archive-async", &processes]);
    }
    if let Err(error) = repository.ask(&arguments) {
        fs::write(PUSH_FAILED, error.to_string())?;
        fs::write(AWAY, "")?;
        wake()?;
        return Err(error);
    }
    fs::remove_file(PUSH_FAILED).map_or(Ok(()), |()| wake())
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{from_value, json};

    #[test]
    fn backups_follow_their_schedules_and_a_gap() {
        let settings = json!({"full": "0 2 * * Sun UTC", "incremental": "0 2 * * * UTC", "retention_days": 7, "keeps_points": false,
            "repository": {"stanza": "", "place": "", "options": {}, "secrets": {}, "authorities": ""}});
        let settings: Backup = from_value(settings).unwrap();
        // The 4th is a Sunday.
        let at = |time: &str| format!("2026-01-{time}:00Z").parse::<Timestamp>().unwrap();
        let backups = [("full", "04T02:05"), ("incr", "05T02:01")].map(|(kind, time)| {
            let none = json!({"start": "", "stop": ""});
            from_value(json!({"label": time, "type": kind, "timestamp": {"start": 0, "stop": at(time).as_second()}, "archive": none, "lsn": none})).unwrap()
        });
        for (taken, wanted, now, kind) in [
            (0, None, "05T12:00", Some("full")),
            (2, None, "06T01:59", None),
            (2, None, "06T02:00", Some("incr")),
            (2, None, "13T09:00", Some("full")),
            (2, Some("05T02:01"), "05T12:00", Some("incr")),
            (2, Some("04T02:05"), "05T12:00", None),
        ] {
            assert_eq!(
                due(&settings, &backups[..taken], wanted.map(Into::into), at(now)).unwrap(),
                kind,
                "{now}"
            );
        }
    }

    #[test]
    fn wal_is_dropped_before_it_fills_the_volume_but_not_while_the_store_keeps_up() {
        let dropped =
            [(160, 5), (161, 5), (5, 1), (1, 1)].map(|(waiting, free)| must_drop(waiting, 10 << 30, free << 30, true));
        assert_eq!(dropped, [false, true, true, false]);
        assert!(!must_drop(5, 10 << 30, 1 << 30, false));
    }
}
