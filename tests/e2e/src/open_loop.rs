//! Requests that begin at fixed times, whatever became of those before them, and what they were answered with.

use futures::future::join_all;
use reqwest::RequestBuilder;
use shop_contract::degradation::DEGRADED;
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::time::Instant;

/// How long each took, shortest first, by its [`outcome`].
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
    let (begun, mut answers) = (Instant::now(), Answers::default());
    let one = async |number: u32| {
        let due = begun + Duration::from_secs(number.into()) / rate;
        tokio::time::sleep_until(due).await;
        (outcome(request(number as usize)).await, due.elapsed())
    };
    for (outcome, took) in join_all((0..rate * seconds).map(one)).await {
        answers.0.entry(outcome).or_default().push(took);
    }
    for (outcome, times) in &mut answers.0 {
        times.sort();
        let [median, p99] = [50, 99].map(|rank| times[(times.len() - 1) * rank / 100].as_millis());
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
