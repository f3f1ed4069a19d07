//! What the watches have brought: the shops, and per shop its objects as JSON. In come watch events and the
//! answers to our own writes, out go typed lists of one shop. It asks nobody and decides nothing; "not listed yet" is told
//! apart from "not there".

mod entry;
mod removals;
mod shops;
mod store;

use crate::kinds::{KINDS, KindIndex, index_of, kind_at};
pub use entry::{Entry, shop_of};
use kube::api::{DynamicObject, ObjectMeta};
use serde::de::DeserializeOwned;
use shop_plan::Seen;
use std::collections::{HashMap, HashSet};
use std::fmt;
use std::sync::{Mutex, MutexGuard, PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard};
use store::Store;

/// A shop, by namespace and name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ShopKey {
    pub namespace: String,
    pub name: String,
}

impl fmt::Display for ShopKey {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}/{}", self.namespace, self.name)
    }
}

/// The scope of a watch on the whole cluster. Any other scope is a namespace.
pub const ALL_NAMESPACES: &str = "";

/// The scopes in which a kind has been listed.
#[derive(Default)]
struct Listed(HashSet<String>);

impl Listed {
    fn covers(&self, namespace: &str) -> bool {
        self.0.contains(ALL_NAMESPACES) || self.0.contains(namespace)
    }
}

impl ShopKey {
    fn is_in(&self, scope: &str) -> bool {
        scope == ALL_NAMESPACES || scope == self.namespace
    }
}

pub type ObjectKey = (KindIndex, String);

#[derive(Default)]
struct Inner {
    shops: HashMap<ShopKey, shops::Kept>,
    shops_listed: Listed,
}

pub struct Cache {
    shops: RwLock<Inner>,
    stores: Vec<Mutex<Store>>,
}

impl Default for Cache {
    fn default() -> Self {
        Self {
            shops: RwLock::default(),
            stores: KINDS.iter().map(|kind| Mutex::new(Store::new(kind.kind))).collect(),
        }
    }
}

const ALL: std::ops::Range<KindIndex> = 0..KINDS.len() as KindIndex;

impl Cache {
    fn read(&self) -> RwLockReadGuard<'_, Inner> {
        self.shops.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn write(&self) -> RwLockWriteGuard<'_, Inner> {
        self.shops.write().unwrap_or_else(PoisonError::into_inner)
    }

    fn store(&self, kind: KindIndex) -> MutexGuard<'_, Store> {
        self.stores[usize::from(kind)]
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }

    /// Takes an object in; returns the shops to which the change may matter: its own, and one it had before if its label
    /// was changed. An older version than the known one is ignored, and so is one without news.
    pub fn put(&self, kind: KindIndex, object: &DynamicObject) -> Vec<ShopKey> {
        let (Some(shop), Some(name)) = (shop_of(&object.metadata), object.metadata.name.clone()) else {
            return Vec::new();
        };
        let entry = Entry::of(kind, object);
        self.store(kind).put(shop, name, entry)
    }

    /// Takes in the response to a write, unless the watch has already reported the object's removal.
    pub fn put_response(&self, kind: KindIndex, object: &DynamicObject) {
        let (Some(shop), Some(name)) = (shop_of(&object.metadata), object.metadata.name.clone()) else {
            return;
        };
        let (entry, mut store) = (Entry::of(kind, object), self.store(kind));
        if !store.removals.covers(&object.metadata) {
            store.put(shop, name, entry);
        }
    }

    /// Takes this very object out: a successor of the same name may be known before its end is told.
    pub fn remove(&self, kind: KindIndex, meta: &ObjectMeta) -> Option<ShopKey> {
        let shop = shop_of(meta)?;
        let is_it =
            |name: &String, known: &Entry| Some(name) == meta.name.as_ref() && Some(&known.uid) == meta.uid.as_ref();
        let mut store = self.store(kind);
        store.removals.record(meta);
        store.remove(&shop, is_it).then_some(shop)
    }

    /// The first (or a renewed) list of a kind in a scope is complete: what it did not hold is gone.
    pub fn listed(&self, kind: KindIndex, scope: &str, seen: &HashSet<(ShopKey, String)>) -> Vec<ShopKey> {
        let mut changed = self.store(kind).that_may_lose(seen);
        changed.retain(|shop| {
            let is_gone = |name: &String, _: &Entry| !seen.contains(&(shop.clone(), name.clone()));
            shop.is_in(scope) && self.store(kind).remove(shop, is_gone)
        });
        self.store(kind).listed.0.insert(scope.into());
        changed
    }

    /// All first lists of a namespace or scope are in.
    pub fn complete(&self, scope: &str) -> bool {
        self.shops_known(scope) && self.missing(scope).is_empty()
    }

    pub fn known(&self, shop: &ShopKey, kind: KindIndex) -> bool {
        self.store(kind).listed.covers(&shop.namespace)
    }

    /// Kinds whose first list is still awaited, for messages.
    pub fn missing(&self, scope: &str) -> Vec<&'static str> {
        ALL.filter(|kind| !self.store(*kind).listed.covers(scope))
            .map(|kind| kind_at(kind).kind)
            .collect()
    }

    pub fn entry(&self, shop: &ShopKey, kind: KindIndex, name: &str) -> Option<Entry> {
        self.store(kind).of(shop).get(name).cloned()
    }

    pub fn entries(&self, shop: &ShopKey) -> Vec<(ObjectKey, Entry)> {
        let of_kind = |kind| {
            let objects = self.store(kind).of(shop).clone();
            objects.into_iter().map(move |(name, entry)| ((kind, name), entry))
        };
        ALL.flat_map(of_kind).collect()
    }

    /// All objects of one kind and shop, typed; `Unknown` until the kind has been listed once.
    pub fn list<T: DeserializeOwned>(&self, shop: &ShopKey, kind: &str) -> Seen<Vec<T>> {
        let Some(index) = index_of(kind) else {
            return Seen::Unknown(format!("{kind} is not watched"));
        };
        if !self.known(shop, index) {
            return Seen::Unknown(format!("{kind}: the first list is not complete"));
        }
        // Copied, so that nobody waits for the lock while objects are parsed.
        let objects = self.store(index).of(shop).clone();
        let parsed = objects
            .values()
            .filter_map(|entry| serde_json::from_str(entry.body.slim()).ok());
        Seen::Known(parsed.collect())
    }

    pub fn names(&self, shop: &ShopKey, kind: KindIndex) -> Vec<String> {
        self.store(kind).of(shop).keys().cloned().collect()
    }
}

#[cfg(test)]
mod tests;
