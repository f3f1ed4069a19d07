//! Limits how many tasks run at once. A namespace gets at most half of the permits, so that one tenant's hanging
//! datastores cannot hold up the tasks of all others.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError, Weak};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

const IN_ALL: usize = 24;
const IN_ONE_NAMESPACE: usize = IN_ALL / 2;

pub struct Permits {
    all: Arc<Semaphore>,
    /// Only those that have a task.
    namespaces: Mutex<HashMap<String, Weak<Semaphore>>>,
}

impl Default for Permits {
    fn default() -> Self {
        Self {
            all: Arc::new(Semaphore::new(IN_ALL)),
            namespaces: Mutex::default(),
        }
    }
}

impl Permits {
    pub async fn acquire(&self, namespace: &str) -> [Option<OwnedSemaphorePermit>; 2] {
        let own = self.of(namespace).acquire_owned().await;
        [own.ok(), self.all.clone().acquire_owned().await.ok()]
    }

    fn of(&self, namespace: &str) -> Arc<Semaphore> {
        let mut namespaces = self.namespaces.lock().unwrap_or_else(PoisonError::into_inner);
        namespaces.retain(|_, it| it.strong_count() > 0);
        let known = namespaces.get(namespace).and_then(Weak::upgrade);
        let semaphore = known.unwrap_or_else(|| Arc::new(Semaphore::new(IN_ONE_NAMESPACE)));
        namespaces.insert(namespace.into(), Arc::downgrade(&semaphore));
        semaphore
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt;

    #[test]
    fn one_namespace_cannot_take_all_permits() {
        let permits = Permits::default();
        let take = |namespace| Vec::from_iter((0..100).filter_map(|_| permits.acquire(namespace).now_or_never()));
        let (first, second) = (take("a"), take("b"));
        assert_eq!([first.len(), second.len(), take("c").len()], [12, 12, 0]);
        drop(first);
        assert_eq!(take("c").len(), 12);
    }
}
