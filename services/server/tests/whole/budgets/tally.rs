//! A table of round trips, counted by process, database and statement.

use super::proxy::RoundTrip;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// How many characters of a statement the table shows.
const WIDTH: usize = 150;

#[derive(Default)]
pub struct Tally(BTreeMap<[String; 3], usize>);

impl Tally {
    pub fn of<'a>(round_trips: impl IntoIterator<Item = &'a RoundTrip>) -> Self {
        let mut counts = BTreeMap::new();
        for trip in round_trips {
            let key = [trip.process.clone(), trip.database.clone(), trip.request.text.clone()];
            *counts.entry(key).or_default() += 1;
        }
        Self(counts)
    }

    /// Keeps the lowest count of each statement. A statement that belongs to the repeated work occurs in every tally,
    /// whereas a periodic job occurs only in some.
    pub fn minimum(tallies: impl IntoIterator<Item = Self>) -> Self {
        let lower = |left: Self, right: Self| {
            let common = left.0.into_iter().filter_map(|(key, count)| {
                let count = count.min(*right.0.get(&key)?);
                Some((key, count))
            });
            Self(common.collect())
        };
        tallies.into_iter().reduce(lower).unwrap_or_default()
    }

    pub fn total(&self) -> usize {
        self.0.values().sum()
    }

    pub fn databases(&self) -> BTreeSet<&str> {
        self.0.keys().map(|[_, database, _]| database.as_str()).collect()
    }

    pub fn of_database(&self, wanted: &str) -> usize {
        let rows = self.0.iter().filter(|([_, database, _], _)| database == wanted);
        rows.map(|(_, count)| count).sum()
    }

    /// The number of rows in the table.
    pub fn distinct(&self) -> usize {
        self.0.len()
    }
}

impl fmt::Display for Tally {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        for ([process, database, text], count) in &self.0 {
            writeln!(formatter, "{count:>5}  {process:<22}{database:<10}{text:.WIDTH$}")?;
        }
        Ok(())
    }
}
