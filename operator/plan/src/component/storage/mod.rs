//! The object store (S3): one server of versitygw with a volume, or an external one. Access keys and buckets are made
//! through its API by a task, and made again when somebody deletes them. A shop has one only when its spec says so.

mod client;
mod engine;
pub mod external;
mod health;
mod pod;
mod settings;
mod tasks;
#[cfg(test)]
mod tests;

use super::common_objects::{Backends, Owner, port};
use super::workload::{Stateful, stateful_set};
use crate::contract::{Caller, Component, ComponentPlan, Holder, Listener, PlanError, Rollout};
pub use crate::datastore::storage::{
    ACCESS_KEY, AUTHORITY, Keys, ROOT, SECRET_KEY, Server, Settings, Store, Task, View, secret_key,
};
use crate::health::Health;
use crate::names;
use crate::object::{Body, ComponentId, GeneratedKey, Generator, Object, Waiting, Wave};
use crate::observed::{Observed, Seen};
use crate::shop::ValidatedShop;
pub(super) use client::pictures;
pub use engine::Engine;
pub use settings::REGION;
pub(crate) use settings::validate;
use shop_contract::port::{FREE_SPACE, STORAGE};
use shop_contract::service::Uses;

pub const NAME: &str = "storage";

pub struct Storage(pub Settings);

/// Its StatefulSet, Service, account and Secret.
pub fn object_name(shop: &str) -> String {
    format!("{shop}-storage")
}

/// Of the shop's own server.
pub(super) fn endpoint(shop: &ValidatedShop) -> String {
    let host = names::host(&shop.namespace, &object_name(&shop.name));
    tasks::own_endpoint(&shop.name, &host, shop.is_encrypted).0
}

fn view<'a>(shop: &ValidatedShop, seen: &'a Observed) -> Seen<&'a View> {
    seen.datastore(&object_name(&shop.name), super::View::storage)
}

impl Component for Storage {
    fn id(&self) -> ComponentId {
        NAME.into()
    }

    fn needs(&self) -> Vec<ComponentId> {
        Vec::new()
    }

    fn plan(&self, shop: &ValidatedShop, seen: &Observed) -> Result<ComponentPlan, PlanError> {
        let mut plan = server(&self.0, shop, seen);
        match tasks::plan(shop, &self.0, seen) {
            Ok(task) => plan.tasks.extend(task),
            Err(reason) => plan.waiting.push(Waiting {
                component: self.id(),
                reason,
            }),
        }
        Ok(plan)
    }

    fn listeners(&self, shop: &ValidatedShop) -> Vec<Listener> {
        let backups = super::postgres::backup::uses_own_store(shop).then_some([Caller::Databases, Caller::Rehearsals]);
        let pictures = pictures(shop).map(|_| [Caller::Gateway, Caller::UsersOf(Uses::Pictures)]);
        vec![
            Listener::new(
                NAME,
                STORAGE,
                [Caller::Operator, Caller::CustomServices]
                    .into_iter()
                    .chain(backups.into_iter().chain(pictures).flatten()),
            ),
            Listener::new(NAME, FREE_SPACE, [Caller::Collector]),
        ]
    }

    fn certificates(&self, shop: &ValidatedShop) -> Vec<Holder> {
        let name = object_name(&shop.name);
        let hosts = [names::host(&shop.namespace, &name), name];
        Vec::from_iter(matches!(self.0.server, Server::Own { .. }).then(|| Holder::new(NAME, hosts)))
    }

    fn health(&self, shop: &ValidatedShop, seen: &Observed) -> Health {
        health::health(shop, &self.0, seen)
    }
}

/// What runs: nothing when the store is external.
fn server(settings: &Settings, shop: &ValidatedShop, seen: &Observed) -> ComponentPlan {
    let Server::Own {
        image,
        own_image,
        volume,
        resources,
    } = &settings.server
    else {
        return ComponentPlan::default();
    };
    let owner = Owner {
        shop,
        id: NAME.into(),
        component: NAME,
        name: NAME.into(),
    };
    let name = object_name(&shop.name);
    let wanted = Stateful {
        name: &name,
        pods_service: name.clone(),
        replicas: 1,
        storage: volume,
        annotations: [].into(),
    };
    let objects = vec![
        secret(&owner, &settings.buckets),
        owner.account(&name),
        owner.service(&name, Backends::Pods([].into()), vec![port("s3", STORAGE)]),
        stateful_set(&owner, &wanted, pod::pod(&owner, image, own_image, resources), seen),
    ];
    let rollout = Rollout {
        preflight: vec![pod::PROGRAM.into(), "--version".into()],
        restart_blocker: None,
        fails_to_start: false,
        primaries: Some([(names::pod(&name, 0), None)].into()),
        stateful_set: name,
    };
    ComponentPlan {
        objects,
        rollouts: vec![rollout],
        ..ComponentPlan::default()
    }
}

/// A secret key for each access key: the buckets' and the one that makes them.
fn secret(owner: &Owner<'_>, buckets: &[String]) -> Object {
    let name = object_name(&owner.shop.name);
    let access_keys = buckets.iter().map(String::as_str).chain([ROOT]);
    let keys = access_keys.map(|access_key| GeneratedKey {
        key: secret_key(&name, access_key).key,
        how: Generator::Password { length: 32 },
    });
    Object {
        component: owner.id.clone(),
        wave: Wave::Prerequisites,
        body: Body::Generated {
            keys: keys.collect(),
            labels: owner.labels(),
            name,
        },
    }
}
