//! How long poolers take to follow a promotion. Pure: logs. Each line tells its own time; the runtime reads it later.

use std::ops::Range;

use jiff::Timestamp;

const PROMOTED: &str = "database system is ready to accept connections";

/// Of the last pooler that connected to the primary's `address` for the first time `during` the fault.
pub fn seconds(primary: &str, address: &str, poolers: &[String], during: &Range<Timestamp>) -> Option<f64> {
    // Its clock may be wrong.
    let promoted = first(primary, PROMOTED).filter(|at| during.contains(at))?;
    let line = format!("connecting to {address};");
    let followed = poolers.iter().filter_map(|pooler| first(pooler, &line));
    let last = followed.filter(|at| during.contains(at)).max()?;
    // PostgreSQL takes writes a moment before it says so.
    Some(last.duration_since(promoted).as_secs_f64().max(0.0))
}

fn first(log: &str, text: &str) -> Option<Timestamp> {
    let line = log.lines().find(|line| line.contains(text))?;
    let (time, _) = line.split_once(" UTC").or_else(|| line.split_once('Z'))?;
    format!("{time}Z").parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_pooler_counts_unless_it_was_cut_off_itself() {
        let at = |seconds: &str| format!("2026-01-01T10:00:{seconds}Z");
        let primary = format!("server promoting\n2026-01-01 10:00:02.000 UTC [59] LOG:  {PROMOTED}");
        let to = |seconds, address| format!("{} connecting to {address}; 0 transactions\n", at(seconds));
        let poolers = [
            to("01", "10.0.0.21") + &to("02.25", "10.0.0.2"),
            to("02.125", "10.0.0.2") + &to("09", "10.0.0.2"),
            to("40", "10.0.0.2"),
        ];
        let during = at("00").parse().unwrap()..at("30").parse().unwrap();
        assert_eq!(seconds(&primary, "10.0.0.2", &poolers, &during), Some(0.25));
        assert_eq!(seconds(&primary, "10.0.0.2", &[], &during), None);
    }
}
