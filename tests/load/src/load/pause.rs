//! The longest time in which customers of one shard wanted to buy and none could. In: when each checkout was due, and
//! what became of it. Out: that one stretch. It begins with the scheduled arrival of the first who had to wait, so an
//! outage is measured in full, and time in which nobody came counts for nothing.

use super::checkout::End;
use jiff::Timestamp;
use serde::Serialize;
use std::collections::{BTreeMap, HashMap};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::time::Instant;
use uuid::Uuid;

/// Shared by all journeys.
#[derive(Default)]
pub struct Pauses(Mutex<Checkouts>);

#[derive(Default)]
struct Checkouts {
    /// Without an answer so far: when each was due.
    open: HashMap<Uuid, Instant>,
    /// Turned away, or given up.
    in_vain: Vec<Placed>,
    /// Acknowledged, by shard.
    placed: BTreeMap<u16, Vec<Placed>>,
}

#[derive(Clone, Copy)]
struct Placed {
    due: Instant,
    at: Instant,
}

#[derive(Debug, Serialize)]
pub struct Pause {
    pub seconds: f64,
    /// When it began, by the clock.
    pub from: Timestamp,
}

impl Pauses {
    pub fn wanted(&self, key: Uuid, due: Instant) {
        self.lock().open.insert(key, due);
    }

    pub fn ended(&self, key: Uuid, at: Instant, end: &End) {
        let mut checkouts = self.lock();
        let Some(due) = checkouts.open.remove(&key) else { return };
        match end {
            End::Placed(order) => checkouts
                .placed
                .entry(order.shard)
                .or_default()
                .push(Placed { due, at }),
            // The shop's own answer, such as "out of stock".
            End::Refused(409 | 422, _) => {}
            End::Refused(..) | End::Unknown => checkouts.in_vain.push(Placed { due, at }),
        }
    }

    /// None when nobody bought anything.
    pub fn longest(&self) -> Option<Pause> {
        let (now, checkouts) = (Instant::now(), self.lock());
        let served = checkouts.placed.values().filter_map(|placed| longest(placed));
        let (from, lasted) = served.max_by_key(|(_, lasted)| *lasted)?;
        let open = checkouts.open.values().map(|due| (*due, now - *due));
        let until = |gone: &Placed| all_sell_again(&checkouts.placed, gone.at).unwrap_or(now);
        let in_vain = checkouts.in_vain.iter().map(|gone| (gone.due, until(gone) - gone.due));
        let all = open.chain(in_vain).chain([(from, lasted)]);
        let (from, lasted) = all.max_by_key(|(_, lasted)| *lasted)?;
        Some(Pause {
            seconds: lasted.as_secs_f64(),
            from: Timestamp::now() - (now - from),
        })
    }

    fn lock(&self) -> MutexGuard<'_, Checkouts> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Who was turned away still wants to buy, and only an order would have told in which shard.
fn all_sell_again(shards: &BTreeMap<u16, Vec<Placed>>, after: Instant) -> Option<Instant> {
    let next = |placed: &Vec<Placed>| placed.iter().map(|order| order.at).filter(|at| *at > after).min();
    shards
        .values()
        .try_fold(after, |last, placed| Some(last.max(next(placed)?)))
}

/// In one shard: from an order, or the arrival of the first who waits after it, to the next order.
fn longest(placed: &[Placed]) -> Option<(Instant, Duration)> {
    let mut placed = placed.to_vec();
    placed.sort_by_key(|order| order.at);
    let mut first_due = placed.last()?.due;
    let stretch = |number: usize| {
        let order = placed[number];
        first_due = first_due.min(order.due);
        let before = number.checked_sub(1).map(|before| placed[before].at);
        let from = before.map_or(first_due, |before| first_due.max(before));
        (from, order.at - from)
    };
    let stretches = (0..placed.len()).rev().map(stretch);
    stretches.max_by_key(|(_, lasted)| *lasted)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Tenths of a second: when each was due and placed.
    fn longest_of(orders: &[(u64, u64)]) -> u128 {
        let begun = Instant::now();
        let at = |tenths: u64| begun + Duration::from_millis(tenths * 100);
        let placed: Vec<Placed> = orders
            .iter()
            .map(|(due, placed)| Placed {
                due: at(*due),
                at: at(*placed),
            })
            .collect();
        longest(&placed).unwrap().1.as_millis() / 100
    }

    #[test]
    fn who_has_given_up_counts_until_every_shard_sells_again() {
        let (pauses, begun) = (Pauses::default(), Instant::now() - Duration::from_secs(20));
        let at = |seconds| begun + Duration::from_secs(seconds);
        let sell = |shard, second| {
            let (due, at) = (at(second), at(second));
            pauses.lock().placed.entry(shard).or_default().push(Placed { due, at });
        };
        for (shard, second) in [(0, 0), (1, 0), (1, 6)] {
            sell(shard, second);
        }
        pauses.wanted(Uuid::nil(), at(1));
        pauses.ended(Uuid::nil(), at(5), &End::Unknown);
        assert!(pauses.longest().unwrap().seconds >= 19.0);
        sell(0, 9);
        assert_eq!(pauses.longest().unwrap().seconds.round() as u64, 8);
    }

    #[test]
    fn only_time_in_which_somebody_waited_counts() {
        assert_eq!(longest_of(&[(0, 1), (90, 92), (200, 201)]), 2);
    }

    #[test]
    fn an_outage_ends_with_the_first_order_whoever_places_it() {
        // Down from 10 to 100: two wait and try again now and then, and somebody new is served before them.
        assert_eq!(longest_of(&[(0, 1), (12, 130), (50, 120), (99, 101)]), 89);
        // One request that hangs while others are served is none.
        assert_eq!(
            longest_of(&[(0, 100), (10, 11), (30, 31), (50, 51), (70, 71), (90, 91)]),
            20
        );
    }
}
