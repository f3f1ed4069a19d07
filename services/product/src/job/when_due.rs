//! Runs a job when it is announced or due, and lets it sleep otherwise.

use shop_kit_backoff::Backoff;
use shop_kit_wake::{Alarm, Intervals, Job};
use std::time::Duration;
use tokio_util::sync::CancellationToken;

const RETRY: Backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(10));

/// Runs `work` at once, and then whenever it is needed until `stop`. `work` returns the time until it is due again.
pub async fn run_when_due<F>(job: Job, intervals: Intervals, stop: &CancellationToken, mut work: impl FnMut() -> F)
where
    F: Future<Output = Result<Option<Duration>, String>>,
{
    let (mut alarm, mut retry) = (Alarm::new(job), RETRY);
    while !stop.is_cancelled() {
        let due = match work().await {
            Ok(due) => {
                retry.reset();
                due
            }
            Err(error) => {
                tracing::warn!("{job}: {error}");
                Some(retry.next_delay())
            }
        };
        stop.run_until_cancelled(alarm.sleep(intervals, due)).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_job_runs_again_when_it_is_announced_or_due_or_has_failed() {
        let (job, stop, hour) = (
            Job::new("product.test"),
            CancellationToken::new(),
            Duration::from_secs(3600),
        );
        let mut runs = 0;
        let work = || {
            runs += 1;
            let mut outcome = Ok(None);
            match runs {
                1 => shop_kit_wake::announce(job),
                2 => outcome = Ok(Some(Duration::from_millis(1))),
                3 => outcome = Err("the database is away".to_owned()),
                _ => stop.cancel(),
            }
            std::future::ready(outcome)
        };
        let running = run_when_due(
            job,
            Intervals {
                poll: hour,
                sweep: hour,
            },
            &stop,
            work,
        );
        tokio::time::timeout(Duration::from_secs(60), running).await.unwrap();
        assert_eq!(runs, 4);
    }
}
