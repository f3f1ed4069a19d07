//! The results of all checks. They go into the shop's status, so a problem is shown only when it has lasted, and its words
//! change only when the new ones have lasted as well.

use crate::lock;
use shop_plan::component::observability::collector::Status;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;
use std::time::{Duration, Instant};

#[derive(Default)]
pub struct Board {
    checks: Mutex<BTreeMap<String, Check>>,
    budgets: Mutex<BTreeMap<String, u8>>,
}

/// How long a check may fail before that is shown.
#[derive(Clone, Copy)]
pub struct Grace {
    /// While it has never passed.
    at_first: Duration,
    later: Duration,
}

#[derive(Default)]
pub struct Check {
    has_passed: bool,
    /// The latest problem, and since when it counts.
    failing: Option<(String, Instant)>,
    shown: Option<String>,
}

impl Grace {
    pub const NONE: Self = Self::seconds(0, 0);
    /// For a server that the user has named: one that has never answered is probably misspelt.
    pub const EXTERNAL: Self = Self::seconds(5, 60);
    /// For the shop's own, which start after the collector and are restarted now and then.
    pub const OWN: Self = Self::seconds(300, 120);

    pub const fn seconds(at_first: u64, later: u64) -> Self {
        Self {
            at_first: Duration::from_secs(at_first),
            later: Duration::from_secs(later),
        }
    }
}

impl Board {
    /// Returns whether a problem of this check is shown now.
    pub fn report(&self, name: &str, grace: Grace, problem: Option<String>) -> bool {
        let mut checks = lock(&self.checks);
        let check = checks.entry(name.to_owned()).or_default();
        match (&check.failing, &problem) {
            (None, Some(problem)) => tracing::warn!(check = name, "{problem}"),
            (Some(_), None) => tracing::info!(check = name, "recovered"),
            _ => {}
        }
        check.update(Instant::now(), grace, problem).is_some()
    }

    pub fn set_budgets(&self, budgets: BTreeMap<String, u8>) {
        *lock(&self.budgets) = budgets;
    }

    pub fn status(&self) -> Status {
        let problems = BTreeSet::from_iter(lock(&self.checks).values().filter_map(|check| check.shown.clone()));
        Status {
            problems: problems.into_iter().collect(),
            error_budget_left: lock(&self.budgets).clone(),
        }
    }
}

impl Check {
    /// Returns what is shown.
    pub fn update(&mut self, now: Instant, grace: Grace, problem: Option<String>) -> Option<&str> {
        let Some(problem) = problem else {
            (self.has_passed, self.failing, self.shown) = (true, None, None);
            return None;
        };
        let since = match self.failing.take() {
            Some((last, since)) if last == problem || self.shown.is_none() => since,
            _ => now,
        };
        let is_first = !self.has_passed && self.shown.is_none();
        if now - since >= if is_first { grace.at_first } else { grace.later } {
            self.shown = Some(problem.clone());
        }
        self.failing = Some((problem, since));
        self.shown.as_deref()
    }
}
