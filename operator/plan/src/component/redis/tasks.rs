//! When the driver is asked to form or heal the cluster: never on a guess, and not while it is as it should be.

use super::Task;
use super::{Cluster, Server, Shape};
use super::{NAME, password, view};
use crate::component::workload_status::WorkloadStatus;
use crate::observed::{Observed, Seen};
use crate::passwords::Step;
use crate::pod;
use crate::shop::ValidatedShop;
use crate::topology::zones;
use k8s_openapi::api::core::v1::Pod;
use shop_contract::port::REDIS;

/// `servers` is how many there are to be now. `Err` says what is waited for.
pub fn plan(shop: &ValidatedShop, seen: &Observed, servers: u32) -> Result<Option<Task>, String> {
    if shop.suspend {
        return Ok(None);
    }
    let view = view(shop, seen);
    let view = match view {
        Seen::Known(view) => view,
        Seen::Absent => return Err("redis: no server answers yet".into()),
        Seen::Unknown(why) => return Err(format!("redis: cannot query the cluster: {why}")),
    };
    if view.is_whole(servers) {
        return Ok(None);
    }
    let status = WorkloadStatus::of(seen, NAME, NAME).map_err(|why| format!("redis: {why}"))?;
    // A new cluster is formed once, with all its servers, so that pairs can be chosen; an old one is healed with what
    // there is.
    if view.slots_assigned == 0 && status.ready < servers {
        let ready = status.ready;
        return Err(format!(
            "redis: {ready} of {servers} servers are running; the cluster is formed when all are"
        ));
    }
    // Ready or not: a server that lost its cluster is not ready until it is healed.
    let staying = status.pods.into_iter().filter(|pod| !pod::is_terminating(pod));
    Ok(Some(Task::Ensure {
        stateful_set: super::object_name(&shop.name),
        cluster: Cluster {
            servers: staying.filter_map(|pod| server_to_pair(pod, seen)).collect(),
            shape: shape(shop.datastores.redis.shards, servers),
            password: password(&shop.name),
        },
    }))
}

fn ready_servers(shop: &ValidatedShop, seen: &Observed) -> Vec<Server> {
    let pods = pod::of_stateful_set(seen, &super::object_name(&shop.name)).into_iter();
    pods.filter(|pod| pod::is_ready(pod)).filter_map(server).collect()
}

pub fn flush(shop: &ValidatedShop, seen: &Observed, restore: &str) -> crate::Task {
    Task::Flush {
        servers: ready_servers(shop, seen),
        password: password(&shop.name),
        restore: restore.into(),
    }
    .into()
}

pub fn set_passwords(shop: &ValidatedShop, seen: &Observed) -> Option<crate::Task> {
    let task = Task::SetPasswords {
        servers: ready_servers(shop, seen),
        password: password(&shop.name),
        step: shop.password_step,
    };
    seen.due(task.into()).filter(|_| shop.password_step > Step(0))
}

/// The shape of so many servers. The driver is told of those there are: a silent server that is to go is no reason to
/// forget it.
pub fn shape(shards: u16, servers: u32) -> Shape {
    let each = servers / u32::from(shards.max(1));
    Shape {
        shards,
        replicas: u16::try_from(each.saturating_sub(1)).unwrap_or(u16::MAX),
        spare: u16::try_from(servers.saturating_sub(each.max(1) * u32::from(shards))).unwrap_or(u16::MAX),
    }
}

pub fn server(pod: &Pod) -> Option<Server> {
    Some(Server {
        pod: pod::name(pod).to_owned(),
        ip: pod::ip(pod)?.to_owned(),
        port: REDIS,
        node: pod::node(pod).unwrap_or_default().to_owned(),
    })
}

/// The driver keeps a primary and its replicas in different failure domains.
pub fn server_to_pair(pod: &Pod, seen: &Observed) -> Option<Server> {
    Some(Server {
        node: zones::domain(pod, seen).unwrap_or_default().to_owned(),
        ..server(pod)?
    })
}
