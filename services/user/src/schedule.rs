//! Decides when a background job reads each shard. A worker reads a shard when it starts, when it has written work there,
//! when work is announced, and when work that it has seen becomes due. Routine checks are left to the shard's owner.

use futures::StreamExt;
use futures::stream::FuturesUnordered;
use shop_kit_backoff::Backoff;
use shop_kit_postgres::{Shard, ShardedPool};
use shop_kit_wake::{Alarm, Intervals, Job, Woken};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::sync::Notify;
use tokio::time::Instant;

/// A worker that does not own a shard still does one in this many routine checks, in case the owner is broken.
const BACKUP_CHECK_EVERY: u32 = 10;
/// How soon the job notices new shards in the process's shard map. This needs no statement.
const SHARD_MAP_INTERVAL: Duration = Duration::from_secs(5);
const RETRY: Backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(10));

/// Wakes a [`Schedule`] of this process for one shard. Clones wake the same schedule.
#[derive(Clone, Default)]
pub struct ShardWaker {
    shards: Arc<Mutex<BTreeSet<u16>>>,
    notify: Arc<Notify>,
}

impl ShardWaker {
    pub fn wake(&self, shard: u16) {
        self.shards().insert(shard);
        self.notify.notify_one();
    }

    fn take(&self) -> BTreeSet<u16> {
        std::mem::take(&mut *self.shards())
    }

    fn shards(&self) -> MutexGuard<'_, BTreeSet<u16>> {
        self.shards.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

pub struct Schedule {
    shards: ShardedPool,
    job: Job,
    intervals: Intervals,
    waker: ShardWaker,
    entries: BTreeMap<u16, Entry>,
}

impl Schedule {
    pub fn new(shards: ShardedPool, job: Job, intervals: Intervals, waker: ShardWaker) -> Self {
        Self {
            shards,
            job,
            intervals,
            waker,
            entries: BTreeMap::new(),
        }
    }

    /// Waits until at least one shard has to be read, and returns all such shards.
    pub async fn due(&mut self) -> Vec<Shard> {
        loop {
            let due = self.take_due();
            if !due.is_empty() {
                return due;
            }
            let mut sleeps = FuturesUnordered::new();
            for entry in self.entries.values_mut() {
                sleeps.push(entry.sleep());
            }
            tokio::select! {
                Some(()) = sleeps.next() => {}
                () = self.waker.notify.notified() => {}
                () = tokio::time::sleep(SHARD_MAP_INTERVAL) => {}
            }
        }
    }

    /// Records that a shard was read, and the time until its next known work is due.
    pub fn succeeded(&mut self, shard: u16, next_due: Option<Duration>) {
        if let Some(entry) = self.entries.get_mut(&shard) {
            entry.retry.reset();
            entry.due_at = next_due.map(|delay| Instant::now() + delay);
        }
    }

    /// Schedules another attempt to read a shard.
    pub fn failed(&mut self, shard: u16) {
        if let Some(entry) = self.entries.get_mut(&shard) {
            entry.due_at = Some(Instant::now() + entry.retry.next_delay());
        }
    }

    fn take_due(&mut self) -> Vec<Shard> {
        let (mut shards, woken, now) = (self.shards.all(), self.waker.take(), Instant::now());
        let (job, intervals, entries) = (self.job, self.intervals, &mut self.entries);
        entries.retain(|index, _| shards.iter().any(|shard| shard.index == *index));
        shards.retain(|shard| {
            let entry = entries
                .entry(shard.index)
                .or_insert_with(|| Entry::new(Alarm::new(job.in_shard(Some(shard.index))), now));
            if woken.contains(&shard.index) {
                entry.due_at = Some(now);
            }
            entry.take_due(now, intervals, Alarm::is_owner)
        });
        shards
    }
}

/// The state of one shard.
struct Entry {
    alarm: Alarm,
    due_at: Option<Instant>,
    routine_at: Instant,
    /// The routine checks that this worker has left to the owner since it last read the shard.
    skipped: u32,
    retry: Backoff,
}

impl Entry {
    fn new(alarm: Alarm, now: Instant) -> Self {
        Self {
            alarm,
            due_at: Some(now),
            routine_at: now,
            skipped: 0,
            retry: RETRY,
        }
    }

    fn take_due(&mut self, now: Instant, intervals: Intervals, is_owner: impl FnOnce(&Alarm) -> bool) -> bool {
        let has_work = self.alarm.clear() || self.due_at.is_some_and(|at| at <= now);
        if !has_work && now < self.routine_at {
            return false;
        }
        self.routine_at = now + self.alarm.interval(intervals);
        self.skipped += 1;
        let is_due = has_work || self.skipped >= BACKUP_CHECK_EVERY || is_owner(&self.alarm);
        if is_due {
            (self.due_at, self.skipped) = (None, 0);
        }
        is_due
    }

    async fn sleep(&mut self) {
        let until = self.due_at.map_or(self.routine_at, |at| at.min(self.routine_at));
        let limit = until.saturating_duration_since(Instant::now());
        if self.alarm.sleep_at_most(limit).await == Woken::Announced {
            self.due_at = Some(Instant::now());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_owner_does_every_routine_check_and_another_worker_every_tenth() {
        let (start, interval) = (Instant::now(), Duration::from_secs(2));
        let intervals = Intervals {
            poll: interval,
            sweep: interval,
        };
        let checks = |is_owner: bool| {
            let mut entry = Entry::new(Alarm::new(Job::new("user.test")), start);
            let is_due = |second: &u64| entry.take_due(start + Duration::from_secs(*second), intervals, |_| is_owner);
            Vec::from_iter((0..=40).filter(is_due))
        };
        assert_eq!(checks(true), Vec::from_iter((0..=40_u64).step_by(2)));
        assert_eq!(checks(false), [0, 20, 40]);
    }
}
