//! What a Redis says of itself, and whom to ask. Pure data, shared with the driver.

use crate::names;
use crate::task::SecretRef;
use serde::{Deserialize, Serialize};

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
    /// The machine it runs on; a primary and its replica share one only when there is no other way.
    pub node: String,
}

/// All servers, the shape they should have, and how to log in as [`super::USER`].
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
