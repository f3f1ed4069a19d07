//! The shops themselves in the cache: what a watch has brought of them, and the answers to our own writes.

use super::entry::newer;
use super::{ALL, Cache, ShopKey};
use crate::packed::Packed;
use kube::ResourceExt;
use kube::api::DynamicObject;
use serde_json::Value;
use shop_api::ShopDeployment;
use shop_plan::digest::digest_of;
use shop_plan::installation::{Manager, manager};
use shop_plan::operation::upgrade;
use shop_plan::peer::Peer;
use shop_plan::unreadable;
use std::collections::HashSet;
use std::sync::Arc;

pub(super) struct Kept {
    uid: Option<String>,
    resource_version: String,
    /// A digest of what wakes the shop, as the watch told it last.
    told: String,
    /// The installation that works on it.
    manager: Option<String>,
    peer: Arc<Peer>,
    resource: Packed<Value>,
}

impl Kept {
    fn of(mut object: DynamicObject) -> (Self, ShopDeployment) {
        object.metadata.managed_fields = None;
        if let Some(annotations) = &mut object.metadata.annotations {
            annotations.remove("kubectl.kubernetes.io/last-applied-configuration");
        }
        let mut resource = Packed::<Value>::default();
        *resource = serde_json::to_value(object).unwrap_or_default();
        let shop = unreadable::read(&resource);
        resource.pack_like("shop");
        let (meta, status) = (&shop.metadata, shop.status.as_ref());
        let recorded = status.and_then(|it| it.managed_by.clone());
        let drills = status.map(|it| &it.drills).filter(|it| !it.is_empty());
        let kept = Self {
            uid: shop.uid(),
            resource_version: shop.resource_version().unwrap_or_default(),
            told: digest_of(&(
                meta.generation,
                &meta.annotations,
                &meta.deletion_timestamp,
                &recorded,
                drills,
            )),
            manager: recorded.filter(|it| meta.deletion_timestamp.is_none() && manager(&shop, it) == Manager::This),
            peer: Arc::new(upgrade::peer(&shop)),
            resource,
        };
        (kept, shop)
    }
}

impl Cache {
    /// From the watch. Returns the shop if the change matters, even if an answer has brought it first.
    pub fn put_shop(&self, object: DynamicObject) -> Option<ShopKey> {
        let key = ShopKey {
            namespace: object.namespace()?,
            name: object.metadata.name.clone()?,
        };
        let (now, _) = Kept::of(object);
        let mut inner = self.write();
        let Some(known) = inner.shops.get_mut(&key).filter(|known| known.uid == now.uid) else {
            inner.shops.insert(key.clone(), now);
            return Some(key);
        };
        let matters = std::mem::replace(&mut known.told, now.told.clone()) != now.told;
        if newer(&now.resource_version, &known.resource_version) {
            *known = now;
        }
        matters.then_some(key)
    }

    /// Takes in the answer to a write of ours, unless the shop has gone or become another meanwhile.
    pub fn put_shop_if_known(&self, key: &ShopKey, answer: DynamicObject) -> ShopDeployment {
        let (now, shop) = Kept::of(answer);
        if let Some(known) = self.write().shops.get_mut(key)
            && known.uid == now.uid
            && newer(&now.resource_version, &known.resource_version)
        {
            let told = std::mem::take(&mut known.told);
            *known = Kept { told, ..now };
        }
        shop
    }

    pub fn remove_shop(&self, key: &ShopKey) {
        self.write().shops.remove(key);
    }

    /// The list of shops is complete; returns every key that has a shop, or objects without one.
    pub fn shops_listed(&self, scope: &str, seen: &HashSet<ShopKey>) -> Vec<ShopKey> {
        let mut keys: HashSet<ShopKey> = ALL.flat_map(|kind| self.store(kind).shops()).collect();
        let mut inner = self.write();
        inner.shops.retain(|key, _| seen.contains(key) || !key.is_in(scope));
        inner.shops_listed.0.insert(scope.into());
        keys.extend(inner.shops.keys().cloned());
        keys.into_iter().filter(|key| key.is_in(scope)).collect()
    }

    pub fn shop(&self, key: &ShopKey) -> Option<Box<ShopDeployment>> {
        let resource = self.read().shops.get(key)?.resource.copy();
        Some(Box::new(unreadable::read(&resource)))
    }

    /// All other shops that this installation works on: they are upgraded one after another.
    pub fn peers(&self, shop: &ShopKey, installation: &str) -> Vec<Arc<Peer>> {
        let is_peer = |(key, it): &(&ShopKey, &Kept)| *key != shop && it.manager.as_deref() == Some(installation);
        self.read()
            .shops
            .iter()
            .filter(is_peer)
            .map(|(_, it)| it.peer.clone())
            .collect()
    }

    pub fn shops_known(&self, scope: &str) -> bool {
        self.read().shops_listed.covers(scope)
    }
}
