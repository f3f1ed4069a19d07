//! The settings of RabbitMQ, what it reports about itself, and the tasks of its driver.

use crate::passwords::Step;
use crate::shop::Storage;
use crate::task::{SecretRef, Summary};
use k8s_openapi::api::core::v1::ResourceRequirements;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

pub const NAME: &str = "rabbitmq";

/// The management interface, the topology it should have, and how to log in as the administrator.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Broker {
    pub host: String,
    pub admin_password: SecretRef,
    /// The password with which the services log in.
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

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Settings {
    pub image: String,
    pub nodes: u16,
    pub storage: Storage,
    pub resources: ResourceRequirements,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Task {
    /// Virtual host, users, permissions, policies, exchanges, queues and bindings.
    EnsureTopology(Broker),
    /// Empties all queues, for the restore that is named.
    Purge(Broker, String),
    /// Empties all queues except the dead letters, and has the outboxes publish their retained events again. It runs once
    /// for each promotion of a region, which is named.
    Refill(Broker, String),
    /// Asks the cluster to remove the node of this pod, or none.
    SetLeaving(Broker, Option<String>),
}

impl Task {
    pub fn summary(&self) -> Summary {
        match self {
            Task::EnsureTopology(broker) => Summary {
                secrets: vec![broker.admin_password.clone(), broker.user_password.clone()],
                sets_passwords: true,
                ..Summary::new("ensure_rabbitmq", &broker.host)
            },
            Task::SetLeaving(broker, _) => Summary {
                secrets: vec![broker.admin_password.clone()],
                ..Summary::new("resize_rabbitmq", &broker.host)
            },
            Task::Refill(broker, _) => Summary {
                secrets: vec![broker.admin_password.clone()],
                ..Summary::new("refill_rabbitmq", &broker.host)
            },
            Task::Purge(broker, _) => Summary {
                secrets: vec![broker.admin_password.clone()],
                ..Summary::new("purge_rabbitmq", &broker.host)
            },
        }
    }
}
