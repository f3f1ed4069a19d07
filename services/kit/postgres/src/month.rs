//! Which months need partitions. In: the months that have them, the current month, and how many months are kept. Out: the
//! months to create and the months to detach. Pure.
//! See docs/decisions/order-partitions.md.

use std::fmt;
use std::ops::RangeInclusive;
use uuid::Uuid;

/// Partitions are created so many months before their first order.
const MONTHS_AHEAD: i32 = 3;

/// Counted from the year 0, in UTC.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Month(i32);

impl Month {
    /// `month` from 1 to 12.
    pub fn new(year: i32, month: i32) -> Option<Self> {
        (1..=12).contains(&month).then(|| Self(year * 12 + month - 1))
    }

    pub fn of(time: jiff::Timestamp) -> Self {
        let date = time.to_zoned(jiff::tz::TimeZone::UTC).date();
        Self(i32::from(date.year()) * 12 + i32::from(date.month()) - 1)
    }

    /// The month whose partition has this ID. Returns `None` for an ID beyond the year 9999.
    pub fn of_id(id: Uuid) -> Option<Self> {
        let milliseconds = i64::try_from(id.as_u128() >> 80).ok()?;
        jiff::Timestamp::from_millisecond(milliseconds).ok().map(Self::of)
    }

    /// From the name of a partition of `table`, such as `orders_2026_11`.
    pub fn of_partition(table: &str, name: &str) -> Option<Self> {
        let (year, month) = name.strip_prefix(table)?.strip_prefix('_')?.split_once('_')?;
        Self::new(year.parse().ok()?, month.parse().ok()?)
    }

    pub fn plus(self, months: i32) -> Self {
        Self(self.0 + months)
    }

    /// The IDs that belong to this month's partition. Returns `None` for a month that no ID can have.
    pub fn ids(self) -> Option<RangeInclusive<Uuid>> {
        let last = self.plus(1).first_id()?.checked_sub(1)?;
        Some(Uuid::from_u128(self.first_id()?)..=Uuid::from_u128(last))
    }

    /// A UUIDv7 begins with its milliseconds since 1970.
    fn first_id(self) -> Option<u128> {
        let start: jiff::Timestamp = format!("{self}T00:00:00Z").parse().ok()?;
        Some(u128::try_from(start.as_millisecond()).ok()? << 80)
    }
}

/// The first day, as Postgres reads it.
impl fmt::Display for Month {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{:04}-{:02}-01", self.0.div_euclid(12), self.0.rem_euclid(12) + 1)
    }
}

/// An SQL condition without its left side, `between '…' and '…'`, that holds for all `ids`. It limits a statement to the
/// current month's partition if that has all of them.
///
/// The bounds are literals, because PostgreSQL locks all partitions of a generic plan before it looks at parameters. A
/// statement therefore has two texts in each month, whatever the IDs are. See docs/decisions/checkout.md.
pub fn id_range(ids: &[Uuid]) -> String {
    let current = Month::of(jiff::Timestamp::now()).ids();
    let range = current.filter(|range| ids.iter().all(|id| range.contains(id)));
    let range = range.unwrap_or(Uuid::nil()..=Uuid::max());
    format!("between '{}' and '{}'", range.start(), range.end())
}

/// Months from `current` on that have no partitions yet.
pub fn to_create(existing: &[Month], current: Month) -> Vec<Month> {
    let wanted = (0..=MONTHS_AHEAD).map(|months| current.plus(months));
    wanted.filter(|month| !existing.contains(month)).collect()
}

/// How many of the months after `current` have partitions, without a gap.
pub fn months_ahead(existing: &[Month], current: Month) -> i32 {
    let ahead = (1..).take_while(|months| existing.contains(&current.plus(*months)));
    ahead.last().unwrap_or_default()
}

/// Months older than `keep` full ones; none without it.
pub fn to_detach(existing: &[Month], current: Month, keep: Option<u32>) -> Vec<Month> {
    let Some(keep) = keep else { return Vec::new() };
    let oldest = Month(current.0.saturating_sub_unsigned(keep));
    existing.iter().copied().filter(|month| *month < oldest).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn month(year: i32, month: i32) -> Month {
        Month::new(year, month).unwrap()
    }

    #[test]
    fn months_know_their_names_and_their_time() {
        assert_eq!(month(2026, 12).plus(1).to_string(), "2027-01-01");
        assert_eq!(Month::of_partition("orders", "orders_2026_11"), Some(month(2026, 11)));
        for name in [
            "orders",
            "orders_pkey",
            "orders_2026_13",
            "orders_2026",
            "order_lines_2026_11",
        ] {
            assert_eq!(Month::of_partition("orders", name), None, "{name}");
        }
        let at = |text: &str| Month::of(text.parse().unwrap());
        assert_eq!(at("2026-11-30T23:59:59.999Z"), month(2026, 11));
        assert_eq!(at("2026-12-01T00:00:00Z"), month(2026, 12));
        assert_eq!(at("2026-12-01T00:30:00+01:00"), month(2026, 11));
    }

    #[test]
    fn a_month_has_the_ids_of_its_partition() {
        let ids = month(2026, 12).ids().unwrap();
        assert_eq!(ids.start().to_string(), "01a22ee6-b000-0000-0000-000000000000");
        assert_eq!(ids.end().to_string(), "01a2ce8b-d3ff-ffff-ffff-ffffffffffff");
        assert_eq!(month(1969, 12).ids(), None);
        assert_eq!([*ids.start(), *ids.end()].map(Month::of_id), [Some(month(2026, 12)); 2]);
        assert_eq!(Month::of_id(Uuid::max()), None);
    }

    #[test]
    fn missing_months_are_created_and_old_ones_detached() {
        let current = month(2026, 11);
        assert_eq!(to_create(&[], current).len(), 4);
        let existing = [current, current.plus(1), current.plus(3)];
        assert_eq!(to_create(&existing, current), [month(2027, 1)]);
        let existing: Vec<Month> = (0..6).map(|back| current.plus(-back)).collect();
        assert_eq!(to_detach(&existing, current, None), []);
        assert_eq!(to_detach(&existing, current, Some(4)), [month(2026, 6)]);
        assert_eq!(to_detach(&existing, current, Some(1)).len(), 4);
        assert_eq!(to_detach(&existing, current, Some(u32::MAX)), []);
    }
}
