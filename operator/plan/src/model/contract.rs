//! What every component promises, and what every engine does: the rest of the operator knows them only through this.

use crate::datastore::{Target, View};
use crate::health::Health;
use crate::object::{ComponentId, Object, Waiting};
use crate::observed::Observed;
use crate::pod;
use crate::shop::ValidatedShop;
use crate::task::Task;
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::{EnvVar, Pod};
use serde::{Deserialize, Serialize};
use shop_contract::service::Uses;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;

pub trait Component {
    fn id(&self) -> ComponentId;
    /// Components that must serve before this one is *started for the first time*; order is data, never list position.
    /// Afterwards a lost need changes nothing here: pods that run are left alone.
    fn needs(&self) -> Vec<ComponentId>;
    /// Objects (always all of them) and tasks. `plan()` adds owner reference, component annotation, template digest,
    /// suspension and restarts.
    fn plan(&self, shop: &ValidatedShop, seen: &Observed) -> Result<ComponentPlan, PlanError>;
    /// The connections that its pods accept. All others are refused.
    fn listeners(&self, shop: &ValidatedShop) -> Vec<Listener>;
    /// The certificates that its pods mount.
    fn certificates(&self, _shop: &ValidatedShop) -> Vec<Holder> {
        Vec::new()
    }
    /// Unknown stays Unknown. `plan()` replaces it while the shop is suspended.
    fn health(&self, shop: &ValidatedShop, seen: &Observed) -> Health;
}

/// A datastore's software: whatever the operator has to know of it besides its components. Each cluster of it is one
/// StatefulSet, by whose name everybody else calls it.
pub trait Engine: Sync {
    /// The label `component` of everything it runs.
    fn name(&self) -> &'static str;
    /// The component a service needs for what it uses; `None` when another provides that.
    fn provides(&self, uses: Uses) -> Option<ComponentId>;
    /// The environment in which a service finds what this engine provides.
    fn environment(&self, uses: Uses, shop: &ValidatedShop) -> Vec<EnvVar>;
    /// Passwords it needs: keys of the shop's generated Secret.
    fn credentials(&self) -> Vec<String>;
    /// Those among them that its servers can only do without, and so change while they run, with TLS.
    fn credentials_needing_tls(&self) -> Vec<String> {
        Vec::new()
    }
    /// The shard of the customers whose data are in, or behind, the pods with this label `name`.
    fn shard(&self, _name: &str) -> Option<u16> {
        None
    }
    /// Those among them that only read statistics: the collector gets these.
    fn monitoring_credentials(&self) -> Vec<String> {
        Vec::new()
    }
    /// Whether a line of its log only repeats that nothing has happened. Such lines are not stored.
    fn is_heartbeat(&self, _line: &str) -> bool {
        false
    }
    /// Whether the errors of this container quote what it was given, so that its lines are redacted.
    fn quotes_input(&self, _container: &str) -> bool {
        false
    }
    /// Whether existing data with this label `name` open only with the present value of a key.
    fn is_locked_by(&self, credential: &str, name: &str) -> bool;
    /// Whether anything is lost with all its volumes.
    fn keeps_data(&self) -> bool {
        true
    }
    /// An installation need not have its image, and its troubles hold up neither other shops nor new passwords.
    fn is_optional(&self) -> bool {
        false
    }

    /// Objects that all its components have in common; they belong to `owner`.
    fn shared_objects(&self, owner: &ComponentId, shop: &ValidatedShop, seen: &Observed) -> Vec<Object>;
    /// The name of the cluster for which a pod answers.
    fn cluster_of(&self, _shop: &str, pod: &Pod) -> Option<String> {
        pod::ordinal(pod::name(pod)).map(|(stateful_set, _)| stateful_set.to_owned())
    }
    /// Whom to ask how a cluster does; `pods` are those of its StatefulSet that have an address.
    fn target(&self, shop: &str, stateful_set: &str, pods: &[&Pod], seen: &Observed) -> Option<Target>;
    /// What a cluster answers when all is well, for plans that are only explained.
    fn healthy(&self, stateful_set: &StatefulSet) -> Option<View>;
    /// What the loss of one more node would cost that `Redundant` cannot tell from the spec and from shards.
    fn exposure(&self, _shop: &ValidatedShop, _seen: &Observed) -> Option<String> {
        None
    }
    /// In which order its pods are restarted, in words.
    fn restart_order(&self) -> &'static str;
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ComponentPlan {
    pub objects: Vec<Object>,
    pub tasks: Vec<Task>,
    pub waiting: Vec<Waiting>,
    /// Objects are left out for now: none of the component's may be pruned.
    pub incomplete: bool,
    /// How each StatefulSet among the objects is restarted (they all use `OnDelete`).
    pub rollouts: Vec<Rollout>,
}

/// What `operation::rollout` has to know to replace the pods of a StatefulSet one at a time when their template is outdated.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Rollout {
    pub stateful_set: String,
    /// A command that proves a new image starts (`--version`), run before a new template takes effect.
    pub preflight: Vec<String>,
    /// Why no pod may be missed now; `None`: one may.
    pub restart_blocker: Option<String>,
    /// A server fails to start although its container runs: waiting does not help it.
    pub fails_to_start: bool,
    /// The pods that are primaries, each with the task that makes another one primary in its place, if one can take over.
    /// `None` while nobody knows who is.
    pub primaries: Option<BTreeMap<String, Option<Task>>>,
}

/// Pods that share a certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Holder {
    /// Their label `name`, or what their labels begin with.
    pub name: String,
    /// By which they are called; none if they only call.
    pub hosts: Vec<String>,
}

impl Holder {
    pub fn new(name: &str, hosts: impl IntoIterator<Item = String>) -> Self {
        Self {
            name: name.into(),
            hosts: hosts.into_iter().collect(),
        }
    }
}

/// Who may connect to ports of some pods.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Listener {
    /// Their label `name`.
    pub pods: String,
    pub ports: RangeInclusive<u16>,
    /// `TCP` or `UDP`.
    pub protocol: &'static str,
    pub callers: Vec<Caller>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Caller {
    /// Anybody, or `spec.networkPolicy.gatewayNamespaces`.
    Customers,
    Operator,
    /// The runner of drills, beside the operator.
    Drills,
    Gateway,
    Collector,
    /// The pods of this region's link.
    RegionLink,
    /// Anybody, because the address of the other region's link is not known. It is admitted by its certificate.
    OtherRegion,
    /// Their members and poolers.
    Databases,
    /// The namespace in which drills rehearse restores.
    Rehearsals,
    /// The shop's store of metrics, and `spec.networkPolicy.monitoringNamespaces`.
    Monitoring,
    /// The built-in services that use this, with their workers.
    UsersOf(Uses),
    CustomServices,
    /// All pods of it.
    Namespace(String),
    /// Built in or not.
    AllServices,
    /// Pods with the same label `component` and this label `name`.
    Own(String),
}

impl Listener {
    pub fn new(pods: &str, port: u16, callers: impl IntoIterator<Item = Caller>) -> Self {
        Self {
            pods: pods.into(),
            ports: port..=port,
            protocol: "TCP",
            callers: callers.into_iter().collect(),
        }
    }
}

/// A component that cannot be planned; nothing of the shop is changed then.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{component}: {reason}")]
pub struct PlanError {
    pub component: ComponentId,
    pub reason: String,
}
