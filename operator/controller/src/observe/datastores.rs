//! Asks the datastores how they are, in the background: all in parallel, each with a deadline; who does not answer is
//! Unknown, never absent. Whom to ask follows from the pods that run, whatever the spec says. Reads only. The pass takes
//! whatever was answered last.

use super::{refusals, secrets};
use crate::cache::ShopKey;
use crate::context;
use crate::memory::{self, Datastores, Shared};
use futures::FutureExt;
use futures::future::join_all;
use shop_plan::component::{self, Target, View};
use shop_plan::observed::{Observed, Seen};
use shop_plan::task::SecretRef;
use std::collections::BTreeMap;
use std::panic::AssertUnwindSafe;
use std::time::{Duration, Instant};

/// How long an answer counts.
const HEALTHY_INTERVAL: Duration = Duration::from_secs(30);
/// So that a backlog reaches its autoscaler within 30 s.
const AUTOSCALED_INTERVAL: Duration = Duration::from_secs(20);
const UNHEALTHY_INTERVAL: Duration = Duration::from_secs(4);
/// While pods come and go. In a drain they do so all the time, on nodes that are busy enough.
const SHORTEST_INTERVAL: Duration = Duration::from_secs(1);
/// One datastore may take this long; a slow one never delays the others.
const DEADLINE: Duration = Duration::from_secs(10);

/// Asks now, unless it is being done already or the last answers are fresh enough. Wakes the shop when something differs.
pub fn refresh(context: &context::Shared, key: &ShopKey, memory: &Shared, seen: &Observed, healthy: bool) {
    refusals::refresh(context, key, memory, seen);
    super::certificates::refresh_presented(context, key, memory, seen);
    super::deleted_nodes::refresh(context, key, memory, seen);
    let mut interval = match seen.autoscalers.known() {
        Some(autoscalers) if !autoscalers.is_empty() => AUTOSCALED_INTERVAL,
        _ => HEALTHY_INTERVAL,
    };
    {
        let mut memory = memory.lock();
        if healthy {
            memory.pace.hurry();
        } else {
            interval = interval.min(
                memory
                    .pace
                    .patience(Instant::now())
                    .max(memory.pace.stretch(UNHEALTHY_INTERVAL)),
            );
        }
        if memory.reading_datastores {
            return;
        }
        // The interval may have grown since this pass was planned.
        if let Some(rest) = still_fresh(&memory, interval).filter(|rest| memory.pods_changed || *rest > interval / 10) {
            // The answers that led to this pass may have shortened the interval.
            return context.queue.wake_in(key.clone(), rest);
        }
        memory.reading_datastores = true;
        memory.pods_changed = false;
    }
    let targets = component::targets(&key.name, seen);
    let (context, key, memory) = (context.clone(), key.clone(), memory.clone());
    let tracker = context.tasks.clone();
    tracker.spawn(async move {
        let asking = AssertUnwindSafe(ask(&targets, &memory)).catch_unwind();
        let bug = |_| Seen::Unknown("the status query failed unexpectedly (bug): please report".to_owned());
        let now = asking.await.map_or_else(bug, Seen::Known);
        context.metrics.replication_lag(&key.namespace, &key.name, &lag(&now));
        let changed = {
            let mut memory = memory.lock();
            let changed = differs(&memory.datastores, &now);
            if changed {
                memory.pace.hurry();
            }
            memory.pack();
            memory.datastores = now;
            memory.datastores_read = Some(Instant::now());
            memory.reading_datastores = false;
            changed || memory.pods_changed
        };
        if changed {
            context.queue.wake_now(key);
        } else if !targets.is_empty() {
            // Where nobody runs yet, a new pod wakes the shop anyway.
            context.queue.wake_in(key, interval);
        }
    });
}

/// How much longer the last answers count.
fn still_fresh(memory: &memory::Shop, interval: Duration) -> Option<Duration> {
    let interval = if memory.pods_changed {
        memory.pace.stretch(SHORTEST_INTERVAL)
    } else {
        interval
    };
    interval.checked_sub(memory.datastores_read?.elapsed())
}

async fn ask(targets: &BTreeMap<String, Target>, memory: &Shared) -> BTreeMap<String, Seen<View>> {
    let values = |wanted: &SecretRef| secrets::value(memory, wanted);
    let tls = memory.lock().certificates.tls.clone();
    let secrets = &shop_drivers::Secrets { values: &values, tls };
    let asked = targets.iter().map(|(name, target)| async move {
        let view = match tokio::time::timeout(DEADLINE, shop_drivers::read_view(target, secrets)).await {
            Ok(Ok(view)) => Seen::Known(view),
            Ok(Err(error)) => Seen::Unknown(error.to_string()),
            Err(_) => Seen::Unknown(format!("no answer within {} s", DEADLINE.as_secs())),
        };
        (name.clone(), view)
    });
    join_all(asked).await.into_iter().collect()
}

/// Only what a decision may rest on wakes a shop.
fn differs(before: &Datastores, now: &Datastores) -> bool {
    let steady = |datastores: &Datastores| match datastores {
        Seen::Known(datastores) => {
            let mut datastores = datastores.clone();
            for view in datastores.values_mut() {
                if let Seen::Known(view) = view {
                    *view = view.steady();
                }
            }
            Seen::Known(datastores)
        }
        other => other.clone(),
    };
    steady(before) != steady(now)
}

/// Of a datastore that did not answer, nothing is known.
fn lag(datastores: &Datastores) -> BTreeMap<&str, u64> {
    let views = datastores.known().into_iter().flat_map(BTreeMap::values);
    views.filter_map(Seen::known).flat_map(View::lag).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use shop_plan::component::postgres;

    fn standby(lag: u64, role: &str) -> Datastores {
        let mut view = postgres::View::healthy("demo-orders-0", 2, 0);
        view.members[1].lag_bytes = Some(lag);
        view.members[1].role = role.into();
        Seen::Known([("demo-orders-0".to_owned(), Seen::Known(View::Postgres(view)))].into())
    }

    #[test]
    fn only_a_known_lag_of_a_standby_is_a_figure() {
        assert_eq!(
            lag(&standby(4096, "replica")),
            BTreeMap::from([("demo-orders-0-1", 4096)])
        );
        let mut view = postgres::View::healthy("demo-orders-0", 2, 0);
        view.members[1].lag_bytes = None;
        let mut without_primary = postgres::View::healthy("demo-orders-1", 2, 0);
        without_primary.members.remove(0);
        let silent = Seen::Unknown("no answer within 10 s".to_owned());
        let datastores = [
            ("demo-orders-0", Seen::Known(View::Postgres(view))),
            ("demo-orders-1", Seen::Known(View::Postgres(without_primary))),
            ("demo-catalog-0", silent),
        ];
        let datastores = datastores.map(|(name, view)| (name.to_owned(), view));
        assert_eq!(lag(&Seen::Known(datastores.into())), BTreeMap::new());
    }

    #[test]
    fn changing_pods_shorten_the_interval_but_do_not_end_it() {
        let mut memory = memory::Shop::default();
        assert_eq!(still_fresh(&memory, HEALTHY_INTERVAL), None);
        memory.datastores_read = Some(Instant::now() + Duration::from_secs(3600));
        assert_eq!(still_fresh(&memory, HEALTHY_INTERVAL), Some(SHORTEST_INTERVAL));
        memory.pods_changed = false;
        assert_eq!(still_fresh(&memory, HEALTHY_INTERVAL), Some(HEALTHY_INTERVAL));
    }

    #[test]
    fn a_little_lag_wakes_nobody_but_a_new_role_does() {
        assert!(!differs(&standby(0, "replica"), &standby(4096, "replica")));
        assert!(differs(&standby(0, "replica"), &standby(64 << 20, "replica")));
        assert!(differs(&standby(0, "replica"), &standby(0, "leader")));
    }
}
