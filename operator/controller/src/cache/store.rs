//! The objects of one kind, by shop. Those of the shops that were used last are open, and all others packed.

use super::entry::newer;
use super::removals::Removals;
use super::{Entry, Listed, ShopKey};
use crate::packed::Packed;
use std::collections::{BTreeMap, HashMap, HashSet, VecDeque};
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

/// More than are worked on at once.
pub const OPEN: usize = 6;

/// By name.
type Objects = BTreeMap<String, Entry>;

#[derive(Default)]
pub struct Store {
    pub(super) listed: Listed,
    pub(super) removals: Removals,
    kind: &'static str,
    shops: BTreeMap<ShopKey, Packed<Objects>>,
    /// The latest first.
    open: VecDeque<ShopKey>,
    /// Of namespace and name: tells without opening anything that no shop has an object.
    digests: HashSet<u64>,
    /// Of each pod, by that digest: a hash of its body, and its latest version. Patroni annotates its pod every few
    /// seconds, and with this such an event is dropped without opening the shop.
    pods: HashMap<u64, (u64, u64)>,
}

fn digest(shop: &ShopKey, name: &str) -> u64 {
    BuildHasherDefault::<DefaultHasher>::default().hash_one((&shop.namespace, name))
}

impl Store {
    pub fn new(kind: &'static str) -> Self {
        Self {
            kind,
            ..Self::default()
        }
    }

    pub fn shops(&self) -> Vec<ShopKey> {
        self.shops.keys().cloned().collect()
    }

    /// The shops to look at for what a list lacks. Mostly none, since all that it holds has been put.
    pub fn that_may_lose(&self, listed: &HashSet<(ShopKey, String)>) -> Vec<ShopKey> {
        let listed = HashSet::from_iter(listed.iter().map(|(shop, name)| digest(shop, name)));
        if self.digests.is_subset(&listed) {
            Vec::new()
        } else {
            self.shops()
        }
    }

    pub fn of(&mut self, shop: &ShopKey) -> &Objects {
        static NONE: Objects = Objects::new();
        self.open.retain(|open| open != shop);
        self.open.push_front(shop.clone());
        if let Some(objects) = self.open.remove(OPEN).and_then(|oldest| self.shops.get_mut(&oldest)) {
            objects.pack_like(self.kind);
        }
        self.shops.get(shop).map_or(&NONE, |objects| objects)
    }

    /// As [`super::Cache::put`].
    pub fn put(&mut self, shop: ShopKey, name: String, entry: Entry) -> Vec<ShopKey> {
        if self.is_known_pod(digest(&shop, &name), &entry) {
            return Vec::new();
        }
        let mut matters = Vec::new();
        if !self.of(&shop).contains_key(&name) && self.digests.contains(&digest(&shop, &name)) {
            // An object belongs to one shop.
            matters = self.shops();
            matters.retain(|other| other.namespace == shop.namespace && self.remove(other, |it, _| *it == name));
        }
        let before = self.of(&shop).get(&name);
        if before.is_some_and(|before| !newer(&entry.resource_version, &before.resource_version)) {
            return matters;
        }
        matters.extend(
            before
                .is_none_or(|before| before.body != entry.body)
                .then(|| shop.clone()),
        );
        self.digests.insert(digest(&shop, &name));
        if let Some(state) = self.pod_state(&entry) {
            self.pods.insert(digest(&shop, &name), state);
        }
        self.shops.entry(shop).or_default().insert(name, entry);
        matters
    }

    /// `None` for other kinds, and for a version that is not a number.
    fn pod_state(&self, entry: &Entry) -> Option<(u64, u64)> {
        let version = entry.resource_version.parse().ok().filter(|_| self.kind == "Pod")?;
        let body = BuildHasherDefault::<DefaultHasher>::default().hash_one(&entry.body.whole);
        Some((body, version))
    }

    /// Whether this is an old version of a pod, or a new one with the same body. Notes the version of the latter.
    fn is_known_pod(&mut self, digest: u64, entry: &Entry) -> bool {
        let (Some((body, version)), Some(known)) = (self.pod_state(entry), self.pods.get_mut(&digest)) else {
            return false;
        };
        if body == known.0 {
            known.1 = known.1.max(version);
        }
        version <= known.1
    }

    /// Returns whether any was gone.
    pub fn remove(&mut self, shop: &ShopKey, is_gone: impl Fn(&String, &Entry) -> bool) -> bool {
        let has_any = self.of(shop).iter().any(|(name, entry)| is_gone(name, entry));
        if has_any && let Some(objects) = self.shops.get_mut(shop) {
            for (name, _) in objects.extract_if(.., |name, entry| is_gone(name, entry)) {
                self.digests.remove(&digest(shop, &name));
                self.pods.remove(&digest(shop, &name));
            }
            if objects.is_empty() {
                self.shops.remove(shop);
            }
        }
        has_any
    }
}
