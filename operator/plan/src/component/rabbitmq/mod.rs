//! RabbitMQ: nodes that find each other by name and hold quorum queues. Users and topology are made through the
//! management API by a task, and made again when somebody deletes them.

mod config;
mod engine;
mod health;
mod nodes;
mod pod;
mod settings;
mod tasks;
#[cfg(test)]
mod tests;

use super::common_objects::{Backends, Owner, port};
use super::workload::{Stateful, stateful_set};
use crate::contract::{Caller, Component, ComponentPlan, Holder, Listener, PlanError, Rollout};
pub use crate::datastore::rabbitmq::{Backlog, Broker, NAME, Settings, Task, View};
use crate::health::Health;
use crate::names;
use crate::object::{ComponentId, Object, Waiting};
use crate::observed::{Observed, Seen};
use crate::shop::ValidatedShop;
pub use engine::Engine;
pub(crate) use settings::validate;
use shop_contract::port::{
    AMQP, AMQP_TLS, RABBITMQ_CLUSTER, RABBITMQ_EPMD, RABBITMQ_MANAGEMENT, RABBITMQ_MANAGEMENT_TLS, RABBITMQ_METRICS,
};
use shop_contract::service::Uses;
pub(crate) use tasks::{purge, refill};

/// Administers through the management API; the operator's own.
pub const ADMIN: &str = "operator";
/// Of the services.
pub const USER: &str = "shop";
/// Keys of the shop's generated Secret.
const ADMIN_PASSWORD: &str = "rabbitmq-admin";
const USER_PASSWORD: &str = "rabbitmq-shop";
const ERLANG_COOKIE: &str = "erlang-cookie";

/// Where `rabbitmqctl` listens for the answers of other nodes (RabbitMQ's guide "Networking").
const TOOL_PORTS: std::ops::RangeInclusive<u16> = 35672..=35682;

pub struct RabbitMq;

/// Those that are others with TLS.
#[derive(Clone, Copy)]
pub struct Ports {
    pub amqp: u16,
    pub management: u16,
}

impl Ports {
    pub fn of(is_encrypted: bool) -> Self {
        let (amqp, management) = match is_encrypted {
            true => (AMQP_TLS, RABBITMQ_MANAGEMENT_TLS),
            false => (AMQP, RABBITMQ_MANAGEMENT),
        };
        Self { amqp, management }
    }
}

/// Its StatefulSet, Service and account.
pub fn object_name(shop: &str) -> String {
    format!("{shop}-rabbitmq")
}

/// The headless Service that gives each node its name.
fn pods_service(shop: &str) -> String {
    format!("{shop}-rabbitmq-pods")
}

fn view<'a>(shop: &ValidatedShop, seen: &'a Observed) -> Seen<&'a View> {
    seen.datastore(&object_name(&shop.name), super::View::rabbitmq)
}

impl Component for RabbitMq {
    fn id(&self) -> ComponentId {
        NAME.into()
    }

    fn needs(&self) -> Vec<ComponentId> {
        Vec::new()
    }

    fn plan(&self, shop: &ValidatedShop, seen: &Observed) -> Result<ComponentPlan, PlanError> {
        let nodes = nodes::nodes(shop, seen);
        let shop = &*nodes::with_nodes(shop, nodes.count);
        let mut rollout = rollout(shop, seen);
        if nodes.is_leaving {
            rollout.restart_blocker.clone_from(&nodes.waiting);
        }
        let owner = Owner {
            shop,
            id: self.id(),
            component: NAME,
            name: NAME.into(),
        };
        let mut plan = ComponentPlan {
            objects: objects(&owner, seen),
            rollouts: vec![rollout],
            tasks: nodes.tasks,
            ..ComponentPlan::default()
        };
        plan.waiting.extend(nodes.waiting.map(|reason| Waiting {
            component: self.id(),
            reason,
        }));
        match tasks::plan(shop, seen) {
            Ok(task) => plan.tasks.extend(task),
            Err(reason) => plan.waiting.push(Waiting {
                component: self.id(),
                reason,
            }),
        }
        Ok(plan)
    }

    fn listeners(&self, shop: &ValidatedShop) -> Vec<Listener> {
        let Ports { amqp, management } = Ports::of(shop.is_encrypted);
        vec![
            Listener::new(NAME, amqp, [Caller::UsersOf(Uses::RabbitMq), Caller::Operator]),
            Listener::new(NAME, management, [Caller::Operator]),
            Listener::new(NAME, RABBITMQ_METRICS, [Caller::Monitoring, Caller::Collector]),
            Listener::new(NAME, RABBITMQ_EPMD, [Caller::Own(NAME.into())]),
            Listener::new(NAME, RABBITMQ_CLUSTER, [Caller::Own(NAME.into())]),
            Listener {
                pods: NAME.into(),
                ports: TOOL_PORTS,
                protocol: "TCP",
                callers: vec![Caller::Own(NAME.into())],
            },
        ]
    }

    fn certificates(&self, shop: &ValidatedShop) -> Vec<Holder> {
        vec![Holder::new(
            NAME,
            [names::host(&shop.namespace, &object_name(&shop.name))],
        )]
    }

    fn health(&self, shop: &ValidatedShop, seen: &Observed) -> Health {
        health::health(&nodes::with_nodes(shop, nodes::nodes(shop, seen).count), seen)
    }
}

/// Every node leads some queues, and RabbitMQ moves those by itself when one stops: only a lone node counts as primary.
fn rollout(shop: &ValidatedShop, seen: &Observed) -> Rollout {
    let (stateful_set, nodes) = (object_name(&shop.name), shop.datastores.rabbitmq.nodes);
    let restart_blocker = match view(shop, seen) {
        Seen::Known(view) => view.restart_blocker(nodes).map(|why| format!("{stateful_set}: {why}")),
        Seen::Absent => Some(format!("{stateful_set} has not answered yet")),
        Seen::Unknown(why) => Some(format!("the state of {stateful_set} is unknown: {why}")),
    };
    let single = (nodes < 2).then(|| (names::pod(&stateful_set, 0), None));
    // The new image also has to contain what we add to RabbitMQ.
    let modules = [config::MEMBERSHIP, config::REPLICAS, config::RESIZE].join(", ");
    let has_modules = format!("ok = code:ensure_modules_loaded([{modules}]), halt().");
    Rollout {
        preflight: ["/usr/bin/erl", "-noshell", "-eval", &has_modules]
            .map(str::to_owned)
            .into(),
        restart_blocker,
        fails_to_start: false,
        primaries: Some(single.into_iter().collect()),
        stateful_set,
    }
}

fn objects(owner: &Owner<'_>, seen: &Observed) -> Vec<Object> {
    let (shop, rabbitmq) = (owner.shop, &owner.shop.datastores.rabbitmq);
    let (name, pods) = (object_name(&shop.name), pods_service(&shop.name));
    let all = || Backends::Pods([].into());
    let between = [("epmd", RABBITMQ_EPMD), ("cluster", RABBITMQ_CLUSTER)].map(|(name, number)| port(name, number));
    let Ports { amqp, management } = Ports::of(shop.is_encrypted);
    let clients = [
        ("amqp", amqp),
        ("management", management),
        ("metrics", RABBITMQ_METRICS),
    ];
    let mut objects = vec![
        owner.account(&name),
        owner.config_map(&name, &config::files(shop)),
        pod::hosts(owner),
        owner.service(&name, all(), clients.map(|(name, number)| port(name, number)).into()),
        owner.headless(&pods, all(), between.into()),
    ];
    if rabbitmq.nodes > 1 {
        // A drain waits for replicas that are missing: without one more node their queue could lose its majority.
        let complete = view(shop, seen)
            .known()
            .is_none_or(|view| view.under_replicated.is_empty());
        objects.push(owner.budget_of(&name, complete.into()));
    }
    let wanted = Stateful {
        name: &name,
        pods_service: pods,
        replicas: u32::from(rabbitmq.nodes),
        storage: &rabbitmq.storage,
        annotations: [].into(),
    };
    objects.push(stateful_set(owner, &wanted, pod::pod(owner), seen));
    objects
}
