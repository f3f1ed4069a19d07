//! Postgres as the rest of the operator sees it.

use super::{NAME, Postgres, account, client, credentials};
use crate::datastore;
use crate::datastore::Target;
use crate::datastore::postgres::{Cluster, Patroni, View};
use crate::object::{ComponentId, Object};
use crate::observed::Observed;
use crate::shop::ValidatedShop;
use crate::task::SecretRef;
use crate::{contract, names};
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::{EnvVar, Pod};
use shop_contract::database::{ANALYTICS, CATALOG, CONTENT, INVENTORY, ORDERS, PAYMENTS};
use shop_contract::service::Uses;

pub(super) const DATABASES: [(Uses, &str); 6] = [
    (Uses::Catalog, CATALOG),
    (Uses::Orders, ORDERS),
    (Uses::Payments, PAYMENTS),
    (Uses::Stock, INVENTORY),
    (Uses::Content, CONTENT),
    (Uses::Analytics, ANALYTICS),
];

pub struct Engine;

impl contract::Engine for Engine {
    fn name(&self) -> &'static str {
        NAME
    }

    fn provides(&self, uses: Uses) -> Option<ComponentId> {
        let found = DATABASES.iter().find(|(of, _)| *of == uses);
        found.map(|(_, database)| super::component(database))
    }

    fn environment(&self, uses: Uses, shop: &ValidatedShop) -> Vec<EnvVar> {
        client::environment(uses, shop)
    }

    fn credentials(&self) -> Vec<String> {
        credentials::all()
    }

    /// Members log in to each other with their certificate then.
    fn credentials_needing_tls(&self) -> Vec<String> {
        vec![credentials::REPLICATION.into(), credentials::REWIND.into()]
    }

    fn monitoring_credentials(&self) -> Vec<String> {
        vec![credentials::MONITOR.into()]
    }

    fn shard(&self, name: &str) -> Option<u16> {
        name.strip_prefix(ORDERS)?.split('-').nth(1)?.parse().ok()
    }

    /// Patroni 4.0 could leave it out only together with its lines about failovers.
    fn is_heartbeat(&self, line: &str) -> bool {
        line.contains(" INFO: no action. I am (")
    }

    /// What looks like a mail address in the lines of PgBouncer is a client.
    fn quotes_input(&self, container: &str) -> bool {
        container == super::pod::CONTAINER
    }

    fn is_locked_by(&self, credential: &str, name: &str) -> bool {
        credentials::is_locked_by(credential, name)
    }

    fn shared_objects(&self, owner: &ComponentId, shop: &ValidatedShop, seen: &Observed) -> Vec<Object> {
        // A Role that names no pod would apply to all.
        if shop.datastores.databases.is_empty() {
            return Vec::new();
        }
        account::objects(owner, shop, seen)
    }

    fn target(&self, shop: &str, stateful_set: &str, pods: &[&Pod], seen: &Observed) -> Option<Target> {
        let members = Patroni::all(stateful_set, seen);
        let namespace = pods.first()?.metadata.namespace.as_deref().unwrap_or_default();
        let cluster = Cluster {
            host: names::host(namespace, stateful_set),
            superuser_password: SecretRef::of(shop, credentials::SUPERUSER),
            members,
        };
        (!cluster.members.is_empty()).then_some(Target::Postgres(cluster))
    }

    fn healthy(&self, stateful_set: &StatefulSet) -> Option<datastore::View> {
        let instances = u32::try_from(stateful_set.spec.as_ref()?.replicas?).ok()?;
        let scope = stateful_set.metadata.name.as_deref()?;
        Some(datastore::View::Postgres(View::healthy(scope, instances, 0)))
    }

    fn exposure(&self, shop: &ValidatedShop, seen: &Observed) -> Option<String> {
        let databases = shop.datastores.databases.iter();
        let mut shards = databases.flat_map(|database| Postgres::of(database).shards(shop));
        let paused = shards.find(|shard| shard.view(seen).known().is_some_and(|view| view.paused))?;
        Some(format!("{} would not fail over: Patroni is paused", paused.words()))
    }

    fn restart_order(&self) -> &'static str {
        "replicas first, then a switchover per shard (writes pause about a second each)"
    }
}
