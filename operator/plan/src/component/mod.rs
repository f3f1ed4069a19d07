//! What runs: one folder per component. Each turns the validated shop and what was seen into objects, tasks and a
//! health, through the [`Component`] trait; none knows another one's inside, and none does anything.
//!
//! This is also the one table of engines: a new datastore gets its folder, a line in [`ENGINES`] and a variant of each
//! type below, and the compiler names the rest.

mod common_objects;
mod fragment;
pub mod gateway;
pub mod kafka;
mod leftover;
pub mod observability;
pub mod opensearch;
pub mod postgres;
mod prerequisites;
pub mod rabbitmq;
pub mod redis;
pub mod self_managed;
pub(crate) mod service;
pub mod storage;
#[cfg(test)]
mod tests;
mod volume;
mod workload;
pub(crate) mod workload_status;

use crate::contract::{Component, Engine};
use crate::names;
use crate::object::ComponentId;
use crate::observed::{Observed, Seen};
use crate::pod;
use crate::shop::ValidatedShop;
use crate::task::{Summary, Task};
use crate::validate::{Context, Problems};
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::Pod;
pub use postgres::Database;
pub use prerequisites::ID as PREREQUISITES;
use serde::{Deserialize, Serialize};
use shop_contract::service::Uses;
use std::collections::BTreeMap;
pub use volume::Volume;
pub use workload::{CLAIM, claim_of};

pub const ENGINES: [&dyn Engine; 7] = [
    &postgres::Engine,
    &redis::Engine,
    &rabbitmq::Engine,
    &kafka::ENGINE,
    &opensearch::ENGINE,
    &storage::Engine,
    &observability::Engine,
];

/// The validated sections of the datastores.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Datastores {
    /// `catalog`, `orders`, `payments`, in this order.
    pub databases: Vec<Database>,
    pub redis: redis::Settings,
    pub rabbitmq: rabbitmq::Settings,
    pub kafka: Option<self_managed::Settings>,
    pub opensearch: Option<self_managed::Settings>,
    /// `None`: the shop has no object store.
    pub storage: Option<storage::Settings>,
    /// `None`: nothing collects its telemetry.
    pub observability: Option<observability::Settings>,
}

/// What a datastore says of itself.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum View {
    Postgres(postgres::View),
    Redis(redis::View),
    RabbitMq(rabbitmq::View),
    Storage(storage::View),
    Observability(observability::collector::Status),
    Gateway(gateway::View),
    SelfManaged(self_managed::View),
}

/// Whom to ask for it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Target {
    Postgres(postgres::Cluster),
    Redis(redis::Cluster),
    RabbitMq(rabbitmq::Broker),
    Storage(storage::Store),
    /// The URL of the collector's status.
    Observability(String),
    /// That of each pod's report, by pod.
    Gateway(BTreeMap<String, String>),
    SelfManaged(BTreeMap<String, String>),
}

/// Work on a datastore, carried out by its driver.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DatastoreTask {
    Postgres(postgres::Task),
    Redis(redis::Task),
    RabbitMq(rabbitmq::Task),
    Storage(storage::Task),
}

/// Every component of a shop.
pub fn all(shop: &ValidatedShop) -> Vec<Box<dyn Component>> {
    let mut components: Vec<Box<dyn Component>> = vec![Box::new(prerequisites::Prerequisites)];
    for database in &shop.datastores.databases {
        components.push(Box::new(postgres::Postgres {
            database: database.name.clone(),
        }));
    }
    components.push(Box::new(redis::Redis));
    components.push(Box::new(rabbitmq::RabbitMq));
    if let Some(settings) = &shop.datastores.storage {
        components.push(Box::new(storage::Storage(settings.clone())));
    }
    if let Some(settings) = &shop.datastores.kafka {
        components.push(Box::new(kafka::Kafka(settings.clone())));
    }
    if let Some(settings) = &shop.datastores.opensearch {
        components.push(Box::new(opensearch::OpenSearch(settings.clone())));
    }
    for service in &shop.services {
        components.push(Box::new(service::Service {
            name: service.name.clone(),
            built_in: service.built_in,
        }));
    }
    components.push(Box::new(gateway::Gateway));
    for part in shop.datastores.observability.iter().flat_map(observability::parts) {
        components.push(Box::new(part));
    }
    components
}

impl Datastores {
    pub(crate) fn validate(context: &Context, problems: &mut Problems) -> Self {
        Self {
            databases: postgres::databases(context, problems),
            redis: redis::Settings::validate(context, problems),
            rabbitmq: rabbitmq::Settings::validate(context, problems),
            kafka: kafka::validate(context, problems),
            opensearch: opensearch::validate(context, problems),
            storage: storage::Settings::validate(context, problems),
            observability: observability::Settings::validate(context, problems),
        }
    }

    /// What is sized at creation, by field: the same fields for the same spec.
    pub fn sizes(&self) -> Vec<(String, String)> {
        let of_database = |database: &Database| {
            let field = format!("spec.postgres.{}", database.name);
            [
                (format!("{field}.shards"), database.shards.to_string()),
                (format!("{field}.storage.size"), database.storage.size.to_string()),
                (format!("{field}.replicas"), database.replicas.to_string()),
                (format!("{field}.resources.limits.memory"), database.memory.to_string()),
            ]
        };
        let mut sizes: Vec<(String, String)> = self.databases.iter().flat_map(of_database).collect();
        let Self { redis, rabbitmq, .. } = self;
        sizes.extend([
            ("spec.redis.shards".into(), redis.shards.to_string()),
            ("spec.redis.storage.size".into(), redis.storage.size.to_string()),
            ("spec.rabbitmq.nodes".into(), rabbitmq.nodes.to_string()),
            ("spec.rabbitmq.storage.size".into(), rabbitmq.storage.size.to_string()),
        ]);
        for (name, settings) in [(kafka::NAME, &self.kafka), (opensearch::NAME, &self.opensearch)] {
            if let Some(it) = settings {
                sizes.push((format!("spec.{name}.nodes"), it.nodes.to_string()));
                sizes.push((format!("spec.{name}.storage.size"), it.storage.size.to_string()));
            }
        }
        if let Some(storage::Server::Own { volume, .. }) = self.storage.as_ref().map(|storage| &storage.server) {
            sizes.push(("spec.storage.volume.size".into(), volume.size.to_string()));
        }
        sizes
    }

    /// What an order needs of them: how many instances the spec asks for, and how many can do without any one.
    pub fn instances(&self) -> Vec<(String, u16, u16)> {
        let of_database = |database: &Database| {
            let id = database.component();
            let pooler = format!("{id} pooler");
            [(id.0, database.replicas + 1, 2), (pooler, database.pooler.replicas, 2)]
        };
        let others = [
            ("redis".to_owned(), self.redis.replicas + 1, 2),
            ("rabbitmq".to_owned(), self.rabbitmq.nodes, 3),
        ];
        self.databases.iter().flat_map(of_database).chain(others).collect()
    }
}

impl View {
    pub fn postgres(&self) -> Option<&postgres::View> {
        match self {
            View::Postgres(view) => Some(view),
            _ => None,
        }
    }

    pub fn redis(&self) -> Option<&redis::View> {
        match self {
            View::Redis(view) => Some(view),
            _ => None,
        }
    }

    pub fn rabbitmq(&self) -> Option<&rabbitmq::View> {
        match self {
            View::RabbitMq(view) => Some(view),
            _ => None,
        }
    }

    pub fn storage(&self) -> Option<&storage::View> {
        match self {
            View::Storage(view) => Some(view),
            _ => None,
        }
    }

    pub fn observability(&self) -> Option<&observability::collector::Status> {
        match self {
            View::Observability(view) => Some(view),
            _ => None,
        }
    }

    pub fn self_managed(&self) -> Option<&self_managed::View> {
        match self {
            View::SelfManaged(view) => Some(view),
            _ => None,
        }
    }

    pub fn gateway(&self) -> Option<&gateway::View> {
        match self {
            View::Gateway(view) => Some(view),
            _ => None,
        }
    }

    /// How many bytes each standby is behind its primary, by pod, where it is known: a figure for metrics.
    pub fn lag(&self) -> Vec<(&str, u64)> {
        match self {
            View::Postgres(view) => view.lag(),
            View::Redis(_)
            | View::RabbitMq(_)
            | View::Storage(_)
            | View::Observability(_)
            | View::Gateway(_)
            | View::SelfManaged(_) => Vec::new(),
        }
    }

    /// How many bytes are free on the volumes of its pods, where it tells.
    pub fn free_space(&self) -> Vec<(&str, u64)> {
        match self {
            View::Postgres(view) => view.free_space().into_iter().collect(),
            View::RabbitMq(view) => view.free_space(),
            View::Redis(_) | View::Storage(_) | View::Observability(_) | View::Gateway(_) | View::SelfManaged(_) => {
                Vec::new()
            }
        }
    }

    /// The same without what changes all the time and decides nothing at once.
    pub fn steady(&self) -> Self {
        match self {
            View::Postgres(view) => View::Postgres(view.steady()),
            View::RabbitMq(view) => View::RabbitMq(view.steady()),
            View::Redis(_) | View::Storage(_) | View::Observability(_) | View::Gateway(_) | View::SelfManaged(_) => {
                self.clone()
            }
        }
    }
}

impl DatastoreTask {
    pub fn summary(&self) -> Summary {
        match self {
            DatastoreTask::Postgres(task) => task.summary(),
            DatastoreTask::Redis(task) => task.summary(),
            DatastoreTask::RabbitMq(task) => task.summary(),
            DatastoreTask::Storage(task) => task.summary(),
        }
    }
}

impl From<postgres::Task> for Task {
    fn from(task: postgres::Task) -> Self {
        Task::Datastore(DatastoreTask::Postgres(task))
    }
}

impl From<redis::Task> for Task {
    fn from(task: redis::Task) -> Self {
        Task::Datastore(DatastoreTask::Redis(task))
    }
}

impl From<rabbitmq::Task> for Task {
    fn from(task: rabbitmq::Task) -> Self {
        Task::Datastore(DatastoreTask::RabbitMq(task))
    }
}

impl From<storage::Task> for Task {
    fn from(task: storage::Task) -> Self {
        Task::Datastore(DatastoreTask::Storage(task))
    }
}

/// The engine of a component, or of the label `component`.
pub fn engine(component: &str) -> Option<&'static dyn Engine> {
    let name = component.split('/').next();
    ENGINES.into_iter().find(|engine| Some(engine.name()) == name)
}

/// No customer depends on this component. It starts after the first synthetic order, its changes wait for nothing, and it
/// stalls neither the shop nor an upgrade.
pub fn only_watches(component: &str) -> bool {
    component.split('/').next() == Some(observability::NAME)
}

pub fn is_optional(component: &str) -> bool {
    engine(component).is_some_and(Engine::is_optional)
}

/// The component that provides what a service uses, and its engine.
fn provider(uses: Uses) -> Option<(ComponentId, &'static dyn Engine)> {
    ENGINES
        .into_iter()
        .find_map(|engine| Some((engine.provides(uses)?, engine)))
}

/// Whom to ask how a shop's datastores and its gateway do, by workload: follows from the pods that run, whatever the spec says.
pub fn targets(shop: &str, seen: &Observed) -> BTreeMap<String, Target> {
    let mut running: BTreeMap<String, Vec<&Pod>> = BTreeMap::new();
    let pods = seen.pods.known().into_iter().flatten();
    for pod in pods.filter(|pod| !pod::is_terminating(pod) && pod::ip(pod).is_some()) {
        if let Some(cluster) = engine_of(pod).and_then(|engine| engine.cluster_of(shop, pod)) {
            running.entry(cluster).or_default().push(pod);
        }
    }
    let target = |(cluster, pods): (String, Vec<&Pod>)| {
        let target = engine_of(pods.first()?)?.target(shop, &cluster, &pods, seen)?;
        Some((cluster, target))
    };
    running
        .into_iter()
        .filter_map(target)
        .chain(gateway::target(shop, seen))
        .collect()
}

pub fn is_of_datastore(pod: &Pod) -> bool {
    engine_of(pod).is_some()
}

fn engine_of(pod: &Pod) -> Option<&'static dyn Engine> {
    engine(pod::label(pod, names::COMPONENT)?)
}

/// What all datastores say when nothing is wrong with any of them.
pub fn if_healthy<'a>(stateful_sets: impl IntoIterator<Item = &'a StatefulSet>) -> BTreeMap<String, Seen<View>> {
    let view = |set: &StatefulSet| {
        let label = set.metadata.labels.as_ref()?.get(names::COMPONENT)?;
        Some((set.metadata.name.clone()?, Seen::Known(engine(label)?.healthy(set)?)))
    };
    stateful_sets.into_iter().filter_map(view).collect()
}
