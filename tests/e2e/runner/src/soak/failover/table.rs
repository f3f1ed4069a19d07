//! What became of each run, kept so that the next call goes on where this one stopped, and summed up by kind of fault.

use std::io::Write;

use anyhow::{Context, Result};
use serde::{Deserialize, Serialize};

use super::kinds::{self, Kind};
use shop_dev::command;
use shop_dev::place::Place;

/// Of fewer runs it would be the maximum under another name.
const RUNS_FOR_P99: usize = 100;
/// Seconds after a promotion by which the poolers should have followed.
const FOLLOWED_IN_TIME: f64 = 0.2;

#[derive(Default, Serialize, Deserialize)]
pub struct Run {
    pub fault: String,
    /// The shop's release.
    pub version: String,
    /// Customers a second.
    pub rate: u16,
    pub seed: u64,
    /// Of this machine's processors, in the seconds before the fault. What is left is all that a failover gets.
    pub busy_percent: Option<u64>,
    /// Seconds: the longest time in which nobody of a shard could buy, and from the fault to the successor's first write.
    pub pause: Option<f64>,
    pub promotion: Option<f64>,
    /// Seconds from the promotion until the poolers connect to the successor.
    pub followed: Option<f64>,
    pub failed_requests: u64,
    /// Writes to the members themselves.
    pub acknowledged: usize,
    pub lost: usize,
    pub by_a_second_primary: usize,
    /// Why it missed its goal, or failed.
    pub missed: Option<String>,
}

#[derive(Serialize)]
struct Row {
    fault: &'static str,
    runs: usize,
    goal_seconds: f64,
    median_seconds: f64,
    max_seconds: f64,
    p99_seconds: Option<f64>,
    median_promotion_seconds: Option<f64>,
    median_followed_seconds: Option<f64>,
    max_followed_seconds: Option<f64>,
    runs_followed_late: usize,
    failed_requests: u64,
    acknowledged_writes: usize,
    lost_writes: usize,
    writes_by_a_second_primary: usize,
    missed_goals: usize,
    median_busy_percent: Option<f64>,
}

/// Of this release, under this load.
pub fn runs(place: &Place, version: &str, rate: u16) -> Vec<Run> {
    let lines = std::fs::read_to_string(place.state().join("failover-runs.jsonl")).unwrap_or_default();
    let runs = lines.lines().filter_map(|line| serde_json::from_str::<Run>(line).ok());
    runs.filter(|run| run.version == version && run.rate == rate).collect()
}

pub fn add(place: &Place, run: &Run) -> Result<()> {
    let mut file = command::open_log(&place.state().join("failover-runs.jsonl"))?;
    writeln!(file, "{}", serde_json::to_string(run)?).context("the run cannot be kept")
}

/// On the screen, and as JSON. Returns how many goals were missed, by a run or by a median.
pub fn print(place: &Place, runs: &[Run]) -> Result<usize> {
    let rows: Vec<Row> = kinds::ALL.iter().filter_map(|kind| row(kind, runs)).collect();
    screen_line!("\nseconds in which nobody of a shard could buy");
    screen_line!(
        "fault                  runs  median    max   goal  promotion  followed  late  failed  writes  lost  2nd primary  missed  CPU before"
    );
    for row in &rows {
        let promotion = row.median_promotion_seconds.map(|seconds| format!("{seconds:.1}"));
        let followed = row.median_followed_seconds.map(|seconds| format!("{seconds:.2}"));
        screen_line!(
            "{:<22} {:>4} {:>7.1} {:>6.1} {:>6} {:>10} {:>9} {:>5} {:>7} {:>7} {:>5} {:>12} {:>7} {:>11}",
            row.fault,
            row.runs,
            row.median_seconds,
            row.max_seconds,
            row.goal_seconds,
            promotion.unwrap_or_default(),
            followed.unwrap_or_default(),
            row.runs_followed_late,
            row.failed_requests,
            row.acknowledged_writes,
            row.lost_writes,
            row.writes_by_a_second_primary,
            row.missed_goals,
            row.median_busy_percent
                .map(|busy| format!("{busy} %"))
                .unwrap_or_default()
        );
    }
    let file = place.state().join("failover.json");
    std::fs::write(&file, serde_json::to_string_pretty(&rows)?)?;
    screen_line!("as JSON in {}", file.display());
    Ok(rows.iter().map(|row| row.missed_goals).sum())
}

fn row(kind: &Kind, runs: &[Run]) -> Option<Row> {
    let runs = || runs.iter().filter(|run| run.fault == kind.name);
    let pause = |percent| percentile(runs().map(|run| run.pause.unwrap_or(f64::INFINITY)), percent);
    let is_median_missed = runs().count() >= kind.runs && pause(50)? >= kind.median_goal;
    Some(Row {
        fault: kind.name,
        runs: runs().count(),
        goal_seconds: kind.goal,
        median_seconds: pause(50)?,
        max_seconds: pause(100)?,
        p99_seconds: pause(99).filter(|_| runs().count() >= RUNS_FOR_P99),
        median_promotion_seconds: percentile(runs().filter_map(|run| run.promotion), 50),
        median_followed_seconds: percentile(runs().filter_map(|run| run.followed), 50),
        max_followed_seconds: percentile(runs().filter_map(|run| run.followed), 100),
        runs_followed_late: runs().filter(|run| run.followed > Some(FOLLOWED_IN_TIME)).count(),
        failed_requests: runs().map(|run| run.failed_requests).sum(),
        acknowledged_writes: runs().map(|run| run.acknowledged).sum(),
        lost_writes: runs().map(|run| run.lost).sum(),
        writes_by_a_second_primary: runs().map(|run| run.by_a_second_primary).sum(),
        missed_goals: runs().filter(|run| run.missed.is_some()).count() + usize::from(is_median_missed),
        median_busy_percent: percentile(runs().filter_map(|run| Some(run.busy_percent? as f64)), 50),
    })
}

/// Of two in the middle the greater.
fn percentile(values: impl Iterator<Item = f64>, percent: usize) -> Option<f64> {
    let mut values: Vec<f64> = values.collect();
    values.sort_by(f64::total_cmp);
    values.get(values.len() * percent / 100).or(values.last()).copied()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn runs_that_each_keep_their_goal_can_miss_that_of_the_median() {
        let kind = kinds::ALL.iter().find(|kind| kind.name == "primary-deleted").unwrap();
        let missed = |runs, pause| {
            let run = |_| Run {
                fault: kind.name.into(),
                pause: Some(pause),
                ..Run::default()
            };
            row(kind, &Vec::from_iter((0..runs).map(run))).unwrap().missed_goals
        };
        assert_eq!([missed(10, 1.9), missed(10, 2.9), missed(1, 2.9)], [0, 1, 0]);
    }
}
