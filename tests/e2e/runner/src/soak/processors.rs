//! How busy this machine's processors were. All nodes and the control plane share them, so on few cores customers also wait
//! for the containers that start and stop on other nodes.

use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;

use jiff::Timestamp;

const INTERVAL: Duration = Duration::from_millis(100);

/// Ticks of all processors since the machine started.
struct Sample {
    at: Timestamp,
    all: u64,
    idle: u64,
}

pub struct Usage(Vec<Sample>);

impl Usage {
    pub fn during<T>(work: impl FnOnce() -> T) -> (T, Usage) {
        let (working, ended) = mpsc::channel::<()>();
        let sampler = std::thread::spawn(move || {
            let mut samples = Vec::new();
            while ended.recv_timeout(INTERVAL) == Err(RecvTimeoutError::Timeout) {
                let stat = std::fs::read_to_string("/proc/stat").unwrap_or_default();
                samples.extend(sample(Timestamp::now(), &stat));
            }
            samples
        });
        let done = work();
        drop(working);
        (done, Usage(sampler.join().unwrap_or_default()))
    }

    /// None unless that time lies between two samples.
    pub fn busy_percent(&self, from: Timestamp, seconds: f64) -> Option<u64> {
        let until = from.checked_add(Duration::try_from_secs_f64(seconds).ok()?).ok()?;
        let first = self.0.iter().rfind(|sample| sample.at <= from)?;
        busy_percent(first, self.0.iter().find(|sample| sample.at >= until)?)
    }

    pub fn busy_percent_throughout(&self) -> Option<u64> {
        busy_percent(self.0.first()?, self.0.last()?)
    }
}

fn busy_percent(first: &Sample, last: &Sample) -> Option<u64> {
    let idle = (100 * last.idle.saturating_sub(first.idle)).checked_div(last.all.saturating_sub(first.all))?;
    Some(100_u64.saturating_sub(idle))
}

/// proc_stat(5): user, nice, system, idle, iowait, irq, softirq, steal. The columns after them count twice.
fn sample(at: Timestamp, stat: &str) -> Option<Sample> {
    let columns = stat.lines().next()?.split_whitespace().skip(1).take(8);
    let ticks: Vec<u64> = columns.map(|ticks| ticks.parse().ok()).collect::<Option<_>>()?;
    Some(Sample {
        at,
        all: ticks.iter().sum(),
        idle: ticks.get(3)? + ticks.get(4)?,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_time_that_is_asked_for_counts() {
        let at = |second| Timestamp::from_second(second).unwrap();
        let stats = [
            "cpu  0 0 0 0 0 0 0 0 0 0",
            "cpu  0 0 0 200 0 0 0 0 0 0",
            "cpu  100 0 60 210 10 0 0 20 90 0",
        ];
        let usage = Usage(
            (0..)
                .zip(stats)
                .filter_map(|(second, stat)| sample(at(second), stat))
                .collect(),
        );
        assert_eq!(usage.busy_percent(at(0), 1.0), Some(0));
        assert_eq!(usage.busy_percent(at(1), 0.5), Some(90));
        assert_eq!(usage.busy_percent(at(1), 2.0), None);
        assert_eq!(usage.busy_percent(at(1), f64::INFINITY), None);
    }
}
