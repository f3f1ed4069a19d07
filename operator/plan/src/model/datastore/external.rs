//! Datastores that someone else runs: where they are, what their preflight check has found, and the tasks of their driver.
//! See docs/decisions/external-datastores.md.

use super::{postgres, rabbitmq};
use crate::digest::digest_of;
use crate::object::ComponentId;
use crate::task::{SecretRef, Summary};
use serde::{Deserialize, Serialize};
use shop_contract::shard_map::Address;

/// The keys of the user's Secret.
pub const USERNAME: &str = "username";
pub const PASSWORD: &str = "password";
pub const AUTHORITIES: &str = "ca.crt";
/// Not a valid key of a Secret. The controller supplies the Secret's `resourceVersion` under this name.
pub const SECRET_VERSION: &str = "metadata/resourceVersion";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct External {
    /// `catalog`, `orders`, `payments`, or the name of the engine.
    pub name: String,
    /// The namespace and name of the shop, as in `shops/demo`.
    pub owner: String,
    /// One for each shard of `orders`, the bootstrap servers of Kafka, and otherwise one.
    pub endpoints: Vec<Address>,
    pub secret: String,
    pub has_tls: bool,
    pub kind: Kind,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Kind {
    Postgres { database: String },
    Redis { is_cluster: bool },
    RabbitMq { management: Address, vhost: String },
    Kafka { mechanism: String, prefix: String },
    OpenSearch { prefix: String },
}

/// The result of a preflight check.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct View {
    /// The [`External::digest`] of the settings that were checked.
    pub checked: String,
    /// The version of the Secret that was used. `None` if it could not be read.
    pub secret_version: Option<String>,
    /// What only the user can correct, such as a wrong password.
    pub problems: Vec<String>,
    /// What [`Task::Prepare`] would create.
    pub missing: Vec<String>,
    /// The number of PostgreSQL shards that have no problem and lack nothing.
    pub usable: u16,
    /// Whether the services have created tables in any shard, or written to any topic.
    pub has_data: bool,
    /// The connections that the smallest PostgreSQL shard accepts from this user.
    pub max_connections: Option<u32>,
    /// Of RabbitMQ; only its backlogs are filled in.
    pub broker: Option<rabbitmq::View>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Task {
    /// Creates what the check found missing: ownership markers, RabbitMQ's topology or Kafka's topics.
    Prepare(External),
    /// Empties the queues of RabbitMQ, for the restore that is named.
    Purge(External, String),
}

impl External {
    pub fn is_postgres(&self) -> bool {
        matches!(self.kind, Kind::Postgres { .. })
    }

    pub fn component(&self) -> ComponentId {
        match self.is_postgres() {
            true => postgres::component(&self.name),
            false => self.name.as_str().into(),
        }
    }

    /// Its section of the spec.
    pub fn field(&self) -> String {
        match self.is_postgres() {
            true => format!("spec.postgres.external.{}", self.name),
            false => format!("spec.{}.external", self.name),
        }
    }

    /// Its key in [`crate::observed::Observed::datastores`]. For RabbitMQ it equals the key of the shop's own broker.
    pub fn key(&self) -> String {
        let shop = self.owner.rsplit('/').next().unwrap_or_default();
        format!("{shop}-{}", self.name)
    }

    pub fn digest(&self) -> String {
        digest_of(self)
    }

    pub fn secret_key(&self, key: &str) -> SecretRef {
        SecretRef {
            secret: self.secret.clone(),
            key: key.into(),
        }
    }
}

impl View {
    pub fn steady(&self) -> Self {
        Self {
            broker: self.broker.as_ref().map(rabbitmq::View::steady),
            ..self.clone()
        }
    }
}

impl Task {
    pub fn datastore(&self) -> &External {
        let (Self::Prepare(external) | Self::Purge(external, _)) = self;
        external
    }

    pub fn summary(&self) -> Summary {
        let verb = match self {
            Self::Prepare(_) => "prepare_external",
            Self::Purge(..) => "purge_rabbitmq",
        };
        Summary::new(verb, &self.datastore().key())
    }
}
