//! The worker's jobs that sleep until their work is due or announced. See docs/decisions/payment-calls.md.

use shop_kit_postgres::Pool;
use shop_kit_wake::{Alarm, Intervals, Job};
use std::fmt::Display;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// Provider calls that no worker is making: retries, refunds, and the calls that follow a webhook.
pub const CALLS: Job = Job::new("payment.calls");
/// Requests for the provider's statement of a payment.
pub const STATEMENTS: Job = Job::new("payment.statements");
/// Deliveries of the test provider's webhooks.
pub const TEST_WEBHOOKS: Job = Job::new("payment.test-webhooks");
/// The transfer of payments into the shards.
pub const TRANSFER: Job = Job::new("payment.transfer");

#[derive(Clone, Copy, Debug)]
pub struct Schedule {
    pub job: Job,
    pub intervals: Intervals,
    /// The shortest time between two rounds, however often the job is announced.
    pub pause: Duration,
}

impl Schedule {
    /// The same job for the payments of one database.
    pub fn in_database(self, pool: &Pool) -> Self {
        Self {
            job: self.job.in_shard(pool.shard()),
            ..self
        }
    }

    /// Runs `round` until `stop` is cancelled. Each round returns the time until more work is due, if it knows of any. A
    /// round that fails is repeated after the poll interval.
    pub async fn run<F, E>(self, stop: &CancellationToken, mut round: impl FnMut() -> F)
    where
        F: Future<Output = Result<Option<Duration>, E>>,
        E: Display,
    {
        let mut alarm = Alarm::new(self.job);
        while !stop.is_cancelled() {
            alarm.clear();
            let due = round().await.unwrap_or_else(|error| {
                tracing::warn!("{}: {error}", self.job);
                Some(self.intervals.poll)
            });
            let sleep = async { tokio::join!(tokio::time::sleep(self.pause), alarm.sleep(self.intervals, due)) };
            tokio::select! {
                () = stop.cancelled() => {}
                _ = sleep => {}
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::convert::Infallible;

    #[tokio::test]
    async fn a_job_runs_when_it_is_due_or_announced_and_otherwise_sleeps() {
        let hour = Duration::from_secs(3600);
        let schedule = Schedule {
            job: Job::new("payment.test"),
            intervals: Intervals {
                poll: hour,
                sweep: hour,
            },
            pause: Duration::ZERO,
        };
        let (stop, mut rounds) = (CancellationToken::new(), 0);
        let job = schedule.run(&stop, || {
            rounds += 1;
            if rounds == 2 {
                shop_kit_wake::announce(schedule.job);
            } else if rounds == 3 {
                let stop = stop.clone();
                tokio::spawn(async move {
                    tokio::time::sleep(Duration::from_millis(50)).await;
                    stop.cancel();
                });
            }
            std::future::ready(Ok::<_, Infallible>((rounds == 1).then_some(Duration::from_millis(1))))
        });
        tokio::time::timeout(Duration::from_secs(60), job).await.unwrap();
        assert_eq!(rounds, 3);
    }
}
