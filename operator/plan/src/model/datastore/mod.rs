//! For each engine, its validated settings, what it reports about itself, and the tasks that its driver carries out. A
//! new datastore gets a module here and a variant of each type below, and the compiler finds the other places.

pub mod external;
pub mod gateway;
pub mod observability;
pub mod postgres;
pub mod rabbitmq;
pub mod redis;
pub mod region;
pub mod self_managed;
pub mod storage;
pub mod witness;
pub mod workers;

use crate::task::{Summary, Task};
use postgres::Database;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The validated sections of the datastores.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Datastores {
    /// `catalog`, `orders`, `payments` and the optional databases of the shop, in this order. Empty if they are external.
    pub databases: Vec<Database>,
    /// These two are unused while their datastore is external.
    pub redis: redis::Settings,
    pub rabbitmq: rabbitmq::Settings,
    pub kafka: Option<self_managed::Settings>,
    pub opensearch: Option<self_managed::Settings>,
    /// `None`: the shop has no object store.
    pub storage: Option<storage::Settings>,
    /// `None`: nothing collects its telemetry.
    pub observability: Option<observability::Settings>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub external: Vec<external::External>,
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
    External(external::View),
    Workers(workers::View),
    Region(Box<region::View>),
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
    External(external::External),
    /// The URL of each polled worker's metrics, by pod.
    Workers(BTreeMap<String, String>),
    Region(region::Target),
}

/// Work on a datastore, carried out by its driver.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DatastoreTask {
    Postgres(postgres::Task),
    Redis(redis::Task),
    RabbitMq(rabbitmq::Task),
    Storage(storage::Task),
    External(external::Task),
}

impl Datastores {
    /// The datastore of this name, such as `orders` or `redis`, if it is external.
    pub fn external(&self, name: &str) -> Option<&external::External> {
        self.external.iter().find(|it| it.name == name)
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
        for (name, settings) in [("kafka", &self.kafka), ("opensearch", &self.opensearch)] {
            if let Some(it) = settings {
                sizes.push((format!("spec.{name}.nodes"), it.nodes.to_string()));
                sizes.push((format!("spec.{name}.storage.size"), it.storage.size.to_string()));
            }
        }
        if let Some(storage::Server::Own { volume, .. }) = self.storage.as_ref().map(|storage| &storage.server) {
            sizes.push(("spec.storage.volume.size".into(), volume.size.to_string()));
        }
        sizes.retain(|(field, _)| field.split('.').nth(1).and_then(|name| self.external(name)).is_none());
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
        let others = others.into_iter().filter(|(name, ..)| self.external(name).is_none());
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
            View::External(view) => view.broker.as_ref(),
            _ => None,
        }
    }

    pub fn external(&self) -> Option<&external::View> {
        match self {
            View::External(view) => Some(view),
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

    pub fn workers(&self) -> Option<&workers::View> {
        match self {
            View::Workers(view) => Some(view),
            _ => None,
        }
    }

    pub fn region(&self) -> Option<&region::View> {
        match self {
            View::Region(view) => Some(view),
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
            | View::SelfManaged(_)
            | View::Workers(_)
            | View::Region(_)
            | View::External(_) => Vec::new(),
        }
    }

    /// How many bytes are free on the volumes of its pods, where it tells.
    pub fn free_space(&self) -> Vec<(&str, u64)> {
        match self {
            View::Postgres(view) => view.free_space().into_iter().collect(),
            View::RabbitMq(view) => view.free_space(),
            View::Redis(_)
            | View::Storage(_)
            | View::Observability(_)
            | View::Gateway(_)
            | View::SelfManaged(_)
            | View::Workers(_)
            | View::Region(_)
            | View::External(_) => Vec::new(),
        }
    }

    /// The same without what changes all the time and decides nothing at once.
    pub fn steady(&self) -> Self {
        match self {
            View::Postgres(view) => View::Postgres(view.steady()),
            View::RabbitMq(view) => View::RabbitMq(view.steady()),
            View::External(view) => View::External(view.steady()),
            View::Region(view) => View::Region(view.steady().into()),
            View::Redis(_)
            | View::Storage(_)
            | View::Observability(_)
            | View::Gateway(_)
            | View::SelfManaged(_)
            | View::Workers(_) => self.clone(),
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
            DatastoreTask::External(task) => task.summary(),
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

impl From<external::Task> for Task {
    fn from(task: external::Task) -> Self {
        Task::Datastore(DatastoreTask::External(task))
    }
}
