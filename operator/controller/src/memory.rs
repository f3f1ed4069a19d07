//! What the process remembers about each shop between two passes: what it applied, how tasks went, what the datastores
//! said last. All of it can be lost at any moment and is then found out again; nothing here is the truth about anything.

use crate::apply::Admitted;
use crate::cache::{Entry, ShopKey};
use crate::execute::repeat::Repeats;
use crate::observe::certificates;
use crate::observe::contested::Contested;
use crate::observe::datastores::Polling;
use crate::observe::deleted_nodes::DeletedNodes;
use crate::observe::refusals::Refusals;
use crate::pace::Pace;
use crate::packed::Packed;
use serde::{Deserialize, Serialize};
use shop_kit_backoff::Backoff;
use shop_plan::Seen;
use shop_plan::accepted::AcceptedSpec;
use shop_plan::datastore::View;
use shop_plan::observed::{SyntheticOrder, TaskOutcome};
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// What the datastores answered, by StatefulSet; `Unknown` before they were asked.
pub type Datastores = Seen<BTreeMap<String, Seen<View>>>;

/// What is known of a generated Secret.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SecretValues {
    pub resource_version: String,
    /// The keys that version has.
    pub present: BTreeSet<String>,
    /// Their values, and the last ones of keys it has lost.
    pub values: BTreeMap<String, String>,
}

impl SecretValues {
    /// Those that the version has.
    pub fn live(&self) -> BTreeMap<String, String> {
        let mut live = self.values.clone();
        live.retain(|key, _| self.present.contains(key));
        live
    }
}

#[derive(Debug)]
pub struct Shop {
    /// By `Kind/name`.
    pub applied: Packed<BTreeMap<String, Admitted>>,
    /// By `Kind/name`: objects of which a field stays as it is for now, as they were seen last.
    pub stayed: Packed<BTreeMap<String, Entry>>,
    pub secrets: Packed<BTreeMap<String, SecretValues>>,
    /// The values of the Secret in use, as the operator wrote them.
    pub passwords: Packed<BTreeMap<String, String>>,
    pub certificates: certificates::Known,
    /// As it was read last: its ConfigMap may be deleted.
    pub accepted_spec: Packed<Option<AcceptedSpec>>,
    pub datastores: Datastores,
    pub polling: Polling,
    /// Pods came or went since the datastores were asked.
    pub pods_changed: bool,
    pub refusals: Refusals,
    pub contested: Contested,
    pub deleted_nodes: DeletedNodes,
    pub synthetic_order: Option<SyntheticOrder>,
    pub synthetic_order_at: Option<Instant>,
    pub done: BTreeMap<String, TaskOutcome>,
    /// Key of each task that runs now → whether it takes something away for a moment.
    pub running: HashMap<String, bool>,
    /// Key → digest and the instant before which a failed task is not tried again.
    pub held: HashMap<String, (String, Instant, Backoff)>,
    pub repeats: Repeats,
    /// How often tasks have been chosen.
    pub passes: u64,
    pub backoff: Backoff,
    pub pace: Pace,
    /// Digest of reason and note of each event → when it was told last.
    pub events: HashMap<String, Instant>,
    /// `orders-0` → the pod that was its primary when one was known last.
    pub primaries: BTreeMap<String, String>,
    /// Digest of the pods last seen, to notice that they came or went.
    pub pods: String,
    /// The other installation that manages this shop, once that was told.
    pub left_to: Option<String>,
    /// Of a deleted shop: since when nothing of it runs and nothing it left was found.
    pub last_trace: Option<Instant>,
}

const FIRST_DELAY: Duration = Duration::from_millis(500);
const LONGEST_DELAY: Duration = Duration::from_secs(60);

impl Default for Shop {
    fn default() -> Self {
        Self {
            applied: Packed::default(),
            stayed: Packed::default(),
            secrets: Packed::default(),
            passwords: Packed::default(),
            certificates: certificates::Known::default(),
            accepted_spec: Packed::default(),
            datastores: Seen::Unknown("not asked yet".to_owned()),
            polling: Polling::default(),
            pods_changed: true,
            refusals: Refusals::default(),
            contested: Contested::default(),
            deleted_nodes: DeletedNodes::default(),
            synthetic_order: None,
            synthetic_order_at: None,
            done: BTreeMap::new(),
            running: HashMap::new(),
            held: HashMap::new(),
            repeats: Repeats::default(),
            passes: 0,
            backoff: Backoff::new(FIRST_DELAY, LONGEST_DELAY),
            pace: Pace::default(),
            events: HashMap::new(),
            primaries: BTreeMap::new(),
            pods: String::new(),
            left_to: None,
            last_trace: None,
        }
    }
}

impl Shop {
    /// What is large, until it is needed again.
    pub fn pack(&mut self) {
        self.applied.pack_like("applied");
        self.stayed.pack_like("stayed");
        self.refusals.events.pack_like("events");
        self.accepted_spec.pack_like("spec");
        self.certificates.facts.pack_like("certificates");
        self.secrets.pack();
        self.certificates.usable.pack_beside(&self.secrets);
        self.passwords.pack_beside(&self.secrets);
    }
}

/// Shared by the pass and the background work of one shop; the lock is never held across an await.
#[derive(Clone, Debug, Default)]
pub struct Shared(Arc<Mutex<Shop>>);

impl Shared {
    pub fn lock(&self) -> MutexGuard<'_, Shop> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[derive(Debug, Default)]
pub struct Memory(Mutex<HashMap<ShopKey, (String, Shared)>>);

impl Memory {
    /// The memory of a shop. A shop of the same name but another uid starts with an empty one.
    pub fn of(&self, key: &ShopKey, uid: &str) -> Shared {
        let mut shops = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let (known, shared) = shops.entry(key.clone()).or_default();
        if known != uid {
            uid.clone_into(known);
            *shared = Shared::default();
        }
        shared.clone()
    }

    /// The memory of a shop that has been reconciled before.
    pub fn get(&self, key: &ShopKey) -> Option<Shared> {
        let shops = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        shops.get(key).map(|(_, shared)| shared.clone())
    }

    pub fn keys(&self) -> Vec<ShopKey> {
        let shops = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        shops.keys().cloned().collect()
    }

    pub fn forget(&self, key: &ShopKey) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).remove(key);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_shop_of_the_same_name_inherits_nothing() {
        let memory = Memory::default();
        let key = ShopKey {
            namespace: "default".into(),
            name: "demo".into(),
        };
        memory.of(&key, "first").lock().pods = "some".into();
        assert_eq!(memory.of(&key, "first").lock().pods, "some");
        assert_eq!(memory.of(&key, "second").lock().pods, "");
    }
}
