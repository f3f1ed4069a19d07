//! Lets batches form in front of a task that writes them one at a time.

use std::time::Duration;
use tokio::time::Instant;

/// The largest number of items in a batch.
pub const BATCH: usize = 64;
/// The calls of one batch of events finish at almost the same time, and this wait keeps them together.
const LINGER: Duration = Duration::from_millis(1);
/// Batches that are not full start at least this far apart, so that they grow with the rate.
const SPACING: Duration = Duration::from_millis(20);

#[derive(Debug, Default)]
pub struct Pace {
    filled_at: Option<Instant>,
}

impl Pace {
    /// Unless `batch` is full, waits briefly and then adds the items that `queued` returns.
    pub async fn fill<T>(&mut self, batch: &mut Vec<T>, queued: impl FnMut() -> Option<T>) {
        let room = BATCH.saturating_sub(batch.len());
        if room > 0 {
            let lingered = Instant::now() + LINGER;
            tokio::time::sleep_until(self.filled_at.map_or(lingered, |at| lingered.max(at + SPACING))).await;
            batch.extend(std::iter::from_fn(queued).take(room));
        }
        self.filled_at = Some(Instant::now());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn items_that_arrive_during_the_wait_join_the_batch_until_it_is_full() {
        let (sender, queue) = std::sync::mpsc::channel();
        let (mut pace, mut batch) = (Pace::default(), vec![0]);
        tokio::spawn(async move { (1..100).for_each(|item| sender.send(item).unwrap()) });
        pace.fill(&mut batch, || queue.try_recv().ok()).await;
        assert_eq!(batch, Vec::from_iter(0..BATCH));
        assert_eq!(queue.try_recv(), Ok(BATCH));
    }
}
