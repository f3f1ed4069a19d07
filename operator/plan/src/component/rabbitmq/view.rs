//! What RabbitMQ says of itself, and whom to ask. Pure data, shared with the driver.

use crate::policy::passwords::Step;
use crate::task::SecretRef;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The management interface, the topology it should have, and how to log in as [`super::ADMIN`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Broker {
    pub host: String,
    pub admin_password: SecretRef,
    /// Of [`super::USER`].
    pub user_password: SecretRef,
    /// Nodes the cluster should have; a quorum queue gets one replica on each.
    pub nodes: u16,
    /// So that a task runs again with each.
    pub step: Step,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct View {
    pub running_nodes: Vec<String>,
    /// Members of the cluster that do not run.
    pub stopped_nodes: Vec<String>,
    /// The pod whose node the cluster is asked to remove, or has removed.
    pub leaving: Option<String>,
    /// Of the queue that has most.
    pub replicas: Option<u16>,
    /// Bytes that are free for each node that runs, where it tells.
    pub free_space: BTreeMap<String, u64>,
    /// Nodes that are short of memory or disk space, each in words. No node takes messages then.
    pub alarms: Vec<String>,
    /// What of the topology is missing or different, each in words; empty when all is there.
    pub missing: Vec<String>,
    /// Queues without a leader: nothing can be published to or taken from them.
    pub leaderless: Vec<String>,
    /// Queues that lack replicas, each in words.
    pub under_replicated: Vec<String>,
    /// Of each work queue that tells.
    pub backlogs: BTreeMap<String, Backlog>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Backlog {
    /// Messages that are not handled yet, with those that workers have taken in advance.
    pub waiting: u64,
    /// New ones in a second.
    pub arriving: u64,
}

impl View {
    pub fn has_member(&self, pod: &str) -> bool {
        let mut members = self.running_nodes.iter().chain(&self.stopped_nodes);
        members.any(|node| node.split(['@', '.']).nth(1) == Some(pod))
    }

    /// By pod: `rabbit@demo-rabbitmq-0.demo-rabbitmq-pods.default.svc` runs in `demo-rabbitmq-0`.
    pub fn free_space(&self) -> Vec<(&str, u64)> {
        let free = self.free_space.iter();
        free.filter_map(|(node, bytes)| {
            let (_, host) = node.split_once('@')?;
            Some((host.split('.').next()?, *bytes))
        })
        .collect()
    }

    pub fn steady(&self) -> Self {
        let roughly = |backlog: &Backlog| Backlog {
            waiting: backlog.waiting / 10,
            arriving: 0,
        };
        Self {
            backlogs: self
                .backlogs
                .iter()
                .map(|(queue, backlog)| (queue.clone(), roughly(backlog)))
                .collect(),
            free_space: BTreeMap::new(),
            ..self.clone()
        }
    }

    /// Why no node may be missed now.
    pub fn restart_blocker(&self, nodes: u16) -> Option<String> {
        let running = self.running_nodes.len();
        if running < usize::from(nodes) {
            return Some(format!("{running} of {nodes} nodes are running"));
        }
        let leaderless = self.leaderless.first();
        leaderless
            .map(|queue| format!("queue {queue} has no leader"))
            .or_else(|| self.under_replicated.first().cloned())
    }
}
