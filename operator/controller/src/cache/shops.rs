//! The shops themselves in the cache: what a watch has brought of them, and the answers to our own writes.

use super::entry::newer;
use super::{ALL, Cache, ShopKey};
use shop_api::ShopDeployment;
use std::collections::HashSet;
use std::sync::Arc;

impl Cache {
    pub fn put_shop(&self, shop: ShopDeployment) -> Option<ShopKey> {
        let key = ShopKey {
            namespace: shop.metadata.namespace.clone()?,
            name: shop.metadata.name.clone()?,
        };
        let mut inner = self.write();
        let version = |shop: &ShopDeployment| shop.metadata.resource_version.clone().unwrap_or_default();
        if let Some(known) = inner.shops.get(&key)
            && known.metadata.uid == shop.metadata.uid
            && !newer(&version(&shop), &version(known))
        {
            return None;
        }
        let manager = |shop: &ShopDeployment| shop.status.as_ref().and_then(|status| status.managed_by.clone());
        let drills = |shop: &ShopDeployment| {
            shop.status
                .as_ref()
                .map(|status| status.drills.clone())
                .unwrap_or_default()
        };
        let before = inner.shops.insert(key.clone(), Arc::new(shop));
        let now = inner.shops.get(&key)?;
        let matters = before.is_none_or(|before| {
            before.metadata.generation != now.metadata.generation
                || before.metadata.uid != now.metadata.uid
                || before.metadata.annotations != now.metadata.annotations
                || before.metadata.deletion_timestamp != now.metadata.deletion_timestamp
                || manager(&before) != manager(now)
                || drills(&before) != drills(now)
        });
        matters.then_some(key)
    }

    /// Takes in the answer to a write of ours, unless the shop has gone or become another meanwhile.
    pub fn put_shop_if_known(&self, key: &ShopKey, shop: ShopDeployment) {
        let mut inner = self.write();
        let Some(known) = inner.shops.get_mut(key) else { return };
        let version = |shop: &ShopDeployment| shop.metadata.resource_version.clone().unwrap_or_default();
        // A newer generation has its own event, which must not find itself known already.
        let same = known.metadata.uid == shop.metadata.uid && known.metadata.generation == shop.metadata.generation;
        if same && newer(&version(&shop), &version(known)) {
            *known = Arc::new(shop);
        }
    }

    pub fn remove_shop(&self, key: &ShopKey) {
        self.write().shops.remove(key);
    }

    /// The list of shops is complete; returns every key that has a shop, or objects without one.
    pub fn shops_listed(&self, seen: &HashSet<ShopKey>) -> Vec<ShopKey> {
        let mut keys: HashSet<ShopKey> = ALL.flat_map(|kind| self.store(kind).shops()).collect();
        let mut inner = self.write();
        inner.shops.retain(|key, _| seen.contains(key));
        inner.shops_listed = true;
        keys.extend(inner.shops.keys().cloned());
        keys.into_iter().collect()
    }

    pub fn shop(&self, key: &ShopKey) -> Option<Arc<ShopDeployment>> {
        self.read().shops.get(key).cloned()
    }

    pub fn shops(&self) -> Vec<Arc<ShopDeployment>> {
        self.read().shops.values().cloned().collect()
    }

    pub fn shops_known(&self) -> bool {
        self.read().shops_listed
    }
}
