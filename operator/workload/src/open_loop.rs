//! Drivers that begin each request when it is due, regardless of earlier requests. Latency counts from the time at
//! which a request was due, so a slow server cannot hide its delays by slowing the client (coordinated omission).

use futures::FutureExt;
use futures::future::{join_all, try_join_all};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;
use tokio::task::{JoinError, JoinSet};
use tokio::time::{Instant, MissedTickBehavior, interval, sleep_until, timeout};

/// Runs all requests in the current task. `request` is called with the number of a request when that request is due.
/// Returns each output and its latency, in the order of the schedule.
pub async fn run<T, F>(schedule: impl IntoIterator<Item = Duration>, request: impl Fn(usize) -> F) -> Vec<(T, Duration)>
where
    F: Future<Output = T>,
{
    let (begun, request) = (Instant::now(), &request);
    let arrivals = schedule.into_iter().enumerate();
    join_all(arrivals.map(|(number, at)| when_due(begun + at, number, request))).await
}

/// Works like [`run`], but returns no latencies, and cancels the remaining requests after an error.
pub async fn try_run<E, F>(schedule: impl IntoIterator<Item = Duration>, request: impl Fn(usize) -> F) -> Result<(), E>
where
    F: Future<Output = Result<(), E>>,
{
    let (begun, request) = (Instant::now(), &request);
    let arrivals = schedule.into_iter().enumerate();
    let requests = arrivals.map(|(number, at)| when_due(begun + at, number, request).map(|(result, _)| result));
    try_join_all(requests).await?;
    Ok(())
}

async fn when_due<T, F>(due: Instant, number: usize, request: &impl Fn(usize) -> F) -> (T, Duration)
where
    F: Future<Output = T>,
{
    sleep_until(due).await;
    let output = request(number).await;
    (output, due.elapsed())
}

/// Spawns one request per `period`, numbered from zero, and skips the ticks that it misses. Dropping the future ends
/// the loop and aborts the requests that are still running.
pub async fn until_dropped<F>(period: Duration, mut request: impl FnMut(usize) -> F)
where
    F: Future<Output = ()> + Send + 'static,
{
    let mut ticks = interval(period);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Skip);
    let mut running = JoinSet::new();
    for number in 0..=usize::MAX {
        ticks.tick().await;
        while running.try_join_next().is_some() {}
        running.spawn(request(number));
    }
}

/// Runs each request in its own task, for rates that one task cannot sustain.
pub struct Spawner<T> {
    begun: Instant,
    limit: usize,
    running: JoinSet<T>,
    results: Vec<Result<T, JoinError>>,
}

/// The outcome of the requests of a [`Spawner`].
pub struct Finished<T> {
    /// The results in the order of completion. A request that panicked is an error.
    pub results: Vec<Result<T, JoinError>>,
    /// The number of requests that did not end in time.
    pub aborted: usize,
}

impl<T: Send + 'static> Spawner<T> {
    /// Starts the clock. At most `limit` requests, and at least one, can run at a time.
    pub fn new(limit: usize) -> Self {
        Self {
            begun: Instant::now(),
            limit: limit.max(1),
            running: JoinSet::new(),
            results: Vec::new(),
        }
    }

    /// Waits until the offset `at` and for a free slot, and then spawns the request. `request` receives the time at
    /// which it was due. If this future is cancelled, the request is not spawned.
    pub async fn spawn_at<F>(&mut self, at: Duration, request: impl FnOnce(Instant) -> F)
    where
        F: Future<Output = T> + Send + 'static,
    {
        let due = self.begun + at;
        sleep_until(due).await;
        while self.running.len() >= self.limit {
            self.collect_one().await;
        }
        while let Some(result) = self.running.try_join_next() {
            self.results.push(result);
        }
        self.running.spawn(request(due));
    }

    /// Waits up to `within` for the running requests, and aborts the rest.
    pub async fn finish(mut self, within: Duration) -> Finished<T> {
        let collect_all = async {
            while !self.running.is_empty() {
                self.collect_one().await;
            }
        };
        let _ = timeout(within, collect_all).await;
        Finished {
            aborted: self.running.len(),
            results: self.results,
        }
    }

    async fn collect_one(&mut self) {
        let result = self.running.join_next().await;
        self.results.extend(result);
    }
}

/// A schedule that a fixed number of connections share. Whichever connection is free takes the next request.
pub struct Queue<S> {
    begun: Instant,
    cutoff: Duration,
    schedule: Mutex<S>,
}

impl<S: Iterator<Item = Duration>> Queue<S> {
    /// Starts the clock. Requests that no connection has taken after `cutoff` are skipped.
    pub fn new(schedule: S, cutoff: Duration) -> Self {
        Self {
            begun: Instant::now(),
            cutoff,
            schedule: Mutex::new(schedule),
        }
    }

    /// Takes the next request, waits until it is due, and returns the time at which it was due.
    pub async fn next_due(&self) -> Option<Instant> {
        let due = self.begun + self.take()?;
        // The timer's resolution is one millisecond, so an overdue request must bypass it.
        if due > Instant::now() {
            sleep_until(due).await;
        }
        Some(due)
    }

    fn take(&self) -> Option<Duration> {
        if self.begun.elapsed() > self.cutoff {
            return None;
        }
        self.schedule.lock().unwrap_or_else(PoisonError::into_inner).next()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::future::{pending, ready};
    use tokio::sync::{Barrier, mpsc};

    const NOW: Duration = Duration::ZERO;

    #[tokio::test]
    async fn requests_do_not_wait_for_earlier_requests() {
        let all_have_begun = &Barrier::new(3);
        let request = |number: usize| async move {
            all_have_begun.wait().await;
            number
        };
        let outputs = run([NOW; 3], request).await;
        assert_eq!(Vec::from_iter(outputs.iter().map(|(number, _)| *number)), [0, 1, 2]);
    }

    #[tokio::test]
    async fn an_error_cancels_the_remaining_requests() {
        let schedule = [NOW, Duration::from_secs(3_600)];
        assert_eq!(try_run(schedule, |number| ready(Err(number))).await, Err(0));
    }

    #[tokio::test]
    async fn dropping_the_loop_aborts_its_requests() {
        let (sender, mut begun) = mpsc::unbounded_channel();
        let task = tokio::spawn(until_dropped(Duration::from_millis(1), move |number| {
            let sender = sender.clone();
            async move {
                sender.send(number).unwrap();
                pending::<()>().await;
            }
        }));
        assert_eq!([begun.recv().await, begun.recv().await], [Some(0), Some(1)]);
        task.abort();
        // The channel closes only when every request has dropped its sender.
        while begun.recv().await.is_some() {}
    }

    #[tokio::test]
    async fn a_spawner_waits_for_a_free_slot_and_counts_unfinished_requests() {
        let mut spawner = Spawner::<u32>::new(1);
        spawner.spawn_at(NOW, |_| ready(7)).await;
        spawner.spawn_at(NOW, |_| pending()).await;
        let Finished { results, aborted } = spawner.finish(Duration::ZERO).await;
        assert_eq!(Vec::from_iter(results.into_iter().flatten()), [7]);
        assert_eq!(aborted, 1);
    }

    #[tokio::test]
    async fn a_queue_hands_out_each_request_once() {
        let queue = Queue::new([NOW; 2].into_iter(), Duration::MAX);
        for expected in [Some(queue.begun), Some(queue.begun), None] {
            assert_eq!(queue.next_due().await, expected);
        }
    }
}
