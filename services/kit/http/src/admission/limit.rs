//! How many requests may be under way. There is no limit until answers stay late; then it is what can be answered in time, and
//! rises while they are not late. As in CoDel (RFC 8289), a queue that drains by itself is left alone. Pure.

use std::collections::HashMap;
use std::time::{Duration, Instant};

/// Answers are judged together after this time and ten answers, or after four times as long.
const WINDOW: Duration = Duration::from_millis(500);
/// In a row, until there is a limit. What has waited for a failover is late for fewer.
const LATE_WINDOWS: u32 = 3;
/// With fewer under way, answers are not late because of each other.
const CROWD: u32 = 16;
/// Enough to keep a slow shop busy.
const FLOOR: f64 = 8.0;
/// Times the target: then less can be done than was thought.
const FAR_TOO_LATE: u32 = 3;
/// For so many slow windows in a row, of so many, a lower limit is tried. If answers stay slow, they do not wait for each other.
const TRIAL: (u32, u32) = (10, 120);
/// Of each route so many are admitted in any case, so that slow ones do not shut out those that are answered at once.
const RESERVED: u32 = 2;
/// After so long without a refusal or a late window there is no limit again.
const CALM: Duration = Duration::from_secs(10);

/// The number is the percentage of the limit up to which such a request is admitted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Priority {
    Low = 50,
    Normal = 75,
    Checkout = 100,
}

pub struct Limit {
    under_way: u32,
    /// Those of them without a target.
    calls: u32,
    most: Option<f64>,
    /// Answers a second, while there is a limit.
    capacity: f64,
    /// Answers a second in the latest windows that were late. One alone may have a burst of them.
    rate: f64,
    routes: HashMap<String, Route>,
    window_began: Instant,
    answers: u32,
    late_windows: u32,
    /// In a row, in spite of a limit.
    slow_windows: u32,
    last_needed: Instant,
}

/// Each is judged apart: answers from a cache would hide that all others are late.
#[derive(Default)]
struct Route {
    target: Option<Duration>,
    under_way: u32,
    /// Within the window.
    answers: u32,
    late: u32,
    time: Duration,
}

impl Route {
    fn is_quick(&self) -> bool {
        self.target.is_none_or(|target| self.time <= target * self.answers / 2)
    }

    fn is_slow(&self) -> bool {
        self.target.is_some_and(|target| self.time > target * self.answers)
    }

    /// More than the customers of one slow shard of two.
    fn is_late(&self) -> bool {
        self.answers >= 5 && self.late * 4 > self.answers * 3
    }
}

impl Limit {
    pub fn new(now: Instant) -> Self {
        Self {
            under_way: 0,
            calls: 0,
            rate: 0.0,
            most: None,
            capacity: 0.0,
            routes: HashMap::new(),
            window_began: now,
            answers: 0,
            late_windows: 0,
            slow_windows: 0,
            last_needed: now,
        }
    }

    /// Without a `target` it is admitted: it is part of a request that another service has admitted, or the policy is off.
    pub fn admit(&mut self, route: &str, priority: Priority, target: Option<Duration>, now: Instant) -> bool {
        let lasted = now.saturating_duration_since(self.window_began);
        if lasted >= WINDOW * if self.answers < 10 { 4 } else { 1 } {
            self.adjust(lasted, now);
        }
        let (route, share) = (
            self.routes.entry(route.to_owned()).or_default(),
            f64::from(priority as u8) / 100.0,
        );
        // When the limit falls, no checkout is refused for the other requests that are still under way. Where one process
        // runs all services, the limit has places for their calls too.
        let under_way = if priority == Priority::Checkout {
            route.under_way + self.calls.min(route.under_way)
        } else {
            self.under_way
        };
        let is_full = self.most.is_some_and(|most| f64::from(under_way) >= most * share);
        if is_full && target.is_some() && route.under_way >= RESERVED {
            self.last_needed = now;
            return false;
        }
        route.target = target.or(route.target);
        route.under_way += 1;
        self.under_way += 1;
        self.calls += u32::from(target.is_none());
        true
    }

    pub fn release(&mut self, route: &str, target: Option<Duration>, took: Option<Duration>) {
        self.calls -= u32::from(target.is_none());
        self.under_way -= 1;
        let Some(route) = self.routes.get_mut(route) else {
            return;
        };
        route.under_way -= 1;
        if let Some(took) = took {
            self.answers += 1;
            route.answers += 1;
            route.late += u32::from(route.target.is_some_and(|target| took > target));
            route.time += took;
        }
    }

    fn adjust(&mut self, lasted: Duration, now: Instant) {
        let late = || self.routes.values().filter(|route| route.is_late());
        let time: Duration = late().map(|route| route.time).sum();
        let all: Duration = self.routes.values().map(|route| route.time).sum();
        // A route that is slow by nature says nothing while most requests under way are others.
        let is_late = time > all / 2;
        self.late_windows = if is_late { self.late_windows + 1 } else { 0 };
        let mean = time
            .checked_div(late().map(|route| route.answers).sum())
            .unwrap_or_default();
        if is_late {
            // A quick answer counts as a fraction of a late one.
            let latest = all.div_duration_f64(mean) / lasted.as_secs_f64();
            // When answers turn late there is a gap between them, so the very first window is left out.
            let is_first = self.most.is_none() && self.late_windows <= 2;
            self.rate = if is_first { latest } else { self.rate.midpoint(latest) };
        }
        let slow = self.routes.values().filter(|route| route.is_slow());
        let is_slow = is_late || slow.map(|route| route.time).sum::<Duration>() > all / 2;
        self.slow_windows = if is_slow && self.most.is_some() {
            self.slow_windows + 1
        } else {
            0
        };
        let (rate, is_trial) = (self.rate, is_slow && self.slow_windows % TRIAL.1 < TRIAL.0);
        self.most = match self.most {
            None if self.late_windows < LATE_WINDOWS || self.under_way < CROWD => None,
            most if is_late => {
                self.last_needed = now;
                let target = late().filter_map(|route| route.target).max().unwrap_or_default();
                // The rate before there was a limit is kept. Behind a disk that is slow whatever the load, each lower limit
                // would else lower the rate, and that the limit.
                self.capacity = match most {
                    None => rate,
                    Some(_) if mean > target * FAR_TOO_LATE => self.capacity.midpoint(rate),
                    Some(_) => self.capacity,
                };
                let rate = if is_trial { rate } else { rate.max(self.capacity) };
                // Little's law: with so many under way, answers take four fifths of the target.
                Some((0.8 * rate * target.as_secs_f64()).max(FLOOR))
            }
            most if is_trial => most,
            most if now.saturating_duration_since(self.last_needed) < CALM => {
                // Quickly where there is room: requests that wait for a lost shard may hold all places.
                let has_room = self.routes.values().all(Route::is_quick);
                most.map(|most| most * if has_room { 1.5 } else { 1.1 })
            }
            _ => None,
        };
        (self.window_began, self.answers) = (now, 0);
        for route in self.routes.values_mut() {
            (route.answers, route.late, route.time) = Default::default();
        }
    }
}
