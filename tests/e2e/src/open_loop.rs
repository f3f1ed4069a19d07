//! Requests that begin at fixed times, whatever became of those before them, and what they were answered with.

use reqwest::RequestBuilder;
use shop_contract::degradation::DEGRADED;
use shop_workload::latency::percentiles;
use shop_workload::{open_loop, schedule};
use std::collections::BTreeMap;
use std::time::Duration;

/// The latency of each request, grouped by its [`outcome`].
#[derive(Default)]
pub struct Answers(BTreeMap<String, Vec<Duration>>);

/// Such as `200`, `200 stale` or `lost`.
pub async fn outcome(request: RequestBuilder) -> String {
    let Ok(answer) = request.timeout(Duration::from_secs(20)).send().await else {
        return "lost".into();
    };
    let degraded = answer.headers().get(DEGRADED).and_then(|value| value.to_str().ok());
    let outcome = format!("{} {}", answer.status().as_str(), degraded.unwrap_or_default());
    answer.bytes().await.map_or("lost", |_| outcome.trim()).to_owned()
}

/// `rate` a second. Prints the result.
pub async fn send(what: &str, rate: u32, seconds: u32, request: impl Fn(usize) -> RequestBuilder) -> Answers {
    let arrivals = schedule::even(rate.into(), Duration::from_secs(seconds.into()));
    let responses = open_loop::run(arrivals, |number| outcome(request(number))).await;
    let mut answers = Answers::default();
    for (outcome, took) in responses {
        answers.0.entry(outcome).or_default().push(took);
    }
    for (outcome, times) in &answers.0 {
        let [median, p99] = percentiles(times.iter().copied(), [50, 99]).map(|time| time.as_millis());
        eprintln!(
            "{what:<44}{:>6} × {outcome:<20} median {median} ms, p99 {p99} ms",
            times.len()
        );
    }
    answers
}

impl Answers {
    /// Of those whose outcome begins so, from 0 to 1.
    pub fn share(&self, beginning: &str) -> f64 {
        let count = |beginning| {
            let found = self.0.iter().filter(|(outcome, _)| outcome.starts_with(beginning));
            found.map(|(_, times)| times.len()).sum::<usize>() as f64
        };
        count(beginning) / count("")
    }
}
