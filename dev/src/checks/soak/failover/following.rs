//! How long poolers take to follow a promotion. Pure: logs with the times that `kubectl logs --timestamps` gives.

use jiff::Timestamp;

const PROMOTED: &str = "database system is ready to accept connections";

/// Of the last pooler that connected to the primary's `address` for the first time `before`.
pub fn seconds(primary: &str, address: &str, poolers: &[String], before: Timestamp) -> Option<f64> {
    let promoted = first(primary, PROMOTED)?;
    let line = format!("connecting to {address};");
    let followed = poolers.iter().filter_map(|pooler| first(pooler, &line));
    let last = followed.filter(|at| *at < before).max()?;
    // PostgreSQL takes writes a moment before it says so.
    Some(last.duration_since(promoted).as_secs_f64().max(0.0))
}

fn first(log: &str, text: &str) -> Option<Timestamp> {
    let line = log.lines().find(|line| line.contains(text))?;
    line.split_once(' ')?.0.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_pooler_counts_unless_it_was_cut_off_itself() {
        let at = |seconds: &str| format!("2026-01-01T10:00:{seconds}Z");
        let primary = format!("{} promoting\n{} LOG: {PROMOTED}", at("01"), at("02"));
        let to = |seconds, address| format!("{} connecting to {address}; 0 transactions\n", at(seconds));
        let poolers = [
            to("01", "10.0.0.21") + &to("02.25", "10.0.0.2"),
            to("02.125", "10.0.0.2") + &to("09", "10.0.0.2"),
            to("40", "10.0.0.2"),
        ];
        let undone = at("30").parse().unwrap();
        assert_eq!(seconds(&primary, "10.0.0.2", &poolers, undone), Some(0.25));
        assert_eq!(seconds(&primary, "10.0.0.2", &[], undone), None);
    }
}
