//! Work on datastores and pods as data. The controller's executor runs each through a driver and records the outcome.

use crate::datastore::DatastoreTask;
use crate::names::key;
use crate::object::ComponentId;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// A key of a generated Secret, read by the executor just before use: passwords never enter a plan.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SecretRef {
    pub secret: String,
    pub key: String,
}

impl SecretRef {
    /// A key of the shop's Secret in use.
    pub fn of(shop: &str, key: impl Into<String>) -> Self {
        Self {
            secret: crate::names::secret_in_use(shop),
            key: key.into(),
        }
    }

    /// See [`key::ACCEPTED`].
    pub fn accepted(&self) -> Self {
        self.beside(format!("{}{}", self.key, key::ACCEPTED))
    }

    /// Another key of the same Secret.
    pub fn beside(&self, key: impl Into<String>) -> Self {
        Self {
            secret: self.secret.clone(),
            key: key.into(),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Task {
    /// Carried out by the driver of the datastore's engine.
    Datastore(DatastoreTask),
    /// Delete one pod so that its StatefulSet replaces it by one of the current template.
    RestartPod { pod: String, uid: String, reason: String },
    /// Ask for a larger volume, which the StorageClass may refuse. Quantities, as `from` is written in the claim.
    GrowVolume {
        component: ComponentId,
        claim: String,
        from: String,
        to: String,
    },
    /// Set [`crate::names::IN_USE_ANNOTATION`] on a claim.
    MarkVolumeInUse { claim: String, uid: String },
    /// Delete the claim of a local volume whose node was deleted, so that its member starts with an empty one elsewhere.
    ReplaceVolume { claim: String, uid: String, node: String },
    /// Delete the claim of a server that is gone for good, and whose data are known to be elsewhere.
    DeleteVolume { claim: String, uid: String },
    /// Delete the Endpoints in which Patroni keeps the state of a shard that has no pods and no volumes, so that it can be
    /// cloned again. `stop` tells one rebuild from the next.
    DeletePatroniState {
        scope: String,
        endpoints: Vec<String>,
        stop: String,
    },
    /// A synthetic customer in each shard of `orders` places an order through the gateway.
    PlaceSyntheticOrder {
        gateway: String,
        synthetic_key: SecretRef,
        shards: Vec<u16>,
        generation: i64,
        /// How long one that passed is good for.
        interval: Duration,
    },
}

/// The key of [`Task::PlaceSyntheticOrder`].
pub const SYNTHETIC_ORDER: &str = "place_synthetic_order";

/// What everybody may know of a task, whatever it works on.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Summary {
    /// For metrics: `switchover`.
    pub verb: &'static str,
    /// What it is done to: the same verb on the same subject is the same task.
    pub subject: String,
    /// The keys of Secrets it reads.
    pub secrets: Vec<SecretRef>,
    /// It makes a datastore accept the passwords in use, and no others.
    pub sets_passwords: bool,
    pub disruption: Option<Disruption>,
}

/// Something is taken away for a moment, so the task is only planned from what is known.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Disruption {
    /// The StatefulSet whose datastore has to answer; `None`: its pods are known, and that is enough.
    pub datastore: Option<String>,
    /// For people: `switching over from demo-orders-0-0 to demo-orders-0-1`.
    pub description: String,
}

impl Summary {
    pub fn new(verb: &'static str, subject: &str) -> Self {
        Self {
            verb,
            subject: subject.into(),
            ..Self::default()
        }
    }
}

impl Task {
    pub fn summary(&self) -> Summary {
        match self {
            Task::Datastore(task) => task.summary(),
            Task::RestartPod { pod, uid, reason } => Summary {
                disruption: Some(Disruption {
                    datastore: None,
                    description: format!("restarting pod {pod}: {reason}"),
                }),
                ..Summary::new("restart_pod", &format!("{pod} {uid}"))
            },
            Task::GrowVolume { claim, .. } => Summary::new("grow_volume", claim),
            Task::MarkVolumeInUse { claim, .. } => Summary::new("mark_volume", claim),
            Task::DeleteVolume { claim, .. } => Summary::new("delete_volume", claim),
            Task::DeletePatroniState { scope, .. } => Summary::new("delete_patroni_state", scope),
            Task::ReplaceVolume { claim, node, .. } => Summary {
                disruption: Some(Disruption {
                    datastore: None,
                    description: format!("replacing volume {claim}: its node {node} was deleted"),
                }),
                ..Summary::new("replace_volume", claim)
            },
            Task::PlaceSyntheticOrder { synthetic_key, .. } => Summary {
                secrets: vec![synthetic_key.clone()],
                ..Summary::new(SYNTHETIC_ORDER, "")
            },
        }
    }

    /// What [`crate::observed::Observed::done`] is keyed by: the same work on the same thing has the same key.
    pub fn key(&self) -> String {
        let Summary { verb, subject, .. } = self.summary();
        format!("{verb} {subject}").trim_end().to_owned()
    }

    /// Changes with anything it says: a changed task is run again.
    pub fn digest(&self) -> String {
        crate::digest::digest_of(self)
    }

    pub fn disruption(&self) -> Option<Disruption> {
        self.summary().disruption
    }
}
