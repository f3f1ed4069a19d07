//! What the shop's Secrets of certificates hold, and what its servers present. Of a Secret that somebody has deleted or
//! spoilt, the last values that could be used count, and are written again.

use crate::apply::Orders;
use crate::authority::issue::Secrets;
use crate::authority::{Values, read};
use crate::cache::{Cache, ShopKey};
use crate::context::{self, Context};
use crate::memory::{self, Shared};
use crate::packed::Packed;
use futures::{StreamExt, stream};
use k8s_openapi::api::core::v1::Secret;
use kube::Api;
use shop_api::ShopDeployment;
use shop_kit_tls::{Identity, Tls};
use shop_plan::policy::certificates::{Certificates, OPERATOR, are_in_use, given_name};
use shop_plan::{Observed, Seen, names, pod};
use std::time::{Duration, Instant};

/// Between two readings of the user's Secret, whose changes no watch tells.
const GIVEN_INTERVAL: Duration = Duration::from_secs(20);
const HANDSHAKE_INTERVAL: Duration = Duration::from_secs(15);
const PARALLEL_HANDSHAKES: usize = 8;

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
    given_read: Option<Instant>,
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

/// What cannot be read stays as it was known.
pub async fn refresh_given(context: &Context, key: &ShopKey, shop: &ShopDeployment, memory: &Shared) {
    let Some(name) = &given_name(&key.name, &shop.spec.gateway.tls) else {
        return;
    };
    // Such a spec is refused.
    if name.starts_with(&format!("{}-", key.name)) && name.ends_with("-certificate") {
        return;
    }
    let is_fresh = |known: &Known| {
        known.facts.given.contains_key(name) && known.given_read.is_some_and(|at| at.elapsed() < GIVEN_INTERVAL)
    };
    if is_fresh(&memory.lock().certificates) {
        return;
    }
    let api: Api<Secret> = Api::namespaced(context.client.clone(), &key.namespace);
    let found = match api.get_opt(name).await {
        Ok(found) => found,
        Err(error) => return tracing::warn!(%error, "cannot read Secret {name}"),
    };
    let known = &mut memory.lock().certificates;
    let given = match found {
        None => Err("it does not exist".to_owned()),
        Some(found) => {
            let values = super::secrets::values_of(found);
            read::given(&values).inspect(|_| drop(known.usable.insert(name.clone(), values.clone())))
        }
    };
    known.facts.given = [(name.clone(), given)].into();
    known.given_read = Some(Instant::now());
}

/// Asks, in the background, the servers that have not been seen with their present certificate.
pub fn refresh_presented(context: &context::Shared, key: &ShopKey, memory: &Shared, seen: &Observed) {
    let (Some(found), Some(pods)) = (seen.certificates.known(), seen.pods.known()) else {
        return;
    };
    let servers = found.unconfirmed(seen);
    let tls = {
        let known = &mut memory.lock().certificates;
        known
            .facts
            .presented
            .retain(|uid, _| pods.iter().any(|pod| pod::uid(pod) == uid));
        let is_due = known
            .handshakes_begun
            .is_none_or(|at| at.elapsed() >= HANDSHAKE_INTERVAL);
        let Some(tls) = known.tls.clone().filter(|_| is_due && !servers.is_empty()) else {
            return;
        };
        known.handshakes_begun = Some(Instant::now());
        tls
    };
    let (context, key, memory) = (context.clone(), key.clone(), memory.clone());
    let tracker = context.tasks.clone();
    tracker.spawn(async move {
        let ask = async |server| {
            let presented = shop_drivers::handshake::presented(&server, &tls).await;
            let presented = presented
                .map(|der| read::fingerprint(&der))
                .map_err(|error| error.to_string());
            memory.lock().certificates.facts.presented.insert(server.uid, presented);
        };
        stream::iter(servers)
            .for_each_concurrent(PARALLEL_HANDSHAKES, ask)
            .await;
        let mut memory = memory.lock();
        memory.pack();
        context
            .queue
            .wake_in(key, memory.pace.patience(Instant::now()).max(HANDSHAKE_INTERVAL));
    });
}
