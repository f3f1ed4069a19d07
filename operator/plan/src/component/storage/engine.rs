//! The object store as the rest of the operator sees it.

use super::NAME;
use super::settings::REGION;
use super::tasks::own_endpoint;
use super::{Store, View};
use crate::datastore;
use crate::datastore::Target;
use crate::object::{ComponentId, Object};
use crate::observed::Observed;
use crate::shop::ValidatedShop;
use crate::{contract, names, pod};
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::{EnvVar, Pod};
use shop_contract::service::Uses;

pub struct Engine;

impl contract::Engine for Engine {
    fn name(&self) -> &'static str {
        NAME
    }

    fn provides(&self, _: Uses) -> Option<ComponentId> {
        None
    }

    fn environment(&self, _: Uses, _: &ValidatedShop) -> Vec<EnvVar> {
        Vec::new()
    }

    /// Its keys follow from the buckets, so they are in a Secret of its own.
    fn credentials(&self) -> Vec<String> {
        Vec::new()
    }

    /// No object needs a key: the server is told new ones.
    fn is_locked_by(&self, _: &str, _: &str) -> bool {
        false
    }

    fn shared_objects(&self, _: &ComponentId, _: &ValidatedShop, _: &Observed) -> Vec<Object> {
        Vec::new()
    }

    fn target(&self, shop: &str, _: &str, pods: &[&Pod], seen: &Observed) -> Option<Target> {
        let spec = seen.accepted_spec.known()?.spec.storage.as_ref()?;
        let server = pods.first()?;
        let is_encrypted = server.metadata.labels.as_ref()?.contains_key(names::TLS_LABEL);
        let (endpoint, keys) = own_endpoint(shop, pod::ip(server)?, is_encrypted);
        Some(Target::Storage(Store {
            endpoint,
            region: REGION.into(),
            is_virtual_host: false,
            buckets: spec.buckets.clone(),
            keys,
        }))
    }

    fn healthy(&self, _: &StatefulSet) -> Option<datastore::View> {
        Some(datastore::View::Storage(View::default()))
    }

    fn restart_order(&self) -> &'static str {
        "one after another"
    }
}
