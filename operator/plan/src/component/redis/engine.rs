//! Redis as the rest of the operator sees it.

use super::tasks::{server_to_pair, shape};
use super::{Cluster, View};
use super::{MONITOR_PASSWORD, NAME, PASSWORD, USER, object_name, password};
use crate::component::fragment::env::{plain, secret};
use crate::component::workload_status::existing_replicas;
use crate::datastore;
use crate::datastore::Target;
use crate::object::{ComponentId, Object};
use crate::observed::Observed;
use crate::shop::ValidatedShop;
use crate::validation::ImmutableShape;
use crate::{contract, names};
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::{EnvVar, Pod};
use shop_contract::service::Uses;
use shop_contract::{env, port};

pub struct Engine;

impl contract::Engine for Engine {
    fn name(&self) -> &'static str {
        NAME
    }

    fn provides(&self, uses: Uses) -> Option<ComponentId> {
        (uses == Uses::Redis).then(|| NAME.into())
    }

    fn environment(&self, _: Uses, shop: &ValidatedShop) -> Vec<EnvVar> {
        let address = names::address(&shop.namespace, &object_name(&shop.name), port::REDIS);
        let mode = if shop.datastores.redis.cluster() {
            "cluster"
        } else {
            "single"
        };
        vec![
            plain(env::REDIS_ADDRESSES, address),
            plain(env::REDIS_MODE, mode),
            plain(env::REDIS_USER, USER),
            secret(env::REDIS_PASSWORD, &password(&shop.name)),
        ]
    }

    fn credentials(&self) -> Vec<String> {
        vec![PASSWORD.into(), MONITOR_PASSWORD.into()]
    }

    fn monitoring_credentials(&self) -> Vec<String> {
        vec![MONITOR_PASSWORD.into()]
    }

    /// The passwords are in no data.
    fn is_locked_by(&self, _: &str, _: &str) -> bool {
        false
    }

    fn keeps_data(&self) -> bool {
        false
    }

    fn shared_objects(&self, _: &ComponentId, _: &ValidatedShop, _: &Observed) -> Vec<Object> {
        Vec::new()
    }

    fn target(&self, shop: &str, stateful_set: &str, pods: &[&Pod], seen: &Observed) -> Option<Target> {
        let servers: Vec<_> = pods.iter().filter_map(|pod| server_to_pair(pod, seen)).collect();
        let count = existing_replicas(seen, stateful_set).or(u32::try_from(servers.len()).ok())?;
        let shards = ImmutableShape::of(seen).ok()?.get(stateful_set, |shape| shape.shards)?;
        Some(Target::Redis(Cluster {
            servers,
            shape: shape(shards, count),
            password: password(shop),
        }))
    }

    fn healthy(&self, stateful_set: &StatefulSet) -> Option<datastore::View> {
        let meta = &stateful_set.metadata;
        let shards = meta.annotations.as_ref()?.get(names::SHARDS_ANNOTATION)?.parse().ok()?;
        let servers = u32::try_from(stateful_set.spec.as_ref()?.replicas?).ok()?;
        let view = View::healthy(meta.name.as_deref()?, shards, servers);
        Some(datastore::View::Redis(view))
    }

    fn restart_order(&self) -> &'static str {
        "replicas first, then a failover per primary"
    }
}
