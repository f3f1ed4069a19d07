//! As many shoppers as fit into a number of bytes, each with their latest products. Those with the lowest hashes stay, so
//! neither the order of events nor their repetition changes who that is.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use uuid::Uuid;

/// Products that are kept of a shopper's purchases, and as many of their views.
const LATEST: usize = 25;
/// A shopper's place in the map, with the overhead of the allocator.
const SHOPPER_BYTES: usize = 192;

/// Products with the millisecond of their last event, newest first.
pub type Latest = Vec<(i64, Uuid)>;

#[derive(Clone, Default)]
pub struct History {
    pub bought: Latest,
    pub viewed: Latest,
}

pub fn note(latest: &mut Latest, (mut at, product): (i64, Uuid)) {
    if let Some(known) = latest.iter().position(|it| it.1 == product) {
        at = at.max(latest.remove(known).0);
    }
    latest.reserve_exact(1);
    latest.insert(latest.partition_point(|it| *it > (at, product)), (at, product));
    latest.truncate(LATEST);
}

impl History {
    /// Newest first, each once.
    pub fn products(&self) -> Vec<Uuid> {
        let mut all = [&self.bought[..], &self.viewed].concat();
        all.sort_unstable_by_key(|it| Reverse(*it));
        let mut products = Vec::new();
        for (_, product) in all {
            if !products.contains(&product) {
                products.push(product);
            }
        }
        products
    }

    pub fn absorb(&mut self, other: Self) {
        other.bought.into_iter().for_each(|it| note(&mut self.bought, it));
        other.viewed.into_iter().for_each(|it| note(&mut self.viewed, it));
    }

    fn bytes(&self) -> usize {
        match self.bought.len() + self.viewed.len() {
            0 => 0,
            products => SHOPPER_BYTES + products * size_of::<(i64, Uuid)>(),
        }
    }
}

/// A hash that no two ids share.
pub fn key(shopper: Uuid) -> u128 {
    let mix = |it: u128| (it ^ (it >> 64)).wrapping_mul(0x9e37_79b9_7f4a_7c15_f39c_c060_5ced_c835);
    mix(mix(shopper.as_u128()))
}

pub struct Sample {
    pub shoppers: BTreeMap<u128, History>,
    /// The lowest key that had no room.
    limit: u128,
    bytes: usize,
    max_bytes: usize,
}

impl Sample {
    pub fn new(max_bytes: usize) -> Self {
        Self {
            shoppers: BTreeMap::new(),
            limit: u128::MAX,
            bytes: 0,
            max_bytes,
        }
    }

    pub fn add(&mut self, key: u128, grow: impl FnOnce(&mut History)) {
        if key >= self.limit {
            return;
        }
        let history = self.shoppers.entry(key).or_default();
        self.bytes -= history.bytes();
        grow(history);
        self.bytes += history.bytes();
        while self.bytes > self.max_bytes
            && let Some((key, history)) = self.shoppers.pop_last()
        {
            (self.limit, self.bytes) = (key, self.bytes - history.bytes());
        }
    }
}
