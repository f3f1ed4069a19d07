//! Figures of all rounds, their medians and the ratios between them.

use super::costs::{Costs, Figures};
use super::meter::{ByComponent, Used};
use super::processes::Usage;
use crate::arguments::Output;
use anyhow::Context;
use serde_json::json;
use std::collections::BTreeMap;
use std::path::Path;

/// What is compared with what: name, left figure, right figure, goal.
const RATIOS: [(&str, &str, &str, f64); 6] = [
    (
        "browsing through / past the edge",
        "browsing through the edge /s",
        "browsing past the edge /s",
        2.0,
    ),
    ("gateway / bare Envoy", "gateway /s", "bare Envoy /s", 0.7),
    (
        "goodput at twice the load / its peak",
        "goodput at twice that load /s",
        "goodput at its peak /s",
        0.9,
    ),
    (
        "checkout in line / asynchronous, p50",
        "checkout in line p50 ms",
        "checkout asynchronous p50 ms",
        35.0,
    ),
    (
        "product read without / with cache, p50",
        "read without cache p50 ms",
        "read with cache p50 ms",
        3.3,
    ),
    (
        "checkouts with the whole saga / bare SQL",
        "confirmed checkouts /s",
        "bare SQL orders/s",
        0.2,
    ),
];
/// Figures with a goal of their own; false is "at most".
const GOALS: [(&str, bool, f64); 6] = [
    ("browsing, edge hits %", true, 90.0),
    ("browsing, p50 ms", false, 20.0),
    ("hit rate %", true, 90.0),
    ("queries saved %", true, 80.0),
    ("cached reads through the gateway /s", true, 7_000.0),
    ("cached reads, scheduled, p99 ms", false, 50.0),
];

#[derive(Default)]
pub struct Report {
    figures: BTreeMap<String, Vec<f64>>,
    costs: Costs,
    pub memory: Vec<Usage>,
    /// Work a core did in a fixed time.
    pub noise: Vec<f64>,
    notes: Vec<String>,
}

impl Report {
    pub fn add(&mut self, name: &str, value: f64) {
        self.figures.entry(name.to_owned()).or_default().push(value);
    }

    pub fn add_idle(&mut self, used: &Used, working_set: ByComponent, anonymous: &ByComponent) {
        let figures = self.costs.add_idle(used, working_set, anonymous);
        self.add_all(figures);
    }

    /// Adds the CPU time that was used while `count` requests were served.
    pub fn add_cpu(&mut self, request: &'static str, used: &Used, count: f64) {
        let figures = self.costs.add_requests(request, used, count);
        self.add_all(figures);
    }

    fn add_all(&mut self, figures: Figures) {
        for (name, value) in figures {
            self.add(&name, value);
        }
    }

    pub fn note(&mut self, note: String) {
        if !self.notes.contains(&note) {
            self.notes.push(note);
        }
    }

    fn median_of(&self, name: &str) -> Option<f64> {
        self.figures.get(name).map(|values| median(values))
    }

    fn ratios(&self) -> Vec<(&'static str, f64, f64)> {
        let ratio = |(name, left, right, goal): (&'static str, &str, &str, f64)| {
            Some((name, self.median_of(left)? / self.median_of(right)?, goal))
        };
        RATIOS.into_iter().filter_map(ratio).collect()
    }

    pub fn print(&self, output: Output) {
        match output {
            Output::Json => println!("{:#}", self.json()),
            Output::Text => self.text(),
        }
    }

    pub fn json(&self) -> serde_json::Value {
        let figures: BTreeMap<&String, serde_json::Value> = self
            .figures
            .iter()
            .map(|(name, values)| (name, json!({"median": median(values), "rounds": values})))
            .collect();
        let ratios: Vec<_> = self
            .ratios()
            .into_iter()
            .map(|(name, ratio, goal)| json!({"name": name, "ratio": ratio, "goal": goal}))
            .collect();
        let mut report = self.costs.json();
        for (key, value) in [
            ("ratios", json!(ratios)),
            ("figures", json!(figures)),
            ("memory", json!(self.memory)),
            ("noise_percent", json!(spread(&self.noise))),
            ("load_average", json!(load_average())),
            ("notes", json!(self.notes)),
        ] {
            report[key] = value;
        }
        report
    }

    fn text(&self) {
        println!(
            "machine: {} cores, its speed varied by {:.0} %, load average {}",
            cores(),
            spread(&self.noise),
            load_average()
        );
        for (name, ratio, goal) in self.ratios() {
            println!("{name:<54}{ratio:>10.2}x   goal ≥ {goal}x");
        }
        for (name, values) in &self.figures {
            let goal = GOALS.iter().find(|(of, ..)| of == name);
            let goal = goal.map(|(_, least, goal)| format!("   goal {} {goal}", if *least { "≥" } else { "≤" }));
            let rounds: Vec<String> = values.iter().copied().map(number).collect();
            println!(
                "{name:<54}{:>10}   of {}{}",
                number(median(values)),
                rounds.join(" "),
                goal.unwrap_or_default()
            );
        }
        self.costs.print();
        for usage in &self.memory {
            println!("memory idle  {:<28}{:>8.1} MiB", usage.process, usage.mib);
        }
        self.notes.iter().for_each(|note| println!("note: {note}"));
    }
}

pub fn write_json(file: &Path, value: &serde_json::Value) -> anyhow::Result<()> {
    std::fs::write(file, format!("{value:#}\n")).with_context(|| format!("cannot write {}", file.display()))
}

/// Small figures get more decimal places.
pub fn number(value: f64) -> String {
    let places = if value.abs() < 10.0 { 3 } else { 1 };
    format!("{value:.places$}")
}

/// The smallest and the largest value.
pub fn range(values: &[f64]) -> (f64, f64) {
    let least = values.iter().copied().fold(f64::MAX, f64::min);
    (least, values.iter().copied().fold(f64::MIN, f64::max))
}

pub fn median(values: &[f64]) -> f64 {
    let mut sorted = values.to_vec();
    sorted.sort_by(f64::total_cmp);
    match (sorted.len(), sorted.len() / 2) {
        (0, _) => f64::NAN,
        (count, middle) if count % 2 == 1 => sorted[middle],
        (_, middle) => f64::midpoint(sorted[middle - 1], sorted[middle]),
    }
}

/// The largest less the smallest, in percent of the median.
fn spread(values: &[f64]) -> f64 {
    let (least, most) = range(values);
    (most - least) / median(values) * 100.0
}

fn cores() -> usize {
    std::thread::available_parallelism().map_or(0, usize::from)
}

fn load_average() -> String {
    let text = std::fs::read_to_string("/proc/loadavg").unwrap_or_default();
    text.split_whitespace().take(3).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn medians_and_ratios() {
        assert_eq!((median(&[3.0, 1.0, 2.0]), median(&[1.0, 2.0])), (2.0, 1.5));
        assert_eq!(spread(&[90.0, 100.0, 110.0]), 20.0);
        let mut report = Report::default();
        assert!(report.ratios().is_empty());
        report.add("confirmed checkouts /s", 600.0);
        report.add("bare SQL orders/s", 3_000.0);
        assert_eq!(
            report.ratios(),
            [("checkouts with the whole saga / bare SQL", 0.2, 0.2)]
        );
    }
}
