//! The settings of Redis, what it reports about itself, and the tasks of its driver.

use crate::names;
use crate::passwords::Step;
use crate::shop::{Bytes, Storage};
use crate::task::{Disruption, SecretRef, Summary};
use k8s_openapi::api::core::v1::ResourceRequirements;
use serde::{Deserialize, Serialize};

pub const NAME: &str = "redis";

/// Slots of a cluster; a single server counts as holding all of them.
pub const SLOTS: u16 = 16_384;

/// `shards: 1, replicas: 0` with one server is a single server without cluster mode; a cluster has three shards or more.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Shape {
    pub shards: u16,
    /// Of each primary.
    pub replicas: u16,
    /// Servers beyond those, while the cluster shrinks.
    pub spare: u16,
}

/// A server that should be part of it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Server {
    pub pod: String,
    /// The address the others reach it by, an IP. Its cluster bus is at `port` + 10000.
    pub ip: String,
    pub port: u16,
    /// Its node, or its zone if the shop spans zones. A primary and its replica share one only when there is no other way.
    pub node: String,
}

/// All servers, the shape they should have, and how to log in as the shop's user.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cluster {
    pub servers: Vec<Server>,
    pub shape: Shape,
    pub password: SecretRef,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct View {
    /// Every slot is served and a majority of the servers says `cluster_state:ok`; a single server answers.
    pub serving: bool,
    pub slots_assigned: u16,
    pub members: Vec<Member>,
    /// Why it is not as it should be, in words; empty when all is well.
    pub problems: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Member {
    /// The pod's name, when a server answered with this id or has this address.
    pub pod: Option<String>,
    pub id: String,
    pub primary: bool,
    pub primary_id: Option<String>,
    pub slots: u16,
    /// A majority of the other servers that answered reach it over the cluster bus.
    pub linked: bool,
}

impl View {
    /// Primaries that hold slots.
    pub fn shards(&self) -> usize {
        self.members.iter().filter(|member| member.slots > 0).count()
    }

    /// All servers that are wanted are there, and nothing is left to do.
    pub fn is_whole(&self, servers: u32) -> bool {
        let linked = self
            .members
            .iter()
            .filter(|member| member.linked && member.pod.is_some())
            .count();
        let all = servers as usize;
        self.serving && self.problems.is_empty() && linked == all && self.members.len() == all
    }

    /// All is well: the first pods are the primaries, each followed by every `shards`th pod after it.
    pub fn healthy(stateful_set: &str, shards: u16, servers: u32) -> Self {
        let primaries = u32::from(shards);
        let member = |ordinal: u32| Member {
            pod: Some(names::pod(stateful_set, ordinal)),
            id: format!("id-{ordinal}"),
            primary: ordinal < primaries,
            primary_id: (ordinal >= primaries).then(|| format!("id-{}", ordinal % primaries)),
            slots: if ordinal < primaries { SLOTS / shards } else { 0 },
            linked: true,
        };
        Self {
            serving: true,
            slots_assigned: SLOTS,
            members: (0..servers).map(member).collect(),
            problems: vec![],
        }
    }
}

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Settings {
    pub image: String,
    /// 1: a single server without cluster mode.
    pub shards: u16,
    pub replicas: u16,
    pub storage: Storage,
    pub resources: ResourceRequirements,
    /// `maxmemory` of each server.
    pub max_memory: Bytes,
}

impl Settings {
    pub fn cluster(&self) -> bool {
        self.shards > 1
    }

    /// Servers in all.
    pub fn servers(&self) -> u32 {
        u32::from(self.shards) * (1 + u32::from(self.replicas))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Task {
    /// Form, join, heal: the driver compares these servers with what the cluster says and takes the next steps.
    Ensure { stateful_set: String, cluster: Cluster },
    /// Servers that started at an earlier step accept what is accepted at this one.
    SetPasswords {
        servers: Vec<Server>,
        password: SecretRef,
        step: Step,
    },
    /// Deletes all keys, for the restore that is named.
    Flush {
        servers: Vec<Server>,
        password: SecretRef,
        restore: String,
    },
    /// Makes a replica the primary of another's slots, before the pod of the present one is restarted or removed.
    Failover {
        stateful_set: String,
        from: Server,
        to: Server,
        password: SecretRef,
    },
}

impl Task {
    pub fn summary(&self) -> Summary {
        match self {
            Task::Ensure { stateful_set, cluster } => Summary {
                secrets: vec![cluster.password.clone()],
                ..Summary::new("ensure_redis", stateful_set)
            },
            Task::SetPasswords { password, .. } => Summary {
                secrets: vec![password.clone()],
                sets_passwords: true,
                ..Summary::new("set_redis_passwords", "")
            },
            Task::Flush { password, .. } => Summary {
                secrets: vec![password.clone()],
                ..Summary::new("flush_redis", "")
            },
            Task::Failover {
                stateful_set,
                from,
                to,
                password,
            } => Summary {
                secrets: vec![password.clone()],
                disruption: Some(Disruption {
                    datastore: Some(stateful_set.clone()),
                    description: format!("failing over from {} to {}", from.pod, to.pod),
                }),
                ..Summary::new("redis_failover", &from.pod)
            },
        }
    }
}
