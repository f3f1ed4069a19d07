//! RabbitMQ as the rest of the operator sees it.

use super::View;
use super::tasks::{broker, majority};
use super::{ADMIN_PASSWORD, ERLANG_COOKIE, NAME, Ports, USER, USER_PASSWORD, object_name};
use crate::component::fragment::env::{plain, secret};
use crate::component::fragment::passwords::login;
use crate::component::workload_status::existing_replicas;
use crate::datastore;
use crate::datastore::Target;
use crate::object::{ComponentId, Object};
use crate::observed::Observed;
use crate::passwords;
use crate::shop::ValidatedShop;
use crate::task::SecretRef;
use crate::{contract, names, pod};
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::{EnvVar, Pod};
use shop_contract::service::Uses;
use shop_contract::{env, event};

pub struct Engine;

impl contract::Engine for Engine {
    fn name(&self) -> &'static str {
        NAME
    }

    fn provides(&self, uses: Uses) -> Option<ComponentId> {
        (uses == Uses::RabbitMq).then(|| NAME.into())
    }

    fn environment(&self, _: Uses, shop: &ValidatedShop) -> Vec<EnvVar> {
        let port = Ports::of(shop.is_encrypted).amqp;
        let address = names::address(&shop.namespace, &object_name(&shop.name), port);
        vec![
            plain(env::RABBITMQ_ADDRESSES, address),
            plain(env::RABBITMQ_VHOST, event::VHOST),
            plain(env::RABBITMQ_USER, login(USER)),
            secret(env::RABBITMQ_PASSWORD, &SecretRef::of(&shop.name, USER_PASSWORD)),
        ]
    }

    fn credentials(&self) -> Vec<String> {
        [ADMIN_PASSWORD, USER_PASSWORD, ERLANG_COOKIE].map(str::to_owned).into()
    }

    /// Its users are part of the data, its cookie is not.
    fn is_locked_by(&self, credential: &str, _: &str) -> bool {
        [ADMIN_PASSWORD, USER_PASSWORD].contains(&credential)
    }

    fn shared_objects(&self, _: &ComponentId, _: &ValidatedShop, _: &Observed) -> Vec<Object> {
        Vec::new()
    }

    /// One node answers for all.
    fn target(&self, shop: &str, stateful_set: &str, pods: &[&Pod], seen: &Observed) -> Option<Target> {
        let ready = pods.iter().find(|pod| pod::is_ready(pod));
        let host = pod::ip(ready.or(pods.first())?)?.to_owned();
        let nodes = existing_replicas(seen, stateful_set).and_then(|nodes| u16::try_from(nodes).ok());
        let nodes = nodes.or(u16::try_from(pods.len()).ok())?;
        Some(Target::RabbitMq(broker(shop, host, nodes, passwords::step(seen))))
    }

    fn healthy(&self, stateful_set: &StatefulSet) -> Option<datastore::View> {
        let name = stateful_set.metadata.name.as_deref()?;
        let nodes = u32::try_from(stateful_set.spec.as_ref()?.replicas?).ok()?;
        let node = |ordinal| format!("rabbit@{}", names::pod(name, ordinal));
        Some(datastore::View::RabbitMq(View {
            running_nodes: (0..nodes).map(node).collect(),
            ..View::default()
        }))
    }

    /// A majority has to be left without any one node of Kubernetes.
    fn exposure(&self, shop: &ValidatedShop, seen: &Observed) -> Option<String> {
        let pods = pod::of_stateful_set(seen, &object_name(&shop.name));
        let ready = Vec::from_iter(pods.into_iter().filter(|pod| pod::is_ready(pod)).filter_map(pod::node));
        let others = |node: &&str| ready.iter().filter(|other| *other != node).count();
        let node = ready.iter().find(|node| others(node) < majority(shop) as usize)?;
        Some(format!("rabbitmq would have no majority without {node}"))
    }

    fn restart_order(&self) -> &'static str {
        "only while all others run"
    }
}
