//! Tells an autoscaler that fights a fixed number of pods from a person who has tried `kubectl scale`. No watch shows it: it
//! has not our labels, and may be of any kind.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

const TIMES: u8 = 3;
/// An HPA tries every 15 s, and may wait five minutes before it goes down.
const FORGOTTEN_AFTER: Duration = Duration::from_secs(360);

/// By Deployment: how often its `replicas` were set back, and when last.
#[derive(Debug, Default)]
pub struct Contested(BTreeMap<String, (u8, Instant)>);

impl Contested {
    pub fn set_back(&mut self, deployment: &str, now: Instant) {
        let before = self.0.get(deployment).map_or(0, |(times, _)| *times);
        self.0.insert(deployment.into(), (before.saturating_add(1), now));
    }

    pub fn at(&mut self, now: Instant) -> BTreeSet<String> {
        self.0.retain(|_, (_, last)| now < *last + FORGOTTEN_AFTER);
        let often = self.0.iter().filter(|(_, (times, _))| *times >= TIMES);
        often.map(|(name, _)| name.clone()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_is_set_again_and_again_counts_and_only_for_a_while() {
        let (mut contested, now) = (Contested::default(), Instant::now());
        let counts = [(); 3].map(|()| {
            contested.set_back("demo-order", now);
            contested.at(now).len()
        });
        assert_eq!((counts, contested.at(now + FORGOTTEN_AFTER).len()), ([0, 0, 1], 0));
    }
}
