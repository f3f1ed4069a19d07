//! Whose turn it is to have a connection: ordinarily theirs who have waited longest. But in a queue that is as long as
//! the timeout, a request would wait that long for each of its statements, and be served when its customer has left. So
//! while requests keep waiting in vain, those with the most time left go first (adaptive LIFO; Maurer, "Fail at Scale",
//! ACM Queue 13(8), 2015).
//! See docs/decisions/connection-pooling.md.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};
use tokio::sync::oneshot;

/// Waits in vain that are so far apart are overload. Those at the end of a failover are not: there the next ones are
/// saved by going first. A queue that is served within this time is short again.
const WHILE: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub(crate) struct Permits(Mutex<Queue>);

#[derive(Debug, Default)]
struct Queue {
    free: usize,
    /// By deadline, and among equals by arrival.
    waiting: BTreeMap<(Instant, u64), oneshot::Sender<Permit>>,
    arrivals: u64,
    load: Load,
    is_closed: bool,
}

#[derive(Debug, Default)]
struct Load {
    /// The first and the last wait in vain since the queue was short.
    in_vain: Option<(Instant, Instant)>,
    /// Since when permits that are passed on have been counted, and how many.
    turns: Option<(Instant, usize)>,
}

impl Load {
    fn waited_in_vain(&mut self, now: Instant) {
        self.in_vain.get_or_insert((now, now)).1 = now;
    }

    /// For each permit that is passed on. Not until the queue is empty: it never is while clients ask again at once.
    fn is_too_much(&mut self, waiting: usize, now: Instant) -> bool {
        self.turns.take_if(|(since, _)| now.duration_since(*since) >= WHILE);
        let (_, turns) = self.turns.get_or_insert((now, 0));
        *turns += 1;
        self.in_vain.take_if(|_| waiting <= *turns);
        self.in_vain
            .is_some_and(|(first, last)| last.duration_since(first) >= WHILE)
    }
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
        self.queue().load.waited_in_vain(Instant::now());
    }

    pub(crate) fn close(&self) {
        let mut queue = self.queue();
        queue.is_closed = true;
        queue.waiting.clear();
    }

    /// Without one, the permit is free.
    fn next(&self) -> Option<oneshot::Sender<Permit>> {
        let mut queue = self.queue();
        let waiting = queue.waiting.len();
        let next = if queue.load.is_too_much(waiting, Instant::now()) {
            queue.waiting.pop_last()
        } else {
            queue.waiting.pop_first()
        };
        if next.is_none() {
            queue.free += 1;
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

    #[test]
    fn overload_begins_when_waits_stay_in_vain_and_ends_when_the_queue_is_short() {
        let (mut load, begun) = (Load::default(), Instant::now());
        let at = |tenths: u64| begun + Duration::from_millis(100 * tenths);
        (0..5).for_each(|tenths| load.waited_in_vain(at(tenths)));
        assert!(!load.is_too_much(30, at(20)));
        load.waited_in_vain(at(30));
        // Three in a second leave 30 waiting for long, and 30 do not.
        assert!((10..40).all(|third| load.is_too_much(30, at(3 * third))));
        assert!(!(0..30).all(|_| load.is_too_much(30, at(200))));
        assert!(!load.is_too_much(30, at(300)));
    }

    #[tokio::test]
    async fn ordinarily_the_first_goes_first() {
        let permits = Permits::new(1);
        let held = permits.acquire(LONG).await.unwrap();
        let mut waiting = [(); 2].map(|()| permits.acquire(LONG).boxed());
        assert!(waiting.iter_mut().all(|one| one.now_or_never().is_none()));
        drop(held);
        let served = waiting.each_mut().map(|one| one.now_or_never());
        assert_eq!(served.each_ref().map(Option::is_some), [true, false]);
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
