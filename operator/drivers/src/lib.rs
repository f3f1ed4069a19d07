//! Verbs on datastores: Postgres under Patroni, Redis (cluster or single), RabbitMQ, object stores.
//!
//! [`read_view`] and [`run`] take the plan's own targets and tasks; below them each engine has its verbs on plain values.
//! Knows neither the CRD nor the API server. Every call has a deadline; `read_*` never writes; `ensure_*` is idempotent
//! and writes nothing when nothing differs. Passwords appear in no error, report or log line.

pub mod cause;
mod connections;
mod external;
pub mod handshake;
mod limit;
mod observability;
pub mod outcome;
pub mod postgres;
pub mod rabbitmq;
pub mod redis;
mod region;
mod reports;
pub mod statistics;
pub mod storage;
mod workers;

pub use connections::Connections;
pub use outcome::{Class, Report};

use shop_contract::{port, probe};
use shop_kit_tls::Tls;
use shop_plan::component;
use shop_plan::datastore::{DatastoreTask, Target, View};
use shop_plan::names::key;
use shop_plan::task::SecretRef;
use statistics::{Instance, Session, Statistics};

/// Why a question or a task failed, naming server and action.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{0}")]
    Secret(String),
    #[error("{0}")]
    External(String),
    #[error(transparent)]
    Postgres(#[from] postgres::PostgresError),
    #[error(transparent)]
    Redis(#[from] redis::RedisError),
    #[error(transparent)]
    RabbitMq(#[from] rabbitmq::RabbitError),
    #[error(transparent)]
    Storage(#[from] storage::StorageError),
    #[error(transparent)]
    Observability(Box<dyn std::error::Error + Send + Sync>),
}

impl Error {
    fn is_wrong_password(&self) -> bool {
        use postgres::PostgresError::{Patroni, WrongPassword};
        matches!(
            self,
            Self::Postgres(WrongPassword { .. } | Patroni { status: 401, .. })
                | Self::RabbitMq(rabbitmq::RabbitError::LoginRefused { .. })
        )
    }
}

impl From<String> for Error {
    fn from(missing: String) -> Self {
        Self::Secret(missing)
    }
}

/// What it takes to be let in.
pub struct Secrets<'a> {
    /// Finds the value of a Secret's key just before it is used, or says what is missing.
    pub values: &'a (dyn Fn(&SecretRef) -> Result<String, String> + Send + Sync),
    /// `None`: the shop speaks clear text.
    pub tls: Option<Tls>,
}

impl Secrets<'_> {
    fn get(&self, wanted: &SecretRef) -> Result<String, String> {
        (self.values)(wanted)
    }

    /// The next or the former value, while that is accepted.
    fn other(&self, wanted: &SecretRef) -> Option<String> {
        Some(self.get(&wanted.accepted()).ok()?.lines().nth(1)?.to_owned())
    }

    /// The two logins of a user, the one in use first. The other has a password only while that is being changed.
    fn logins(&self, user: &str, password: &SecretRef) -> Result<[(String, Option<String>); 2], String> {
        let suffix = self.get(&password.beside(key::LOGIN_SUFFIX))?;
        let other = key::SUFFIXES[usize::from(suffix.is_empty())];
        Ok([
            (format!("{user}{suffix}"), Some(self.get(password)?)),
            (format!("{user}{other}"), self.other(password)),
        ])
    }

    /// For a server with one password, which may not have been changed yet, or already.
    async fn with_either<T, E: From<String>, Attempt: Future<Output = Result<T, E>>>(
        &self,
        password: &SecretRef,
        is_refused: fn(&E) -> bool,
        attempt: impl Fn(String) -> Attempt,
    ) -> Result<T, E> {
        match (attempt(self.get(password)?).await, self.other(password)) {
            (Err(error), Some(other)) if is_refused(&error) => attempt(other).await,
            (result, _) => result,
        }
    }
}

/// What a datastore says of itself. `kept` belongs to this target.
pub async fn read_view(target: &Target, kept: &mut Connections, secrets: &Secrets<'_>) -> Result<View, Error> {
    // A server can close an idle HTTP connection just as a request is sent, which says nothing about its health.
    if kept.http.is_some() {
        if let Ok(view) = read_once(target, kept, secrets).await {
            return Ok(view);
        }
        kept.http = None;
    }
    read_once(target, kept, secrets).await
}

async fn read_once(target: &Target, kept: &mut Connections, secrets: &Secrets<'_>) -> Result<View, Error> {
    Ok(match target {
        Target::Postgres(cluster) => View::Postgres(postgres::read_view(cluster, &mut kept.primary, secrets).await?),
        Target::Redis(cluster) => View::Redis(redis::read_view(cluster, &mut kept.redis, secrets).await?),
        Target::RabbitMq(broker) => View::RabbitMq(rabbitmq::read_view(broker, &mut kept.http, secrets).await?),
        Target::Storage(store) => View::Storage(storage::read_view(store, &mut kept.http, secrets).await?),
        Target::External(datastore) => View::External(external::check(datastore, secrets).await),
        Target::Gateway(urls) => View::Gateway(reports::read(urls).await),
        Target::Workers(urls) => View::Workers(workers::read_view(urls).await),
        Target::Region(target) => View::Region(region::read_view(target, secrets).await.into()),
        Target::SelfManaged(urls) => View::SelfManaged(reports::read(urls).await),
        Target::Observability(url) => {
            View::Observability(observability::read_view(url).await.map_err(Error::Observability)?)
        }
    })
}

/// The statistics of one pod, within [`statistics::DEADLINE`]; none of a pod that is no datastore's. `session` is that
/// pod's own.
pub async fn read_statistics(instance: &Instance, session: &mut Session, secrets: &Secrets<'_>) -> Statistics {
    match instance.component.as_str() {
        component::postgres::NAME => postgres::statistics::read(instance, session, secrets).await,
        component::redis::NAME => redis::statistics::read(instance, session, secrets).await,
        component::rabbitmq::NAME => rabbitmq::statistics::read(instance).await,
        component::storage::NAME => storage::read_statistics(instance).await,
        component::observability::NAME => observability::statistics::read(instance).await,
        component::kafka::NAME | component::opensearch::NAME => {
            Statistics::read_free_space(instance, port::SERVICE_ADMIN, probe::METRICS, "free_space_bytes").await
        }
        _ => Statistics::default(),
    }
}

/// Carries a task out; returns what was done, in words.
pub async fn run(task: &DatastoreTask, secrets: &Secrets<'_>) -> Result<String, Error> {
    match task {
        DatastoreTask::Postgres(task) => postgres::run(task, secrets).await,
        DatastoreTask::Redis(task) => redis::run(task, secrets).await,
        DatastoreTask::RabbitMq(task) => rabbitmq::run(task, secrets).await,
        DatastoreTask::Storage(task) => storage::run(task, secrets).await,
        DatastoreTask::External(task) => external::run(task, secrets).await.map_err(Error::External),
    }
}
