//! The objects that a watch has recently reported as removed. The response to a write can arrive after that report, and
//! would otherwise put the object back into the cache until the kind is listed again.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

/// Longer than a write can take. A removal must expire, because a restore of etcd brings back older versions.
const KEPT_FOR: Duration = Duration::from_mins(5);
const MOST: usize = 512;

struct Removal {
    /// A digest of the namespace and the name.
    object: u64,
    version: u64,
    at: Instant,
}

/// The oldest first.
#[derive(Default)]
pub(super) struct Removals(VecDeque<Removal>);

impl Removals {
    pub fn record(&mut self, object: u64, version: &str, now: Instant) {
        let Ok(version) = version.parse() else { return };
        while self.0.len() >= MOST || self.0.front().is_some_and(|it| now - it.at > KEPT_FOR) {
            self.0.pop_front();
        }
        self.0.push_back(Removal {
            object,
            version,
            at: now,
        });
    }

    /// Whether the object was removed at or after this version.
    pub fn covers(&self, object: u64, version: &str, now: Instant) -> bool {
        let Ok(version) = version.parse::<u64>() else {
            return false;
        };
        let is_later = |it: &Removal| it.object == object && it.version >= version && now - it.at <= KEPT_FOR;
        self.0.iter().any(is_later)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn removals_expire_and_are_bounded() {
        let (mut removals, now) = (Removals::default(), Instant::now());
        removals.record(0, "7", now);
        assert!(removals.covers(0, "7", now + KEPT_FOR));
        assert!(!removals.covers(0, "7", now + 2 * KEPT_FOR));
        (1..=2 * MOST as u64).for_each(|object| removals.record(object, "8", now));
        assert_eq!(removals.0.len(), MOST);
        assert!(removals.covers(2 * MOST as u64, "8", now));
    }
}
