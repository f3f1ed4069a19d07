//! What a plan consists of: plain, serialisable data that leaves the controller no choice.

use crate::capacity::Capacity;
use crate::health::Health;
use crate::task::Task;
use crate::{certificates, passwords};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use shop_api::status::AutoscalingStatus;
use std::collections::BTreeMap;

/// A component, such as `gateway` or `service/order`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ComponentId(pub String);

/// Objects of a lower wave are applied first. Pruning runs in the opposite order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Wave {
    /// Service accounts, roles, secrets, config maps.
    Prerequisites,
    /// Services, budgets, claims.
    Network,
    /// StatefulSets of datastores.
    Data,
    /// Deployments and autoscalers.
    Work,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Object {
    pub component: ComponentId,
    pub wave: Wave,
    pub body: Body,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Body {
    /// Server-side applied as it is: a whole object with apiVersion, kind and metadata.
    Applied(Value),
    /// A Secret whose missing keys are generated once; keys that exist are never changed.
    Generated {
        name: String,
        labels: BTreeMap<String, String>,
        keys: Vec<GeneratedKey>,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GeneratedKey {
    pub key: String,
    pub how: Generator,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Generator {
    /// Letters and digits.
    Password { length: usize },
    /// base64 of 32 random bytes.
    Seed,
    /// base64 of the Ed25519 public key of another key's seed, in the same Secret.
    Ed25519PublicKeyOf { key: String },
}

/// Why a component cannot go on yet: a value, not an error.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Waiting {
    pub component: ComponentId,
    pub reason: String,
}

/// A field of a planned object.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Held {
    pub kind: String,
    pub name: String,
    /// JSON pointer (RFC 6901), or [`FORMER_KEYS`].
    pub field: String,
}

#[derive(Clone, Debug, PartialEq)]
pub struct AutoscalingReport {
    pub status: AutoscalingStatus,
    /// Reason and message for the condition `CapacitySufficient`.
    pub problem: Option<(&'static str, String)>,
}

/// As a held field of a ConfigMap: the live keys that are not planned. The planned keys are applied.
pub const FORMER_KEYS: &str = "/data/*";

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Plan {
    pub objects: Vec<Object>,
    /// `None`: the shop has none, or they are unknown.
    pub certificates: Option<certificates::Wanted>,
    /// `None`: they are unknown.
    pub passwords: Option<passwords::Wanted>,
    pub tasks: Vec<Task>,
    pub waiting: Vec<Waiting>,
    /// Components whose objects must not be pruned now, because something about them is unknown.
    pub keep: Vec<ComponentId>,
    /// What stays in the cluster as it is for now, although the objects say otherwise.
    pub held: Vec<Held>,
    /// How each component does, in the order of their names.
    pub health: BTreeMap<ComponentId, Health>,
    /// Else none is among the objects, although some may be wanted.
    #[serde(skip)]
    pub knows_autoscalers: bool,
    #[serde(skip)]
    pub capacity: Capacity,
    #[serde(skip)]
    pub autoscaling: Vec<AutoscalingReport>,
    /// The datastores that have pods to restart, each with its progress.
    #[serde(skip)]
    pub restarts: BTreeMap<ComponentId, String>,
    /// The progress of a password rotation.
    #[serde(skip)]
    pub rotation: Option<String>,
}

impl Plan {
    /// The names of those that are not among its objects.
    pub fn secrets(&self) -> impl Iterator<Item = &str> {
        let certificates = self.certificates.iter();
        let certificates = certificates.flat_map(|wanted| wanted.secrets.keys().chain([&wanted.authority]));
        let passwords = self.passwords.iter().map(|wanted| &wanted.secret);
        passwords.chain(certificates).map(String::as_str)
    }

    /// The field of an object that stays as it is.
    pub fn held_field(&self, object: &Object) -> Option<&str> {
        let is_it = |held: &&Held| held.kind == object.kind() && held.name == object.name();
        self.held.iter().find(is_it).map(|held| held.field.as_str())
    }
}

impl Object {
    /// The whole object, unless it is a generated Secret.
    pub fn applied(&self) -> Option<&Value> {
        match &self.body {
            Body::Applied(value) => Some(value),
            Body::Generated { .. } => None,
        }
    }

    pub fn kind(&self) -> &str {
        self.applied()
            .map_or("Secret", |value| value["kind"].as_str().unwrap_or_default())
    }

    pub fn name(&self) -> &str {
        match &self.body {
            Body::Applied(value) => value["metadata"]["name"].as_str().unwrap_or_default(),
            Body::Generated {
                name,
                labels: _,
                keys: _,
            } => name,
        }
    }
}

impl std::fmt::Display for ComponentId {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.0)
    }
}

impl From<&str> for ComponentId {
    fn from(id: &str) -> Self {
        Self(id.into())
    }
}
