//! Measurements in pairs, off and on. A pair is taken within seconds, so its difference says more than that of medians
//! over minutes, in which the machine's speed drifts.

use super::report::median;
use std::fmt;

#[derive(Debug)]
pub struct Comparison {
    name: String,
    /// Medians.
    off: f64,
    on: f64,
    /// The median of what "on" adds in each pair.
    added_percent: f64,
    /// The second lowest and second highest of those. With ten pairs the true median lies in between with 98 %
    /// confidence (sign test).
    interval_percent: (f64, f64),
    goal_percent: f64,
}

impl Comparison {
    /// Of at least three pairs.
    pub fn new(name: String, pairs: &[(f64, f64)], goal_percent: f64) -> Self {
        let (off, on): (Vec<f64>, Vec<f64>) = pairs.iter().copied().unzip();
        let mut added: Vec<f64> = pairs.iter().map(|(off, on)| (on - off) * 100.0 / off).collect();
        added.sort_by(f64::total_cmp);
        Self {
            name,
            off: median(&off),
            on: median(&on),
            added_percent: median(&added),
            interval_percent: (added[1], added[added.len() - 2]),
            goal_percent,
        }
    }

    fn verdict(&self) -> &'static str {
        match self.interval_percent {
            (_, high) if high < self.goal_percent => "met",
            (low, _) if low >= self.goal_percent => "missed",
            _ => "too noisy to tell",
        }
    }
}

impl fmt::Display for Comparison {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (Self { name, off, on, .. }, (low, high)) = (self, self.interval_percent);
        let (added, goal, verdict) = (self.added_percent, self.goal_percent, self.verdict());
        write!(formatter, "{name:<22}off {off:>8.4}  on {on:>8.4}  {added:>+5.1} %")?;
        write!(formatter, " ({low:+.1} to {high:+.1})   goal < {goal} %: {verdict}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn neither_drift_nor_one_outlier_decides() {
        let pairs = [
            (100.0, 102.0),
            (200.0, 206.0),
            (400.0, 416.0),
            (100.0, 190.0),
            (100.0, 50.0),
        ];
        let against = |goal| Comparison::new(String::new(), &pairs, goal);
        assert_eq!(
            (against(5.0).added_percent, against(5.0).interval_percent),
            (3.0, (2.0, 4.0))
        );
        let verdicts = [5.0, 3.0, 1.0].map(|goal| against(goal).verdict());
        assert_eq!(verdicts, ["met", "too noisy to tell", "missed"]);
    }
}
