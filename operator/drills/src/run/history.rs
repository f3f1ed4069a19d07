//! What a run has seen, and what that says. Pure. Times count from the run's beginning, by the runner's monotonic clock.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::Duration;
use uuid::Uuid;

#[derive(Default)]
pub struct History {
    pub checkouts: Vec<Checkout>,
    pub writes: Vec<Write>,
    /// When each shard's customer had an order acknowledged, and the database that is hit a write: by what to call them.
    pub successes: BTreeMap<String, Vec<Duration>>,
    pub last_failure: Option<String>,
}

#[derive(Clone)]
pub struct Checkout {
    pub shard: u16,
    pub key: Uuid,
    /// `None` until it is acknowledged.
    pub order: Option<Uuid>,
    pub begun: Duration,
    /// Of its first try.
    pub failure: Option<Failure>,
    pub through_other_region: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Failure {
    /// From this pod of the gateway.
    NoAnswer(IpAddr),
    /// It may have taken effect all the same.
    Unavailable,
    Declined,
}

/// One that a member has acknowledged.
pub struct Write {
    pub member: String,
    /// Each promotion begins one.
    pub timeline: u32,
    pub begun: Duration,
    pub acknowledged: Duration,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Outage {
    pub of: String,
    pub length: Duration,
}

impl History {
    /// The longest time without a success that reaches into `from..to`; one that goes on counts up to `to`.
    pub fn longest_outage(&self, from: Duration, to: Duration) -> Outage {
        let of_each = self.successes.iter().map(|(of, times)| {
            let first = times.partition_point(|time| *time <= from).saturating_sub(1);
            let times = Vec::from_iter(times[first..].iter().copied().filter(|time| *time < to).chain([to]));
            let longest = times.windows(2).map(|pair| pair[1] - pair[0]).max();
            Outage {
                of: of.clone(),
                length: longest.unwrap_or(to - from),
            }
        });
        of_each.max_by_key(|outage| outage.length).unwrap_or_default()
    }

    /// For how long each has had no success.
    pub fn outages(&self, now: Duration) -> impl Iterator<Item = Outage> {
        self.successes.iter().map(move |(of, times)| Outage {
            of: of.clone(),
            length: now.saturating_sub(times.last().copied().unwrap_or_default()),
        })
    }

    /// The first write of each later timeline.
    pub fn promotions(&self) -> Vec<&Write> {
        let mut newest = self.writes.first().map_or(0, |write| write.timeline);
        let is_new = |write: &&Write| write.timeline > newest && std::mem::replace(&mut newest, write.timeline) > 0;
        self.writes.iter().filter(is_new).collect()
    }

    /// Acknowledged by one member although they were begun after its successor had acknowledged one.
    pub fn writes_of_second_primary(&self) -> u32 {
        let mut firsts = BTreeMap::new();
        for write in &self.writes {
            firsts
                .entry((write.timeline, &write.member))
                .or_insert(write.acknowledged);
        }
        let is_too_late = |write: &&Write| {
            let mut others = firsts
                .iter()
                .filter(|((timeline, member), _)| *timeline >= write.timeline && **member != write.member);
            others.any(|(_, first)| *first < write.begun)
        };
        self.writes.iter().filter(is_too_late).count() as u32
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_recovery_time_is_the_longest_silence_of_anybody() {
        let longest = |first: &[u64], second: &[u64]| {
            let times = |name: &str, all: &[u64]| (name.into(), all.iter().copied().map(Duration::from_secs).collect());
            let history = History {
                successes: [times("a", first), times("b", second)].into(),
                ..History::default()
            };
            let Outage { of, length } = history.longest_outage(Duration::from_secs(10), Duration::from_secs(20));
            format!("{of} {length:?}")
        };
        let steady = [9, 11, 13, 15, 17, 19];
        // What was before the fault does not count, and neither does what came after the end.
        assert_eq!(longest(&[0, 9, 10, 14, 17, 19, 40], &steady), "a 4s");
        assert_eq!(longest(&steady, &[9, 11]), "b 9s");
        assert_eq!(longest(&steady, &[]), "b 10s");
    }

    #[test]
    fn an_answer_that_was_on_its_way_is_no_second_primary_but_a_new_write_is() {
        let of = |all: &[(&str, u32, u64, u64)]| {
            let writes = all.iter().map(|&(member, timeline, begun, acknowledged)| Write {
                member: member.into(),
                timeline,
                begun: Duration::from_secs(begun),
                acknowledged: Duration::from_secs(acknowledged),
            });
            let history = History {
                writes: writes.collect(),
                ..History::default()
            };
            (history.promotions().len(), history.writes_of_second_primary())
        };
        assert_eq!(
            of(&[("a", 1, 0, 1), ("b", 2, 4, 5), ("a", 1, 2, 9), ("a", 3, 20, 21)]),
            (2, 0)
        );
        assert_eq!(of(&[("a", 1, 0, 1), ("b", 2, 4, 5), ("a", 1, 6, 7)]), (1, 1));
    }
}
