//! How long poolers take to follow a promotion. Pure: logs with the times that `kubectl logs --timestamps` gives.

use jiff::Timestamp;

const PROMOTED: &str = "database system is ready to accept connections";
const FOLLOWED: &str = "transactions on a former primary were ended";

/// Of the last pooler that followed `before`.
pub fn seconds(primary: &str, poolers: &str, before: Timestamp) -> Option<f64> {
    let promoted = times(primary, PROMOTED).min()?;
    let followed = times(poolers, FOLLOWED).filter(|at| *at < before).max()?;
    // PostgreSQL takes writes a moment before it says so.
    Some(followed.duration_since(promoted).as_secs_f64().max(0.0))
}

fn times(log: &str, text: &str) -> impl Iterator<Item = Timestamp> {
    let lines = log.lines().filter(move |line| line.contains(text));
    lines.filter_map(|line| line.split_once(' ')?.0.parse().ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_pooler_counts_unless_it_was_cut_off_itself() {
        let at = |seconds: &str| format!("2026-01-01T10:00:{seconds}Z");
        let primary = format!("{} promoting\n{} LOG: {PROMOTED}", at("01"), at("02"));
        let poolers = ["02.25", "02.125", "40"].map(|seconds| format!("{} 0 {FOLLOWED}\n", at(seconds)));
        let undone = at("30").parse().unwrap();
        assert_eq!(seconds(&primary, &poolers.concat(), undone), Some(0.25));
        assert_eq!(seconds(&primary, "", undone), None);
    }
}
