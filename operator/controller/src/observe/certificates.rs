//! What the shop's Secrets of certificates hold, and what its servers present. Of a Secret that somebody has deleted or
//! spoilt, the last values that could be used count, and are written again.

use crate::apply::Orders;
use crate::authority::issue::Secrets;
use crate::authority::{Values, read};
use crate::cache::{Cache, ShopKey};
use crate::context::{self, Context};
use crate::memory::{self, Shared};
use crate::packed::Packed;
use crate::retry;
use futures::{StreamExt, stream};
use k8s_openapi::api::core::v1::Secret;
use kube::Api;
use shop_api::ShopDeployment;
use shop_kit_tls::{Identity, Tls};
use shop_plan::certificates::{Certificate, Certificates, OPERATOR, Server, are_in_use, given_name};
use shop_plan::{Observed, Seen, names, pod};
use std::time::{Duration, Instant};

/// Between two readings of the user's Secret, whose changes no watch tells.
const GIVEN_INTERVAL: Duration = Duration::from_secs(20);
const HANDSHAKE_INTERVAL: Duration = Duration::from_secs(15);
const PARALLEL_HANDSHAKES: usize = 8;
/// The results of several handshakes become one reconcile.
const AFTER_HANDSHAKE: Duration = Duration::from_secs(1);

#[derive(Debug, Default)]
pub struct Known {
    /// With the user's own.
    pub usable: Packed<Secrets>,
    /// The values of [`Certificates::offers`].
    pub offers: Secrets,
    pub facts: Packed<Certificates>,
    pub orders: Orders,
    /// How the operator calls the shop.
    pub tls: Option<Tls>,
    /// The name of the user's Secret.
    given_name: Option<String>,
    given_read: Option<Instant>,
    /// A poll has found a change in the user's Secret, which the next reconcile reads.
    is_given_outdated: bool,
    /// The servers that have not been seen with their present certificate.
    unconfirmed: Vec<Server>,
    handshakes_begun: Option<Instant>,
}

impl Known {
    /// Unless they cannot be used.
    pub fn learn(&mut self, shop: &str, name: &str, values: Values) {
        if self.usable.get(name) == Some(&values) {
            return;
        }
        if name == names::authority(shop) {
            let Some(authority) = read::authority(&values) else {
                return;
            };
            self.facts.authority = Some(authority);
            (self.offers, self.facts.offers) = Default::default();
        } else {
            let Some(issued) = read::issued(&values) else { return };
            self.facts.issued.insert(name.to_owned(), issued);
            self.withdraw(name);
        }
        self.usable.insert(name.to_owned(), values);
    }

    pub fn offer(&mut self, name: &str, values: Values) {
        if let Ok(offer) = read::offer(&values) {
            self.facts.offers.insert(name.to_owned(), offer);
            self.offers.insert(name.to_owned(), values);
        }
    }

    fn withdraw(&mut self, name: &str) {
        self.offers.remove(name);
        self.facts.offers.remove(name);
    }

    /// A Secret that is no longer wanted.
    pub fn forget(&mut self, name: &str) {
        self.withdraw(name);
        if self.usable.remove(name).is_some() && self.facts.issued.remove(name).is_none() {
            self.facts.authority = None;
        }
    }
}

pub fn observe(cache: &Cache, key: &ShopKey, memory: &mut memory::Shop) -> Seen<Certificates> {
    if let Some(why) = super::secrets::unread(cache, key, memory) {
        return Seen::Unknown(why);
    }
    for (name, read) in memory.secrets.iter().filter(|(name, _)| name.ends_with("-certificate")) {
        memory.certificates.learn(&key.name, name, read.live());
    }
    Seen::Known(memory.certificates.facts.clone())
}

/// Chooses how the shop is called from now on.
pub fn choose_tls(key: &ShopKey, memory: &Shared, seen: &Observed) {
    let known = &mut memory.lock().certificates;
    let own = known.usable.get(&names::certificate(&key.name, OPERATOR));
    // Without its certificate nothing is sent at all, rather than passwords in clear text.
    let value = |key: &str| Ok::<_, ()>(own.and_then(|own| own.get(key).cloned()).unwrap_or_default());
    let is_needed = are_in_use(seen).unwrap_or(own.is_some());
    known.tls = Identity::read(value).ok().filter(|_| is_needed).map(Tls::from);
}

/// Reads the user's Secret if it is new or has changed. What cannot be read stays as it was known.
pub async fn refresh_given(context: &Context, key: &ShopKey, shop: &ShopDeployment, memory: &Shared) {
    // A spec that names one of the operator's own Secrets is refused.
    let is_own = |name: &String| name.starts_with(&format!("{}-", key.name)) && name.ends_with("-certificate");
    let name = given_name(&key.name, &shop.spec.gateway.tls).filter(|name| !is_own(name));
    let outdated = {
        let known = &mut memory.lock().certificates;
        known.given_name.clone_from(&name);
        let has_changed = std::mem::take(&mut known.is_given_outdated);
        name.filter(|name| has_changed || !known.facts.given.contains_key(name))
    };
    let Some(name) = outdated else { return };
    let Some((given, values)) = read_given(context, key, &name).await else {
        return;
    };
    let known = &mut memory.lock().certificates;
    if given.is_ok() {
        known.usable.insert(name.clone(), values);
    }
    known.facts.given = [(name, given)].into();
    known.given_read = Some(Instant::now());
}

/// The certificate or what is wrong with it, and the Secret's values. `None` if the API server does not tell.
async fn read_given(context: &Context, key: &ShopKey, name: &str) -> Option<(Result<Certificate, String>, Values)> {
    let api: Api<Secret> = Api::namespaced(context.client.clone(), &key.namespace);
    let found = api.get_opt(name).await;
    let found = found.inspect_err(|error| tracing::warn!(shop = %key, %error, "cannot read Secret {name}"));
    Some(match found.ok()?.map(super::secrets::values_of) {
        None => (Err("it does not exist".to_owned()), Values::default()),
        Some(values) => (read::given(&values), values),
    })
}

/// Tells [`poll`] which servers to ask.
pub fn note_servers(memory: &Shared, seen: &Observed) {
    let known = &mut memory.lock().certificates;
    known.unconfirmed = Vec::new();
    if let (Some(found), Some(pods)) = (seen.certificates.known(), seen.pods.known()) {
        known.unconfirmed = found.unconfirmed(seen);
        let presented = &mut known.facts.presented;
        presented.retain(|uid, _| pods.iter().any(|pod| pod::uid(pod) == uid));
    }
}

/// Starts the checks that are due in the background, and returns the time until the next one.
pub fn poll(context: &context::Shared, key: &ShopKey, memory: &Shared) -> Option<Duration> {
    retry::earliest([poll_given(context, key, memory), poll_servers(context, key, memory)])
}

/// The time that is left of `interval`. If none is left, the next interval begins now.
fn time_left(begun: &mut Option<Instant>, interval: Duration) -> Option<Duration> {
    let left = begun.and_then(|at| interval.checked_sub(at.elapsed()));
    if left.is_none() {
        *begun = Some(Instant::now());
    }
    left
}

/// It only detects a change. The values in memory must not change between planning and applying.
fn poll_given(context: &context::Shared, key: &ShopKey, memory: &Shared) -> Option<Duration> {
    let name = {
        let known = &mut memory.lock().certificates;
        let name = known.given_name.clone()?;
        if let Some(left) = time_left(&mut known.given_read, GIVEN_INTERVAL) {
            return Some(left);
        }
        name
    };
    let (context, key, memory) = (context.clone(), key.clone(), memory.clone());
    let tracker = context.tasks.clone();
    tracker.spawn(async move {
        let read = tokio::time::timeout(GIVEN_INTERVAL, read_given(&context, &key, &name)).await;
        let Ok(Some((given, _))) = read else { return };
        let mut memory = memory.lock();
        if memory.certificates.facts.given.get(&name) != Some(&given) {
            memory.certificates.is_given_outdated = true;
            context.queue.wake_now(key);
        }
        memory.pack();
    });
    Some(GIVEN_INTERVAL)
}

fn poll_servers(context: &context::Shared, key: &ShopKey, memory: &Shared) -> Option<Duration> {
    let (servers, tls, interval) = {
        let mut memory = memory.lock();
        let interval = HANDSHAKE_INTERVAL.max(memory.polling.backoff());
        let known = &mut memory.certificates;
        let tls = known.tls.clone().filter(|_| !known.unconfirmed.is_empty())?;
        if let Some(left) = time_left(&mut known.handshakes_begun, interval) {
            return Some(left);
        }
        (known.unconfirmed.clone(), tls, interval)
    };
    let (context, key, memory) = (context.clone(), key.clone(), memory.clone());
    let tracker = context.tasks.clone();
    tracker.spawn(async move {
        let ask = async |server| {
            let presented = shop_drivers::handshake::presented(&server, &tls).await;
            let presented = presented
                .map(|der| read::fingerprint(&der))
                .map_err(|error| error.to_string());
            if note_presented(&memory, server.uid, presented) {
                context.queue.wake_in(key.clone(), AFTER_HANDSHAKE);
            }
        };
        stream::iter(servers)
            .for_each_concurrent(PARALLEL_HANDSHAKES, ask)
            .await;
        memory.lock().pack();
    });
    Some(interval)
}

/// Returns whether the result differs from the pod's previous one.
fn note_presented(memory: &Shared, uid: String, presented: Result<String, String>) -> bool {
    let facts = &mut memory.lock().certificates.facts;
    let differs = facts.presented.get(&uid) != Some(&presented);
    if differs {
        facts.presented.insert(uid, presented);
    }
    differs
}
