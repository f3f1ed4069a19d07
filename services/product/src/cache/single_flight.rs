//! Single flight: a reader of a key that is being loaded waits for that load instead of starting another.

use futures::FutureExt;
use futures::future::{BoxFuture, Shared};
use shop_kit_postgres::StoreError;
use shop_kit_telemetry::Scope;
use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

type Load<V> = Shared<BoxFuture<'static, Result<V, StoreError>>>;

pub(super) struct SingleFlight<V>(Arc<Mutex<Loads<V>>>);

struct Loads<V> {
    /// With a number, because another load of the key may begin after [`SingleFlight::forget`].
    by_key: HashMap<String, (u64, Load<V>)>,
    next_number: u64,
}

impl<V> Default for SingleFlight<V> {
    fn default() -> Self {
        Self(Arc::new(Mutex::new(Loads {
            by_key: HashMap::new(),
            next_number: 0,
        })))
    }
}

impl<V: Clone + Send + Sync + 'static> SingleFlight<V> {
    /// The value, and whether it came from a load that was already in progress.
    pub(super) async fn run(
        &self,
        key: &str,
        load: impl Future<Output = Result<V, StoreError>> + Send + 'static,
    ) -> (Result<V, StoreError>, bool) {
        let (load, shared) = {
            let mut loads = lock(&self.0);
            match loads.by_key.get(key) {
                Some((_, load)) => (load.clone(), true),
                None => {
                    let number = loads.next_number;
                    loads.next_number += 1;
                    let load = self.start(key.to_owned(), number, load);
                    loads.by_key.insert(key.to_owned(), (number, load.clone()));
                    (load, false)
                }
            }
        };
        (load.await, shared)
    }

    /// New readers do not wait for the load in progress; those who wait already get its value.
    pub(super) fn forget(&self, key: &str) {
        lock(&self.0).by_key.remove(key);
    }

    /// In a task, so that the load ends and is removed even when all its readers have gone.
    fn start(
        &self,
        key: String,
        number: u64,
        load: impl Future<Output = Result<V, StoreError>> + Send + 'static,
    ) -> Load<V> {
        let loads = self.0.clone();
        let load = Scope::current().run(load);
        let task = tokio::spawn(async move {
            let _remove = RemoveOnDrop { loads, key, number };
            load.await
        });
        let value = task.map(|ended| {
            ended.unwrap_or_else(|error| {
                Err(StoreError::Failed {
                    tier: "service/product".into(),
                    detail: format!("a load ended early: {error}"),
                })
            })
        });
        value.boxed().shared()
    }
}

fn lock<V>(loads: &Mutex<Loads<V>>) -> MutexGuard<'_, Loads<V>> {
    loads.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Also after a panic.
struct RemoveOnDrop<V> {
    loads: Arc<Mutex<Loads<V>>>,
    key: String,
    number: u64,
}

impl<V> Drop for RemoveOnDrop<V> {
    fn drop(&mut self) {
        let mut loads = lock(&self.loads);
        if loads
            .by_key
            .get(&self.key)
            .is_some_and(|(number, _)| *number == self.number)
        {
            loads.by_key.remove(&self.key);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::atomic::{AtomicUsize, Ordering};

    #[tokio::test]
    async fn concurrent_misses_load_once_and_later_ones_again() {
        let flights = SingleFlight::<usize>::default();
        let loads = Arc::new(AtomicUsize::new(0));
        let (open, gate) = tokio::sync::watch::channel(false);
        let load = || {
            let (loads, mut gate) = (loads.clone(), gate.clone());
            async move {
                let _ = gate.wait_for(|open| *open).await;
                Ok(loads.fetch_add(1, Ordering::SeqCst))
            }
        };
        let first = futures::future::join_all((0..50).map(|_| flights.run("key", load())));
        let opened = async { open.send(true) };
        let (first, _) = tokio::join!(first, opened);
        assert_eq!(first.iter().filter(|(_, shared)| *shared).count(), 49);
        assert!(first.into_iter().all(|(value, _)| value.unwrap() == 0));
        assert_eq!(flights.run("key", load()).await.0.unwrap(), 1);
    }

    #[tokio::test]
    async fn nobody_waits_for_a_load_from_before_a_change() {
        let flights = SingleFlight::<usize>::default();
        let (open, mut gate) = tokio::sync::watch::channel(false);
        let old = flights.run("key", async move {
            let _ = gate.wait_for(|open| *open).await;
            Ok(1)
        });
        let mut old = std::pin::pin!(old);
        assert!(futures::poll!(&mut old).is_pending());
        flights.forget("key");
        assert_eq!(flights.run("key", async { Ok(2) }).await.0.unwrap(), 2);
        open.send(true).unwrap();
        assert_eq!(old.await.0.unwrap(), 1);
    }

    #[tokio::test]
    async fn a_panic_is_an_error_and_leaves_nothing_behind() {
        let flights = SingleFlight::<usize>::default();
        let panic = flights.run("key", async { panic!("on purpose") }).await;
        assert!(panic.0.is_err());
        assert_eq!(flights.run("key", async { Ok(1) }).await.0.unwrap(), 1);
    }
}
