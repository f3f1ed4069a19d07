//! The databases as their Patronis have recorded them in pods and Endpoints, so also while the operator is away.

use super::sentinel::Policy;
use super::{ShardId, names};
use crate::pod;
use crate::template::annotation;
use jiff::Timestamp;
use k8s_openapi::api::core::v1::{Endpoints, Pod};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use shop_api::ShopDeploymentStatus;
use std::collections::{BTreeMap, BTreeSet};

/// The state of a member that a person keeps from starting.
pub const FENCED: &str = "fenced";
/// The state of a member whose node has fallen silent.
pub const NODE_LOST: &str = "node lost";
/// What sentinels write on the leader lock.
const FAILOVERS: &str = "shop-operator.io/failovers";
const TAKEOVER: &str = "shop-operator.io/takeover";

/// Why a sentinel gave a leader lock, by its annotations, to the member that has it. What one wrote earlier stays on the lock.
pub fn takeover(lock: &BTreeMap<String, String>) -> Option<&str> {
    let (time, reason) = lock.get(TAKEOVER)?.split_once(' ')?;
    (lock.get("acquireTime")? == time).then_some(reason)
}

/// When sentinels replaced a silent primary, in the hour up to the last time.
pub fn failovers(lock: &BTreeMap<String, String>) -> Vec<Timestamp> {
    let times = lock.get(FAILOVERS).map_or("", String::as_str);
    times.split(' ').filter_map(|time| time.parse().ok()).collect()
}

#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Shard {
    /// `orders-0`
    pub name: String,
    pub database: String,
    #[serde(skip)]
    pub scope: String,
    /// Else it is on the other side of a move.
    pub serves: bool,
    /// Commits wait for a standby.
    pub synchronous: bool,
    /// Patroni leaves failover to people.
    pub paused: bool,
    pub members: Vec<Member>,
    /// Of its sentinels.
    #[serde(skip)]
    pub policy: Option<Policy>,
    /// See [`failovers`].
    #[serde(skip)]
    pub failovers: Vec<Timestamp>,
    /// Why one of them gave the primary its lock.
    #[serde(skip)]
    pub takeover: Option<String>,
}

#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Member {
    pub pod: String,
    pub role: Role,
    /// A standby is ready while it follows closely.
    pub ready: bool,
    pub state: String,
    pub node: Option<String>,
    /// As of the last reports of both, which are seconds apart.
    pub lag_bytes: Option<u64>,
    /// In the WAL, as of its last report. A lost member keeps it.
    #[serde(skip)]
    pub position: Option<u64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Role {
    /// It has the leader lock.
    Primary,
    /// It has every commit.
    Synchronous,
    Standby,
}

impl Shard {
    pub fn primary(&self) -> Option<&Member> {
        self.members.iter().find(|member| member.role == Role::Primary)
    }

    /// That are ready, the synchronous one first.
    pub fn standbys(&self) -> impl Iterator<Item = &Member> {
        let with = |role| {
            self.members
                .iter()
                .filter(move |member| member.ready && member.role == role)
        };
        with(Role::Synchronous).chain(with(Role::Standby))
    }
}

/// A shard that has lost all its pods is among them too.
pub fn read(shop: &str, status: &ShopDeploymentStatus, pods: &[Pod], records: &[Endpoints]) -> Vec<Shard> {
    let id = |database: &str, index| ShardId {
        database: database.into(),
        index,
    };
    let members = pods.iter().filter(|pod| pod::label(pod, names::SCOPE_LABEL).is_some());
    let of_pods = members.filter_map(|pod| {
        let (database, index) = pod::label(pod, crate::names::NAME)?.rsplit_once('-')?;
        Some(id(database, index.parse().ok()?))
    });
    let of_status = status.components.iter().flat_map(|component| {
        let database = component.name.strip_prefix("postgres/");
        component
            .shards
            .iter()
            .filter_map(move |shard| Some(id(database?, shard.index)))
    });
    let serving = BTreeSet::from_iter(of_status);
    let moved = |id: &ShardId| {
        status.moves.iter().any(|it| it.database == id.database) && serving.iter().any(|it| it.database == id.database)
    };
    let ids = BTreeSet::from_iter(of_pods.chain(serving.clone()));
    ids.iter()
        .map(|id| Shard {
            serves: serving.contains(id) || !moved(id),
            ..shard(shop, id, pods, records)
        })
        .collect()
}

fn shard(shop: &str, id: &ShardId, pods: &[Pod], records: &[Endpoints]) -> Shard {
    let (scope, [config, sync, _]) = (names::scope(shop, id), names::state(shop, id));
    let annotations = |name: &str| {
        let record = records
            .iter()
            .find(|record| record.metadata.name.as_deref() == Some(name));
        record?.metadata.annotations.as_ref()
    };
    let recorded = |name: &str, key: &str| {
        annotations(name)
            .and_then(|all| all.get(key))
            .map_or("", String::as_str)
    };
    let json = |text: &str| serde_json::from_str::<Value>(text).unwrap_or_default();
    let told = |pod: &Pod| json(annotation(&pod.metadata, "status").unwrap_or_default());
    let (config, leader) = (json(recorded(&config, "config")), recorded(&scope, "leader"));
    let pods = Vec::from_iter(
        pods.iter()
            .filter(|pod| pod::label(pod, names::SCOPE_LABEL) == Some(&scope)),
    );
    let position = |pod: &Pod| told(pod)["xlog_location"].as_u64();
    let ahead = pods
        .iter()
        .find(|pod| pod::name(pod) == leader)
        .and_then(|pod| position(pod));
    let member = |pod: &Pod| {
        let (name, told) = (pod::name(pod), told(pod));
        let role = match name {
            _ if name == leader => Role::Primary,
            _ if recorded(&sync, "sync_standby").split(',').any(|it| it == name) => Role::Synchronous,
            _ => Role::Standby,
        };
        // The last word of its Patroni stays, whatever happens to the pod.
        let state = match told["replication_state"].as_str().or(told["state"].as_str()) {
            _ if pod::silent_node(pod).is_some() => NODE_LOST,
            _ if pod::is_terminating(pod) => "stopping",
            _ if pod::is_fenced(pod) => FENCED,
            None => "pending",
            Some("running" | "streaming") if !pod::is_ready(pod) => "not ready",
            Some(state) => state,
        };
        let lag = ahead.zip(position(pod)).map(|(ahead, own)| ahead.saturating_sub(own));
        Member {
            pod: name.into(),
            role,
            ready: pod::is_ready(pod),
            state: state.into(),
            node: pod::node(pod).map(str::to_owned),
            lag_bytes: lag.filter(|_| role != Role::Primary),
            position: position(pod),
        }
    };
    Shard {
        serves: true,
        policy: Policy::deserialize(&config["sentinel"]).ok(),
        failovers: annotations(&scope).map(failovers).unwrap_or_default(),
        takeover: annotations(&scope).and_then(takeover).map(str::to_owned),
        name: names::label(id),
        database: id.database.clone(),
        synchronous: config["synchronous_mode"] == true,
        paused: config["pause"] == true,
        members: pods.iter().map(|pod| member(pod)).collect(),
        scope,
    }
}
