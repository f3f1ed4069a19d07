//! Whose turn it is to have a connection: ordinarily theirs who have waited longest. But in a queue that is as long as
//! the timeout, each would get its turn with no time left, begin a login and give it up, and the pool would never fill
//! again. So once somebody has waited in vain, those with the most time left go first, until nobody waits any more
//! (adaptive LIFO; Maurer, "Fail at Scale", ACM Queue 13(8), 2015).
//! See docs/decisions/connection-pooling.md.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};
use tokio::sync::oneshot;

#[derive(Debug)]
pub(crate) struct Permits(Mutex<Queue>);

#[derive(Debug, Default)]
struct Queue {
    free: usize,
    /// By deadline, and among equals by arrival.
    waiting: BTreeMap<(Instant, u64), oneshot::Sender<Permit>>,
    arrivals: u64,
    is_overloaded: bool,
    is_closed: bool,
}

/// Passed on when it is dropped.
#[derive(Debug)]
pub(crate) struct Permit(Option<Arc<Permits>>);

impl Permits {
    pub(crate) fn new(free: usize) -> Arc<Self> {
        Arc::new(Self(Mutex::new(Queue {
            free,
            ..Queue::default()
        })))
    }

    pub(crate) async fn acquire(self: &Arc<Self>, limit: Duration) -> sqlx::Result<Permit> {
        let turn = {
            let mut queue = self.queue();
            if queue.is_closed {
                return Err(sqlx::Error::PoolClosed);
            }
            if queue.free > 0 {
                queue.free -= 1;
                return Ok(Permit(Some(self.clone())));
            }
            while let Some(gone) = queue.waiting.first_entry().filter(|first| first.get().is_closed()) {
                gone.remove();
            }
            queue.arrivals += 1;
            let (place, (sender, turn)) = ((Instant::now() + limit, queue.arrivals), oneshot::channel());
            queue.waiting.insert(place, sender);
            turn
        };
        let permit = tokio::time::timeout(limit, turn)
            .await
            .inspect_err(|_| self.waited_in_vain());
        permit
            .map_err(|_| sqlx::Error::PoolTimedOut)?
            .map_err(|_| sqlx::Error::PoolClosed)
    }

    /// For a permit, or with one for a connection.
    pub(crate) fn waited_in_vain(&self) {
        self.queue().is_overloaded = true;
    }

    pub(crate) fn close(&self) {
        let mut queue = self.queue();
        queue.is_closed = true;
        queue.waiting.clear();
    }

    /// Without one, the permit is free.
    fn next(&self) -> Option<oneshot::Sender<Permit>> {
        let mut queue = self.queue();
        let next = if queue.is_overloaded {
            queue.waiting.pop_last()
        } else {
            queue.waiting.pop_first()
        };
        if next.is_none() {
            queue.free += 1;
            queue.is_overloaded = false;
        }
        next.map(|(_, sender)| sender)
    }

    fn queue(&self) -> MutexGuard<'_, Queue> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        let Some(permits) = self.0.take() else { return };
        while let Some(next) = permits.next() {
            match next.send(Self(Some(permits.clone()))) {
                Ok(()) => return,
                // Dropped as it is, it would call this again, once for each who has left.
                Err(mut unwanted) => drop(unwanted.0.take()),
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt;

    const LONG: Duration = Duration::from_secs(600);

    /// Of two who wait while `meanwhile` happens, whether the second is served first.
    async fn is_overtaken(permits: &Arc<Permits>, meanwhile: impl Future) -> bool {
        let held = permits.acquire(LONG).await.unwrap();
        let [mut first, mut second] = [(); 2].map(|()| permits.acquire(LONG).boxed());
        assert!((&mut first).now_or_never().is_none() && (&mut second).now_or_never().is_none());
        meanwhile.await;
        drop(held);
        let served = [&mut first, &mut second].map(|waiting| waiting.now_or_never());
        assert_eq!(served.iter().flatten().count(), 1);
        served[1].is_some()
    }

    #[tokio::test]
    async fn the_latest_goes_first_from_a_timeout_until_nobody_waits() {
        let permits = Permits::new(1);
        assert!(!is_overtaken(&permits, async {}).await);
        assert!(is_overtaken(&permits, permits.acquire(Duration::ZERO)).await);
        assert!(!is_overtaken(&permits, async {}).await);
    }

    #[tokio::test]
    async fn those_who_have_left_keep_neither_a_permit_nor_a_place() {
        let permits = Permits::new(1);
        let held = permits.acquire(LONG).await.unwrap();
        (0..100).for_each(|_| assert!(permits.acquire(LONG).now_or_never().is_none()));
        assert_eq!(permits.queue().waiting.len(), 1);
        drop(held);
        assert_eq!(permits.queue().free, 1);
    }
}
