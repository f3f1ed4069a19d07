//! One database: a Patroni cluster per shard, each with its Services and a PgBouncer in front of its primary.
//! Comes in: the validated database and what was seen of its shards. Goes out: objects, tasks, health.

mod account;
pub(crate) mod backup;
mod client;
mod config;
pub(crate) mod credentials;
mod engine;
pub mod floor;
mod handover;
mod health;
mod instances;
mod manager;
pub(crate) mod mover;
mod objects;
mod parameters;
mod pg_settings;
mod pod;
mod pooler;
pub mod records;
mod region;
pub(crate) mod restored_shards;
pub(crate) mod rollout;
pub(crate) mod sentinel;
pub(crate) mod settings;
pub mod shards;
pub(crate) mod size;
mod slots;
pub mod store;
mod tasks;
#[cfg(test)]
mod tests;

use super::common_objects::Owner;
use crate::contract::{Caller, Component, ComponentPlan, Holder, Listener, PlanError};
pub use crate::datastore::postgres::{
    Cluster, Contents, Database, Member, NAME, Patroni, Pooler, ShardId, Task, View, component, names,
};
use crate::health::Health;
use crate::names::pod as pod_name;
use crate::object::{ComponentId, Waiting};
use crate::observed::{Observed, Seen};
use crate::shop::ValidatedShop;
pub use client::standbys_environment;
pub use config::{
    DATA, FOLDER, MEMBER_ZONES, MONITOR, PATRONI_PORT, PATRONI_USER, POOLER_PORT, POSTGRES_PORT, READ_ONLY,
    REPLICATION, REWIND, ROLE_LABEL, START_SCRIPT, SUPERUSER,
};
pub use credentials::{MONITOR as MONITOR_PASSWORD, PATRONI as PATRONI_PASSWORD};
pub use engine::Engine;
pub(crate) use handover::is_stopping;
pub(crate) use health::health as health_of;
use instances::instances;
pub use pod::CONTAINER;
use pooler::Upstream;
#[cfg(test)]
pub use rollout::rollout;
use shop_contract::port::PGBOUNCER;
use std::collections::BTreeSet;

/// Patroni's roles, with the keys of their passwords.
pub const OWN_ROLES: [(&str, &str); 3] = [
    (config::REPLICATION, credentials::REPLICATION),
    (config::REWIND, credentials::REWIND),
    (SUPERUSER, credentials::SUPERUSER),
];

pub struct Postgres {
    /// One of [`shop_contract::database::KNOWN`].
    pub database: String,
}

/// One shard of it, with all a builder needs.
pub(crate) struct Shard<'a> {
    pub shop: &'a ValidatedShop,
    pub database: &'a Database,
    pub id: ShardId,
    component: ComponentId,
}

impl Component for Postgres {
    fn id(&self) -> ComponentId {
        component(&self.database)
    }

    fn needs(&self) -> Vec<ComponentId> {
        Vec::new()
    }

    fn plan(&self, shop: &ValidatedShop, seen: &Observed) -> Result<ComponentPlan, PlanError> {
        let mut plan = ComponentPlan::default();
        let database = shop.database(&self.database);
        let has_ended = database.moving.as_ref().is_some_and(|it| it.has_ended());
        for shard in if has_ended {
            self.shards(shop)
        } else {
            self.all_shards(shop)
        } {
            let instances = instances(&shard, seen);
            plan.objects.extend(objects::objects(&shard, instances.count, seen));
            for upstream in Upstream::of(&shard) {
                plan.objects.extend(pooler::objects(&shard, *upstream));
            }
            tasks::add(&shard, seen, &mut plan);
            plan.waiting.extend(instances.waiting.map(|reason| Waiting {
                component: self.id(),
                reason,
            }));
            let handover = || handover::handover(&shard.scope(), seen);
            match instances.switchover.or_else(handover) {
                // No restart meanwhile: it could ask for the same switchover.
                Some(switchover) => plan.tasks.push(switchover),
                None => {
                    let (scope, version) = (shard.scope(), shard.database.version);
                    let mut rollout = rollout::rollout(&scope, version, instances.count, shard.synchronous(), seen);
                    rollout.restart_blocker = region::restart_blocker(&shard, seen).or(rollout.restart_blocker);
                    plan.rollouts.push(rollout);
                }
            }
        }
        plan.waiting.extend(slots::are_deferred(database).then(|| Waiting {
            component: self.id(),
            reason: "its replicationSlots are created when its move has ended".into(),
        }));
        Ok(plan)
    }

    fn listeners(&self, shop: &ValidatedShop) -> Vec<Listener> {
        self.all_shards(shop).iter().flat_map(Shard::listeners).collect()
    }

    fn certificates(&self, shop: &ValidatedShop) -> Vec<Holder> {
        let mover = shop
            .database(&self.database)
            .moving
            .iter()
            .map(|_| Holder::new(&names::mover_label(&self.database), []));
        self.all_shards(shop)
            .iter()
            .flat_map(Shard::certificates)
            .chain(mover)
            .collect()
    }

    fn health(&self, shop: &ValidatedShop, seen: &Observed) -> Health {
        health::health(&self.shards(shop), seen)
    }
}

impl Postgres {
    fn of(database: &Database) -> Self {
        Self {
            database: database.name.clone(),
        }
    }

    /// Those that serve.
    fn shards<'a>(&self, shop: &'a ValidatedShop) -> Vec<Shard<'a>> {
        Shard::all_of(shop, shop.database(&self.database))
    }

    fn all_shards<'a>(&self, shop: &'a ValidatedShop) -> Vec<Shard<'a>> {
        shop.database(&self.database)
            .sides()
            .flat_map(|it| Shard::all_of(shop, it))
            .collect()
    }

    /// Names of its pods, as many as there are to be now.
    fn pods(&self, shop: &ValidatedShop, seen: &Observed) -> Vec<String> {
        let of = |shard: &Shard<'_>| {
            let scope = shard.scope();
            (0..instances(shard, seen).count).map(move |ordinal| pod_name(&scope, ordinal))
        };
        self.all_shards(shop).iter().flat_map(of).collect()
    }
}

impl Shard<'_> {
    pub fn all_of<'a>(shop: &'a ValidatedShop, database: &'a Database) -> Vec<Shard<'a>> {
        let shard = |id| Shard {
            shop,
            database,
            id,
            component: database.component(),
        };
        shards::ids(database).map(shard).collect()
    }

    pub fn scope(&self) -> String {
        names::scope(&self.shop.name, &self.id)
    }

    pub fn label(&self) -> String {
        names::label(&self.id)
    }

    pub fn view<'a>(&self, seen: &'a Observed) -> Seen<&'a View> {
        seen.datastore(&self.scope(), crate::datastore::View::postgres)
    }

    /// Whether its role and its database are known to exist.
    pub fn has_database(&self, seen: &Observed) -> bool {
        seen.due(tasks::database(self, seen).into()).is_none()
    }

    /// Owner of the database's pods and Services.
    fn owner(&self) -> Owner<'_> {
        Owner {
            shop: self.shop,
            id: self.component.clone(),
            component: NAME,
            name: self.label(),
        }
    }

    /// Owner of a pooler's.
    fn pooler_owner(&self, upstream: Upstream) -> Owner<'_> {
        Owner {
            name: upstream.label(self),
            ..self.owner()
        }
    }

    /// That of its members is a login for replication, so poolers have another.
    fn certificates(&self) -> [Holder; 2] {
        let (shop, id) = (&self.shop.name, &self.id);
        let host = |service: String| crate::names::host(&self.shop.namespace, &service);
        let members = [
            self.scope(),
            names::replicas(shop, id),
            format!("*.{}", names::pods(shop, id)),
        ];
        let poolers = [names::pooler(shop, id), names::readers_pooler(shop, id)];
        [
            Holder::new(&self.label(), members.map(host)),
            Holder::new(&Upstream::Primary.label(self), poolers.map(host)),
        ]
    }

    fn listeners(&self) -> Vec<Listener> {
        let (label, ports) = (self.label(), shards::ports(&self.id));
        let members = Caller::Own(label.clone());
        let uses = engine::DATABASES.iter().filter(|(_, name)| *name == self.id.database);
        // Services migrate past the pooler, and members pause it.
        let mut clients = Vec::from_iter(uses.map(|(uses, _)| Caller::UsersOf(*uses)));
        clients.extend([members.clone(), Caller::Collector, Caller::Operator]);
        // Its mover, and the other side.
        clients.extend(self.is_moving().then_some(Caller::Databases));
        // Also a pooler that the spec no longer has: it may still run.
        let poolers = [Upstream::Primary, Upstream::Standbys].map(|upstream| upstream.label(self));
        let direct = poolers.iter().cloned().map(Caller::Own).chain([Caller::Drills]);
        let direct = direct.chain(self.shop.region.as_ref().map(|_| Caller::RegionLink));
        let mut listeners = vec![
            Listener::new(&label, ports.postgres, clients.iter().cloned().chain(direct)),
            Listener::new(
                &label,
                ports.patroni,
                [members, Caller::Operator, Caller::Drills, Caller::Monitoring],
            ),
        ];
        // Pods whose upgrade waits may still listen on the usual port.
        for port in BTreeSet::from([PGBOUNCER, ports.pooler]) {
            listeners.extend(
                poolers
                    .iter()
                    .map(|pooler| Listener::new(pooler, port, clients.clone())),
            );
        }
        listeners
    }

    fn is_moving(&self) -> bool {
        self.shop.database(&self.id.database).moving.is_some()
    }

    /// `orders shard 1`, or just `catalog`.
    pub fn words(&self) -> String {
        if self.database.shards > 1 || self.is_moving() {
            format!("{} shard {}", self.id.database, self.id.index)
        } else {
            self.id.database.clone()
        }
    }

    /// Whether commits wait for a standby: there must be one. A standby cluster has no commits of its own.
    pub fn synchronous(&self) -> bool {
        self.is_synchronous_as_primary() && !self.shop.has_read_only_databases()
    }

    fn is_synchronous_as_primary(&self) -> bool {
        self.database.synchronous && self.database.replicas > 0
    }
}
