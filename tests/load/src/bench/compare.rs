//! `shop-load compare`: the median and the range of each figure in two sets of benchmark results.

use super::report::{median, number, range, write_json};
use crate::arguments::Compare;
use anyhow::{Context, Result, ensure};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::PathBuf;

/// The values of each figure in all rounds.
type Rounds = BTreeMap<String, Vec<f64>>;

/// The part of a benchmark's JSON that is compared.
#[derive(Deserialize)]
struct Results {
    figures: BTreeMap<String, Figure>,
}

#[derive(Deserialize)]
struct Figure {
    /// JSON has `null` for a value that is not a number.
    rounds: Vec<Option<f64>>,
}

#[derive(Serialize)]
struct Side {
    median: f64,
    min: f64,
    max: f64,
    rounds: Vec<f64>,
}

#[derive(Serialize)]
struct Comparison {
    before: Side,
    after: Side,
    /// Of the medians, after to before.
    ratio: f64,
    /// If so, the difference may be noise.
    ranges_overlap: bool,
}

pub fn run(flags: &Compare) -> Result<bool> {
    let comparisons = compare(read(&flags.before)?, read(&flags.after)?);
    ensure!(
        !comparisons.is_empty(),
        "--before and --after have no figure in common: run the same benchmarks on both sides"
    );
    println!("{:<54}{:>32}{:>32}{:>10}", "median (range)", "before", "after", "ratio");
    for (name, comparison) in &comparisons {
        let [before, after] = [&comparison.before, &comparison.after].map(Side::text);
        let remark = if comparison.ranges_overlap {
            "  ranges overlap"
        } else {
            ""
        };
        println!("{name:<54}{before:>32}{after:>32}{:>9.2}x{remark}", comparison.ratio);
    }
    if let Some(file) = &flags.json {
        write_json(file, &serde_json::to_value(&comparisons)?)?;
    }
    Ok(true)
}

fn read(files: &[PathBuf]) -> Result<Rounds> {
    let mut rounds = Rounds::new();
    for file in files {
        let text = std::fs::read_to_string(file).with_context(|| format!("cannot read {}", file.display()))?;
        let results: Results = serde_json::from_str(&text)
            .with_context(|| format!("{} was not written by `bench --json`", file.display()))?;
        for (name, figure) in results.figures {
            rounds
                .entry(name)
                .or_default()
                .extend(figure.rounds.into_iter().flatten());
        }
    }
    rounds.retain(|_, values| !values.is_empty());
    Ok(rounds)
}

/// Leaves out the figures that only one side has.
fn compare(before: Rounds, mut after: Rounds) -> BTreeMap<String, Comparison> {
    let compared = before.into_iter().filter_map(|(name, rounds)| {
        let (before, after) = (Side::of(rounds), Side::of(after.remove(&name)?));
        let comparison = Comparison {
            ratio: after.median / before.median,
            ranges_overlap: before.min <= after.max && after.min <= before.max,
            before,
            after,
        };
        Some((name, comparison))
    });
    compared.collect()
}

impl Side {
    fn of(rounds: Vec<f64>) -> Self {
        let (min, max) = range(&rounds);
        Self {
            median: median(&rounds),
            min,
            max,
            rounds,
        }
    }

    fn text(&self) -> String {
        format!("{} ({} to {})", number(self.median), number(self.min), number(self.max))
    }
}

#[cfg(test)]
mod tests {
    use super::super::report::Report;
    use super::*;

    #[test]
    fn the_rounds_of_several_reports_are_pooled_and_compared() {
        let folder = tempfile::tempdir().unwrap();
        let write = |name: &str, reads: f64, checkouts: f64| {
            let (mut report, file) = (Report::default(), folder.path().join(name));
            report.add("reads", reads);
            report.add("checkouts", checkouts);
            report.add(name, 1.0);
            write_json(&file, &report.json()).unwrap();
            file
        };
        let before = read(&[write("a", 90.0, 10.0), write("b", 110.0, 14.0)]).unwrap();
        let after = read(&[write("c", 100.0, 46.0), write("d", 120.0, 50.0)]).unwrap();
        let compared = compare(before, after);
        let verdicts = compared
            .iter()
            .map(|(name, it)| (name.as_str(), it.ratio, it.ranges_overlap));
        assert_eq!(
            Vec::from_iter(verdicts),
            [("checkouts", 4.0, false), ("reads", 1.1, true)]
        );
    }
}
