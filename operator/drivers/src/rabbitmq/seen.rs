//! What the management interface tells, as plain values. Reads only; fields nobody compares are not kept.

use super::api::Api;
use super::{LEAVING, RabbitError, Wanted};
use futures::join;
use serde::Deserialize;
use serde_json::{Map, Value};
use shop_contract::event::{QUEUES, VHOST};
use shop_plan::component::rabbitmq::Backlog;
use std::collections::BTreeMap;

#[derive(Clone, Debug, Default)]
pub(super) struct Seen {
    pub running_nodes: Vec<String>,
    pub stopped_nodes: Vec<String>,
    pub leaving: Option<String>,
    pub free_space: BTreeMap<String, u64>,
    pub alarms: Vec<String>,
    pub vhost: bool,
    pub user: Option<User>,
    pub permissions: Vec<Permission>,
    pub exchanges: Vec<Exchange>,
    pub queues: Vec<Queue>,
    pub bindings: Vec<Binding>,
    pub policies: Vec<Policy>,
}

#[derive(Deserialize)]
struct Node {
    name: String,
    #[serde(default)]
    running: bool,
    /// In bytes, or a word where it is not known.
    #[serde(default)]
    disk_free: Value,
    #[serde(default)]
    mem_alarm: bool,
    #[serde(default)]
    disk_free_alarm: bool,
}

impl Node {
    fn alarm(&self) -> Option<String> {
        let lacking = [(self.disk_free_alarm, "disk space"), (self.mem_alarm, "memory")];
        let (_, what) = lacking.into_iter().find(|(is_lacking, _)| *is_lacking)?;
        Some(format!("{} is short of {what}", self.name))
    }
}

#[derive(Clone, Debug, Deserialize)]
pub(super) struct User {
    #[serde(default)]
    pub password_hash: String,
    #[serde(default)]
    pub hashing_algorithm: String,
    /// A list, or, of old servers, one text.
    #[serde(default)]
    pub tags: Value,
}

#[derive(Clone, Debug, Deserialize)]
pub(super) struct Permission {
    pub user: String,
    pub vhost: String,
    pub configure: String,
    pub write: String,
    pub read: String,
}

#[derive(Clone, Debug, Deserialize)]
pub(super) struct Exchange {
    pub name: String,
    #[serde(rename = "type")]
    pub kind: String,
    pub durable: bool,
}

#[derive(Clone, Debug, Deserialize)]
pub(super) struct Queue {
    pub name: String,
    #[serde(rename = "type", default)]
    pub kind: String,
    /// The node that leads; of quorum queues only.
    #[serde(default)]
    pub leader: Value,
    /// The nodes that have a replica; of quorum queues only.
    #[serde(default)]
    pub members: Vec<String>,
    /// Absent while its leader has not told.
    pub messages_ready: Option<u64>,
    #[serde(default)]
    pub messages_unacknowledged: u64,
    #[serde(default)]
    pub message_stats: Value,
}

#[derive(Clone, Debug, Deserialize)]
pub(super) struct Binding {
    pub source: String,
    pub destination: String,
    /// `queue` or `exchange`.
    #[serde(default)]
    pub destination_type: String,
    pub routing_key: String,
    /// What names the binding in an address.
    #[serde(default)]
    pub properties_key: String,
}

#[derive(Clone, Debug, Deserialize)]
pub(super) struct Policy {
    pub name: String,
    pub pattern: String,
    pub definition: Map<String, Value>,
}

impl Seen {
    /// The last figures of a queue without a leader say nothing.
    pub fn backlogs(&self, leaderless: &[String]) -> BTreeMap<String, Backlog> {
        let tells = |queue: &&Queue| QUEUES.iter().any(|it| it.name == queue.name) && !leaderless.contains(&queue.name);
        let backlog = |queue: &Queue| {
            let arriving = queue.message_stats["publish_details"]["rate"]
                .as_f64()
                .unwrap_or_default() as u64;
            let waiting = queue.messages_ready? + queue.messages_unacknowledged;
            Some((queue.name.clone(), Backlog { waiting, arriving }))
        };
        self.queues.iter().filter(tells).filter_map(backlog).collect()
    }
}

/// At most two requests are in flight, because each needs its own connection. If both fail, the error is always that of
/// the same request, so that a lasting failure has a stable message.
pub(super) async fn read(api: &Api<'_>, wanted: &Wanted) -> Result<Seen, RabbitError> {
    let (nodes, vhost) = join!(
        api.get::<Vec<Node>>(&["nodes"]),
        api.get_definition::<Value>(&["vhosts", VHOST]),
    );
    let (nodes, has_vhost) = (nodes?, vhost?.is_some());
    let queues = async {
        match has_vhost {
            true => api.get::<Vec<Queue>>(&["queues", VHOST]).await,
            false => Ok(None),
        }
    };
    let (queues, definitions) = join!(queues, read_definitions(api, wanted, has_vhost));
    let (queues, definitions) = (queues?, definitions?);
    let (nodes, stopped): (Vec<Node>, Vec<Node>) = nodes.into_iter().flatten().partition(|node| node.running);
    let free_space = |node: &Node| Some((node.name.clone(), node.disk_free.as_u64()?));
    Ok(Seen {
        free_space: nodes.iter().filter_map(free_space).collect(),
        alarms: nodes.iter().filter_map(Node::alarm).collect(),
        running_nodes: nodes.into_iter().map(|node| node.name).collect(),
        stopped_nodes: stopped.into_iter().map(|node| node.name).collect(),
        queues: queues.unwrap_or_default(),
        ..definitions
    })
}

/// Everything that a node answers from its own copy of the metadata.
async fn read_definitions(api: &Api<'_>, wanted: &Wanted, has_vhost: bool) -> Result<Seen, RabbitError> {
    let user = api.get::<User>(&["users", wanted.user.as_str()]).await?;
    let mut permissions = api.get::<Vec<Permission>>(&["permissions"]).await?.unwrap_or_default();
    permissions.retain(|have| have.vhost == VHOST);
    let parameters = api.get::<Vec<Value>>(&["global-parameters"]).await?.unwrap_or_default();
    let leaving = parameters.iter().find(|one| one["name"] == LEAVING);
    let mut seen = Seen {
        leaving: leaving.and_then(|one| one["value"].as_str()).map(str::to_owned),
        vhost: has_vhost,
        user,
        permissions,
        ..Seen::default()
    };
    if has_vhost {
        read_routing(api, VHOST, &mut seen).await?;
    }
    Ok(seen)
}

async fn read_routing(api: &Api<'_>, vhost: &str, seen: &mut Seen) -> Result<(), RabbitError> {
    seen.exchanges = api.get_definition(&["exchanges", vhost]).await?.unwrap_or_default();
    seen.bindings = api.get(&["bindings", vhost]).await?.unwrap_or_default();
    seen.policies = api.get(&["policies", vhost]).await?.unwrap_or_default();
    Ok(())
}

/// Only what is inside one virtual host, which needs no administrator.
pub(super) async fn read_vhost(api: &Api<'_>, vhost: &str) -> Result<Seen, RabbitError> {
    let mut seen = Seen {
        queues: api.get(&["queues", vhost]).await?.unwrap_or_default(),
        ..Seen::default()
    };
    read_routing(api, vhost, &mut seen).await?;
    Ok(seen)
}
