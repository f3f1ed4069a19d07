//! Polls the datastores between reconciles: all in parallel, each with a deadline. One that does not answer is Unknown,
//! never absent. Whom to ask follows from the pods that run, and for external datastores from
//! the accepted spec. A reconcile uses the latest
//! answers, and only an answer that can change the plan triggers one. See docs/decisions/reconcile-triggers.md.

use super::connections::Kept;
use super::external::UserSecrets;
use super::{lag, secrets};
use crate::cache::ShopKey;
use crate::context::Context;
use crate::memory::{self, Datastores, Shared};
use futures::FutureExt;
use futures::future::join_all;
use shop_drivers::Secrets;
use shop_kit_backoff::Backoff;
use shop_plan::component;
use shop_plan::datastore::external::External;
use shop_plan::datastore::{Target, View};
use shop_plan::digest::digest_of;
use shop_plan::observed::{Observed, Seen};
use shop_plan::operation::region;
use shop_plan::shop::ValidatedShop;
use shop_plan::task::SecretRef;
use shop_plan::thresholds::Thresholds;
use std::collections::BTreeMap;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// How long an answer counts.
const HEALTHY_INTERVAL: Duration = Duration::from_secs(30);
/// So that a backlog reaches its autoscaler within 30 s.
const AUTOSCALED_INTERVAL: Duration = Duration::from_secs(20);
/// So that a region soon learns of a failover in the other.
const TWO_REGIONS_INTERVAL: Duration = Duration::from_secs(10);
const UNHEALTHY_INTERVAL: Duration = Duration::from_secs(4);
/// While pods come and go. In a drain they do so all the time, on nodes that are busy enough.
const SHORTEST_INTERVAL: Duration = Duration::from_secs(1);
/// One datastore may take this long; a slow one never delays the others.
const DEADLINE: Duration = Duration::from_secs(10);
/// For a shop in which no datastore has ever answered.
const SILENT: Backoff = Backoff::new(UNHEALTHY_INTERVAL, HEALTHY_INTERVAL);

/// By the name of a datastore's workload.
type Answers = BTreeMap<String, Seen<View>>;

/// The state of one shop's polls. The default polls nothing.
#[derive(Debug, Default)]
pub struct Polling {
    source: Option<Arc<Source>>,
    thresholds: Thresholds,
    longest_interval: Duration,
    is_healthy: bool,
    /// When the last poll ended.
    read: Option<Instant>,
    has_answered: bool,
    /// The number of consecutive polls without any change, while no datastore has answered.
    silent_polls: u32,
    backoff: Duration,
    kept: BTreeMap<String, Kept>,
}

/// Whom the polls ask. Connections are kept only while this stays the same.
#[derive(Debug, PartialEq)]
struct Source {
    targets: BTreeMap<String, Target>,
    /// A digest of the pods, the versions of the Secrets and the operator's certificate.
    digest: String,
}

impl Polling {
    pub fn is_active(&self) -> bool {
        self.source.is_some()
    }

    /// The shortest time between two polls while nothing changes. It is zero once any datastore has answered.
    pub fn backoff(&self) -> Duration {
        self.backoff
    }

    /// Makes the next poll due, whenever the last one was.
    #[cfg(test)]
    pub fn expire(&mut self) {
        self.read = None;
    }

    /// Replaces the targets that the pods would give.
    #[cfg(test)]
    pub fn set_targets(&mut self, targets: BTreeMap<String, Target>) {
        let digest = String::new();
        self.source = Some(Arc::new(Source { targets, digest }));
    }

    fn count(&mut self, is_silent: bool) {
        (self.silent_polls, self.backoff) = match (is_silent, self.silent_polls.saturating_add(1)) {
            (true, polls) => (polls, SILENT.delay_after(polls)),
            (false, _) => (0, Duration::ZERO),
        };
    }
}

/// The longest interval between two polls of a shop with two regions.
pub fn region_interval(shop: &ValidatedShop, seen: &Observed) -> Option<Duration> {
    shop.region.as_ref()?;
    Some(if region::is_changing(shop, seen) {
        SHORTEST_INTERVAL
    } else {
        TWO_REGIONS_INTERVAL
    })
}

/// Records what a reconcile has found for the following polls, and returns their present interval.
pub fn configure(
    memory: &mut memory::Shop,
    key: &ShopKey,
    seen: &Observed,
    thresholds: Thresholds,
    is_healthy: bool,
    region_interval: Option<Duration>,
) -> Duration {
    let versions = Vec::from_iter(memory.secrets.values().map(|secret| &secret.resource_version));
    let identity = memory.certificates.tls.as_ref().and_then(|tls| tls.identity().ok());
    let certificates = identity.map(|identity| (identity.authorities, identity.certificate));
    let mut targets = component::targets(&key.name, seen);
    targets.extend(component::external::targets(&key.namespace, &key.name, seen));
    let source = Source {
        targets,
        digest: digest_of(&(&memory.pods, versions, certificates)),
    };
    if memory.polling.source.as_deref() != Some(&source) {
        memory.polling.source = Some(Arc::new(source));
        memory.polling.kept.clear();
        memory.pods_changed = true;
    }
    memory.polling.thresholds = thresholds;
    memory.polling.is_healthy = is_healthy;
    memory.polling.longest_interval = match (region_interval, seen.autoscalers.known()) {
        (Some(interval), _) => interval,
        (None, Some(autoscalers)) if !autoscalers.is_empty() => AUTOSCALED_INTERVAL,
        _ => HEALTHY_INTERVAL,
    };
    if is_healthy {
        memory.pace.hurry();
    }
    interval(memory)
}

fn interval(memory: &mut memory::Shop) -> Duration {
    let longest = memory.polling.longest_interval;
    if memory.polling.is_healthy {
        return longest;
    }
    let shortest = memory.pace.stretch(UNHEALTHY_INTERVAL).max(memory.polling.backoff);
    memory.pace.patience(Instant::now()).max(shortest).min(longest)
}

/// How much longer the last answers count.
fn still_fresh(memory: &mut memory::Shop) -> Option<Duration> {
    let elapsed = memory.polling.read?.elapsed();
    if memory.pods_changed {
        return memory.pace.stretch(SHORTEST_INTERVAL).checked_sub(elapsed);
    }
    // The interval may have grown since this poll was scheduled.
    let interval = interval(memory);
    interval.checked_sub(elapsed).filter(|left| *left > interval / 10)
}

/// Polls the datastores unless their last answers are fresh, and returns the time until the next poll.
pub async fn poll(context: &Context, key: &ShopKey, memory: &Shared) -> Option<Duration> {
    let (source, kept, pods_changed) = {
        let mut memory = memory.lock();
        let source = memory.polling.source.clone()?;
        if let Some(left) = still_fresh(&mut memory) {
            return Some(left);
        }
        let kept = std::mem::take(&mut memory.polling.kept);
        (source, kept, std::mem::take(&mut memory.pods_changed))
    };
    // Boxed, so that a task that only finds fresh answers is small.
    let asking = AssertUnwindSafe(Box::pin(ask(context, key, &source.targets, kept, memory))).catch_unwind();
    let (now, kept) = match asking.await {
        Ok((answers, kept)) => (Seen::Known(answers), kept),
        Err(_) => {
            let bug = "the status query failed unexpectedly (bug): please report";
            (Seen::Unknown(bug.to_owned()), BTreeMap::new())
        }
    };
    context
        .metrics
        .replication_lag(&key.namespace, &key.name, &lag::of_standbys(&now));
    context
        .metrics
        .region
        .lag(&key.namespace, &key.name, &lag::of_region(&now));
    let mut memory = memory.lock();
    let changed = differs(&memory.polling.thresholds, &memory.datastores, &now);
    let polling = &mut memory.polling;
    polling.has_answered |= now.known().is_some_and(|answers| answers.values().any(is_answer));
    polling.count(!(polling.has_answered || changed || pods_changed));
    polling.read = Some(Instant::now());
    if polling.source.as_ref() == Some(&source) {
        polling.kept = kept;
    }
    memory.datastores = now;
    memory.pack();
    if changed {
        memory.pace.hurry();
        context.queue.wake_now(key.clone());
    }
    // Where nothing runs yet, a new pod causes a reconcile, which starts the polls again.
    (!source.targets.is_empty()).then(|| still_fresh(&mut memory).unwrap_or_default())
}

async fn ask(
    context: &Context,
    key: &ShopKey,
    targets: &BTreeMap<String, Target>,
    mut kept: BTreeMap<String, Kept>,
    memory: &Shared,
) -> (Answers, BTreeMap<String, Kept>) {
    let values = |wanted: &SecretRef| secrets::value(memory, wanted);
    let tls = memory.lock().certificates.tls.clone();
    let secrets = Secrets { values: &values, tls };
    let users = &UserSecrets::read(context, key, &Vec::from_iter(targets.values().filter_map(external))).await;
    let of_users = Secrets {
        values: &|wanted| users.value(wanted),
        tls: None,
    };
    let mut asked = Vec::new();
    for (name, target) in targets {
        let (kept, datastore) = (kept.remove(name).unwrap_or_default(), external(target));
        let secrets = datastore.map_or(&secrets, |_| &of_users);
        asked.push(async move {
            match datastore.and_then(|it| users.failure(it)) {
                Some(why) => (Seen::Unknown(why), None),
                None => ask_one(target, kept, secrets).await,
            }
        });
    }
    let results = join_all(asked).await;
    let mut answers = Answers::new();
    for (name, (view, connections)) in targets.keys().zip(results) {
        answers.insert(name.clone(), view);
        kept.extend(connections.map(|connections| (name.clone(), connections)));
    }
    (answers, kept)
}

fn external(target: &Target) -> Option<&External> {
    match target {
        Target::External(datastore) => Some(datastore),
        _ => None,
    }
}

/// The connections of a datastore that does not answer are dropped.
async fn ask_one(target: &Target, mut kept: Kept, secrets: &Secrets<'_>) -> (Seen<View>, Option<Kept>) {
    let reading = shop_drivers::read_view(target, &mut kept.connections, secrets);
    let view = match tokio::time::timeout(DEADLINE, reading).await {
        Ok(Ok(view)) => view,
        Ok(Err(error)) => return (Seen::Unknown(error.to_string()), None),
        Err(_) => {
            return (
                Seen::Unknown(format!("no answer within {} s", DEADLINE.as_secs())),
                None,
            );
        }
    };
    (Seen::Known(view), kept.keep().await)
}

/// Some views exist even if no server has answered.
fn is_answer(view: &Seen<View>) -> bool {
    match view.known() {
        None => false,
        Some(View::Redis(view)) => view.members.iter().any(|member| member.linked),
        Some(View::Gateway(reports)) => !reports.is_empty(),
        Some(View::Workers(reports)) => !reports.is_empty(),
        Some(View::SelfManaged(reports)) => !reports.is_empty(),
        Some(View::Region(view)) => view.peer.is_ok() || !view.leaders.is_empty(),
        Some(View::Postgres(_) | View::RabbitMq(_) | View::Storage(_) | View::Observability(_) | View::External(_)) => {
            true
        }
    }
}

/// Only what a decision may rest on wakes a shop.
fn differs(thresholds: &Thresholds, before: &Datastores, now: &Datastores) -> bool {
    let (Seen::Known(before), Seen::Known(now)) = (before, now) else {
        return before != now;
    };
    let view_differs = |views: (&Seen<View>, &Seen<View>)| match views {
        (Seen::Known(before), Seen::Known(now)) => thresholds.differ(before, now),
        (before, now) => before != now,
    };
    !before.keys().eq(now.keys()) || before.values().zip(now.values()).any(view_differs)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::observe::lag::tests::standby;

    /// An unhealthy shop whose last poll lies in the future, so that no time has passed since.
    fn just_polled() -> memory::Shop {
        let mut memory = memory::Shop::default();
        memory.polling.longest_interval = HEALTHY_INTERVAL;
        assert_eq!(still_fresh(&mut memory), None);
        memory.polling.read = Some(Instant::now() + Duration::from_secs(3600));
        memory
    }

    #[test]
    fn changing_pods_shorten_the_interval_but_do_not_end_it() {
        let mut memory = just_polled();
        memory.polling.is_healthy = true;
        assert_eq!(still_fresh(&mut memory), Some(SHORTEST_INTERVAL));
        memory.pods_changed = false;
        assert_eq!(still_fresh(&mut memory), Some(HEALTHY_INTERVAL));
    }

    #[test]
    fn polls_back_off_while_no_datastore_has_answered() {
        let mut memory = just_polled();
        (0..4).for_each(|_| memory.polling.count(true));
        assert_eq!(still_fresh(&mut memory), Some(SHORTEST_INTERVAL));
        memory.pods_changed = false;
        assert!(still_fresh(&mut memory) >= Some(HEALTHY_INTERVAL / 2));
        memory.polling.count(false);
        assert_eq!(still_fresh(&mut memory), Some(UNHEALTHY_INTERVAL));
    }

    #[test]
    fn connections_are_dropped_when_a_pod_or_a_secret_changes() {
        let key = ShopKey {
            namespace: "default".into(),
            name: "demo".into(),
        };
        let (mut memory, seen) = (memory::Shop::default(), shop_plan::fixtures::empty_world());
        let is_kept = |memory: &mut memory::Shop| {
            memory.polling.kept.insert("demo-redis".into(), Kept::default());
            configure(memory, &key, &seen, Thresholds::default(), true, None);
            !memory.polling.kept.is_empty()
        };
        assert_eq!([is_kept(&mut memory), is_kept(&mut memory)], [false, true]);
        memory.pods = "others".into();
        assert!(!is_kept(&mut memory));
        memory
            .secrets
            .entry("demo-secrets".into())
            .or_default()
            .resource_version = "2".into();
        assert!(!is_kept(&mut memory));
    }

    #[test]
    fn a_little_lag_wakes_nobody_but_a_new_role_does() {
        let wakes = |lag, role| differs(&Thresholds::default(), &standby(0, "replica"), &standby(lag, role));
        assert!(!wakes(4096, "replica"));
        assert!(wakes(64 << 20, "replica"));
        assert!(wakes(0, "leader"));
    }
}
