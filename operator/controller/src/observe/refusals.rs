//! Asks why a StatefulSet lacks pods. Only events tell, so those are read once pods have been missing for a while, and
//! seldom. The pass takes what was read last.

use crate::cache::ShopKey;
use crate::context;
use crate::memory::Shared;
use crate::packed::Packed;
use k8s_openapi::api::core::v1::Event;
use kube::Api;
use kube::api::ListParams;
use shop_plan::observed::Observed;
use shop_plan::pod::refusal;
use std::time::{Duration, Instant};

/// A pod that is replaced is missing for a moment.
const GRACE: Duration = Duration::from_secs(10);
const INTERVAL: Duration = Duration::from_secs(30);

#[derive(Debug, Default)]
pub struct Refusals {
    missing_since: Option<Instant>,
    read: Option<Instant>,
    /// About the StatefulSets of the shop's namespace.
    pub events: Packed<Vec<Event>>,
}

impl Refusals {
    /// After what time events are to be read; `None`: no pod is missing.
    fn due_in(&mut self, is_pod_missing: bool, now: Instant) -> Option<Duration> {
        if !is_pod_missing {
            *self = Self::default();
            return None;
        }
        let since = *self.missing_since.get_or_insert(now);
        let due = self.read.map_or(since + GRACE, |read| read + INTERVAL);
        Some(due.saturating_duration_since(now))
    }
}

/// Reads the events in the background if it is time, and wakes the shop then.
pub fn refresh(context: &context::Shared, key: &ShopKey, memory: &Shared, seen: &Observed) {
    let now = Instant::now();
    {
        let mut memory = memory.lock();
        match memory.refusals.due_in(refusal::is_pod_missing(seen), now) {
            None => return,
            Some(wait) if !wait.is_zero() => return context.queue.wake_in(key.clone(), wait),
            Some(_) => memory.refusals.read = Some(now),
        }
    }
    let (context, key, memory) = (context.clone(), key.clone(), memory.clone());
    let tracker = context.tasks.clone();
    tracker.spawn(async move {
        let api: Api<Event> = Api::namespaced(context.client.clone(), &key.namespace);
        let about_sets = ListParams::default().fields("involvedObject.kind=StatefulSet");
        match api.list(&about_sets).await {
            Ok(events) => {
                let mut memory = memory.lock();
                *memory.refusals.events = events.items;
                memory.pack();
            }
            Err(error) => tracing::warn!(shop = %key, %error, "cannot read events"),
        }
        context.queue.wake_now(key);
    });
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn events_are_read_only_while_pods_are_missing_and_seldom() {
        let (mut refusals, start) = (Refusals::default(), Instant::now());
        let second = |second| start + Duration::from_secs(second);
        assert_eq!(refusals.due_in(false, start), None);
        assert_eq!(refusals.due_in(true, second(1)), Some(GRACE));
        assert_eq!(refusals.due_in(true, second(11)), Some(Duration::ZERO));
        refusals.read = Some(second(11));
        assert_eq!(
            refusals.due_in(true, second(12)),
            Some(INTERVAL - Duration::from_secs(1))
        );
        assert_eq!(refusals.due_in(false, second(13)), None);
        assert_eq!(refusals.due_in(true, second(14)), Some(GRACE));
    }
}
