//! Deletes what is older than the retention period, as a step of its own. A store can accept backups and still refuse to
//! delete old ones, and that must be reported without stopping backups or restore points.

use super::point::{POINTS, first_kept};
use super::repository::explain;
use super::{Backup, output, retired};
use anyhow::{Result, anyhow};
use shop_kit_backoff::Backoff;
use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

/// Between two runs without a new backup. The backups of former shards expire at any time.
const INTERVAL: Duration = Duration::from_secs(3600);
const PAUSES: Backoff = Backoff::new(Duration::from_secs(15), INTERVAL);
/// Each new restore point deletes a few old ones, so more than this are left only if that fails.
const OVERDUE_POINTS: usize = 2;

/// A run is due as soon as this changes.
#[derive(Clone, PartialEq)]
struct Cause {
    last_backup: Option<String>,
    retention_days: u16,
    /// So that the shards of a short move are recorded too.
    shop: Option<retired::Shop>,
}

#[derive(Default)]
pub struct Expiry {
    running: Option<JoinHandle<Result<()>>>,
    /// A run holds a second reference for as long as it needs pgBackRest's lock on the database's backups.
    lock: Arc<()>,
    /// What started the last run, and when.
    last: Option<(Cause, Instant)>,
    /// The problem, and how many runs have failed in a row.
    failure: Option<(String, u32)>,
}

impl Expiry {
    pub fn excludes_backups(&self) -> bool {
        Arc::strong_count(&self.lock) > 1
    }

    fn is_running(&self) -> bool {
        self.running.is_some()
    }

    pub fn has_ended(&self) -> bool {
        self.running.as_ref().is_some_and(JoinHandle::is_finished)
    }

    pub fn problem(&self) -> Option<String> {
        self.failure.as_ref().map(|(problem, _)| problem.clone())
    }

    /// The store works again, so a failure may have had the same cause.
    pub fn end_pause(&mut self) {
        self.last.take_if(|_| self.failure.is_some());
    }

    /// Takes the result of a run that has ended.
    pub fn collect(&mut self) {
        let Some(ended) = self.running.take_if(|it| it.is_finished()) else {
            return;
        };
        let failures = self.failure.take().map_or(1, |(_, failures)| failures + 1);
        if let Err(error) = ended.join().unwrap_or_else(|_| Err(anyhow!("the expiry panicked"))) {
            let (_, problem) = explain(&error);
            log!("WARNING", "cannot delete expired backups: {problem}");
            self.failure = Some((problem, failures));
        }
    }

    /// The caller must know that the path belongs to this database, and that no backup is being taken.
    pub fn start_if_due(&mut self, backup: Backup, last_backup: Option<String>) {
        let cause = Cause {
            last_backup,
            retention_days: backup.retention_days,
            shop: backup.shop.clone(),
        };
        let lock = self.lock.clone();
        self.start(cause, move || run(&backup, lock));
    }

    fn start(&mut self, cause: Cause, work: impl FnOnce() -> Result<()> + Send + 'static) {
        let failures = self.failure.as_ref().map(|(_, failures)| *failures);
        let pause = failures.map_or(INTERVAL, |failures| PAUSES.delay_after(failures));
        let is_recent = |(before, begun): &(Cause, Instant)| *before == cause && begun.elapsed() < pause;
        if !self.is_running() && !self.last.as_ref().is_some_and(is_recent) {
            self.last = Some((cause, Instant::now()));
            self.running = Some(std::thread::spawn(work));
        }
    }
}

/// The options of `pgbackrest backup` and `pgbackrest expire`.
pub fn retention(backup: &Backup) -> [String; 2] {
    let days = format!("--repo1-retention-full={}", backup.retention_days);
    ["--repo1-retention-full-type=time".into(), days]
}

/// The ledger of former shards is kept up even if the rest fails. Deleting their backups can take hours.
fn run(backup: &Backup, lock: Arc<()>) -> Result<()> {
    let own = expire_own(backup);
    drop(lock);
    own.and(retired::expire(backup))
}

fn expire_own(backup: &Backup) -> Result<()> {
    let repository = &backup.repository;
    output(repository.command(0, &["expire"])?.args(retention(backup)), "")?;
    if backup.keeps_points
        && let Some(point) = repository
            .list(POINTS)?
            .range(..first_kept(backup))
            .rev()
            .nth(OVERDUE_POINTS)
    {
        repository.ask(&["repo-rm", &format!("{POINTS}/{point}")])?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn run(expiry: &mut Expiry, last_backup: &str, outcome: Result<()>) -> bool {
        let cause = Cause {
            last_backup: Some(last_backup.into()),
            retention_days: 7,
            shop: None,
        };
        expiry.start(cause, || outcome);
        let has_started = expiry.is_running();
        while expiry.is_running() {
            expiry.collect();
        }
        has_started
    }

    #[test]
    fn a_failure_is_reported_until_a_later_run_succeeds() {
        let mut expiry = Expiry::default();
        assert!(run(&mut expiry, "first", Err(anyhow!("HTTP request failed with 403"))));
        assert!(!run(&mut expiry, "first", Ok(())), "it pauses after a failure");
        assert_eq!(expiry.problem().as_deref(), Some("the store refuses the credentials"));
        expiry.end_pause();
        assert!(run(&mut expiry, "first", Err(anyhow!("it still fails"))));
        assert!(run(&mut expiry, "second", Ok(())));
        assert_eq!(expiry.problem(), None);
    }
}
