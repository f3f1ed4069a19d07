//! What the parts of a run share: its clock, its timeline, its history, and whether it is to end.

use super::history::History;
use shop_api::drill::{Moment, Run};
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::{Duration, Instant};

/// Without the API server nobody could abort a run, and no database could fail over.
const UNWATCHED_AT_MOST: Duration = Duration::from_secs(10);
/// It harms nobody, and may have taken hours.
const RESTORE_UNWATCHED_AT_MOST: Duration = Duration::from_secs(600);
/// Of a timeline. What comes in the end always has room.
const MOST_DETAILS: usize = 24;

pub struct Journal {
    begun: Instant,
    run: Mutex<Run>,
    history: Mutex<History>,
    watched: Mutex<Instant>,
    interruption: OnceLock<&'static str>,
}

fn lock<T>(shared: &Mutex<T>) -> MutexGuard<'_, T> {
    shared.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Journal {
    pub fn new(run: Run) -> Self {
        Self {
            begun: Instant::now(),
            run: run.into(),
            history: Mutex::default(),
            watched: Instant::now().into(),
            interruption: OnceLock::new(),
        }
    }

    pub fn now(&self) -> Duration {
        self.begun.elapsed()
    }

    pub fn run(&self) -> Run {
        lock(&self.run).clone()
    }

    pub fn history(&self) -> MutexGuard<'_, History> {
        lock(&self.history)
    }

    pub fn note(&self, text: impl Into<String>) {
        self.note_at(self.now(), text.into());
    }

    /// Of which there may be any number.
    pub fn detail(&self, at: Duration, text: String) {
        if lock(&self.run).timeline.len() < MOST_DETAILS {
            self.note_at(at, text);
        }
    }

    pub fn note_at(&self, at: Duration, text: String) {
        let milliseconds = at.as_millis() as u64;
        lock(&self.run).timeline.push(Moment { milliseconds, text });
    }

    /// The first reason stays.
    pub fn interrupt(&self, why: &'static str) {
        let _ = self.interruption.set(why);
    }

    pub fn interruption(&self) -> Option<&'static str> {
        let limit = if lock(&self.run).is_rehearsal() {
            RESTORE_UNWATCHED_AT_MOST
        } else {
            UNWATCHED_AT_MOST
        };
        if lock(&self.watched).elapsed() > limit {
            self.interrupt("its runner has lost the API server connection, or has stalled");
        }
        self.interruption.get().copied()
    }

    /// The drill was read, and the lock renewed.
    pub fn is_watched(&self) {
        self.interruption();
        *lock(&self.watched) = Instant::now();
    }
}
