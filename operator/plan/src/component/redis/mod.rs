//! Redis (Valkey): a cluster of primaries with replicas, or a single server for the smallest shop. A cache: it keeps its
//! membership on disk but no data. Forming and healing is the driver's work, asked for by a task.

mod config;
mod engine;
mod health;
mod pod;
mod rollout;
mod servers;
mod settings;
mod tasks;
#[cfg(test)]
mod tests;

use super::common_objects::{Backends, Owner, port};
use super::workload::{Stateful, stateful_set};
use crate::contract::{Caller, Component, ComponentPlan, Holder, Listener, PlanError};
pub use crate::datastore::redis::{Cluster, Member, NAME, SLOTS, Server, Settings, Shape, Task, View};
use crate::health::Health;
use crate::names;
use crate::object::{ComponentId, Object, Waiting};
use crate::observed::{Observed, Seen};
use crate::shop::ValidatedShop;
use crate::task::SecretRef;
pub use engine::Engine;
use servers::{progress, removed, servers};
pub(crate) use settings::validate;
use shop_contract::port::{FREE_SPACE, REDIS, REDIS_BUS};
use shop_contract::service::Uses;
pub(crate) use tasks::flush;

/// The ACL user of services, of replication and of the operator.
pub const USER: &str = "shop";
/// The key of its password in the shop's generated Secret.
const PASSWORD: &str = "redis-password";
/// The ACL user that reads statistics and no data, what it may do, and the key of its password.
pub const MONITOR: &str = "monitor";
pub const MONITOR_RULES: &str = "-@all +info";
pub const MONITOR_PASSWORD: &str = "redis-monitor";
/// The name of the port for clients.
pub const PORT: &str = "redis";

pub struct Redis;

/// Its StatefulSet, Service and account.
fn object_name(shop: &str) -> String {
    format!("{shop}-redis")
}

fn password(shop: &str) -> SecretRef {
    SecretRef::of(shop, PASSWORD)
}

fn view<'a>(shop: &ValidatedShop, seen: &'a Observed) -> Seen<&'a View> {
    seen.datastore(&object_name(&shop.name), super::View::redis)
}

impl Component for Redis {
    fn id(&self) -> ComponentId {
        NAME.into()
    }

    fn needs(&self) -> Vec<ComponentId> {
        Vec::new()
    }

    fn plan(&self, shop: &ValidatedShop, seen: &Observed) -> Result<ComponentPlan, PlanError> {
        let servers = servers(shop, seen);
        let mut plan = ComponentPlan {
            objects: objects(&owner(shop), servers.count, seen),
            ..ComponentPlan::default()
        };
        let mut waiting = Vec::from_iter(progress(shop, seen).into_iter().chain(servers.waiting));
        let leftovers = removed(shop, seen).into_iter();
        plan.tasks.extend(leftovers.filter_map(|leftover| leftover.deletion));
        if shop.datastores.redis.cluster() {
            match tasks::plan(shop, seen, servers.count) {
                Ok(task) => plan.tasks.extend(task.map(crate::Task::from)),
                Err(why) => waiting.insert(0, why),
            }
        }
        plan.tasks.extend(tasks::set_passwords(shop, seen));
        plan.waiting.extend(waiting.into_iter().map(|reason| Waiting {
            component: self.id(),
            reason,
        }));
        match servers.failover {
            // No restart meanwhile: it could ask for the same failover.
            Some(failover) => plan.tasks.push(failover),
            None => plan.rollouts.push(rollout::rollout(shop, seen)),
        }
        Ok(plan)
    }

    fn listeners(&self, _: &ValidatedShop) -> Vec<Listener> {
        let members = Caller::Own(NAME.into());
        let clients = [
            Caller::UsersOf(Uses::Redis),
            Caller::Operator,
            Caller::Collector,
            members.clone(),
        ];
        vec![
            Listener::new(NAME, REDIS, clients),
            Listener::new(NAME, REDIS_BUS, [members]),
            Listener::new(NAME, FREE_SPACE, [Caller::Collector]),
        ]
    }

    fn certificates(&self, shop: &ValidatedShop) -> Vec<Holder> {
        vec![Holder::new(
            NAME,
            [names::host(&shop.namespace, &object_name(&shop.name))],
        )]
    }

    fn health(&self, shop: &ValidatedShop, seen: &Observed) -> Health {
        health::health(shop, seen)
    }
}

fn owner(shop: &ValidatedShop) -> Owner<'_> {
    Owner {
        shop,
        id: NAME.into(),
        component: NAME,
        name: NAME.into(),
    }
}

fn objects(owner: &Owner<'_>, servers: u32, seen: &Observed) -> Vec<Object> {
    let redis = &owner.shop.datastores.redis;
    let name = object_name(&owner.shop.name);
    let pods = format!("{name}-pods");
    let all = || Backends::Pods([].into());
    let mut objects = vec![
        owner.account(&name),
        owner.config_map(&name, &[(config::FILE, config::file(owner.shop))]),
        owner.service(&name, all(), vec![port(PORT, REDIS)]),
        owner.headless(&pods, all(), vec![port(PORT, REDIS), port("bus", REDIS_BUS)]),
    ];
    if servers > 1 {
        // As many as one of three nodes has: with local volumes all of them stay away until that node is back.
        let away = i32::try_from(servers.div_ceil(3)).unwrap_or(i32::MAX);
        objects.push(owner.budget_of(&name, away));
    }
    let wanted = Stateful {
        name: &name,
        pods_service: pods,
        replicas: servers,
        storage: &redis.storage,
        annotations: [(names::SHARDS_ANNOTATION.to_owned(), redis.shards.to_string())].into(),
    };
    objects.push(stateful_set(owner, &wanted, pod::pod(owner), seen));
    objects
}
